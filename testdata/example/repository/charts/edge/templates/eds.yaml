apiVersion: v1
kind: ConfigMap
metadata: {name: edge}
data:
  eds.yaml: |
    cluster_name: storefront
    endpoints:
    - lb_endpoints:
      {{- range .Values.hosts }}
      - endpoint: {address: {socket_address: {address: {{ . }}, port_value: 8080}}}
      {{- end }}
