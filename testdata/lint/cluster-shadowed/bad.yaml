node: {id: node-1, cluster: edge}
dynamic_resources:
  cds_config: {path_config_source: {path: cds.yaml}}
static_resources:
  clusters:
  - name: backend
    load_assignment:
      cluster_name: backend
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}
