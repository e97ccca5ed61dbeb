node: {id: edge-1, cluster: edge, locality: {region: eu, zone: a}}
cluster_manager: {local_cluster_name: edge}
static_resources:
  listeners:
  - name: http
    address: {socket_address: {address: 127.0.0.1, port_value: 10000}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: http
          route_config:
            virtual_hosts:
            - name: shop
              domains: [shop.example]
              routes:
              - match: {prefix: /}
                route:
                  weighted_clusters:
                    clusters: [{name: checkout, weight: 90}, {name: canary, weight: 10}]
          http_filters:
          - name: router
            typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
  clusters:
  - name: checkout
    common_lb_config: {zone_aware_lb_config: {min_cluster_size: 2}}
    load_assignment:
      cluster_name: checkout
      endpoints:
      - locality: {region: eu, zone: a}
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 10.0.1.1, port_value: 8080}}}
        - endpoint: {address: {socket_address: {address: 10.0.1.2, port_value: 8080}}}
        - endpoint: {address: {socket_address: {address: 10.0.1.3, port_value: 8080}}}
          health_status: UNHEALTHY
      - locality: {region: eu, zone: b}
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 10.0.2.1, port_value: 8080}}}
        - endpoint: {address: {socket_address: {address: 10.0.2.2, port_value: 8080}}}
        - endpoint: {address: {socket_address: {address: 10.0.2.3, port_value: 8080}}}
          health_status: UNHEALTHY
      - locality: {region: us, zone: c}
        priority: 1
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 10.1.1.1, port_value: 8080}}}
        - endpoint: {address: {socket_address: {address: 10.1.1.2, port_value: 8080}}}
      policy: {drop_overloads: [{category: overload, drop_percentage: {numerator: 5}}]}
  - name: canary
    load_assignment:
      cluster_name: canary
      endpoints:
      - locality: {region: eu, zone: a}
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 10.0.1.9, port_value: 8080}}}
  - name: edge
    load_assignment:
      cluster_name: edge
      endpoints:
      - locality: {region: eu, zone: a}
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 10.0.1.101, port_value: 8080}}}
        - endpoint: {address: {socket_address: {address: 10.0.1.102, port_value: 8080}}}
      - locality: {region: eu, zone: b}
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 10.0.2.101, port_value: 8080}}}
