configs:
- "@type": type.googleapis.com/envoy.admin.v3.ListenersConfigDump
  dynamic_listeners:
  - name: front
    warming_state:
      listener: {"@type": type.googleapis.com/envoy.config.listener.v3.Listener, name: front}
