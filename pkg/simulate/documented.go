package simulate

import (
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/model/oldapi"
)

// documentedFactor is what the API's documentation makes of policy.disable_overprovisioning: "the overprovisioning factor
// is disabled". Envoy never had it.
const documentedFactor = 100

// applyDocumented adapts the resource and the options to Options.AsDocumented, and returns notes on where the API's
// documentation and the client disagree.
func applyDocumented(r *eds.Resource, client diag.Client, o *Options) (_ *eds.Resource, _ *Options, notes diag.Notes) {
	decoded := r.WithPlainPercentages()
	inlined := envoyapi.InlineNamedEndpoints(decoded.Assignment)
	if !o.AsDocumented {
		suggest := func(code, rule, text string) {
			notes.Add(diag.Note{Code: code, Rule: rule, Text: text, Needs: diag.NeedsDocumented})
		}
		if decoded != r {
			suggest("plain-percentage", "value-type", "drop_percentage must be a FractionalPercent, and 'edsctl validate --fix' rewrites plain numbers")
		}
		if o.offersDocumented() && inlined != decoded.Assignment {
			suggest("named-endpoints", "endpoint-name-not-implemented", "no client looks up an endpoint_name in named_endpoints")
		}
		return r, o, notes
	}
	note := func(rule, text string) { notes.Add(diag.Note{Code: "as-documented", Rule: rule, Text: text}) }
	if decoded != r {
		note("value-type", "drop_percentage is read as a plain percentage, as in the API's example; no client accepts that")
	}
	if inlined != decoded.Assignment {
		decoded = withAssignment(decoded, inlined)
		note("endpoint-name-not-implemented", "each endpoint_name is looked up in named_endpoints, as documented; no client does that")
	}
	if client != diag.Envoy {
		return decoded, o, notes
	}
	if o.OverprovisioningFactor == nil && disablesOverprovisioning(r) {
		note("", "disable_overprovisioning is followed as documented: overprovisioning factor 100; Envoy never implemented it")
	}
	if o.LocalityWeighted == nil && (HasLocalityWeights(r.Assignment) || o.SetsLocalityWeights()) {
		o = o.WithLocalityWeights()
		note("", "a locality is picked by weight first, as documented; Envoy does that only in a locality-weighted cluster")
	}
	return decoded, o, notes
}

// offersDocumented reports whether notes should suggest AsDocumented. Other commands report those errors as findings.
func (o *Options) offersDocumented() bool {
	return o.Advice[diag.NeedsDocumented] != "" && !o.AsDocumented && !o.Force
}

// withAssignment returns a copy of a resource with another assignment. An original in an older API stays.
func withAssignment(r *eds.Resource, cla *endpointv3.ClusterLoadAssignment) *eds.Resource {
	out := *r
	out.Assignment = cla
	if r.Original == proto.Message(r.Assignment) {
		out.Original = cla
	}
	return &out
}

// judged is the resource that the verdict is about. With AsDocumented it is in v3 and has one drop category at most, because
// those limits of the client are what the option looks past.
func (s *run) judged() *eds.Resource {
	if !s.o.AsDocumented {
		return s.resource
	}
	r := oldapi.AsV3(s.resource)
	if !s.exceedsDropLimit() {
		return r
	}
	limited := editable(r.Assignment)
	limited.Policy.DropOverloads = limited.Policy.DropOverloads[:1]
	return withAssignment(r, limited)
}

func (s *run) exceedsDropLimit() bool {
	return s.client == diag.Envoy && len(s.assignment().GetPolicy().GetDropOverloads()) > 1
}

// noteLimits names the limits of the client that depend on the what-ifs or the verdict.
func (s *run) noteLimits() {
	if s.o.offersDocumented() && !s.result.Accepted() && oldapi.AsV3(s.resource) != s.resource {
		s.result.ask(diag.NeedsDocumented, "old-api", "no client supports the types and fields of the APIs v2 and v3alpha")
	}
	const rule = oldapi.DropsRule
	switch {
	case !s.exceedsDropLimit():
	case s.o.AsDocumented:
		const text = "Envoy rejects more than one drop category; simulated as the API documents it, with each category applied to the requests that remain"
		s.result.AddNotes(diag.Note{Code: "as-documented", Rule: rule, Text: text})
	case !s.o.Force:
		const text = "Envoy supports one drop category, and gRPC applies all of them"
		s.result.AddNotes(diag.Note{Code: "drop-categories", Rule: rule, Text: text, Needs: diag.NeedsDocumented})
	}
}

// disablesOverprovisioning tells whether the flag is set: in a message of v2 or v3alpha, which have the field, or in the
// text of one that has it no more.
func disablesOverprovisioning(r *eds.Resource) bool {
	if r.Original != nil {
		m := r.Original.ProtoReflect()
		policy := m.Descriptor().Fields().ByName("policy")
		if policy == nil || policy.Message() == nil {
			return false
		}
		if flag := policy.Message().Fields().ByName("disable_overprovisioning"); flag != nil && flag.Kind() == protoreflect.BoolKind {
			return m.Get(policy).Message().Get(flag).Bool()
		}
	}
	policy := r.Node // the value below, once it is found
	for _, names := range [][]string{{"policy"}, {"disable_overprovisioning", "disableOverprovisioning"}} {
		found := false
		for key := policy.First(); key.IsValid(); key = key.Next().Next() {
			if key.Text() == names[0] || key.Text() == names[len(names)-1] {
				policy, found = key.Next().Target(), true
				break
			}
		}
		if !found {
			return false
		}
	}
	switch strings.ToLower(policy.Text()) {
	case "true", "yes", "on", "y":
		return true
	}
	return false
}
