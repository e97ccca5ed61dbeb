configs:
- "@type": type.googleapis.com/envoy.admin.v3.ListenersConfigDump
  dynamic_listeners:
  - name: front
    error_state:
      failed_configuration: {"@type": type.googleapis.com/envoy.config.listener.v3.Listener, name: front}
      details: "route: unknown cluster 'v2'"
