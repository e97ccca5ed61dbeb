// Package traffic computes where requests go: through routes, over load balancers, and while an update is applied. pkg/simulate
// is the entry for one assignment.
package traffic
