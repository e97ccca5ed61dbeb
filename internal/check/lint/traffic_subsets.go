package lint

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	lbenvoy "github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// subsetsAtRisk returns the subsets that routes select. It is empty unless a host is down or an empty subset may have to be
// reported here, which spares most clusters a simulation.
func (w *walk) subsetsAtRisk() route.Selections {
	if w.c.VerdictsOnly {
		return route.Selections{}
	}
	if !w.hasDownHost() && !w.mayHaveUncheckedRoutes() {
		return route.Selections{}
	}

	r := w.c.Resource
	showsLabels := coverage.IsDecoded(r) && r.Shows().Has(eds.ShowsPolicy)
	if !showsLabels || !w.c.Policy(diag.Envoy).Has("subset") {
		return route.Selections{}
	}
	return route.SelectedIn(w.c.Deployment, w.withCluster(), &simulate.Options{})
}

// withCluster returns a copy of the resource with the cluster that the checks use.
func (w *walk) withCluster() *eds.Resource {
	r := *w.c.Resource
	r.Cluster = w.c.Cluster
	return &r
}

func (w *walk) hasDownHost() bool {
	return slices.ContainsFunc(w.traffic.counts, func(c lbenvoy.Counts) bool { return c.Healthy+c.Degraded < c.Hosts })
}

// mayHaveUncheckedRoutes reports whether routes may lead to the assignment without being validated against its hosts.
func (w *walk) mayHaveUncheckedRoutes() bool {
	d, r := w.c.Deployment, w.c.Resource
	hasBorrowedCluster := w.c.Cluster != nil && w.c.Cluster.FromFlag
	mayLackListener := w.c.InLoadAssignment() || d.HasRoutesElsewhere(r)
	return hasBorrowedCluster || mayLackListener && !r.Reported()
}

// subsetHealth checks each selected subset once, for the first route whose requests are certain to reach it.
func (w *walk) subsetHealth(selections route.Selections) {
	used, spare := selections.Served()
	senders := map[string][]route.Selection{} // by subset
	for _, selection := range used {
		for _, subset := range selection.Subsets {
			if name := route.SubsetName(subset.Match); !selection.FilterMayChooseSubset() {
				senders[name] = append(senders[name], selection)
			}
		}
	}

	// An empty subset is reported at the assignment if its route will not have the finding.
	mayBeUnchecked := w.mayHaveUncheckedRoutes()
	isUnchecked := func(s route.Selection) bool {
		return mayBeUnchecked && !w.c.Deployment.ChecksAtRoute(s.Chain(), w.c.Resource)
	}

	isDone := map[string]bool{"": !selections.AlwaysSelect()} // the check of the whole cluster covers those without a match
	hasDownHost := w.hasDownHost()
	for _, selection := range slices.DeleteFunc(slices.Concat(used, spare), route.Selection.FilterMayChooseSubset) {
		for _, subset := range selection.Subsets {
			name := route.SubsetName(subset.Match)
			if isDone[name] {
				continue
			}
			isDone[name] = true

			var problems []diag.Problem
			cause := selection
			if i := slices.IndexFunc(senders[name], isUnchecked); i >= 0 {
				cause = senders[name][i]
				problems = w.checkSubset(subset.Match, cause, true)
			} else if hasDownHost {
				problems = w.checkSubset(subset.Match, cause, false)
			}
			for _, problem := range problems {
				problem.FailsRequests = w.c.showsHosts(w.c.Resource) && slices.ContainsFunc(senders[name], selections.SendsRequests)
				w.report(w.c.withPairing(problem, w.c.Resource, cause.Chain().Routes()))
			}
		}
	}
}

// checkSubset returns the problems of a subset that is in panic or has no usable host.
func (w *walk) checkSubset(match map[string]any, selection route.Selection, reportsEmpty bool) []diag.Problem {
	r := w.withCluster()
	if !w.hasDownHost() && w.c.plainlyMatches(r, match) {
		return nil
	}

	options := &simulate.Options{AssumeAccepted: true, EnvoyVersion: w.c.EnvoyVersion, MetadataMatch: match, Clusters: w.c.Deployment}
	options.OnlySubset, options.SmallTables = &w.c.labels, true
	result, err := simulate.FromResource(r, diag.Envoy, options)
	if err != nil || result.Subset == nil { // other rules report what cannot be simulated
		return nil
	}

	subject := fmt.Sprintf("subset %s (route %s)", cmp.Or(route.SubsetName(match), "without a match"), selection.Name)
	if result.Subset.Hosts == 0 {
		if reportsEmpty && needsSubset(r, selection, match) && result.Unavailable > 0 {
			return []diag.Problem{emptySubsetProblem(subject, w.c.labels.Of(r.Assignment).NearMiss(r, match))}
		}
		return nil
	}

	panics := w.subsetPanics(result, subject)
	serves := func(e simulate.Endpoint) bool { return e.Share > 0 && !isOutOfService(e) }
	isUnserved := result.Dropped < 1 && !slices.ContainsFunc(result.Endpoints, serves)
	if isUnserved && len(panics) == 0 {
		problem := problemf("no-usable-endpoint", diag.Path{}.Field("endpoints"), "no endpoint is usable in %s", subject)
		problem.GRPC.Effect = new(diag.None)
		return []diag.Problem{problem}
	}
	return panics
}

// needsSubset reports whether a route depends on the hosts with some labels. An aggregate cluster has other members, and a
// placeholder may become any label.
func needsSubset(r *eds.Resource, selection route.Selection, match map[string]any) bool {
	return len(match) > 0 && selection.Entries == nil && len(hostload.OpenLabels(r, match)) == 0
}

func emptySubsetProblem(subject, nearMiss string) diag.Problem {
	problem := problemf(ruleNoHosts, diag.Path{}.Field("endpoints"), "no endpoint is in %s, so its requests fail", subject)
	problem.Hint = cmp.Or(nearMiss, "give a host that envoy.lb metadata, or correct the route's metadata_match")
	problem.Envoy = stage.Never.With(diag.Drop)
	return problem
}

// subsetPanics is panics for the result of a subset.
func (w *walk) subsetPanics(result *simulate.Result, subject string) (problems []diag.Problem) {
	for _, p := range result.Priorities {
		if !p.Panic {
			continue
		}

		const format = "priority %d is in panic in %s, so %s"
		reached := slices.IndexFunc(result.Endpoints, func(e simulate.Endpoint) bool {
			return e.Priority == p.Priority && e.Share > 0 && isOutOfService(e)
		})
		isRefused := p.Unavailable > 0 && result.Unavailable > 0 // panic_mode_any can still find a host

		switch {
		case reached >= 0:
			at := groupPath(result.Endpoints[reached].Group)
			problems = append(problems, problemf("panic-ignores-health", at, format, p.Priority, subject, "its UNHEALTHY or DRAINING endpoints get traffic too"))
		case isRefused && w.failsOnPanic():
			at := groupPath(firstOf(w.c.Resource.Assignment, p.Priority, unhealthy))
			problem := problemf("panic-ignores-health", at, format, p.Priority, subject, "its requests fail because of fail_traffic_on_panic")
			problem.Envoy.Effect = new(diag.Drop)
			problems = append(problems, problem)
		}
	}
	return problems
}

func isOutOfService(e simulate.Endpoint) bool {
	return e.Class == simulate.ClassUnhealthy || e.Class == simulate.ClassExcluded
}
