// Package selector picks endpoints of an assignment by a short expression: all, cluster=c, priority=0, region=r, zone=z,
// sub_zone=s, locality=r/z, address=10.0.0.0/24, hostname=h, health=DEGRADED, metadata.envoy.lb.version=v1, combined with
// "," (and). An address or a locality needs no key, any other key is an envoy.lb label, and KEY!=VALUE picks the other
// endpoints. Several terms of one kind, such as zone=a,zone=b, are a list, which matches any of its members.
//
// Only the names that docs/guide/library.md shows keep working in later releases. Any other may change or go.
package selector
