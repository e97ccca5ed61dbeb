node: {id: proxy, cluster: edge, locality: {zone: a}}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: 9901}}}
layered_runtime:
  layers: [{name: static, static_layer: {upstream.healthy_panic_threshold: 50}}]
static_resources:
  listeners:
  # listener
  - name: web
    address: {socket_address: {address: 0.0.0.0, port_value: 80}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: web
          http_filters:
          # filter
          - {name: buffer, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.buffer.v3.Buffer, max_request_bytes: 10}}
          - {name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}
          route_config:
            virtual_hosts:
            # host
            - name: shop
              domains: [shop.example, "*.shop.example"]
              request_headers_to_add: [{header: {key: x-token, value: CANARY}}]
              routes:
              # first
              - {name: admin, match: {prefix: /api/admin}, route: {cluster: canary, timeout: 1s}}
              - name: api
                match: {prefix: /api}
                route: {weighted_clusters: {clusters: [{name: stable, weight: 80}, {name: canary, weight: 20}]}}
              - {name: v2, match: {path: /v2}, route: {cluster: versions, metadata_match: {filter_metadata: {envoy.lb: {version: v2}}}}}
              # last
  - name: tls
    address: {socket_address: {address: 0.0.0.0, port_value: 443}}
    listener_filters:
    - {name: inspector, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector}}
    filter_chains:
    # chain
    - filter_chain_match: {server_names: ["*.db.example"]}
      filters: &tcp
      - {name: tcp, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy, stat_prefix: tcp, cluster: sticky}}
  clusters:
  # cluster
  - name: stable
    common_lb_config: {locality_weighted_lb_config: {}}
    load_assignment:
      cluster_name: stable
      endpoints:
      - locality: {zone: a}
        load_balancing_weight: 3
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
        - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}
      - locality: {zone: b}
        load_balancing_weight: 1
        lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.3, port_value: 80}}}
  - name: canary
    connect_timeout: 2s
    load_assignment:
      cluster_name: canary
      endpoints: [{lb_endpoints: [{health_status: HEALTHY, endpoint: {address: {socket_address: {address: 192.0.2.4, port_value: 80}}}}]}]
  - name: versions
    lb_subset_config: {subset_selectors: [{keys: [version]}]}
    load_assignment:
      cluster_name: versions
      endpoints:
      - lb_endpoints:
        - {metadata: {filter_metadata: {envoy.lb: {version: v1}}}, endpoint: {address: {socket_address: {address: 192.0.2.5, port_value: 80}}}}
        - {metadata: {filter_metadata: {envoy.lb: {version: v2}}}, endpoint: {address: {socket_address: {address: 192.0.2.6, port_value: 80}}}}
  - name: sticky
    lb_policy: RING_HASH
    load_assignment:
      cluster_name: sticky
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.7, port_value: 80}}}
        - endpoint: {address: {socket_address: {address: 192.0.2.8, port_value: 80}}}
  - {name: remote, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}
dynamic_resources:
  ads_config: {api_type: GRPC, grpc_services: [{google_grpc: {target_uri: xds, stat_prefix: xds}}]}
