cluster_name: backend
endpoints:
- locality: {zone: a}
  load_balancing_weight: 1
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: "2001:db8::1", port_value: 8080}}}
  - endpoint: {address: {socket_address: {address: "::ffff:192.0.2.1", port_value: 8080, ipv4_compat: true}}}
