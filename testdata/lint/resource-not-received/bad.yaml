configs:
- "@type": type.googleapis.com/envoy.admin.v3.SecretsConfigDump
  dynamic_warming_secrets:
  - name: cert
