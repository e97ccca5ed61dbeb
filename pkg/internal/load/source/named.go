package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/xds"
)

// listPatience is how long seekNames waits for the list of assignments if it has the clusters. Many servers never send it.
const listPatience = 400 * time.Millisecond

// errOnlyInlineLeft ends a request whose remaining names belong to clusters without EDS.
var errOnlyInlineLeft = errors.New("the remaining names are those of clusters without EDS")

// named asks for the assignments that the user has named. A name that gets none may be that of a cluster with inline hosts.
func (f *fetch) named(ctx context.Context) error {
	err := f.endpoints(ctx, f.server.Names)
	f.ClusterRequest = f.server.ClusterLookup(f.Tracker.CDSResponses > 0)

	absent := f.absentNames()
	switch {
	case len(absent) == 0:
	case err == nil:
		f.seekClusters(ctx, f.server.services(f.server.Transport)...)
	case isTypeRefused(err): // the other service has its own turn
		f.seekClusters(ctx, f.server.Service)
	}

	clusters, _ := served.Pick(served.Clusters, f.knownClusters(), absent)
	f.addInline(clusters)
	for _, a := range f.Inline {
		a.Assignment.Dumped = f.server.Proxy.bootstrap
	}

	if errors.Is(err, errOnlyInlineLeft) {
		return nil
	}
	isComplete := len(absent) > 0 && len(f.Inline) == len(absent)
	if isComplete && (isTypeRefused(err) || errors.Is(err, context.DeadlineExceeded)) {
		return nil
	}
	return err
}

// absentNames returns the requested names for which no assignment has come.
func (f *fetch) absentNames() []string {
	t := f.Tracker
	return slices.DeleteFunc(slices.Clone(t.Names()), func(name string) bool { return t.Answer(name) != nil && t.Answer(name).Resource != nil })
}

// seekNames looks for the pending names among the clusters while the assignments are being listed. It says which of them the
// server lacks, and calls stop if nothing is left to wait for.
func (f *fetch) seekNames(ctx context.Context, stop context.CancelCauseFunc, listed <-chan struct{}) {
	limit := time.After(listPatience)
	f.seekClusters(ctx, f.server.services(f.server.Transport)...)
	pending, _ := f.requests.pending()
	used, inline := clusterNames(f.knownClusters())
	if pending = without(pending, inline); len(pending) == 0 {
		if len(inline) > 0 {
			stop(errOnlyInlineLeft)
		}
		return
	}

	if len(used)+len(inline) == 0 {
		limit = nil // only the list can tell what the server has
	}
	var assignments []string
	select {
	case <-listed:
		assignments = f.requests.listed
	case <-limit:
	}
	isSilent := len(assignments) == 0 && !f.server.hasAnswered.Load()
	if ctx.Err() != nil || isSilent {
		return
	}

	f.server.hasAnswered.Store(true)
	pending, _ = f.requests.pending()
	pending = without(pending, inline)
	known := slices.Compact(slices.Sorted(slices.Values(slices.Concat(assignments, used, inline))))
	unknown := without(pending, known)
	if len(unknown) > 0 && len(unknown) == len(pending) && f.server.GivesUpOnNames {
		f.endedEarly = true
		stop(context.DeadlineExceeded)
		return
	}
	for _, name := range unknown[:min(len(unknown), phrase.Few)] {
		f.hasNotedName.Store(true)
		f.onWait(fmt.Sprintf("no answer yet for %q; %s", name, f.suggestName(name, without(known, f.server.Names))))
	}
}

// suggestName says briefly what the user may have meant by a name that the server lacks.
func (f *fetch) suggestName(name string, others []string) string {
	if service := f.serviceName(name); service != "" {
		return fmt.Sprintf("did you mean its service_name %q?", service)
	}
	if near, ok := diag.Nearest(name, others); ok {
		return fmt.Sprintf("did you mean %q?", near)
	}
	if len(others) == 0 {
		return "the server does not list it"
	}
	return "the server has " + phrase.QuotedList(others, phrase.Few)
}

// seekClusters asks for all clusters, unless they have come or have been sought.
func (f *fetch) seekClusters(ctx context.Context, services ...xds.Service) {
	f.mu.Lock()
	isNeeded := !f.clusters.answered && !f.hasSought && !f.server.SkipClusters
	f.hasSought = true
	f.mu.Unlock()
	if !isNeeded {
		return
	}
	o := f.server.Options
	for _, o.Service = range services {
		r := newRequester(o, max(minPatience, o.ClusterWait)).list(ctx, served.Clusters)
		if r.answered {
			f.server.hasAnswered.Store(true)
			f.mu.Lock()
			f.clusters = *r
			f.mu.Unlock()
		}
		if !isTypeRefused(r.err) {
			return
		}
	}
}

func (f *fetch) knownClusters() []served.Resource {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.clusters.resources)
}

// clusterNames returns the assignments that clusters ask for, and the other clusters that have hosts.
func clusterNames(clusters []served.Resource) (used, inline []string) {
	for _, c := range served.Messages[*clusterv3.Cluster](clusters) {
		if e, usesEDS := subscription.OfCluster(c); usesEDS {
			used = append(used, e.Name)
		} else if subscription.HasInlineHosts(c) {
			inline = append(inline, c.GetName())
		}
	}
	return used, inline
}

// similarNames puts the most likely of the others first. If name is that of a cluster, that is its service_name.
func (f *fetch) similarNames(name string, others []string) []string {
	return NearestFirst(cmp.Or(f.serviceName(name), name), others)
}

// serviceName returns the assignment that a cluster asks for, or "".
func (f *fetch) serviceName(cluster string) string {
	found, _ := served.Pick(served.Clusters, f.knownClusters(), []string{cluster})
	used, _ := clusterNames(found)
	return cmp.Or(used...)
}
