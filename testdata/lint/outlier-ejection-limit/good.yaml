static_resources:
  clusters:
  - name: web
    outlier_detection: {max_ejection_percent: 67}
    load_assignment:
      cluster_name: web
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}
        - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 8080}}}
      - priority: 1
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.3, port_value: 8080}}}
