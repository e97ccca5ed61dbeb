package simulate

import (
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// followsOriginalAPI reports whether a resource is simulated as the API documents it.
func (o *Options) followsOriginalAPI(r *eds.Resource) bool {
	return o.AsDocumented || o.OriginalAPI || oldapi.IsResolved(r)
}

// read returns a resource in the form that the options simulate.
func (o *Options) read(r *eds.Resource) *eds.Resource {
	if o.AsDocumented {
		r = oldapi.Lenient(r)
	}
	if o.followsOriginalAPI(r) {
		r = oldapi.Resolve(r)
	}
	return r
}

// applyDocumented adapts the resource and the options to the API that is followed, and returns notes on where the API's
// documentation and the client disagree.
func applyDocumented(r *eds.Resource, client diag.Client, o *Options) (_ *eds.Resource, _ *Options, notes diag.Notes) {
	suggest := func(code, rule, text string) {
		notes.Add(diag.Note{Code: code, Rule: rule, Text: text, Needs: diag.NeedsDocumented})
	}
	note := func(rule, text string) { notes.Add(o.documentedNote(rule, text)) }

	switch {
	case r.WithPlainPercentages() == r:
	case o.AsDocumented:
		note("value-type", "drop_percentage is read as a plain percentage, as in the API's example; no client accepts that")
	default:
		suggest("plain-percentage", "value-type", "drop_percentage must be a FractionalPercent, and 'edsctl validate --fix' rewrites plain numbers")
	}

	r = o.read(r)
	if !o.AsDocumented && oldapi.IsResolved(r) && oldapi.IsUsedBy(r) {
		notes.Add(diag.Notef("as-documented", "the shares are those that the API documents; Envoy lacks some of the parts that the assignment uses"))
	}
	switch {
	case !oldapi.UsesEndpointNames(r):
	case oldapi.IsResolved(r):
		note(oldapi.EndpointNameRule, "each endpoint_name is looked up in named_endpoints, as documented; no client does that")
	case o.offersDocumented():
		suggest("named-endpoints", oldapi.EndpointNameRule, "no client looks up an endpoint_name in named_endpoints")
	}
	if client != diag.Envoy || !oldapi.IsResolved(r) {
		return r, o, notes
	}

	if o.OverprovisioningFactor == nil && oldapi.StopsGradualFailover(r) {
		note("", "with disable_overprovisioning, a priority or locality keeps its share while it has a healthy endpoint; Envoy never implemented that")
	}
	clusterDecides := r.Cluster != nil && !o.AsDocumented
	hasWeights := HasLocalityWeights(r.Assignment) || o.SetsLocalityWeights()
	if o.LocalityWeighted == nil && hasWeights && !clusterDecides {
		o = o.WithLocalityWeights()
		n := diag.Notef("as-documented", "a locality is picked by weight first, as documented; Envoy does that only in a locality-weighted cluster")
		if r.Cluster != nil {
			balancing := policy.ForEnvoy(r.Cluster.Message, envoyapi.NewestEnvoy)
			n.Routine = balancing.LocalityWeights()
		}
		notes.Add(n)
	}
	return r, o, notes
}

// documentedNote explains one difference from the client. With OriginalAPI alone, a single note stands for all of them.
func (o *Options) documentedNote(rule, text string) diag.Note {
	return diag.Note{Code: "as-documented", Rule: rule, Text: text, Routine: !o.AsDocumented}
}

// offersDocumented reports whether notes should suggest AsDocumented. Other commands report those errors as findings.
func (o *Options) offersDocumented() bool {
	return o.Advice[diag.NeedsDocumented] != "" && !o.AsDocumented && !o.Force
}

func (s *run) exceedsDropLimit() bool {
	return s.client == diag.Envoy && len(s.assignment().GetPolicy().GetDropOverloads()) > 1
}

// noteLimits names the limits of the client that depend on the what-ifs or the verdict.
func (s *run) noteLimits() {
	if s.o.offersDocumented() && !s.result.Accepted() && hasOldTypes(s.resource) {
		s.result.ask(diag.NeedsDocumented, "old-api", "no client supports the types and fields of the APIs v2 and v3alpha")
	}
	const rule = oldapi.DropsRule
	switch {
	case !s.exceedsDropLimit():
	case oldapi.IsResolved(s.resource):
		const text = "Envoy rejects more than one drop category; simulated as the API documents it, with each category applied to the requests that remain"
		s.result.AddNotes(s.o.documentedNote(rule, text))
	case !s.o.Force:
		const text = "Envoy supports one drop category, and gRPC applies all of them"
		s.result.AddNotes(diag.Note{Code: "drop-categories", Rule: rule, Text: text, Needs: diag.NeedsDocumented})
	}
}

// hasOldTypes reports whether an assignment or its cluster has a type or a field that v3 no longer has.
func hasOldTypes(r *eds.Resource) bool {
	r = r.WithPlainPercentages()
	return oldapi.HasRemovedParts(r) || oldapi.Lenient(r) != r
}
