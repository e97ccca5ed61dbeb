name: web
type: EDS
eds_cluster_config: {eds_config: {api_config_source: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}, initial_metadata: [{key: x-token, value: "CANARY0001\n"}]}]}}}
transport_socket:
  name: tls
  typed_config:
    "@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext
    common_tls_context:
      tls_certificates:
      - private_key: {inline_string:CANARY0002}
        password: CANARY0003
      - private_key: {inline_bytes: "CANARY0004!", inline_string: CANARY0005}
