resources:
- "@type": type.googleapis.com/envoy.config.cluster.v3.Cluster
  name: backend
  load_assignment:
    cluster_name: backend
    endpoints:
    - lb_endpoints:
      - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 8080}}}
