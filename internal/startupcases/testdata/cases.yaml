template: |
  node: {id: a, cluster: a}
  admin: {address: {socket_address: {address: $ADMIN_IP, port_value: $ADMIN}}}
  $TOP
  static_resources:
    clusters:
    - {name: empty}
    - name: web
      load_assignment:
        cluster_name: web
        endpoints:
        - lb_endpoints:
          - endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: $BACKEND}}}
            metadata: {filter_metadata: {envoy.lb: {version: v1}}}
      $CLUSTER
    listeners:
    - address: {socket_address: {address: 127.0.0.1, port_value: $LISTENER}}
      filter_chains:
      - filters:
        - name: http
          typed_config:
            $EXTENSION.filters.network.http_connection_manager.v3.HttpConnectionManager
            stat_prefix: in
            route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: [{match: {prefix: /}, route: {$ROUTE}}], $HOST}]}
            http_filters: [$FILTERS]
            $MANAGER
        $CHAIN
defaults:
  ADMIN_IP: 127.0.0.1
  CONFIG: '"@type": type.googleapis.com/envoy.config'
  EXTENSION: '"@type": type.googleapis.com/envoy.extensions'
  ROUTE: 'cluster: web'
  ROUTER: '{name: router, typed_config: {$EXTENSION.filters.http.router.v3.Router}}'
  FILTERS: $ROUTER
  SERVICE: gone
  GRPC: '{envoy_grpc: {cluster_name: $SERVICE}}'
  SOURCE: '{api_type: GRPC, grpc_services: [$GRPC]}'
  AUTHZ: '{name: f, typed_config: {$EXTENSION.filters.http.ext_authz.v3.ExtAuthz, grpc_service: $GRPC}}, $ROUTER'
  ZIPKIN: '$CONFIG.trace.v3.ZipkinConfig, collector_cluster: $SERVICE, collector_endpoint: /, collector_endpoint_version: HTTP_JSON'
  CDS: 'dynamic_resources: {cds_config: {initial_fetch_timeout: 0.1s, api_config_source: {api_type: REST, cluster_names: [web], refresh_delay: 60s}}}'
  SUBSETS: 'lb_subset_config: {subset_selectors: [{keys: [version]}], $FALLBACK}'
  MATCH: 'cluster: web, metadata_match: {filter_metadata: {envoy.lb: {version: $VERSION}}}'
cases:
- name: no mistake
  status: 200
- name: authorization service
  set:
    FILTERS: '$AUTHZ'
  rule: cluster-unknown
  status: 403
- name: authorization service that CDS may supply
  set:
    FILTERS: '$AUTHZ'
    TOP: '$CDS'
  status: 403
- name: authorization service without HTTP/2
  set:
    FILTERS: '$AUTHZ'
    SERVICE: 'web'
  rule: cluster-needs-http2
  status: 403
- name: authorization service with the downstream protocol
  set:
    FILTERS: '$AUTHZ'
    SERVICE: 'web'
    CLUSTER: 'typed_extension_protocol_options: {envoy.extensions.upstreams.http.v3.HttpProtocolOptions: {$EXTENSION.upstreams.http.v3.HttpProtocolOptions, use_downstream_protocol_config: {http2_protocol_options: {}}}}'
  rule: cluster-needs-http2
  status: 403
- name: Zipkin
  set:
    MANAGER: 'tracing: {provider: {name: x, typed_config: {$ZIPKIN}}}'
  rule: cluster-unknown
  error: "zipkin: unknown cluster 'gone'"
- name: Zipkin loads before CDS
  set:
    MANAGER: 'tracing: {provider: {name: x, typed_config: {$ZIPKIN}}}'
    TOP: '$CDS'
  rule: cluster-unknown
  error: "zipkin: unknown cluster 'gone'"
- name: Zipkin prefers its collector_service
  set:
    MANAGER: 'tracing: {provider: {name: x, typed_config: {$ZIPKIN, collector_service: {http_uri: {uri: /, cluster: web, timeout: 1s}}}}}'
  status: 200
- name: Datadog
  set:
    MANAGER: 'tracing: {provider: {name: x, typed_config: {$CONFIG.trace.v3.DatadogConfig, collector_cluster: gone, service_name: a}}}'
  rule: cluster-unknown
  error: "datadog: unknown cluster 'gone'"
- name: OpenTelemetry
  set:
    MANAGER: 'tracing: {provider: {name: x, typed_config: {$CONFIG.trace.v3.OpenTelemetryConfig, grpc_service: $GRPC}}}'
  rule: cluster-unknown
  status: 200
- name: gRPC access log
  set:
    MANAGER: 'access_log: [{name: x, typed_config: {$EXTENSION.access_loggers.grpc.v3.HttpGrpcAccessLogConfig, common_config: {log_name: a, grpc_service: $GRPC}}}]'
  rule: cluster-unknown
  status: 200
- name: Fluentd access log
  set:
    MANAGER: 'access_log: [{name: x, typed_config: {$EXTENSION.access_loggers.fluentd.v3.FluentdAccessLogConfig, cluster: gone, tag: a, stat_prefix: a, record: {a: b}}}]'
  rule: cluster-unknown
  error: "cluster 'gone' was not found"
- name: statsd
  set:
    TOP: 'stats_sinks: [{name: x, typed_config: {$CONFIG.metrics.v3.StatsdSink, tcp_cluster_name: gone}}]'
  rule: cluster-unknown
  error: "tcp statsd: unknown cluster 'gone'"
