// Package eds finds the endpoint assignments in a file or an xDS response, each with the cluster and the bootstrap around it.
// It decodes JSON, YAML and protobuf as Envoy does, and upgrades older versions of the API to v3. It records each problem of
// the text with its place, but leaves the verdict to package validate.
//
// To validate or simulate messages that a program already has, use [github.com/edsctl/edsctl/pkg/edscheck] instead.
//
// To read a file, create a loader with [NewLoader] and call [Loader.Load]. The [File] that it returns has a [Resource] for each
// assignment, which the other packages take as their input. [FromProto] makes a Resource from messages.
//
// Only the names that docs/guide/library.md shows keep working in later releases. Any other may change or go.
package eds
