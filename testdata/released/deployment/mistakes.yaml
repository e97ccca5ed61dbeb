node: {id: edge, cluster: edge, locality: {zone: a}}
static_resources:
  listeners:
  - name: in
    address: {socket_address: {address: 0.0.0.0, port_value: 8080}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          http_filters:
          - {name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}
          route_config:
            virtual_hosts:
            - name: shop
              domains: ["*"]
              routes:
              - match: {prefix: /}
                route: {weighted_clusters: {clusters: [{name: stable, weight: 90}, {name: gone, weight: 10}]}}
  clusters:
  - name: stable
    load_assignment:
      cluster_name: stable
      endpoints:
      - locality: {zone: a}
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
      - locality: {zone: b}
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 0}}}
  - name: canary
    load_assignment:
      cluster_name: canary
      endpoints:
      - locality: {zone: a}
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: canary.example.com, port_value: 80}}}
