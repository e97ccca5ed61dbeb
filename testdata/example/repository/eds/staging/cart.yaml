cluster_name: cart
endpoints:
- lb_endpoints:
  - endpoint: {address: {socket_address: {address: 198.51.100.1, port_value: 8080}}}
  - endpoint: {address: {socket_address: {address: 198.51.100.2, port_value: 8080}}}
  - endpoint: {address: {socket_address: {address: 198.51.100.3, port_value: 8080}}}
  - endpoint: {address: {socket_address: {address: 198.51.100.4, port_value: 8080}}}
