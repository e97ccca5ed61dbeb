package diff

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// ClusterShift is the shift of a cluster behind a route or an aggregate cluster.
type ClusterShift struct {
	Name string `json:"name"`
	Shift
}

// Between compares two simulations of a route or an aggregate cluster. Endpoints are paired by address.
func Between(client diag.Client, was, now *simulate.Result) Traffic {
	t := newTraffic(client, was, now)
	t.LocalReply, t.Untraced = shift(was.LocalReply, now.LocalReply), shift(was.Untraced, now.Untraced)
	if now.Policy == "" { // no cluster is reached any more
		t.OldPolicy = ""
	}
	var endpoints []EndpointShift
	positions := map[string]int{}
	collect := func(r *simulate.Result, before, after float64) {
		for _, c := range r.Clusters {
			i := slices.IndexFunc(t.Clusters, func(s ClusterShift) bool { return s.Name == c.Name })
			if i < 0 {
				i, t.Clusters = len(t.Clusters), append(t.Clusters, ClusterShift{Name: c.Name})
			}
			t.Clusters[i].add(before*c.Share, after*c.Share)
		}
		for _, e := range r.Endpoints {
			if _, ok := positions[e.Address]; !ok {
				positions[e.Address], endpoints = len(endpoints), append(endpoints, EndpointShift{Address: e.Address})
			}
			endpoints[positions[e.Address]].addEndpoint(&e, before, after)
		}
	}
	collect(was, 1, 0)
	collect(now, 0, 1)
	t.Clusters = slices.DeleteFunc(t.Clusters, func(c ClusterShift) bool { return !moves(c.Shift) })
	t.endpoints(endpoints, nil)
	return t
}
