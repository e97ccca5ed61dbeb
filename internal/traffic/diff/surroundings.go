package diff

import (
	"math"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Surroundings adds what differs in the bootstraps around a pair (runtime keys, the node's locality, the local cluster) if
// that alone moves traffic of Envoy: all clusters of a bootstrap have the same surroundings, and few care.
func (r *Result) Surroundings(p Pair, after *simulate.Options) error {
	if r.compared == nil || p.Old.Surroundings() == nil || p.New.Surroundings() == nil || p.Old.Surroundings() == p.New.Surroundings() {
		return nil
	}
	changes := surroundings(p.Old.Surroundings(), p.New.Surroundings(), p.New.ClusterName())
	if len(changes) == 0 {
		return nil
	}
	options := *after
	options.AssumeAccepted = true // whoever refuses the assignment does so in both
	elsewhere := *p.New
	elsewhere.Bootstrap, elsewhere.Dumped = p.Old.Bootstrap, p.Old.Dumped
	was, err := simulate.FromResource(&elsewhere, diag.Envoy, &options)
	if err != nil {
		return err
	}
	now, err := simulate.FromResource(p.New, diag.Envoy, &options)
	if err != nil {
		return err
	}
	if !sameShares(was, now) {
		r.Changes = append(r.Changes, changes...)
	}
	return nil
}

func sameShares(a, b *simulate.Result) bool {
	near := func(x, y float64) bool { return math.Abs(x-y) < Threshold }
	if len(a.Endpoints) != len(b.Endpoints) || !near(a.Dropped, b.Dropped) || !near(a.Unavailable, b.Unavailable) {
		return false
	}
	for i := range a.Endpoints {
		if !near(a.Endpoints[i].Share, b.Endpoints[i].Share) {
			return false
		}
	}
	return true
}

// surroundings lists what differs of what the load balancing of a cluster reads in a bootstrap.
func surroundings(was, now *eds.Bootstrap, cluster string) []Change {
	var changes []Change
	report := func(field, old, new string) {
		changes = append(changes, Change{Kind: Bootstrap, Field: field, Old: old, New: new})
	}
	if !proto.Equal(was.NodeLocality, now.NodeLocality) {
		report("node.locality", localityText(was.NodeLocality), localityText(now.NodeLocality))
	}
	if was.LocalClusterName != now.LocalClusterName {
		report("cluster_manager.local_cluster_name", was.LocalClusterName, now.LocalClusterName)
	} else if !sameEndpoints(was.Assignments[was.LocalClusterName], now.Assignments[now.LocalClusterName]) {
		report("local cluster "+now.LocalClusterName, "", "")
	}
	old, values := was.Runtime(), now.Runtime()
	for _, key := range append(simulate.RuntimeKeys(), admindump.MaintenanceKey(cluster)) {
		if o, n := jsonText(old[key]), jsonText(values[key]); o != n {
			report("runtime key "+key, o, n)
		}
	}
	return changes
}

func localityText(l *corev3.Locality) string {
	if l == nil {
		return ""
	}
	return canonical.Locality(l)
}

// sameEndpoints compares by meaning, because each Envoy lists its own locality first. Either resource may be nil.
func sameEndpoints(was, now *eds.Resource) bool {
	if was == nil || now == nil {
		return was == now
	}
	return !slices.ContainsFunc(Compare(Pair{was, now}).Changes, func(c Change) bool { return c.Kind != Cluster && c.Kind != Renamed })
}
