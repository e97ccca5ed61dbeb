static_resources:
  secrets:
  - name: roots
    validation_context: {trusted_ca: {filename: /etc/ssl/certs/ca-certificates.crt}}
  clusters:
  - name: backend
    transport_socket:
      name: tls
      typed_config:
        "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
        common_tls_context:
          validation_context_sds_secret_config: {name: roots}