- name: metrics service
  set:
    TOP: 'stats_sinks: [{name: x, typed_config: {$CONFIG.metrics.v3.MetricsServiceConfig, grpc_service: $GRPC}}]'
  rule: cluster-unknown
  error: "Unknown gRPC client cluster 'gone'"
- name: load reporting
  set:
    TOP: 'cluster_manager: {load_stats_config: $SOURCE}'
  rule: cluster-unknown
  error: "Unknown gRPC client cluster 'gone'"
- name: RTDS
  set:
    TOP: 'layered_runtime: {layers: [{name: a, rtds_layer: {name: a, rtds_config: {api_config_source: $SOURCE}}}]}'
  rule: cluster-unknown
  error: "statically defined non-EDS cluster: 'gone'"
- name: LDS
  set:
    TOP: 'dynamic_resources: {lds_config: {api_config_source: $SOURCE}}'
  rule: config-source-invalid
  error: "statically defined non-EDS cluster: 'gone'"
- name: delta LDS
  set:
    TOP: 'dynamic_resources: {lds_config: {initial_fetch_timeout: 0.1s, api_config_source: {api_type: DELTA_GRPC, grpc_services: [$GRPC]}}}'
  rule: cluster-unknown
  status: 200
- name: SDS of a cluster
  set:
    CLUSTER: 'transport_socket: {name: x, typed_config: {$EXTENSION.transport_sockets.tls.v3.UpstreamTlsContext, common_tls_context: {tls_certificate_sds_secret_configs: [{name: a, sds_config: {initial_fetch_timeout: 0.1s, api_config_source: $SOURCE}}]}}}'
  rule: cluster-unknown
  status: 503
- name: health check filter
  set:
    FILTERS: '{name: x, typed_config: {$EXTENSION.filters.http.health_check.v3.HealthCheck, pass_through_mode: false, cluster_min_healthy_percentages: {gone: {value: 1}}}}, $ROUTER'
  rule: cluster-unknown
  status: 503
- name: a fault filter only compares the name
  set:
    FILTERS: '{name: x, typed_config: {$EXTENSION.filters.http.fault.v3.HTTPFault, upstream_cluster: gone}}, $ROUTER'
  status: 200
- name: mirror of a virtual host
  set:
    HOST: 'request_mirror_policies: [{cluster: gone}]'
  rule: route-cluster-unknown
  error: "unknown shadow cluster 'gone'"
- name: mirror that every route replaces
  set:
    HOST: 'request_mirror_policies: [{cluster: gone}]'
    ROUTE: 'cluster: web, request_mirror_policies: [{cluster: web}]'
  status: 200
- name: no HTTP filter
  set:
    FILTERS: ' '
  rule: router-missing
  status: 0
- name: CORS in place of the router
  set:
    FILTERS: '{name: x, typed_config: {$EXTENSION.filters.http.cors.v3.Cors}}'
  rule: router-missing
  error: "non-terminal filter named x of type envoy.filters.http.cors"
- name: server TLS in a cluster
  set:
    CLUSTER: 'transport_socket: {name: x, typed_config: {$EXTENSION.transport_sockets.tls.v3.DownstreamTlsContext}}'
  rule: tls-context-direction
  error: "Didn't find a registered implementation for 'x'"
- name: client TLS in a listener
  set:
    CHAIN: 'transport_socket: {name: x, typed_config: {$EXTENSION.transport_sockets.tls.v3.UpstreamTlsContext}}'
  rule: tls-context-direction
  error: "Didn't find a registered implementation for 'x'"
- name: admin port
  set:
    ADMIN: '$LISTENER'
  rule: listener-invalid
  error: "Address already in use"
- name: admin port on another address
  set:
    ADMIN: '$LISTENER'
    ADMIN_IP: '127.0.0.2'
  status: 200
- name: keepalive in milliseconds
  set:
    CLUSTER: 'upstream_connection_options: {tcp_keepalive: {keepalive_time: 60000}}'
  rule: keepalive-too-large
  status: 503
- name: cluster without endpoints
  set:
    ROUTE: 'cluster: empty'
  rule: destination-without-hosts
  status: 503
- name: cluster without endpoints or weight
  set:
    ROUTE: 'weighted_clusters: {clusters: [{name: web, weight: 1}, {name: empty, weight: 0}]}'
  status: 200
- name: subset
  set:
    CLUSTER: '$SUBSETS'
    ROUTE: '$MATCH'
    VERSION: 'v1'
  status: 200
- name: empty subset
  set:
    CLUSTER: '$SUBSETS'
    ROUTE: '$MATCH'
    VERSION: 'v2'
  rule: destination-without-hosts
  status: 503
- name: empty subset with a fallback
  set:
    CLUSTER: '$SUBSETS'
    ROUTE: '$MATCH'
    VERSION: 'v2'
    FALLBACK: 'fallback_policy: ANY_ENDPOINT'
  status: 200
- name: a filter chooses the subset
  set:
    CLUSTER: '$SUBSETS'
    FILTERS: '{name: x, typed_config: {$EXTENSION.filters.http.set_metadata.v3.Config, metadata: [{metadata_namespace: envoy.lb, value: {version: v1}}]}}, $ROUTER'
  status: 200
