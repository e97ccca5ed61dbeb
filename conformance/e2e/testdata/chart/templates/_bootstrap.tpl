{{- define "bootstrap" -}}
static_resources:
  clusters:
  - name: backend
    type: STATIC
    load_assignment:
      cluster_name: backend
      endpoints:
      - lb_endpoints:
        {{- range .Values.hosts }}
        - endpoint: {address: {socket_address: {address: {{ . }}, port_value: 80}}}
        {{- end }}
{{- end }}
