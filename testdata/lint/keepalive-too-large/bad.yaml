static_resources:
  clusters:
  - name: backend
    upstream_connection_options:
      tcp_keepalive: {keepalive_time: 60000}
    load_assignment:
      cluster_name: backend
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}}]}]
