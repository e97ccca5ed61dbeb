package diagnose

import (
	"errors"
	"maps"
	"slices"
	"strings"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// nothingFound returns the error for an input in which nothing was checked.
func (d *diagnosis) nothingFound(unreadLogs []string) error {
	if len(unreadLogs) > 0 {
		return hint.With(errors.New("why: the input has only logs, which are read only if they are named"), "run '"+readLogs(unreadLogs)+"'")
	}
	notes := slices.Concat(d.inv.Mesh.Notes, d.inv.Mesh.Unevaluated.NotesForOneCaller("edsctl why PATH...")).Format(d.Advice)
	if len(d.inv.Templates) > 0 {
		err := errors.New("why: nothing could be checked, because the Envoy configuration is in templates that need rendering")
		return hint.With(err, append(d.renderAdvice(), notes...)...)
	}
	if len(notes) == 0 {
		return ErrNothingFound
	}
	return hint.With(errors.New("why: the input has no Envoy configuration"), notes...)
}

// renderAdvice says how to render the templates. The templates of one chart share their advice.
func (d *diagnosis) renderAdvice() (advice []string) {
	var seen []string
	for _, f := range d.inv.Templates {
		if recipe := f.Recipe("why"); !slices.Contains(seen, recipe) {
			seen = append(seen, recipe)
			advice = append(advice, f.Name+": "+recipe)
		}
	}
	return advice
}

// addUnreachedClusters accounts for the EDS clusters in files that have neither their endpoints nor a route to them.
func (w *walk) addUnreachedClusters() {
	if w.narrowed() {
		return
	}

	for _, f := range w.inv.Files {
		isFromProxy := f.Log != nil || w.proxies[f.Name] != nil
		if isFromProxy || f.Referenced || f.IsTranslation() {
			continue
		}
		for _, r := range f.Used() {
			lacksEndpoints := r.Kind() == eds.KindCluster && r.NamedBy == nil && !simulate.WithoutEndpoints(r)
			if lacksEndpoints && !deployment.IsBuiltIn(r) && !w.examined[r.ClusterName()] {
				w.clusters.Add("", r.ClusterName(), 1)
				w.endpointsMissing[r.ClusterName()] = true
			}
		}
	}
}

// pointToIdleHosts names the question to ask about healthy hosts that get no requests, while others of their priority do.
func (w *walk) pointToIdleHosts() {
	if w.Endpoints != nil {
		return
	}
	var idle []string
	for _, r := range w.inQuestion {
		for _, hosts := range grouping.By(r.Hosts, (*adminv3.HostStatus).GetPriority) {
			idle = append(idle, idleHosts(hosts)...)
		}
	}
	if len(idle) > 0 {
		w.note("idle-hosts", "these hosts have had no requests: %s; ask why with --endpoint %s", phrase.List(idle, phrase.Few), cmdline.Quote("address="+idle[0]))
	}
}

func idleHosts(hosts []*adminv3.HostStatus) (idle []string) {
	var requests uint64
	for _, h := range hosts {
		counted := map[string]uint64{}
		for _, stat := range h.GetStats() {
			counted[stat.GetName()] = stat.GetValue()
		}
		n, shown := counted[hostRequests]
		if !shown {
			continue
		}
		n += counted[hostRefusals] + counted[hostPending] // rq_total lacks the requests that got no connection
		requests += n
		address := simulate.EnvoyAddress(h.GetAddress())
		if n == 0 && hoststatus.EffectiveHealth(h) <= corev3.HealthStatus_HEALTHY && strings.Contains(address, ":") {
			idle = append(idle, address)
		}
	}
	const perHost = 5 // with fewer, chance leaves hosts idle
	if requests < perHost*uint64(len(hosts)) {
		return nil
	}
	return idle
}

// weightWarning is a warning of validate about the weights of a cluster.
type weightWarning struct{ cluster, rule string }

// findIgnoredWeights returns the warnings of validate about weights that a running proxy does not follow. They are causes only
// if the question is about their cluster, because control planes send many such weights. Istio always does.
func (d *diagnosis) findIgnoredWeights() (warnings []weightWarning) {
	for i := range d.findings.Findings {
		f := &d.findings.Findings[i]
		r := d.findings.assignments[resourceKey{f.File, f.Resource}]
		warnsOfWeights := plays(f.Rule, ignoresWeights) && f.Severity == diag.Warning
		if r == nil || !warnsOfWeights || d.effectOf(f) != "" {
			continue
		}
		if name := r.ClusterName(); d.examined[name] && meshService(name) == "" {
			warnings = append(warnings, weightWarning{name, f.Rule})
		}
	}
	return warnings
}

// pointToIgnoredWeights adds a note for those warnings, unless another source has made them causes.
func (r *Report) pointToIgnoredWeights() {
	isShown := grouping.Set(r.Causes, func(c *Cause) weightWarning { return weightWarning{c.Subject, string(c.Code)} })

	var clusters, rules []string
	for _, w := range r.ignoredWeights {
		if !isShown[w] {
			clusters = grouping.Union(clusters, []string{w.cluster})
			rules = grouping.Union(rules, []string{w.rule})
		}
	}

	if len(clusters) > 0 {
		const text = "validate warns that the weights in %s do not give the split that they ask for [%s], so ask why with --name %s"
		r.insertNote(len(r.Notes), diag.Notef("ignored-weights", text, nameClusters(clusters), strings.Join(rules, ", "), cmdline.Quote(clusters[0])))
	}
}

// explainUntraced takes over the missing endpoints that a translation accounts for, such as those of a workload in a template.
// The files can supply these, so no config dump is needed.
func (w *walk) explainUntraced() {
	for _, cluster := range slices.Sorted(maps.Keys(w.endpointsMissing)) {
		for _, caller := range w.callers() {
			if text := caller.ExplainUntraced(cluster, true); text != "" {
				w.gap(text, "")
				delete(w.endpointsMissing, cluster)
				break
			}
		}
	}
}
