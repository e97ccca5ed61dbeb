node: {id: proxy-1, cluster: edge}
dynamic_resources:
  cds_config:
    api_config_source:
      api_type: GRPC
      grpc_services:
      - envoy_grpc: {cluster_name: xds}
static_resources:
  clusters:
  - name: xds
