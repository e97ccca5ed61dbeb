cluster_name: backend
endpoints:
- locality: {}
  load_balancing_weight: 5
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}
- locality: {zone: b}
  load_balancing_weight: 5
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 8080}}}
