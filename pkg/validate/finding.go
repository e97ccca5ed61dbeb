package validate

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// finding makes of a ruled problem what is reported; false when it is not.
func finding(r *ruled, o Options, grpcApplies bool, finder *eds.Finder) (found, bool) {
	c := r.in
	envoy, grpc := r.outcomes[diag.Envoy].Effect, r.outcomes[diag.GRPC].Effect
	if !grpcApplies && (!r.rule.Departs || r.grpcAlone()) && envoy == diag.None && grpc != diag.None {
		return found{}, false
	}
	f := diag.Finding{
		Rule: r.Rule, Severity: severityOf(r, o.Clients), File: fileOf(c, r.Path), Span: r.Span, Resource: c.Resource.Name,
		Path: r.Path, Message: r.Message, Hint: r.Hint, Clients: r.outcomes, ByLibrary: r.byLibrary, Meant: r.Meant.From(r.Path),
		RemovedAPI: r.RemovedAPI || slices.Contains(removedAPIRules, r.Rule), MissingCluster: r.MissingCluster, Misread: r.Misread,
	}
	if f.Severity < diag.Error && r.isOutage(&o, grpcApplies) {
		f.Severity, f.FailsRequests = diag.Error, true
	}
	if level, isSet := o.level(f.File, f.Rule); isSet {
		f.Severity = AtLevel(&f, level, o.Clients)
	}
	if f.Severity == diag.Off {
		return found{}, false
	}

	if !f.Span.IsKnown() && f.Path != nil {
		f.Span = finder.Span(f.Path)
	}
	return found{f, r.around || c.Resource.NamedBy != nil || aboutSurroundings(f.Path)}, true
}

// AtLevel returns the severity of a finding whose rule was given a level. The level does not raise a finding that affects only
// another client, unless the rule can never affect a selected one: the user then asks about that other client.
func AtLevel(f *diag.Finding, level diag.Severity, clients []diag.Client) diag.Severity {
	clients = selected(clients)
	canAffect := func(client diag.Client) bool { return lint.Lookup(f.Rule).Effects[client].Strongest() != diag.None }
	if coverage.ConcernsOtherClient(f, clients) && slices.ContainsFunc(clients, canAffect) {
		return min(level, f.Severity)
	}
	return level
}

// selected applies the default of Options.Clients.
func selected(clients []diag.Client) []diag.Client {
	if len(clients) == 0 {
		return diag.Clients[:diag.Envoy+1]
	}
	return clients
}

// removedAPIRules report only what earlier versions of Envoy accepted.
var removedAPIRules = []string{"v2-type", "transport-api-version-v2", "disable-overprovisioning-removed"}

// fileOf is the file that a path of a resource leads to: that of the cluster or the bootstrap, where it starts there.
func fileOf(c *lint.Context, p diag.Path) string {
	if aboutSurroundings(p) {
		switch {
		case p[0].Name == "cluster" && c.Cluster != nil && c.Cluster.File != "":
			return c.Cluster.File
		case p[0].Name == "bootstrap" && c.Bootstrap != nil && c.Bootstrap.File != "":
			return c.Bootstrap.File
		}
	}
	return c.Resource.File
}

// lostTextRules report text that does not reach the message. gRPC never sees that text, but its users lose the setting too.
var lostTextRules = []string{"unknown-field", "enum-name-unknown", "duplicate-key", "field-both-spellings", "merge-key"}

// severityOf is the severity for the selected clients: the strongest of those that each of them gives.
func severityOf(r *ruled, clients []diag.Client) diag.Severity {
	severity := diag.Info
	for _, client := range selected(clients) {
		severity = max(severity, severityFor(r, client))
	}
	return severity
}

// severityFor follows from the effect, unless the rule departs: then the registry's severity holds for Envoy, and for
// any client where the rule is an advice, without effect on either.
func severityFor(r *ruled, client diag.Client) diag.Severity {
	effect := r.outcomes[client].Effect
	advice := !slices.ContainsFunc(r.outcomes[:], func(o diag.Outcome) bool { return o.Effect != diag.None })
	silenced := advice && r.rule.Effects[diag.Envoy].Strongest() != diag.None && r.in.UnknownFields == "ignore"
	switch {
	case effect >= diag.Reject, r.unreadable():
		return diag.Error
	case client == diag.GRPC && coverage.IsMalformedForGRPC(r.Rule, r.outcomes[client]):
		return diag.Error
	case client == diag.GRPC && r.Span.IsKnown() && slices.Contains(lostTextRules, r.Rule):
		return severityFor(r, diag.Envoy)
	case advice && r.rule.Severity == diag.Warning && r.Envoy.Effect != nil: // the check found this instance harmless
		return diag.Info
	case r.rule.Departs && !silenced && (client == diag.Envoy && !r.grpcAlone() || advice):
		return r.rule.Severity
	case effect > diag.None:
		return diag.Warning
	}
	return diag.Info
}

// unreadable tells whether a problem is why the text cannot be read (stage 04 or before). gRPC has
// no verdict then, which must not pass for a good one.
func (r *ruled) unreadable() bool {
	envoy := r.outcomes[diag.Envoy]
	return r.in.Resource.Unreadable && envoy.Effect >= diag.Reject && envoy.Stage < "05"
}

// grpcAlone tells whether a problem of a rule that holds for both clients is one for gRPC alone this time.
func (r *ruled) grpcAlone() bool {
	return r.Envoy.Effect != nil && *r.Envoy.Effect == diag.None && r.outcomes[diag.GRPC].Effect != diag.None
}

// fingerprint identifies a finding over changes elsewhere in the file: no line numbers.
func fingerprint(f *diag.Finding) string {
	id := digestOf(f.File, f.Resource, f.Rule, f.Path.String())
	return hex.EncodeToString(id[:])
}

// digest stands for a list of strings.
type digest [16]byte

func digestOf(parts ...string) digest {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00") + "\x00"))
	return digest(sum[:16])
}

// Fingerprint returns the fingerprint for a finding that another package makes.
func Fingerprint(f *diag.Finding) string { return fingerprint(f) }
