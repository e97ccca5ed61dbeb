node: {id: shop-1, cluster: shop}
dynamic_resources:
  ads_config:
    api_type: GRPC
    grpc_services:
    - google_grpc: {target_uri: "xds.example.com:18000", stat_prefix: xds}
static_resources:
  clusters:
  - name: cart
    type: EDS
    eds_cluster_config: {eds_config: {ads: {}}}
  - name: logs
    load_assignment:
      cluster_name: logs
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 24224}}}
