name: backend
type: EDS
connect_timeout: 1s
eds_cluster_config: {eds_config: {ads: {}}}
lb_policy: RING_HASH
