# A spelling takes the place of the comment with its slot's name.
node: {id: gate, cluster: gate}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: 0}}}
static_resources:
  listeners:
  - name: in
    address: {pipe: {path: in.sock}}
    # listener
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          # manager
          route_config:
            virtual_hosts:
            - name: all
              domains: ["*"]
              # host
              request_headers_to_add:
              - header: {key: x-added, value: proxy}
                # header
              routes:
              - {match: {prefix: /dead}, route: {cluster: dead}}
              - match: {prefix: /limited}
                route: {cluster: web}
                typed_per_filter_config: {collect: {"@type": type.googleapis.com/envoy.config.route.v3.FilterConfig, config: {}}}
              - match: {prefix: /buffered}
                route: {cluster: web}
                typed_per_filter_config: {buffer: {"@type": type.googleapis.com/envoy.config.route.v3.FilterConfig, config: {}}}
              - match: {prefix: /}
                route:
                  cluster: web
                  # action
                  retry_policy:
                    retry_on: 5xx
                    # retry
                # route
          http_filters:
          - {name: cors, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.cors.v3.Cors}}
          - name: buffer
            disabled: true
            typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.buffer.v3.Buffer, max_request_bytes: 4000000}
          - name: collect
            disabled: true
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
              default_source_code: {inline_string: "function envoy_on_request(r) r:body() end"}
          - name: lua
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua
              # lua
          - {name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}
  clusters:
  - name: web
    # cluster
    load_assignment:
      cluster_name: web
      endpoints: [{lb_endpoints: [{endpoint: {hostname: web.example, address: {socket_address: {address: 127.0.0.1, port_value: PORT}}}}]}]
  - name: dead
    outlier_detection:
      base_ejection_time: 600s
      # outlier
    load_assignment:
      cluster_name: dead
      endpoints: [{lb_endpoints: [DEAD]}]
