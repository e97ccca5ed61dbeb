name: shop-cart
type: EDS
eds_cluster_config: {eds_config: {ads: {}}}
