node: {id: node-1, cluster: edge}
static_resources:
  clusters:
  - name: backend
    type: EDS
    connect_timeout: 1s
    eds_cluster_config:
      eds_config:
        path_config_source: {path: ./eds.yaml}
