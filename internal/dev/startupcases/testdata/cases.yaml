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
          - endpoint: {address: {$ADDRESS}}
            metadata: {filter_metadata: {envoy.lb: {version: v1}}}
            health_status: $HEALTH
      $CLUSTER
    $CLUSTERS
    listeners:
    - address: {socket_address: {address: 127.0.0.1, port_value: $LISTENER}}
      $IN_LISTENER
      filter_chains:
      - filters:
        - name: http
          typed_config:
            $EXTENSION.filters.network.http_connection_manager.v3.HttpConnectionManager
            stat_prefix: in
            route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: [$ROUTES], $HOST}], $ROUTING}
            http_filters: [$FILTERS]
            $MANAGER
        $CHAIN
defaults:
  ADMIN_IP: 127.0.0.1
  CONFIG: '"@type": type.googleapis.com/envoy.config'
  EXTENSION: '"@type": type.googleapis.com/envoy.extensions'
  HEALTH: UNKNOWN
  ROUTES: '{match: {prefix: /}, route: {$ROUTE}}'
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
  ANSWER: '{match: {prefix: /}, direct_response: {status: 200}}'
  CLOSED: 'circuit_breakers: {thresholds: [{max_requests: 0}]}'
  ADDRESS: '$SOUND'
  SOUND: 'socket_address: {address: 127.0.0.1, port_value: $BACKEND}'
  PORT_0: 'socket_address: {address: 127.0.0.1, port_value: 0}'
  INTERNAL: 'envoy_internal_address: {server_listener_name: inner}'
  SPARE: '{name: spare, load_assignment: {cluster_name: spare, endpoints: [{lb_endpoints: [{endpoint: {address: {$SOUND}}}]}]}}'
  AGGREGATE: |-
    - $SPARE
      - {name: both, lb_policy: CLUSTER_PROVIDED, cluster_type: {name: a, typed_config: {$EXTENSION.clusters.aggregate.v3.ClusterConfig, clusters: [$MEMBERS]}}}
  NO_PANIC: 'common_lb_config: {healthy_panic_threshold: {value: 0}}'
  LUA: '{name: x, typed_config: {$EXTENSION.filters.http.lua.v3.Lua, default_source_code: {inline_string: "function envoy_on_request(h)\n$SCRIPT\nend"}}}, $ROUTER'
  PROBE: '{name: x, typed_config: {$EXTENSION.filters.http.health_check.v3.HealthCheck, pass_through_mode: $PASSES, headers: [{name: ":path", string_match: {exact: /}}]}}, $ROUTER'
  PASSES: 'false'
  LIMITER: '{name: f, typed_config: {$EXTENSION.filters.http.ratelimit.v3.RateLimit, domain: a, rate_limit_service: {grpc_service: $GRPC}, $LIMITING}}, $ROUTER'
  LIMITING: 'failure_mode_deny: true'
  ACTIONS: 'actions: [{generic_key: {descriptor_value: a}}]'
  SNI: 'filter_chain_match: {server_names: [example.com]}'
  TCP: 'filters: [$CHOOSER {name: t, typed_config: {$EXTENSION.filters.network.tcp_proxy.v3.TcpProxy, stat_prefix: t, $ROUTE}}]'
  ONLY_TCP: 'default_filter_chain: {$TCP}'
  OTHER_PORT: 'filter_chain_match: {destination_port: 1}'
  STATE: '{name: s, typed_config: {$EXTENSION.filters.network.set_filter_state.v3.Config, on_new_connection: [{object_key: $KEY, format_string: {text_format_source: {inline_string: web}}}]}},'
cases:
- name: no mistake
  status: 200
- name: authorization service
  set:
    FILTERS: '$AUTHZ'
  rule: cluster-unknown
  outage: true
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
  outage: true
  status: 403
