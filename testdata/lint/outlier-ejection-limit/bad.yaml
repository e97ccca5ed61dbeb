static_resources:
  clusters:
  - name: web
    outlier_detection: {consecutive_5xx: 2}
    load_assignment:
      cluster_name: web
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}
        - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 8080}}}
        - endpoint: {address: {socket_address: {address: 192.0.2.3, port_value: 8080}}}
