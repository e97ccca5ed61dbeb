// Package xds fetches endpoint assignments from a control plane as Envoy and gRPC do. It supports state-of-the-world and delta
// streams, unary calls and REST polls, on the endpoint discovery service or the aggregated one, in every version of the API.
// It also reads assignments from a running Envoy or gRPC client, and keeps recordings.
//
// Start with [Fetch], which waits until each name has been answered once, or with [Watch], which follows the updates. Both
// pass everything that happens to a callback as an [Event]. An error that the callback returns for a response can become the
// NACK's error_detail.
//
// The protocol is implemented by state machines without I/O (session.go, sotw.go and delta.go), which take messages and the
// time, and return requests.
package xds