- name: authorization service with the downstream protocol
  set:
    FILTERS: '$AUTHZ'
    SERVICE: 'web'
    CLUSTER: 'typed_extension_protocol_options: {envoy.extensions.upstreams.http.v3.HttpProtocolOptions: {$EXTENSION.upstreams.http.v3.HttpProtocolOptions, use_downstream_protocol_config: {http2_protocol_options: {}}}}'
  rule: cluster-needs-http2
  outage: true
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
- name: delta LDS # the static listener answers, but no other ever arrives
  set:
    TOP: 'dynamic_resources: {lds_config: {initial_fetch_timeout: 0.1s, api_config_source: {api_type: DELTA_GRPC, grpc_services: [$GRPC]}}}'
  rule: cluster-unknown
  outage: true
  status: 200
- name: SDS of a cluster
  set:
    CLUSTER: 'transport_socket: {name: x, typed_config: {$EXTENSION.transport_sockets.tls.v3.UpstreamTlsContext, common_tls_context: {tls_certificate_sds_secret_configs: [{name: a, sds_config: {initial_fetch_timeout: 0.1s, api_config_source: $SOURCE}}]}}}'
  rule: cluster-unknown
  outage: true
  status: 503
- name: health check filter
  set:
    FILTERS: '{name: x, typed_config: {$EXTENSION.filters.http.health_check.v3.HealthCheck, pass_through_mode: false, cluster_min_healthy_percentages: {gone: {value: 1}}}}, $ROUTER'
  rule: cluster-unknown
  outage: true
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
  outage: true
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
  outage: true
  status: 503
- name: cluster without endpoints
  set:
    ROUTE: 'cluster: empty'
  rule: destination-without-hosts
  outage: true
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
  outage: true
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
- name: circuit breaker of 0
  set:
    CLUSTER: '$CLOSED'
  rule: circuit-breaker-zero
  outage: true
  status: 503
- name: circuit breaker of 0 behind a fraction of 0
  set:
    CLUSTER: '$CLOSED'
    ROUTES: '{match: {prefix: /, runtime_fraction: {default_value: {numerator: 0}}}, route: {cluster: web}}, $ANSWER'
  rule: circuit-breaker-zero
  status: 200
- name: no usable host
  set:
    HEALTH: UNHEALTHY
    CLUSTER: 'common_lb_config: {healthy_panic_threshold: {value: 0}}'
  rule: no-usable-endpoint
  outage: true
  status: 503
- name: panic that fails requests
  set:
    HEALTH: UNHEALTHY
    CLUSTER: 'common_lb_config: {zone_aware_lb_config: {fail_traffic_on_panic: true}}'
  rule: panic-ignores-health
  outage: true
  status: 503
- name: panic that reaches the hosts
  set:
    HEALTH: UNHEALTHY
  rule: panic-ignores-health
  status: 200
- name: undefined cluster
  set:
    ROUTE: 'cluster: gone'
    ROUTING: 'validate_clusters: false'
  rule: route-cluster-unknown
  outage: true
  status: 503
- name: undefined mirror
  set:
    ROUTE: 'cluster: web, request_mirror_policies: [{cluster: gone}]'
    ROUTING: 'validate_clusters: false'
  rule: route-cluster-unknown
  status: 200
- name: empty cluster after a finished rollout
  set:
    ROUTES: '{match: {prefix: /, runtime_fraction: {default_value: {numerator: 100}}}, route: {cluster: web}}, {match: {prefix: /}, route: {cluster: empty}}'
  rule: destination-without-hosts
  status: 200
- name: empty cluster behind a script
  set:
    ROUTE: 'cluster: empty'
    FILTERS: '{name: x, typed_config: {$EXTENSION.filters.http.lua.v3.Lua, default_source_code: {inline_string: ''function envoy_on_request(h) h:respond({[":status"] = "200"}, "") end''}}}, $ROUTER'
  rule: destination-without-hosts
  status: 200
