node: {id: edge, cluster: edge, metadata: {API_TOKEN: CANARY0001}}
static_resources:
  listeners:
  - name: ingress
    address: {socket_address: {address: 127.0.0.1, port_value: 10000}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: ingress
          http_filters:
          - name: router
            typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}
          route_config:
            virtual_hosts:
            - name: shop
              domains: ["*"]
              routes:
              - {match: {prefix: /, headers: [{name: authorization, exact_match: CANARY0002}]}, route: {cluster: web}}
              - {match: {prefix: /, headers: [{name: authorization, exact_match: CANARY0002}]}, route: {cluster: web}}
              - {match: {prefix: /, query_parameters: [{name: api_key, string_match: {exact: CANARY0003}}]}, route: {cluster: web}}
              - match: {prefix: /}
                route: {cluster: web}
                request_headers_to_add: [{header: {key: x-api-key, value: CANARY0004}, append: true}]
  clusters:
  - name: web
    type: static
    health_checks:
    - {timeout: 1s, interval: 5s, healthy_threshold: 1, unhealthy_threshold: 1, http_health_check: {path: /, request_headers_to_add: [{header: {key: authorization, value: CANARY0005}}]}}
    load_assignment:
      cluster_name: web
      endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}}]}]
    transport_socket: {name: tls, typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext,
      common_tls_context: {tls_certificates: [{certificate_chain: {filename: /web.pem}, private_key: {inline_string: CANARY0006}}]}}}
