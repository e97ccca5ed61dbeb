static_resources:
  clusters:
  - name: backend
    upstream_connection_options:
      tcp_keepalive: {keepalive_time: 60}
