static_resources:
  clusters:
  - name: backend
    lb_policy: RING_HASH
    ring_hash_lb_config: {minimum_ring_size: 8}
    load_assignment:
      cluster_name: backend
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}
