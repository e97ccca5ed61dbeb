package clusters

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file judges the new hosts under the old cluster and routes. EDS is a channel of its own, so they may arrive first.

// earlyGroups returns the traffic of a proxy that has only the new hosts, where that can differ from its final traffic.
func (u *update) earlyGroups(r *result.Result) (groups []measure.HostGroup, _ error) {
	if r.IsRejected() || !u.hostsMayComeFirst() {
		return nil, nil
	}

	early := *u.Routed.New
	early.Cluster = u.Routed.Old.Cluster
	for _, client := range u.Clients() {
		subsets := u.earlySubsets(r, client)
		if len(subsets) > 0 && proto.Equal(u.Sent.Old.Assignment, u.Sent.New.Assignment) { // in this order, because comparing is slow
			return nil, nil
		}
		for _, name := range slices.Sorted(maps.Keys(subsets)) {
			o := withMatch(*u.before, subsets[name])
			was, oldErr := simulate.FromResource(u.Routed.Old, client, o)
			now, err := simulate.FromResource(&early, client, hostload.WithoutValidation(o))
			if err := errors.Join(oldErr, err); err != nil {
				return nil, err
			}
			if was.Accepted() && now.Accepted() {
				groups = append(groups, measure.HostGroup{Subset: name, Traffic: trafficOf(client, was, now), Origin: measure.EarlyHosts})
			}
		}
	}
	return groups, nil
}

// hostsMayComeFirst reports whether the old cluster gets its hosts from where the new one does.
func (u *update) hostsMayComeFirst() bool {
	if u.Old.Cluster == nil || u.New.Cluster == nil || side.LacksEDS(u.Old) || side.LacksEDS(u.New) {
		return false
	}

	hasSameSource := u.Old.Name == u.New.Name && envoyapi.SourceFile(edsConfigOf(u.Old)) == envoyapi.SourceFile(edsConfigOf(u.New))
	return hasSameSource && u.showsPolicy()
}

// earlySubsets returns the metadata of the old requests. While the cluster stays the same, that is only what no new route selects.
func (u *update) earlySubsets(r *result.Result, client diag.Client) hostload.Subsets {
	changesCluster := !updatedInPlace(r, u.Pair)
	if client != diag.Envoy || !u.selectsSubsets() || !u.Routed.Old.HasSubsets() {
		if changesCluster {
			return hostload.Subsets{"": u.before.MetadataMatch}
		}
		return nil
	}

	subsets, later := subsetsIn(u.routes.was), subsetsIn(u.routes.now)
	maps.DeleteFunc(subsets, func(name string, _ map[string]any) bool {
		_, lasts := later[name]
		return lasts && !changesCluster
	})
	return subsets
}

// reviewEarlyFailures reports the first group that loses requests only until the rest of the change arrives.
func reviewEarlyFailures(r *result.Result, early, final []measure.HostGroup) {
	staysFailing := map[string]bool{}
	for _, g := range final {
		if g.Origin != measure.Labels && result.FailsMore(*g.Traffic) {
			staysFailing[g.Subset] = true
		}
	}

	for _, g := range early {
		f := outage.CompareFailures(g.Traffic.Before, g.Traffic.After)
		if !f.Rise() || staysFailing[g.Subset] {
			continue
		}

		subject := result.DescribeSubset(result.TheSubject, g.Subset)
		message := fmt.Sprintf("more requests of %s %s%s: %s", subject, f.Fate(), result.IfHostsComeFirst, f.Figures())
		reason := result.NewReason(result.ReasonFailures, r.Name, r.FirstComputedChange(), message).WithFigure(f.After)
		reason.Display.Advice = "keep the old hosts and labels in this change, and take them out once every proxy has the rest"
		r.AddReason(reason.ForReview("the proxies get the whole change at once, or restart for it"))
		return
	}
}
