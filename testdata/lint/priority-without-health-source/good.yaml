node: {id: node-1, cluster: edge}
static_resources:
  clusters:
  - name: backend
    type: STATIC
    connect_timeout: 1s
    outlier_detection: {max_ejection_percent: 100}
    load_assignment:
      cluster_name: backend
      endpoints:
      - locality: {zone: a}
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}
      - locality: {zone: b}
        priority: 1
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 8080}}}
