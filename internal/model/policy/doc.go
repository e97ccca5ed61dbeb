// Package policy reads a cluster's type and load balancing policy as Envoy and grpc-go do, including their reasons for
// rejecting them.
package policy
