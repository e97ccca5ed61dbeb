// Package diag is the vocabulary of reporting: positions, paths, severities, effects, findings and verdicts.
// It has no I/O and imports none of the project's packages.
//
// Only the names that docs/guide/library.md shows keep working in later releases. Any other may change or go.
package diag

import (
	"fmt"
	"strings"
)

// Position is a place in a text file. Line and Column are 1-based, Column counts code points; zero is unknown.
type Position struct{ Line, Column int }

// IsKnown tells whether the position points anywhere.
func (p Position) IsKnown() bool { return p.Line > 0 }

func (p Position) String() string { return fmt.Sprintf("%d:%d", p.Line, p.Column) }

// Span is a half-open range of a text file: End is the position after the last character. The zero Span is unknown.
type Span struct{ Start, End Position }

// IsKnown tells whether the span points anywhere.
func (s Span) IsKnown() bool { return s.Start.IsKnown() }

// Severity of a finding.
type Severity uint8

// The severities, weakest first. Off is the setting of a rule that must not be reported.
const (
	Off Severity = iota
	Info
	Warning
	Error
)

var severityNames = [...]string{"off", "info", "warning", "error"}

func (s Severity) String() string { return severityNames[s] }

// ParseSeverity is the inverse of Severity.String, in any letter case.
func ParseSeverity(s string) (Severity, error) {
	for i, name := range severityNames {
		if strings.EqualFold(s, name) {
			return Severity(i), nil
		}
	}
	return Off, fmt.Errorf("unknown severity %q: must be one of %s", s, strings.Join(severityNames[:], ", "))
}

// Effect is what a client does with what a finding is about.
type Effect uint8

// The effects, weakest first.
const (
	None    Effect = iota
	Warn           // the client logs and goes on
	Rewrite        // the client uses another value than written
	Ignore         // the field has no effect
	Drop           // an endpoint, a locality or a whole resource is lost
	Reject         // NACK, the cluster is refused, or the client does not start
	Crash          // the process dies
)

var effectNames = [...]string{"none", "warn", "rewrite", "ignore", "drop", "reject", "crash"}

func (e Effect) String() string { return effectNames[e] }

// ParseEffect is the inverse of Effect.String.
func ParseEffect(s string) (Effect, error) {
	for i, name := range effectNames {
		if s == name {
			return Effect(i), nil
		}
	}
	return None, fmt.Errorf("unknown effect %q: must be one of %s", s, strings.Join(effectNames[:], ", "))
}

// Client is a data plane that receives an assignment.
type Client uint8

// The clients. GRPC stands for one or more [Libraries].
const (
	Envoy Client = iota
	GRPC
	numClients
)

// Clients lists all clients in the order of output.
var Clients = [numClients]Client{Envoy, GRPC}

func (c Client) String() string { return [...]string{"envoy", "grpc"}[c] }

// VerdictKind is what a client does with a resource as a whole.
type VerdictKind string

// The verdicts.
const (
	Accept        VerdictKind = "accept"
	Rejected      VerdictKind = "reject"
	Crashes       VerdictKind = "crash"
	Ignored       VerdictKind = "ignore" // no ACK, no NACK, no hosts
	NotApplicable VerdictKind = "not_applicable"
	Unknown       VerdictKind = "unknown" // edsctl cannot tell; the message says why
)

// Verdict of one client on one resource. Rule and Message are those of the deciding finding and empty on accept.
type Verdict struct {
	Kind    VerdictKind
	Rule    string
	Message string
}

// Stage is a place in a client's order of checks, such as "07-pgv". The stages of one client sort in that order.
type Stage string

// Says returns the override for a problem that a client finds in this stage. The message is the client's own, and may be empty.
func (s Stage) Says(message string) Override { return Override{Stage: s, Message: message} }

// With returns the override for a problem that has an effect in this stage.
func (s Stage) With(effect Effect) Override { return Override{Stage: s, Effect: &effect} }

// Outcome is what one client does with what a problem or a finding is about.
type Outcome struct {
	Effect  Effect
	Message string // the text that a user will find in the client's log; may be empty
	Stage   Stage  // where in the client's own order it decides; "-" or "": never
}

// Override changes the outcome that the registry gives to a problem for one client. Zero fields keep the registry's.
type Override struct {
	Effect  *Effect
	Message string
	Stage   Stage // one of the alternatives of a stage "a|b"
}

// Problem is what a producer (decoder, PGV row, check) reports; the registry adds effects, severity and stage.
type Problem struct {
	Rule    string
	Path    Path // canonical path inside the resource; nil when about the file
	Span    Span // known to the decoder; looked up from Path otherwise
	Message string
	Hint    string // set only when the fix is certain
	Envoy   Override
	GRPC    Override
	// Replacement is the scalar or key that was probably meant in place of the one at Span. It is empty if none is known.
	Replacement string
	// Meant is where the value of an unknown field was probably meant to go.
	Meant RelativePath
	// Type is the full name of the third-party message type that the problem is about, if any.
	Type string
	// RemovedAPI marks what only earlier versions of Envoy accept. Rules that report nothing else may leave it unset.
	RemovedAPI bool
	// MissingCluster is the name of the cluster, if a setting refers to one that does not exist.
	MissingCluster string
	// Misread is set if a nonstandard spelling may give another value than it seems to, as 010 does.
	Misread bool
	// MayReject is set if Envoy rejects a listener or route configuration unless something outside the input prevents that.
	// The verdict is then Unknown.
	MayReject bool
	// FailsRequests is set if a client on which the effect is Drop certainly fails requests, provided that the cluster gets any.
	FailsRequests bool
}

// Finding is a problem with everything a user is told about it.
type Finding struct {
	Rule          string
	Severity      Severity
	File          string
	Span          Span
	ResourceIndex int // index into the run's resources; -1: about the file
	Resource      string
	Path          Path
	Message       string
	Hint          string
	Clients       [numClients]Outcome
	Fingerprint   string // see Fingerprint
	RemovedAPI    bool   // only earlier versions of Envoy accept the field, type or form
	Meant         Path   // the field that an unknown field was probably meant to be; nil if none is known
	Fix           *Fix   // what validate --fix would do; nil if nothing, or if nobody asked
	// MissingCluster is the name of the cluster, if a setting refers to one that does not exist.
	MissingCluster string
	// Misread is set if a nonstandard spelling may give another value than it seems to, as 010 does.
	Misread bool
	// FailsRequests is set for an outage: a selected client accepts the configuration, but certainly fails requests with it.
	// That is an error, unless the rule has a level.
	FailsRequests bool
	// ByLibrary groups the selected libraries of gRPC by their effects, the strongest first, which is that of Clients[GRPC].
	// It is nil if the finding speaks of gRPC as a whole.
	ByLibrary []LibraryEffect
	// Environments are those of the project's settings that the finding concerns.
	Environments []string
}

// IsInvalid reports whether the finding is an error other than an outage. A configuration with an outage is still valid, so it
// can be simulated, served and edited.
func (f *Finding) IsInvalid() bool { return f.Severity == Error && !f.FailsRequests }

// Fix is the safe repair of a finding.
type Fix struct {
	Edits []Edit // empty if they would reveal a secret
}

// Edit replaces a part of a finding's file.
type Edit struct {
	Span           Span
	Offset, Length int // the same range in bytes; only these can select a byte order mark
	Text           string
}
