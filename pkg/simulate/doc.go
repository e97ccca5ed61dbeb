// Package simulate computes the share of requests that Envoy or gRPC sends to each endpoint, locality and priority of an
// assignment, and the shares that are dropped or find no host. The algorithms are in the packages lb/envoy and lb/grpc.
//
// Most programs should call Simulate in [github.com/edsctl/edsctl/pkg/edscheck], which also validates the
// assignment, and use this package only for its [Result] and for the what-ifs in [Options].
//
// For a resource that package eds has loaded, start with [FromResource]. [FromSplit] simulates the clusters behind a route,
// and [RunSweep] fails more and more endpoints. Give them the options from edscheck.SimulationOptions; otherwise they check
// only the API's constraints.
//
// Only the names that docs/guide/library.md shows keep working in later releases. Any other may change or go.
package simulate
