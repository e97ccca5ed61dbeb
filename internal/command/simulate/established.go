package simulate

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// rejectionsIn returns, for each proxy, the error for which no limit holds. Without limits, a note on that error is enough.
func (l *subjectLoader) rejectionsIn(inv *workspace.Inventory) map[*deployment.Deployment]*diag.Finding {
	if !l.hasLimits() {
		return nil
	}
	return inv.BootstrapRejections(l.shared.AsDocumented)
}

// rejectionsAround is rejectionsIn for the files that use an assignment, but that the user did not name.
func (l *subjectLoader) rejectionsAround(inv *workspace.Inventory) func(*eds.Resource) *diag.Finding {
	if !l.hasLimits() {
		return func(*eds.Resource) *diag.Finding { return nil }
	}
	return inv.NeighbourRejections(l.name, l.shared.AsDocumented)
}

// brokenBuildError returns an error if Kustomize refuses any selected build. The limits cannot be checked for its proxies, even if
// another build deploys the same files.
func (l *subjectLoader) brokenBuildError(inv *workspace.Inventory) error {
	if !l.hasLimits() {
		return nil
	}

	for _, f := range inv.BuildFaults() {
		if f.IsInvalid() && f.IsDeployed && !f.IsUncertain {
			err := exit.Usagef("the limits cannot be checked because of %s: %s [%s]", obstacle.Place(&f.Finding), f.Message, f.Rule)
			return hint.With(err, "correct that error, or name the directory of another overlay")
		}
	}
	return nil
}

// missedByClusters returns an error if the limits would miss traffic when they check only some assignments.
func (l *subjectLoader) missedByClusters(inv *workspace.Inventory, simulated []workspace.Assignment) error {
	if !l.hasLimits() {
		return nil
	}

	missing := inv.WithoutEDSFile()
	if l.name == "" {
		return cmp.Or(missingFilesError(missing), l.undefinedClustersError(inv))
	}

	members := map[string]bool{}
	for i := range simulated {
		addWithMembers(members, simulated[i].ClusterName(), simulated[i].Deployment)
	}
	return missingFilesError(slices.DeleteFunc(missing, func(r *eds.Resource) bool { return !r.HasName(l.name) && !members[r.ClusterName()] }))
}

// missedByFlows is missedByClusters for some flows of a proxy, whose results show the traffic to an undefined cluster.
func (l *subjectLoader) missedByFlows(missing []*eds.Resource, p *routing.Proxy, flows []*route.Flow) error {
	if !l.hasLimits() || len(missing) == 0 {
		return nil
	}

	o := p.SimulationOptions(l.shared)
	runtime := route.Runtime(p.Bootstrap, o)
	splits := grouping.Map(flows, func(f *route.Flow) *simulate.Split { return f.Split(diag.Envoy, runtime, o) })
	reached := map[string]bool{}
	for _, name := range clustersWithTraffic(splits) {
		addWithMembers(reached, name, p.Deployment)
	}

	isOther := func(r *eds.Resource) bool { return !reached[r.ClusterName()] || r.Bootstrap != p.Bootstrap }
	return missingFilesError(slices.DeleteFunc(slices.Clone(missing), isOther))
}

// addWithMembers adds a cluster to a set, and its members if it is an aggregate cluster. d may be nil.
func addWithMembers(set map[string]bool, cluster string, d *deployment.Deployment) {
	set[cluster] = true
	if r := d.Assignment(cluster); r != nil && r.IsAggregate() {
		for _, member := range policy.AggregateMembers(r.Cluster.Message) {
			set[member] = true
		}
	}
}

func clustersWithTraffic(splits []*simulate.Split) (names []string) {
	for _, split := range splits {
		for _, t := range split.Targets {
			if t.Share > 0 {
				names = append(names, t.Cluster)
			}
		}
	}
	return grouping.Distinct(names)
}

func missingFilesError(clusters []*eds.Resource) error {
	if len(clusters) == 0 {
		return nil
	}
	names := grouping.Distinct(grouping.Map(clusters, (*eds.Resource).ClusterName))
	return hint.With(exit.Usagef("the limits cannot be checked for %s, whose EDS file was not found", phrase.QuotedList(names, phrase.Few)),
		"say where the file is with --path-map, or choose other traffic with --name or --route")
}

// undefinedClustersError names the clusters that get traffic but do not exist, so that no cluster's result shows its loss.
func (l *subjectLoader) undefinedClustersError(inv *workspace.Inventory) error {
	if !l.maxFailed.IsSet {
		return nil
	}

	var names []string
	for _, p := range inv.Proxies() {
		o := p.SimulationOptions(l.shared)
		for _, name := range clustersWithTraffic(p.Routes().Splits(route.Runtime(p.Bootstrap, o), o)) {
			if p.Lacks(name) {
				names = append(names, name)
			}
		}
	}
	if len(names) == 0 {
		return nil
	}

	const format = "--max-failed would not count the traffic to clusters that the input does not define (%s)"
	return hint.With(exit.Usagef(format, phrase.List(grouping.Distinct(names), phrase.Few)), "add --routes to count it, or choose a cluster with --name")
}

// findOutage returns an outage that validate reports, if --max-failed is about all traffic of the input as it is. It may return nil.
func (l *subjectLoader) findOutage(inv *workspace.Inventory) *diag.Finding {
	o := l.shared
	isNarrowed := l.name != "" || l.Route != "" || l.Listener != "" || len(o.MetadataMatch) > 0 || len(inv.Sidecars) > 0
	isChanged := scenario.HasWhatIfs(o) || len(o.Runtime) > 0 || o.AsDocumented
	if !l.maxFailed.IsSet || isNarrowed || isChanged {
		return nil
	}

	var outages []*diag.Finding
	for _, fault := range inv.BuildFaults() {
		if fault.FailsRequests {
			outages = append(outages, &fault.Finding)
		}
	}
	for _, f := range inv.Files {
		if f.Referenced || f.Err != nil || f.Unevaluated() {
			continue
		}
		for _, finding := range f.Report().Findings {
			level, isSet := f.Profile.Validation.RuleLevels[finding.Rule]
			if finding.FailsRequests && (!isSet || level == diag.Error) {
				outages = append(outages, &finding)
			}
		}
	}
	return cmp.Or(append(grouping.Where(outages, precedesRouting), outages...)...)
}

// precedesRouting reports whether an outage stops requests before they reach a route, so that no result can show it.
func precedesRouting(outage *diag.Finding) bool {
	return slices.Contains([]string{"cluster-needs-http2", "cluster-unknown", "config-path-not-found", "router-missing", "tls-inspector-missing"}, outage.Rule)
}

// unseenOutageError keeps --max-failed from passing if no result shows an outage, such as that of a filter. outage may be nil.
func unseenOutageError(outage *diag.Finding, results []*simulate.Result) error {
	hasFailures := func(r *simulate.Result) bool { return r.Outcome != nil && r.Outcome.Failed > 0 }
	if outage == nil || !precedesRouting(outage) && slices.ContainsFunc(results, hasFailures) {
		return nil
	}

	err := exit.Usagef("--max-failed would not count the requests that fail because of %s: %s [%s]", obstacle.Place(outage), outage.Message, outage.Rule)
	return hint.With(err, "correct that error, or choose other traffic with --name or --route")
}
