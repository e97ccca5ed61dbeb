cluster_name: shop-cart
endpoints:
- lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
  - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}
