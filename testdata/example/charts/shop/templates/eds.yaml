apiVersion: v1
kind: ConfigMap
metadata: {name: envoy}
data:
  eds.yaml: |
    cluster_name: shop
    endpoints:
    - lb_endpoints:
      - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: {{ .Values.port }} }}}
