// Package source opens what a command reads besides files: management servers, running Envoys and gRPC processes, and
// objects in a Kubernetes cluster.
//
// A Resolver turns each argument into any number of sources, and a Client or a Server yields a Snapshot.
//
// A Server asks in three nested loops. The outermost, search, tries one protocol after another. With each protocol,
// clusterSearch asks for the clusters, or else for assignments alone. Within each request, package xds reconnects.
package source
