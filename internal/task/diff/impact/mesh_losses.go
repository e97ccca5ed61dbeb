package impact

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file reports what a caller loses as Services and Pods, instead of as the listeners and clusters that istiod makes of them.

// resourceNames returns the names of what a result is about, outermost first.
func resourceNames(r *result.Result) []string {
	names := strings.Split(r.Name, " > ")
	if !r.Same() && r.Changes[0].Field == "domains" {
		names = append(names, r.Changes[0].Old)
	}
	return names
}

// foldRemovals gives a removed Service or port one reason, with the routes that lead to it as related reasons.
func foldRemovals(report *result.Report, p *istio.Pair) {
	removalOf := func(loss *istio.Loss) result.Edit { return result.NewEdit(result.EditRemoval, nil, loss.Cluster) }
	for _, r := range report.Results {
		if loss := p.Removal(r.Edit.Name()); r.Edit.Kind() == result.EditRemoval && loss != nil {
			r.Edit = removalOf(loss)
			r.Doubt = loss.Check
		}
	}
	report.Results = slices.DeleteFunc(report.Results, func(r *result.Result) bool { return !r.Same() && followsFromRemoval(r, p) })

	reported := map[string]bool{}
	for _, cluster := range p.RemovedClusters() {
		loss := p.Removal(cluster)
		if loss == nil || reported[loss.Cluster] {
			continue
		}
		reported[loss.Cluster] = true

		r := result.New(loss.Cluster, p.Old.Name, "", diff.Change{Kind: result.KindClusterRemoved, Old: loss.Cluster, Effect: diff.Computed})
		replaceReasons(r, result.ReasonRemoved, loss)
		r.Reasons[0] = r.Reasons[0].CausedBy(removalOf(loss)).WithAlias(loss.Service)
		report.Results = append(report.Results, r)
	}
}

// followsFromRemoval reports whether a result is about the cluster, listener, virtual host or domains of a removed Service.
func followsFromRemoval(r *result.Result, p *istio.Pair) bool {
	names := resourceNames(r)
	switch {
	case r.Changes[0].Field == "domains" && p.Removal(r.Changes[0].Old) != nil:
		return true
	case len(names) > 1:
		return p.Removal(names[1]) != nil // the name of a route says nothing about its host
	}
	return r.Changes[0].Kind != result.KindListener && p.Removal(r.Name) != nil // a listener that stays has other Services too
}

// replaceReasons makes a loss the only reason of a result.
func replaceReasons(r *result.Result, kind string, loss *istio.Loss) {
	reason := result.NewReason(kind, r.Name, r.Changes[0], loss.Message)
	if loss.Check != "" {
		reason = reason.ForReview(loss.Check).WithCheckShown()
	}
	r.Reasons = []result.Reason{reason}
	r.Explained = true
}

// explainLostEndpoints corrects the results of clusters whose endpoints only the old side knows, which look like removed clusters.
func explainLostEndpoints(report *result.Report, p *istio.Pair) {
	for _, r := range report.Results {
		loss, ok := p.LosesTrack(r.Name)
		if !ok || r.Same() || r.Changes[0].Kind != diff.AssignmentRemoved {
			continue
		}
		r.Changes[0] = diff.Change{Kind: diff.Cluster, Field: "endpoints", Text: "no endpoints are left in the input", Effect: diff.Computed}
		r.Reasons = nil
		if loss != nil && !p.IsIdle(r.Name) {
			replaceReasons(r, result.ReasonFailures, loss)
			r.Reasons[0].Edit = result.NewEdit(result.EditHosts, nil, loss.Service)
		}
	}
	for _, loss := range p.Unserved() {
		change := diff.Change{Kind: result.KindClusterRemoved, Text: "not defined by its Service", Effect: diff.Computed}
		r := result.New(loss.Cluster, p.Old.Name, p.New.Name, change)
		replaceReasons(r, result.ReasonFailures, &loss)
		report.Results = append(report.Results, r)
	}
}

// noteUntraced says why requests to a cluster are not traced, both in a note and in the reason for a route that now leads there.
func noteUntraced(report *result.Report, cluster, text string) {
	report.Notes.Add(diag.Note{Code: "cluster-missing", Text: text})
	leadsThere := func(t diff.Traffic) bool {
		return slices.ContainsFunc(t.After.Clusters, func(c simulate.ClusterShare) bool { return c.Name == cluster })
	}
	for _, r := range report.Results {
		if r.Destinations != "" && slices.ContainsFunc(r.Traffic, leadsThere) {
			r.Destinations = text
		}
	}
}
