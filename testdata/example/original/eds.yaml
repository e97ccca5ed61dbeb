# Every field of the v3alpha ClusterLoadAssignment. Today's Envoy rejects this file, so use --as-documented:
#
#   edsctl validate --as-documented eds.yaml
#   edsctl simulate --as-documented eds.yaml
"@type": type.googleapis.com/envoy.api.v3alpha.ClusterLoadAssignment
cluster_name: catalog
endpoints:
# A locality is picked by its weight, and then one of its endpoints by theirs.
- locality: {region: east, zone: a}
  lb_endpoints:
  - endpoint:
      address:
        socket_address: {address: 192.0.2.1, port_value: 8080}
    load_balancing_weight: 2
  - endpoint_name: spare # see named_endpoints
    load_balancing_weight: 1
  load_balancing_weight: 3
- locality: {region: east, zone: b}
  lb_endpoints:
  - endpoint:
      address:
        socket_address: {address: 192.0.2.3, port_value: 8080}
  - endpoint:
      address:
        socket_address: {address: 192.0.2.4, port_value: 8080}
    health_status: UNHEALTHY
  load_balancing_weight: 1
# Priority 1 takes over when priority 0 fails.
- locality: {region: west, zone: a}
  lb_endpoints:
  - endpoint:
      address:
        socket_address: {address: 198.51.100.1, port_value: 8080}
  load_balancing_weight: 1
  priority: 1
named_endpoints:
  spare:
    address:
      socket_address: {address: 192.0.2.2, port_value: 8080}
policy:
  # Each category applies to what the earlier ones leave, so these drop 60% and 20% of all requests.
  drop_overloads:
  - category: throttle
    drop_percentage: {numerator: 60}
  - category: lb
    drop_percentage: {numerator: 50, denominator: HUNDRED}
  # A priority or locality starts to lose traffic when less than 100/120 of its endpoints are healthy.
  overprovisioning_factor: 120
  # The endpoints are stale if no new assignment arrives in this time. validate warns that Envoy then removes them.
  endpoint_stale_after: 300s
  # This overrides the factor: a priority or locality keeps its whole share while it has a healthy endpoint.
  disable_overprovisioning: true
