resources:
- "@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration
  name: public
