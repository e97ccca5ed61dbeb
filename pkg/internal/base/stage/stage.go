// Package stage names the steps in which a client checks a configuration. A client stops at its first error, so the order of
// the stages decides which error it reports.
package stage

import "github.com/edsctl/edsctl/pkg/diag"

// Stage is a place in a client's order of checks. The stages of one client sort in that order. Public packages hold a stage
// as a string, as in diag.Outcome and lint.Rule.
type Stage string

// These two values are not places in the order.
const (
	OfRule Stage = ""  // a problem has the stage that the registry gives its rule
	Never  Stage = "-" // a problem does not affect the client's verdict
)

// The stages in which Envoy reads a resource. Package lint has most of those in which it builds a cluster.
const (
	Syntax       Stage = "00b-syntax"  // parses the text
	JSON         Stage = "00c-json"    // converts the parsed values to a message
	UnknownName  Stage = "00d-unknown" // looks up the names of fields and enum values
	Any          Stage = "02-any"      // checks the types of a response's resources
	Delta        Stage = "03-delta"    // checks the names in a delta response
	Unpack       Stage = "04-unpack"   // unpacks each resource
	UnknownField Stage = "05-unknown"  // looks for unknown and deprecated fields in the message
	Duration     Stage = "06-duration" // checks the range of durations
	Constraints  Stage = "07-pgv"      // checks the API's constraints
	Watch        Stage = "08-watch"    // matches the resources with its subscriptions, as gRPC does
	EDS          Stage = "09-eds"      // hands an assignment to its cluster
)

// The stages in which Envoy builds a cluster that are of interest outside package lint.
const (
	ClusterType Stage = "10-cluster" // makes a cluster of the type, with its settings
	Host        Stage = "12-host"    // makes each host
	AllHosts    Stage = "13-cluster" // gives the hosts to the cluster
)

// Of returns the stage of an outcome.
func Of(o diag.Outcome) Stage { return Stage(o.Stage) }

// Decides reports whether a problem in this stage can decide a client's verdict.
func (s Stage) Decides() bool { return s != Never && s != OfRule }

// BuildsCluster reports whether Envoy is building a cluster in this stage.
func (s Stage) BuildsCluster() bool { return s >= "10-" && s < "14-" }

// Says returns the override for a problem that a client finds in this stage. The message is the client's own, and may be empty.
func (s Stage) Says(message string) diag.Override {
	return diag.Override{Stage: string(s), Message: message}
}

// With returns the override for a problem that has an effect in this stage.
func (s Stage) With(effect diag.Effect) diag.Override {
	return diag.Override{Stage: string(s), Effect: &effect}
}
