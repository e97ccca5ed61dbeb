apiVersion: v1
kind: {{ ternary "Secret" "ConfigMap" .Values.secret }}
metadata:
  name: {{ .Release.Name }}
data:
{{- if .Values.secret }}
  envoy.yaml: {{ include "bootstrap" . | b64enc }}
{{- else }}
  envoy.yaml: |
    {{- include "bootstrap" . | nindent 4 }}
{{- end }}
