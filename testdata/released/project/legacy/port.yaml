cluster_name: legacy
endpoints:
- lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 0}}}
