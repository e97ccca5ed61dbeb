configs:
- "@type": type.googleapis.com/envoy.admin.v3.ClustersConfigDump
  dynamic_active_clusters:
  - cluster: {name: web, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}
