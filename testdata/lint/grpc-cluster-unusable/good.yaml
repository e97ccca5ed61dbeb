name: backend
type: EDS
eds_cluster_config: {eds_config: {ads: {}}}
outlier_detection: {interval: 10s}
