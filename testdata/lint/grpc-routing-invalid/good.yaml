resources:
- "@type": type.googleapis.com/envoy.config.listener.v3.Listener
  name: greeter:50051
  api_listener:
    api_listener:
      "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
      route_config:
        virtual_hosts:
        - {name: greeter, domains: ["greeter:50051"], routes: [{match: {prefix: /}, route: {cluster: greeter}}]}
      http_filters:
      - {name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}
