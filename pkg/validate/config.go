package validate

import (
	"cmp"
	"slices"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// RunFile is like Run for the resources of a file, and also checks its bootstraps, listeners and route configurations.
// One of these gets an entry in the report, after the resources, if it has a finding, if it is a bootstrap that Envoy
// rejects, or if the file holds nothing else.
func RunFile(f *eds.File, o Options) Report {
	if !ChecksConfig(f, o) {
		return Run(f.Resources, o)
	}

	resources := slices.DeleteFunc(slices.Clone(f.Resources), func(r *eds.Resource) bool {
		return len(r.Problems) == 1 && r.Problems[0].Rule == "no-assignment"
	})
	all := newCollector(o.MaxFindings)
	judged := judgeByAPI(resources, o, all)

	clusters := clusterNames(f)
	// An empty CDS file yields an entry too, but one without a verdict on the bootstrap.
	empty := !slices.ContainsFunc(resources, func(r *eds.Resource) bool { return !r.Followed || r.Cluster != nil || r.Unreadable })
	for _, config := range withMissingClusters(f, o) {
		if config.Unchecked {
			continue
		}

		own := all.forResource(len(judged))
		// Static clusters have already reported the problems that they share with their bootstrap.
		shared := config.Entry.Shape == eds.ShapeBootstrap && slices.ContainsFunc(resources, func(r *eds.Resource) bool {
			return r.Bootstrap == config.Entry.Bootstrap && cmp.Or(r.NamedBy, r).Shape == eds.ShapeBootstrap
		})
		listed := empty
		entry := judgeConfig(config, clusters[config.Entry.Bootstrap], o, func(f found, around bool) {
			if !around || !shared {
				listed = true
				own.add(f)
			}
		})

		entry.AsDocumented = o.AsDocumented
		if config.Entry.Shape == eds.ShapeBootstrap && slices.ContainsFunc(judged, func(r Resource) bool { return r.Today != nil }) {
			entry.Today = new(entry)
			adoptClusterVerdict(entry.Today, grouping.Map(judged, Resource.ForToday))
		}
		if isRejected := adoptClusterVerdict(&entry, judged); isRejected || listed {
			judged = append(judged, entry)
			all.merge(own)
		}
	}
	return all.report(judged)
}

// adoptClusterVerdict gives a bootstrap the verdict of the first static cluster that keeps Envoy from starting, unless it has
// such a verdict already. It reports whether Envoy does not start.
func adoptClusterVerdict(config *Resource, judged []Resource) bool {
	subject := &config.Subjects[diag.Envoy]
	stopsEnvoy := func(r Resource) bool {
		own := r.Subjects[diag.Envoy]
		return own.Kind == coverage.Bootstrap && own.Owner == subject.Owner && rank(r.Verdicts[diag.Envoy].Kind) >= rank(diag.Rejected)
	}
	if subject.Kind != coverage.Bootstrap || stopsEnvoy(*config) {
		return subject.Kind == coverage.Bootstrap
	}
	i := slices.IndexFunc(judged, stopsEnvoy)
	if i >= 0 {
		config.Verdicts[diag.Envoy], subject.Cause = judged[i].Verdicts[diag.Envoy], judged[i].Subjects[diag.Envoy].Cause
	}
	return i >= 0
}

// ChecksConfig reports whether RunFile checks more of a file than its resources.
func ChecksConfig(f *eds.File, o Options) bool {
	return slices.ContainsFunc(f.Configs, func(c *eds.Config) bool {
		return !c.Unchecked && (!o.AssignmentsOnly || c.Entry.Shape == eds.ShapeBootstrap)
	})
}

// judgeConfig returns Envoy's verdict on a part of the configuration and emits its findings.
func judgeConfig(config *eds.Config, clusters map[string]bool, o Options, emit func(f found, around bool)) Resource {
	o.Source, o.Origin, o.Cluster = "", "", nil // they describe assignments
	r := config.Entry
	c, finder := newContext(r, o), eds.NewFinder(r)
	c.Deployment = o.Deployments.OfConfig(config)

	var decisive decisiveProblems
	var scoped scopedProblems
	var doubt *ruled // the first problem for which Envoy may reject the part
	run := func(c *lint.Context, emit func(ruled)) { checkConfig(c, config, clusters, o, emit) }
	forLibraries(c, run, func(problem ruled) {
		decisive.consider(c, &problem)
		scoped.consider(c, &problem)
		if problem.MayReject && doubt == nil {
			doubt = &problem
		}
		if f, ok := finding(&problem, o, concernsGRPC(&problem.Problem), finder); ok {
			emit(f, problem.outsideConfig)
		}
	})

	out := Resource{File: r.File, Start: r.Start(), Name: r.Name, Kind: kindOf(config), Absent: true, APIVersion: r.APIVersion, Source: r.Source}
	for _, client := range diag.Clients {
		out.Subjects[client] = coverage.OfConfig(config)
	}
	scoped.describe(&out.Subjects[diag.Envoy], c, finder)

	out.Verdicts[diag.GRPC] = diag.Verdict{Kind: diag.NotApplicable, Message: "gRPC clients use only API listeners and their routes"}
	isChecked := !r.Unreadable && !config.Inactive && !o.AssignmentsOnly
	if decisive.first[diag.GRPC] != nil {
		out.Verdicts[diag.GRPC] = decisive.verdict(c, diag.GRPC)
	} else if isChecked && isForGRPC(config.Message, c) {
		out.Verdicts[diag.GRPC] = diag.Verdict{Kind: diag.Accept}
	}

	out.Verdicts[diag.Envoy] = decisive.verdict(c, diag.Envoy)
	if out.Verdicts[diag.Envoy].Kind == diag.NotApplicable && config.Message != nil {
		out.Verdicts[diag.Envoy] = diag.Verdict{Kind: diag.Accept}
	}
	if doubt != nil && out.Verdicts[diag.Envoy].Kind == diag.Accept {
		out.Verdicts[diag.Envoy] = diag.Verdict{Kind: diag.Unknown, Rule: doubt.Rule, Message: doubt.Message}
		decisive.first[diag.Envoy] = doubt
	}
	decisive.addCauses(&out, finder)
	return out
}

// checkConfig emits the problems of a part of the configuration.
func checkConfig(c *lint.Context, config *eds.Config, clusters map[string]bool, o Options, emit func(ruled)) {
	r := config.Entry
	build := newProxyBuild(c, config.Message, o)
	rules := ruler{config: config.Message}
	add := func(p diag.Problem, around bool) {
		if !build.keep(&p) {
			return
		}
		if !concernsGRPC(&p) {
			p.GRPC = diag.Override{Effect: new(diag.None)}
		}

		problem, ok := rules.apply(produced{p, true, c})
		if isInScope := !o.AssignmentsOnly || around || p.Rule == "config-path-not-found"; ok && isInScope {
			problem.outsideConfig = around
			emit(problem)
		}
	}

	var lost []diag.Path
	for i, p := range slices.Concat(r.Around, r.Problems) {
		if losesValue(p.Rule) || build.lacks(p) {
			lost = append(lost, p.Path)
		}
		add(p, i < len(r.Around))
	}
	slices.SortFunc(lost, comparePaths)
	if config.Message != nil && !config.Inactive {
		lintInEachView(c, config.Message, clusters, func(p diag.Problem) {
			if !follows(p.Path, lost) {
				add(p, false)
			}
		})
	}
}

// lintInEachView is lint.Config with each cluster that the names in a message can mean. A later view adds only new problems.
func lintInEachView(c *lint.Context, m proto.Message, clusters map[string]bool, report func(diag.Problem)) {
	type identity struct{ rule, path, message string }
	firstViews := map[identity]*deployment.Deployment{}

	for _, view := range c.Deployment.ViewsOf(m) {
		lint.Config(c.In(view), m, clusters, func(p diag.Problem) {
			id := identity{p.Rule, p.Path.String(), p.Message}
			if first, isKnown := firstViews[id]; !isKnown || first == view {
				firstViews[id] = view
				report(p)
			}
		})
	}
}

// concernsGRPC reports whether a problem of a listener or a route configuration can affect gRPC.
func concernsGRPC(p *diag.Problem) bool {
	return strings.HasPrefix(p.Rule, "grpc-") || p.Rule == "route-shadowed" || p.MissingCluster != ""
}

func isForGRPC(m proto.Message, c *lint.Context) bool {
	switch m := m.(type) {
	case *listenerv3.Listener:
		return m.GetApiListener() != nil
	case *routev3.RouteConfiguration:
		return route.IsForGRPC(m, c.Deployment, c.Clients)
	}
	return false
}

func kindOf(config *eds.Config) string {
	if config.Message == nil {
		return "DiscoveryResponse"
	}
	return string(proto.MessageName(config.Message).Name())
}

// clusterNames returns the names of the static and dynamic clusters of each bootstrap for which all of them are known.
func clusterNames(f *eds.File) map[*eds.Bootstrap]map[string]bool {
	names := map[*eds.Bootstrap]map[string]bool{}
	for _, b := range f.Bootstraps() {
		if !deployment.ShowsAllClusters(b) {
			continue
		}
		names[b] = map[string]bool{}
		for _, c := range slices.Concat(b.Clusters, b.CDSClusters) {
			names[b][c.Message.GetName()] = true
		}
	}
	return names
}
