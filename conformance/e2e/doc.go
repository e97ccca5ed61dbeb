// Package e2e tests the edsctl binary against other xDS implementations on loopback: Consul, java-control-plane,
// sovereign, gRPC C-core, grpc-js and Envoy. It also tests k8s:// against a Kubernetes API server.
//
// "make e2e" installs the peers and runs the tests, which are behind the build tag e2e. "make e2e-ingress" does the same for
// Contour and Envoy Gateway, whose tests also need the tag ingress.
package e2e
