package eds

import (
	"fmt"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// ProxyState returns the problems that concern the state of a running proxy, such as a warming cluster, or the limits of its
// admin pages.
func (r *Resource) ProxyState() []diag.Problem {
	problems := slices.Concat(r.Problems, r.Around, r.stateNotes)
	if r.NamedBy != nil {
		problems = slices.Concat(problems, r.NamedBy.Problems, r.NamedBy.Around, r.NamedBy.stateNotes)
	}
	return slices.DeleteFunc(problems, func(p diag.Problem) bool { return !admindump.IsStateRule(p.Rule) })
}

// addState adds a problem about the proxy's state, at the name of the resource's cluster.
func (r *Resource) addState(rule, format string, args ...any) {
	p := diag.Problem{Rule: rule, Message: fmt.Sprintf(format, args...)}
	if r.Cluster != nil {
		p.Span = nameSpan(r.Cluster.Node)
	}
	r.Problems = append(slices.Clip(r.Problems), p)
}

func (r *Resource) addStateNote(code, message string) {
	if !slices.ContainsFunc(r.stateNotes, func(p diag.Problem) bool { return p.Message == message }) {
		r.stateNotes = append(slices.Clip(r.stateNotes), diag.Problem{Rule: code, Message: message})
	}
}

// noteMissingSecrets marks the clusters that need a secret which the proxy has not received.
func (f *File) noteMissingSecrets() {
	missing := map[string]string{}
	for _, c := range f.Configs {
		if c.Inactive && c.Message == nil && hasRule(c.Entry.Problems, admindump.ResourceNotReceived) {
			missing[c.Entry.Name] = c.Entry.Problems[0].Message
		}
	}
	for _, r := range f.Resources {
		if len(missing) == 0 || r.Cluster == nil || r.Kind() == KindWarming {
			continue
		}
		for _, socket := range envoyapi.Within[*corev3.TransportSocket](r.Cluster.Message) {
			if name, _ := envoyapi.NeededSecret(socket, missing); name != "" {
				r.addStateNote(admindump.SecretMissing, missing[name])
			}
		}
	}
}

// noteRuntime marks a cluster for which the statistics suggest other runtime values than those of the bootstrap.
func (r *Resource) noteRuntime(overrides, refused admindump.Stat) {
	var bootstrap *bootstrapv3.Bootstrap
	if b := r.Surroundings(); b != nil {
		bootstrap = b.Message
	}
	configured, _ := RuntimeInteger(r.Surroundings().Runtime()[admindump.MaintenanceKey(r.ClusterName())])
	switch {
	case refused.Count() > 0 && configured == 0 && admindump.RuntimeMayDiffer(overrides, bootstrap):
		r.addStateNote(admindump.RuntimeChanged, fmt.Sprintf("the proxy has refused requests in maintenance mode (%s is %d), which the input does not configure; /runtime shows whether %s is still set",
			admindump.MaintenanceRefused, refused.Count(), admindump.MaintenanceKey(r.ClusterName())))
	case overrides.Count() > 0:
		r.addStateNote(admindump.RuntimeChanged, "the runtime values that were set through /runtime_modify are not in the input; /runtime shows them")
	}
}

// noteDrops marks a cluster that has dropped requests, although it shows no drop rate.
func (r *Resource) noteDrops(stats admindump.Scope) {
	hasEndpoints := len(r.Assignment.GetEndpoints()) > 0 // unlike an aggregate cluster
	showsRate := len(r.Assignment.GetPolicy().GetDropOverloads()) > 0
	if hasEndpoints && !showsRate && stats.HasDropped() {
		const format = "cluster %q has dropped requests and may still do so, because %s; 'edsctl why' measures it"
		r.addStateNote(admindump.DropsMayDiffer, fmt.Sprintf(format, r.ClusterName(), admindump.DropsNeedEndpointChange))
	}
}

func nameSpan(n document.Node) diag.Span {
	if name := envoyjson.Child(n, "name"); name.IsValid() {
		return name.Span()
	}
	return diag.Span{}
}

// markWithoutEndpoints marks the clusters of a dump without include_eds whose hosts may differ from their configuration.
func markWithoutEndpoints(resources []*Resource) {
	p := diag.Problem{
		Rule:    admindump.DumpWithoutEndpoints,
		Message: "the dump was taken without include_eds, so it lacks EDS endpoints and the results of health checks and outlier detection",
		Hint:    "save /config_dump?include_eds, or add the same proxy's /clusters",
	}
	for _, res := range resources {
		if res.Cluster == nil || res.Kind() == KindWarming {
			continue
		}
		if m := res.Cluster.Message; policy.ClusterType(m) == policy.TypeEDS || len(m.GetHealthChecks()) > 0 || m.GetOutlierDetection() != nil {
			res.Around = append(slices.Clip(res.Around), p)
		}
	}
}
