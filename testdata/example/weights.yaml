cluster_name: c
endpoints:
- locality: {zone: a}
  load_balancing_weight: 1
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
    load_balancing_weight: 3
  - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}
- locality: {zone: b}
  load_balancing_weight: 1
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.3, port_value: 80}}}
