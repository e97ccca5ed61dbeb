# The valid bootstrap that every mutation starts from. Envoy only validates it, so nothing is bound or connected to.
node: {id: proxy, cluster: edge, locality: {zone: a}, metadata: {team: web}}
admin:
  address: {socket_address: {address: 127.0.0.1, port_value: 19901}}
  access_log:
  - name: admin
    typed_config: {"@type": type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog, path: /dev/null}
dynamic_resources:
  ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}
  cds_config:
    api_config_source: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}
stats_flush_interval: 10s
stats_config:
  stats_matcher: {exclusion_list: {patterns: [{prefix: vhost.}]}}
stats_sinks:
- name: metrics
  typed_config:
    "@type": type.googleapis.com/envoy.config.metrics.v3.MetricsServiceConfig
    grpc_service: {envoy_grpc: {cluster_name: xds}}
layered_runtime:
  layers:
  - {name: static, static_layer: {upstream.healthy_panic_threshold: 30}}
overload_manager:
  refresh_interval: 1s
  resource_monitors:
  - name: envoy.resource_monitors.fixed_heap
    typed_config: {"@type": type.googleapis.com/envoy.extensions.resource_monitors.fixed_heap.v3.FixedHeapConfig, max_heap_size_bytes: 1000000000}
static_resources:
  clusters:
  - name: web
  - name: canary
    transport_socket:
      name: tls
      typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext, sni: example.com}
  - name: xds
  listeners:
  - name: http
    address: {socket_address: {address: 127.0.0.1, port_value: 18080}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: http
          codec_type: AUTO
          use_remote_address: true
          common_http_protocol_options: {idle_timeout: 60s}
          http2_protocol_options: {max_concurrent_streams: 100}
          tracing:
            provider:
              name: zipkin
              typed_config:
                "@type": type.googleapis.com/envoy.config.trace.v3.ZipkinConfig
                collector_cluster: xds
                collector_endpoint: /spans
                collector_endpoint_version: HTTP_JSON
          access_log:
          - name: stdout
            filter: {status_code_filter: {comparison: {op: GE, value: {default_value: 500, runtime_key: log.status}}}}
            typed_config: {"@type": type.googleapis.com/envoy.extensions.access_loggers.stream.v3.StdoutAccessLog}
          route_config:
            name: routes
            virtual_hosts:
            - name: api
              domains: [api.example.com, "*.api.example.com"]
              response_headers_to_add: [{header: {key: x-served-by, value: edge}}]
              routes:
              - match: {prefix: /v2, headers: [{name: x-canary, string_match: {exact: always}}]}
                route:
                  weighted_clusters: {clusters: [{name: web, weight: 90}, {name: canary, weight: 10}]}
                  hash_policy: [{header: {header_name: x-user}}]
              - match: {safe_regex: {regex: /old/.*}}
                redirect: {path_redirect: /new}
              - match: {path: /ping}
                direct_response: {status: 200, body: {inline_string: pong}}
            - name: rest
              domains: ["*"]
              routes:
              - match: {prefix: /}
                route:
                  cluster: web
                  timeout: 5s
                  retry_policy: {retry_on: 5xx, num_retries: 2}
                  request_mirror_policies: [{cluster: canary}]
                typed_per_filter_config:
                  buffer: {"@type": type.googleapis.com/envoy.extensions.filters.http.buffer.v3.BufferPerRoute, disabled: true}
          http_filters:
          - name: buffer
            typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.buffer.v3.Buffer, max_request_bytes: 65536}
          - name: compressor
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.compressor.v3.Compressor
              compressor_library:
                name: gzip
                typed_config: {"@type": type.googleapis.com/envoy.extensions.compression.gzip.compressor.v3.Gzip, memory_level: 5}
          - name: router
            typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
  - name: tls
    address: {socket_address: {address: 127.0.0.1, port_value: 18443}}
    listener_filters:
    - name: inspector
      typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.listener.tls_inspector.v3.TlsInspector}
    filter_chains:
    - filter_chain_match: {server_names: [www.example.com]}
      transport_socket:
        name: tls
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.DownstreamTlsContext
          common_tls_context:
            tls_params: {tls_minimum_protocol_version: TLSv1_2}
            tls_certificate_sds_secret_configs: [{name: www, sds_config: {ads: {}}}]
      filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: https
          rds: {route_config_name: www, config_source: {ads: {}}}
    - filters:
      - name: limit
        typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.connection_limit.v3.ConnectionLimit, stat_prefix: limit, max_connections: 100}
      - name: tcp
        typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy, stat_prefix: tcp, cluster: web}
