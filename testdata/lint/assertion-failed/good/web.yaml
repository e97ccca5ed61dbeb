cluster_name: web
endpoints:
- locality: {zone: a}
  load_balancing_weight: 1
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}
  - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 8080}}}