- name: rate limit service without HTTP/2
  set:
    FILTERS: '{name: f, typed_config: {$EXTENSION.filters.http.ratelimit.v3.RateLimit, domain: a, rate_limit_service: {grpc_service: $GRPC}}}, $ROUTER'
    HOST: 'rate_limits: [{actions: [{generic_key: {descriptor_value: a}}]}]'
    SERVICE: 'web'
  rule: cluster-needs-http2
  status: 200
- name: authorization service that fails open
  set:
    FILTERS: '{name: f, typed_config: {$EXTENSION.filters.http.ext_authz.v3.ExtAuthz, grpc_service: $GRPC, failure_mode_allow: true}}, $ROUTER'
  rule: cluster-unknown
  status: 200
- name: invalid backend of Envoy Gateway
  set:
    ROUTES: '{match: {prefix: /}, direct_response: {status: 500}, metadata: {filter_metadata: {envoy-gateway: {resources: [{kind: HTTPRoute, namespace: shop, name: cart}]}}}}'
  rule: route-backend-unusable
  outage: true
  status: 500
- name: backend of Envoy Gateway that is scaled to zero
  set:
    ROUTES: '{match: {prefix: /}, direct_response: {status: 503}, metadata: {filter_metadata: {envoy-gateway: {resources: [{kind: HTTPRoute, namespace: shop, name: cart}]}}}}'
  rule: route-backend-unusable
  status: 503
- name: only chain needs the TLS inspector
  set:
    CHAIN: '$SNI'
  rule: tls-inspector-missing
  outage: true
- name: default chain serves without the TLS inspector
  set:
    CHAIN: '$SNI'
    IN_LISTENER: '$ONLY_TCP'
  rule: tls-inspector-missing
  status: 200
- name: only host has port 0
  set:
    ADDRESS: '$PORT_0'
  rule: port-zero
  outage: true
  status: 503
- name: port 0 in an unused cluster
  set:
    ADDRESS: '$PORT_0'
    ROUTES: '$ANSWER'
  rule: port-zero
  status: 200
