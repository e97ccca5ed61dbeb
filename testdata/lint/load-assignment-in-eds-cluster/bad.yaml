node: {id: node-1, cluster: edge}
static_resources:
  clusters:
  - name: backend
    type: EDS
    connect_timeout: 1s
    eds_cluster_config:
      eds_config:
        path_config_source: {path: ./eds.yaml}
    load_assignment:
      cluster_name: backend
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}
