static_resources:
  clusters:
  - name: backend
    load_assignment:
      cluster_name: backend
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}}]}]
  listeners:
  - address: {socket_address: {address: 127.0.0.1, port_value: 8443}}
    filter_chains:
    - filter_chain_match: {server_names: [shop.example.com]}
      filters:
      - name: tcp
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy
          stat_prefix: shop
          cluster: backend
