name: shop
lb_policy: RING_HASH
load_assignment:
  cluster_name: shop
  endpoints:
  - locality: {region: eu, zone: a, sub_zone: r1}
    load_balancing_weight: 1
    lb_endpoints:
    - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
    - endpoint: {address: {socket_address: {address: 192.0.2.4, port_value: 80}}}
  - locality: {region: eu, zone: b}
    load_balancing_weight: 1
    priority: 1
    lb_endpoints:
    - endpoint: {address: {socket_address: {address: 192.0.2.3, port_value: 80}}}
      load_balancing_weight: 2
  policy:
    drop_overloads:
    - {category: throttle, drop_percentage: {numerator: 10}}
