node: {id: edge-1, cluster: edge}
dynamic_resources:
  ads_config:
    api_type: GRPC
    grpc_services:
    - envoy_grpc: {cluster_name: xds}
static_resources:
  clusters:
  - name: xds
