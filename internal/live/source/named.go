package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// errOnlyInlineLeft ends a request whose remaining names belong to clusters without EDS.
var errOnlyInlineLeft = errors.New("the remaining names are those of clusters without EDS")

// clusterNamesError ends an attempt whose names include those of clusters that ask for other assignments.
type clusterNamesError struct{ clusters []*clusterv3.Cluster }

func (*clusterNamesError) Error() string {
	return "some names are those of clusters with another service_name"
}

// named asks for the assignments that the user has named. A name that gets none may be that of a cluster. An
// assignment therefore wins over a cluster of the same name, even if that cluster asks for another assignment.
func (f *fetch) named(ctx context.Context) error {
	f.requests.given = grouping.Set(f.server.Names, func(name string) string { return name })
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

	if isAnswered := err == nil || isNotFound(err) || lacksPath(err); isAnswered {
		if clusters := f.clustersNamedBy(slices.DeleteFunc(slices.Clone(absent), f.hasFailed)); len(clusters) > 0 {
			return &clusterNamesError{clusters}
		}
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

// isNotFound reports whether a gRPC server has ended the call because it lacks a name.
func isNotFound(err error) bool {
	failed, ok := errors.AsType[*xds.StreamError](err)
	return ok && failed.Code == codes.NotFound && failed.HTTP == 0
}

// hasFailed reports whether the server has answered a name with an error that leaves open whether it exists.
func (f *fetch) hasFailed(name string) bool {
	a := f.Tracker.Answer(name)
	return a != nil && a.Error != nil && a.Error.Code != codes.NotFound
}

// clustersNamedBy returns the EDS clusters that some missing names stand for. A name that a cluster asks for stands for none.
func (f *fetch) clustersNamedBy(missing []string) (named []*clusterv3.Cluster) {
	isSecondAttempt := len(f.server.Named.clusters) > 0
	if len(missing) == 0 || isSecondAttempt || f.server.IsGRPCNode { // the names of a gRPC node are meant as targets
		return nil
	}

	clusters := f.edsClusters()
	for _, name := range without(missing, grouping.Map(clusters, envoyapi.EDSName)) {
		if i := slices.IndexFunc(clusters, func(c *clusterv3.Cluster) bool { return c.GetName() == name }); i >= 0 {
			named = append(named, clusters[i])
		}
	}
	return named
}

// edsClusters returns those of the bootstrap, and those of the server that they do not shadow.
func (f *fetch) edsClusters() (clusters []*clusterv3.Cluster) {
	list := f.list.Clone()
	list.AddClusters(served.Messages[*clusterv3.Cluster](f.knownClusters())...)
	for _, e := range list.Assignments {
		if e.Cluster != nil {
			clusters = append(clusters, e.Cluster)
		}
	}
	return clusters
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

	if len(used)+len(inline)+len(f.clustersNamedBy(pending)) == 0 {
		limit = nil // only the list can tell what the server has
	}
	var assignments []string
	select {
	case <-listed:
		assignments = f.requests.listed
	case <-limit:
	}

	pending, _ = f.requests.pending()
	pending = without(pending, inline)
	if clusters := f.clustersNamedBy(without(pending, assignments)); len(clusters) > 0 {
		stop(&clusterNamesError{clusters})
		return
	}
	isSilent := len(assignments) == 0 && !f.server.hasAnswered.Load()
	if ctx.Err() != nil || isSilent {
		return
	}

	f.server.hasAnswered.Store(true)
	known := slices.Compact(slices.Sorted(slices.Values(slices.Concat(assignments, used, inline))))
	unknown := without(pending, known)
	if len(unknown) > 0 && len(unknown) == len(pending) && f.server.GivesUpOnNames {
		f.endedEarly = true
		stop(context.DeadlineExceeded)
		return
	}
	for _, name := range unknown[:min(len(unknown), phrase.Few)] {
		f.hasNotedName.Store(true)
		f.output.warnOfWait(fmt.Sprintf("no answer yet for %q; %s", name, suggest.OnServer(f.suggestions(name, known))))
	}
}

// suggestions returns what the user may have meant by a name that the server lacks.
func (f *fetch) suggestions(name string, assignments []string) ([]string, suggest.Likeness) {
	known := assignments
	if !f.server.IsGRPCNode {
		known = slices.Concat(known, grouping.Map(f.edsClusters(), (*clusterv3.Cluster).GetName))
	}
	return suggest.Names(name, without(known, f.server.Named.Given(f.server.Names)))
}

// seekClusters asks for all clusters, unless they have come or have been sought.
func (f *fetch) seekClusters(ctx context.Context, services ...xds.Service) {
	s := f.server
	f.mu.Lock()
	isNeeded := !f.clusters.answered && f.sought == nil && !s.SkipClusters
	f.mu.Unlock()
	if !isNeeded {
		return
	}

	o, r := s.Options, &reply{}
	for _, o.Service = range services {
		r = s.list(ctx, o, served.Clusters, s.patience(ctx, minPatience, 0))
		if !isTypeRefused(r.err) {
			break
		}
	}
	if !r.answered && errors.Is(ctx.Err(), context.Canceled) { // the request for the names has ended, and may still need this search
		return
	}
	s.endWait(ctx, r)

	f.mu.Lock()
	defer f.mu.Unlock()
	f.sought = r
	if r.answered {
		s.hasAnswered.Store(true)
		f.clusters = *r
	}
}

// lacksLateClusters reports whether the wait has expired for clusters that an assignment needs, or that a missing name may stand for.
func (f *fetch) lacksLateClusters() bool {
	wasSoughtInVain := f.sought != nil && f.sought.isSilent() && !f.clusters.answered
	if wasSoughtInVain && len(f.Absent) > 0 {
		return f.server.HasAnswered() // complete silence has other causes
	}
	return f.ClusterRequest == ClustersTimedOut && f.server.ClusterNeed != ClustersSupplied && len(f.WithoutCluster()) > 0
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

// serviceName returns the assignment that a cluster asks for, or "".
func (f *fetch) serviceName(cluster string) string {
	found, _ := served.Pick(served.Clusters, f.knownClusters(), []string{cluster})
	used, _ := clusterNames(found)
	return cmp.Or(used...)
}