- name: port 0 behind a script that answers
  set:
    ADDRESS: '$PORT_0'
    FILTERS: '$LUA'
    SCRIPT: 'h:respond({['':status''] = ''200''}, '''')'
  rule: port-zero
  status: 200
- name: internal address without the extension
  set:
    ADDRESS: '$INTERNAL'
  rule: internal-address-needs-extension
  outage: true
  status: 503
- name: internal address without its listener
  set:
    ADDRESS: '$INTERNAL'
    TOP: 'bootstrap_extensions: [{name: envoy.bootstrap.internal_listener, typed_config: {$EXTENSION.bootstrap.internal_listener.v3.InternalListener}}]'
  rule: internal-address-needs-extension
  outage: true
  status: 503
- name: only member is misspelt
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'wbe'
  rule: aggregate-member-missing
  outage: true
  status: 503
- name: one member is misspelt and the other is empty
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'wbe, empty'
  rule: aggregate-member-missing
  outage: true
  status: 503
- name: one of two members is misspelt
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'wbe, web'
  rule: aggregate-member-missing
  status: 200
- name: circuit breaker of 0 in the first member
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'web, spare'
    CLUSTER: '$CLOSED'
  rule: circuit-breaker-zero aggregate-member-without-health-source
  outage: true
  status: 503
- name: circuit breaker of 0 in a standby member
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'spare, web'
    CLUSTER: '$CLOSED'
  rule: circuit-breaker-zero aggregate-member-without-health-source
  status: 200
- name: port 0 in both members
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'web, spare'
    SOUND: '$PORT_0'
    CLUSTER: 'outlier_detection: {max_ejection_percent: 100}'
  rule: port-zero port-zero
  outage: true
  status: 503
- name: port 0 in a first member that cannot be ejected
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'web, spare'
    ADDRESS: '$PORT_0'
    CLUSTER: 'outlier_detection: {}'
  rule: port-zero outlier-ejection-limit
  outage: true
  status: 503
- name: port 0 in a first member that fails its health check
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'web, spare'
    ADDRESS: '$PORT_0'
    CLUSTER: 'health_checks: [{timeout: 1s, interval: 1s, unhealthy_threshold: 1, healthy_threshold: 1, tcp_health_check: {}}]'
  rule: port-zero
  status: 200
- name: no usable host in the first member
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'web, spare'
    HEALTH: 'UNHEALTHY'
    CLUSTER: '$NO_PANIC'
  rule: no-usable-endpoint aggregate-member-without-health-source
  status: 200
- name: no usable host in the only member
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'web'
    HEALTH: 'UNHEALTHY'
    CLUSTER: '$NO_PANIC'
  rule: no-usable-endpoint
  outage: true
  status: 503
- name: no connections for the member behind a TCP proxy
  set:
    CLUSTERS: '$AGGREGATE'
    ROUTE: 'cluster: both'
    MEMBERS: 'web'
    CLUSTER: 'circuit_breakers: {thresholds: [{max_connections: 0}]}'
    ROUTES: '$ANSWER'
    CHAIN: '$OTHER_PORT'
    IN_LISTENER: '$ONLY_TCP'
  status: 200
- name: undefined cluster behind a script that adds a header
  set:
    ROUTE: 'cluster: gone'
    ROUTING: 'validate_clusters: false'
    FILTERS: '$LUA'
    SCRIPT: '-- h:respond()\nh:headers():add(''x-a'', ''1'')'
  rule: route-cluster-unknown
  outage: true
  status: 503
- name: empty cluster behind the health check filter
  set:
    ROUTES: '{match: {path: /}, route: {$ROUTE}}'
    ROUTE: 'cluster: empty'
    FILTERS: '$PROBE'
  rule: destination-without-hosts
  status: 200
- name: circuit breaker of 0 behind the health check filter
  set:
    ROUTES: '{match: {path: /}, route: {$ROUTE}}'
    CLUSTER: '$CLOSED'
    FILTERS: '$PROBE'
  rule: circuit-breaker-zero
  status: 200
- name: empty cluster behind a health check filter that passes through
  set:
    ROUTES: '{match: {path: /}, route: {$ROUTE}}'
    ROUTE: 'cluster: empty'
    FILTERS: '$PROBE'
    PASSES: 'true'
  rule: destination-without-hosts
  outage: true
  status: 503
- name: circuit breaker of 0 for another priority
  set:
    ROUTE: 'cluster: web, priority: HIGH'
    CLUSTER: '$CLOSED'
  status: 200
- name: TCP proxy to an undefined cluster
  set:
    ROUTES: '$ANSWER'
    CHAIN: '$OTHER_PORT'
    IN_LISTENER: '$ONLY_TCP'
    ROUTE: 'cluster: gone'
  rule: route-cluster-unknown
  outage: true
- name: TCP proxy whose cluster a filter chooses
  set:
    ROUTES: '$ANSWER'
    CHAIN: '$OTHER_PORT'
    IN_LISTENER: '$ONLY_TCP'
    ROUTE: 'cluster: gone'
    CHOOSER: '$STATE'
    KEY: 'envoy.tcp_proxy.cluster'
  rule: route-cluster-unknown
  status: 200
- name: TCP proxy behind a filter that sets other state
  set:
    ROUTES: '$ANSWER'
    CHAIN: '$OTHER_PORT'
    IN_LISTENER: '$ONLY_TCP'
    ROUTE: 'cluster: gone'
    CHOOSER: '$STATE'
    KEY: 'envoy.network.upstream_server_name'
  rule: route-cluster-unknown
  outage: true
- name: keepalive that is off by its probes
  set:
    CLUSTER: 'upstream_connection_options: {tcp_keepalive: {keepalive_probes: 0, keepalive_time: 40000}}'
  status: 200
- name: keepalive that is off by its time
  set:
    CLUSTER: 'upstream_connection_options: {tcp_keepalive: {keepalive_time: 0, keepalive_probes: 200}}'
  status: 200
- name: keepalive that is off by its interval
  set:
    CLUSTER: 'upstream_connection_options: {tcp_keepalive: {keepalive_interval: 0, keepalive_time: 40000}}'
  status: 200
- name: keepalive on a pipe
  set:
    ADDRESS: 'pipe: {path: $PIPE}'
    CLUSTER: 'upstream_connection_options: {tcp_keepalive: {keepalive_time: 40000}}'
  status: 200
- name: rate limit that fails closed
  set:
    FILTERS: '$LIMITER'
    HOST: 'rate_limits: [{$ACTIONS}]'
  rule: cluster-unknown
  outage: true
  status: 500
- name: rate limit that fails open by percentage
  set:
    FILTERS: '$LIMITER'
    HOST: 'rate_limits: [{$ACTIONS}]'
    LIMITING: 'failure_mode_deny: true, failure_mode_deny_percent: {default_value: {numerator: 0}}'
  rule: cluster-unknown
  status: 200
- name: rate limit that fails closed by percentage
  set:
    FILTERS: '$LIMITER'
    HOST: 'rate_limits: [{$ACTIONS}]'
    LIMITING: 'failure_mode_deny_percent: {default_value: {numerator: 100}}'
  rule: cluster-unknown
  outage: true
  status: 500
- name: rate limit that is not enforced
  set:
    FILTERS: '$LIMITER'
    HOST: 'rate_limits: [{$ACTIONS}]'
    LIMITING: 'failure_mode_deny: true, filter_enforced: {default_value: {numerator: 0}}'
  rule: cluster-unknown
  outage: true
  status: 500
- name: rate limit of another stage
  set:
    FILTERS: '$LIMITER'
    HOST: 'rate_limits: [{stage: 1, $ACTIONS}]'
  rule: cluster-unknown
  status: 200
- name: rate limit for internal requests
  set:
    FILTERS: '$LIMITER'
    HOST: 'rate_limits: [{$ACTIONS}]'
    LIMITING: 'failure_mode_deny: true, request_type: internal'
  rule: cluster-unknown
  status: 200
- name: rate limit after the response
  set:
    FILTERS: '$LIMITER'
    HOST: 'rate_limits: [{apply_on_stream_done: true, $ACTIONS}]'
  rule: cluster-unknown
  status: 200
- name: rate limit that a route overrides
  set:
    FILTERS: '$LIMITER'
    HOST: 'rate_limits: [{$ACTIONS}]'
    ROUTE: 'cluster: web, rate_limits: [{stage: 1, $ACTIONS}]'
  rule: cluster-unknown
  status: 200
- name: rate limit that a route ignores
  set:
    FILTERS: '$LIMITER'
    HOST: 'rate_limits: [{$ACTIONS}], typed_per_filter_config: {f: {$EXTENSION.filters.http.ratelimit.v3.RateLimitPerRoute, vh_rate_limits: IGNORE}}'
  rule: cluster-unknown
  status: 200
- name: rate limit before a direct response
  set:
    FILTERS: '$LIMITER'
    HOST: 'rate_limits: [{$ACTIONS}]'
    ROUTES: '$ANSWER'
  rule: cluster-unknown
  status: 200
- name: undefined cluster behind a script that changes the route
  set:
    ROUTES: '{match: {prefix: /, headers: [{name: x-a}]}, route: {cluster: web}}, {match: {prefix: /}, route: {cluster: gone}}'
    ROUTING: 'validate_clusters: false'
    FILTERS: '$LUA'
    SCRIPT: 'h:headers():add(''x-a'', ''1'')'
  rule: route-cluster-unknown
  status: 200
- name: health check filter that watches the empty cluster of its route
  set:
    ROUTES: '{match: {path: /}, route: {cluster: empty}}'
    FILTERS: '$PROBE'
    PASSES: 'false, cluster_min_healthy_percentages: {empty: {value: 50}}'
  rule: destination-without-hosts
  outage: true
  status: 503
