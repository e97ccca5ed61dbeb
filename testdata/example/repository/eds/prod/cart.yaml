cluster_name: cart
endpoints:
- lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}
  - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 8080}}}
  - endpoint: {address: {socket_address: {address: 192.0.2.3, port_value: 8080}}}
  - endpoint: {address: {socket_address: {address: 192.0.2.4, port_value: 8080}}}
  - endpoint: {address: {socket_address: {address: 192.0.2.5, port_value: 8080}}}
