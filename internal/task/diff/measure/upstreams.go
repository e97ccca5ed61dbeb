package measure

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// ReviewUpstreams reports traffic that starts to reach a cluster which connects to its hosts in another way than a cluster
// that the traffic leaves. The sets may be nil.
func ReviewUpstreams(r *result.Result, before, after simulate.ClusterSet) {
	if before == nil || after == nil {
		return
	}
	for _, t := range r.Traffic {
		for _, to := range t.Clusters {
			if to.Before > 0 {
				continue
			}
			for _, from := range t.Clusters {
				if from.Delta < 0 {
					reviewUpstream(r, side.ClusterOf(before.Assignment(from.Name)), side.ClusterOf(after.Assignment(to.Name)))
				}
			}
		}
	}
}

// ConnectAlike is false if the clusters of two assignments are known, and differ in their TLS or protocol settings.
func ConnectAlike(a, b *eds.Resource) bool {
	from, to := side.ClusterOf(a), side.ClusterOf(b)
	return from == nil || to == nil || !slices.ContainsFunc(protodiff.Compare(from, to, "Cluster.load_assignment"), changesConnections)
}

func reviewUpstream(r *result.Result, from, to *clusterv3.Cluster) {
	if from == nil || to == nil {
		return
	}
	found := protodiff.Compare(from, to, "Cluster.load_assignment")
	i := slices.IndexFunc(found, changesConnections)
	if i < 0 {
		return
	}
	d := found[i]
	values := " differs"
	if d.Old != "" || d.New != "" {
		values = fmt.Sprintf(": %s -> %s", cmp.Or(d.Old, "(unset)"), cmp.Or(d.New, "(unset)"))
	}
	message := fmt.Sprintf("traffic of %s goes from %s to %s, which has other TLS or protocol settings; %s%s",
		result.TheSubject, from.GetName(), to.GetName(), d.Name(), values)
	check := "the hosts of " + to.GetName() + " expect these settings"
	r.AddReason(result.NewReason(result.ReasonUpstream, r.Name, r.Changes[0], message).ForReview(check).CausedBy(r.Edit))
}

// changesConnections reports whether a difference between two clusters is in their TLS or protocol settings.
func changesConnections(d protodiff.Difference) bool {
	if len(d.Fields) == 0 || EffectOf(&d) == diff.NoEffect || LimitOf(&d) != "" {
		return false
	}
	const generated = `"outbound_.` // Istio puts the name of each cluster in its SNI
	if d.Through("sni") && strings.HasPrefix(d.Old, generated) && strings.HasPrefix(d.New, generated) {
		return false
	}
	name := string(d.Fields[0].Name())
	return strings.HasPrefix(name, "transport_socket") || strings.Contains(name, "protocol")
}
