name: backend
type: STATIC
transport_socket_matches:
- name: secure
  match: {tls: true}
  transport_socket:
    name: envoy.transport_sockets.tls
    typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext}
load_assignment:
  cluster_name: backend
  endpoints:
  - locality: {zone: a}
    lb_endpoints:
    - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 443}}}
      metadata: {filter_metadata: {envoy.transport_socket_match: {tls: true}}}
  - locality: {zone: b}
    metadata: {filter_metadata: {envoy.transport_socket_match: {tls: true}}}
    lb_endpoints:
    - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 443}}}
    - endpoint: {address: {socket_address: {address: 192.0.2.3, port_value: 443}}}
      metadata: {filter_metadata: {envoy.transport_socket_match: {tls: false}}}
