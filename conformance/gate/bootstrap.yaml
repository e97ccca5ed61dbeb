# The bootstrap that every change starts from. Ports from 1 to 9 stand for listeners, and those from 11 for backends.
node: {id: proxy, cluster: edge}
layered_runtime:
  layers: [{name: static, static_layer: {upstream.healthy_panic_threshold: 50}}]
static_resources:
  listeners:
  - name: web
    address: {socket_address: {address: 127.0.0.1, port_value: 1}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: web
          merge_slashes: true
          http_filters:
          - name: fault
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault
              abort: {http_status: 503, percentage: {numerator: 0}}
          - name: rbac
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC
              rules:
                action: ALLOW
                policies: {all: {permissions: [{any: true}], principals: [{any: true}]}}
          - name: router
            typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
          route_config:
            virtual_hosts:
            - name: shop
              domains: [shop.example, "*.shop.example"]
              routes:
              - {name: health, match: {path: /health}, direct_response: {status: 200}}
              - {name: staff, match: {prefix: /api, headers: [{name: x-staff, present_match: true}]}, route: {cluster: canary}}
              - name: api
                match: {prefix: /api}
                route: {weighted_clusters: {clusters: [{name: stable, weight: 80}, {name: canary, weight: 20}]}}
              - {name: legacy, match: {prefix: /gone}, route: {cluster: stable, prefix_rewrite: /new}}
              - {name: v2, match: {prefix: /v2}, route: {cluster: versions, metadata_match: {filter_metadata: {envoy.lb: {version: v2}}}}}
              - {name: rest, match: {prefix: /}, route: {cluster: stable, timeout: 10s}}
            - name: files
              domains: [files.example]
              routes:
              - {name: images, match: {prefix: /images}, route: {cluster: sticky, hash_policy: [{header: {header_name: x-user}}]}}
              - {name: docs, match: {safe_regex: {regex: "/docs/[a-z]+"}}, route: {cluster: canary}}
  - name: passthrough
    address: {socket_address: {address: 127.0.0.1, port_value: 2}}
    filter_chains:
    - filters:
      - name: tcp
        typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy, stat_prefix: tcp, cluster: stable}
  clusters:
  - name: stable
    common_lb_config: {locality_weighted_lb_config: {}}
    load_assignment:
      cluster_name: stable
      endpoints:
      - locality: {zone: a}
        load_balancing_weight: 3
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 11}}}
        - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 12}}}
      - locality: {zone: b}
        load_balancing_weight: 1
        lb_endpoints:
        - {endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 13}}}, health_status: HEALTHY}
  - name: canary
    circuit_breakers: {thresholds: [{max_requests: 100}]}
    load_assignment:
      cluster_name: canary
      policy: {drop_overloads: [{category: shed, drop_percentage: {numerator: 0}}]}
      endpoints:
      - lb_endpoints:
        - {endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 14}}}, health_status: HEALTHY}
  - name: versions
    lb_subset_config: {subset_selectors: [{keys: [version]}]}
    load_assignment:
      cluster_name: versions
      endpoints:
      - lb_endpoints:
        - {endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 15}}}, metadata: {filter_metadata: {envoy.lb: {version: v1}}}}
        - {endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 16}}}, metadata: {filter_metadata: {envoy.lb: {version: v2}}}}
  - name: sticky
    lb_policy: RING_HASH
    load_assignment:
      cluster_name: sticky
      endpoints:
      - lb_endpoints:
        - {endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 17}}}, load_balancing_weight: 2}
        - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: 18}}}
