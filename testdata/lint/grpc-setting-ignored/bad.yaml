resources:
- "@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration
  name: greeter
  virtual_hosts:
  - name: greeter
    domains: ["*"]
    routes:
    - match: {prefix: /}
      route: {cluster: greeter, timeout: 5s}
