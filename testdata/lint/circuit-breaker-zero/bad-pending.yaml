static_resources:
  clusters:
  - name: web
    circuit_breakers: {thresholds: [{max_pending_requests: 0}]}
    load_assignment:
      cluster_name: web
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}
