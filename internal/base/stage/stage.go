// Package stage names the steps in which a client checks a configuration. A client stops at its first error, so the order of
// the stages decides which error it reports.
package stage

import "github.com/edsctl/edsctl/pkg/diag"

// These two values are not places in the order.
const (
	OfRule diag.Stage = ""  // a problem has the stage that the registry gives its rule
	Never  diag.Stage = "-" // a problem does not affect the client's verdict
)

// The stages in which Envoy reads a resource. Package lint has most of those in which it builds a cluster.
const (
	Syntax       diag.Stage = "00b-syntax"  // parses the text
	JSON         diag.Stage = "00c-json"    // converts the parsed values to a message
	UnknownName  diag.Stage = "00d-unknown" // looks up the names of fields and enum values
	Any          diag.Stage = "02-any"      // checks the types of a response's resources
	Delta        diag.Stage = "03-delta"    // checks the names in a delta response
	Unpack       diag.Stage = "04-unpack"   // unpacks each resource
	UnknownField diag.Stage = "05-unknown"  // looks for unknown and deprecated fields in the message
	Duration     diag.Stage = "06-duration" // checks the range of durations
	Constraints  diag.Stage = "07-pgv"      // checks the API's constraints
	Watch        diag.Stage = "08-watch"    // matches the resources with its subscriptions, as gRPC does
	EDS          diag.Stage = "09-eds"      // hands an assignment to its cluster
)

// The stages in which Envoy builds a cluster that are of interest outside package lint.
const (
	ClusterType diag.Stage = "10-cluster" // makes a cluster of the type, with its settings
	Host        diag.Stage = "12-host"    // makes each host
	AllHosts    diag.Stage = "13-cluster" // gives the hosts to the cluster
)

// Decides reports whether a problem in a stage can decide a client's verdict.
func Decides(s diag.Stage) bool { return s != Never && s != OfRule }

// BuildsCluster reports whether Envoy is building a cluster in a stage.
func BuildsCluster(s diag.Stage) bool { return s >= "10-" && s < "14-" }
