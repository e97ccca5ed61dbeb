package drift

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func (s *holdings) countRequests(status *adminv3.ClusterStatus) {
	counts := map[string]uint64{}
	for _, host := range status.GetHostStatuses() {
		for _, stat := range host.GetStats() {
			if stat.GetName() == "rq_total" && stat.GetValue() > 0 {
				counts[simulate.EnvoyAddress(host.GetAddress())] += stat.GetValue()
			}
		}
	}
	if len(counts) > 0 {
		s.requests[status.GetName()] = counts
	}
}

// observe reads each Envoy again, o.Observe after its first reading.
func (o *Options) observe(ctx context.Context, sources []Source, first [][]*snapshot, d *decoder) []*shares.ObservedCluster {
	bySource := make([][]*shares.ObservedCluster, len(sources))
	parallel.For(len(sources), o.Concurrency, func(i int) {
		defer o.Step()
		bySource[i] = o.observeProxy(ctx, sources[i], first[i][0], d)
	})

	observations := slices.Concat(bySource...)
	shares.FlagDeviations(observations)
	return observations
}

// observeProxy reads a proxy again, and returns the clusters that have had requests since the first reading.
func (o *Options) observeProxy(ctx context.Context, source Source, before *snapshot, d *decoder) (clusters []*shares.ObservedCluster) {
	if before.unreadable {
		return nil
	}
	if live, ok := source.(Live); !ok || live.Kind != diag.Envoy {
		before.note("requests can be observed only through a live admin interface")
		return nil
	}

	select {
	case <-time.After(time.Until(before.taken.Add(o.Observe))):
	case <-ctx.Done():
		return nil
	}
	after := o.read(ctx, source, d)[0]
	if after.unreadable {
		before.err = fmt.Errorf("second sample: %w", after.err)
		return nil
	}
	if before.started != after.started {
		before.note("the proxy restarted during the observation")
	}

	usages := after.usages()
	for _, name := range slices.Sorted(maps.Keys(after.requests)) {
		if c := after.clusters[name]; after.selects(name, c.service) {
			if observed := observeCluster(before, after, c); observed != nil {
				observed.CountsConnections = usages[name].OnlyTCP()
				clusters = append(clusters, observed)
			}
		}
	}
	if len(clusters) == 0 {
		before.note("no requests were observed; a TCP proxy counts only new connections")
	}
	return clusters
}

// observeCluster returns nil if the cluster had no requests or cannot be simulated.
func observeCluster(before, after *snapshot, c *cluster) *shares.ObservedCluster {
	out := &shares.ObservedCluster{Source: before.source, Cluster: c.name, Seconds: after.taken.Sub(before.taken).Round(time.Millisecond).Seconds()}
	counts, reset := requestsBetween(before, after, c)
	for _, n := range counts {
		out.Requests += n
	}
	if out.Requests == 0 {
		return nil
	}

	result, err := after.predict(c)
	if err != nil {
		before.note(err.Error(), c.name)
		return nil
	}
	for _, note := range result.Notes.Format(nil) {
		before.note(note, c.name)
	}

	balancer := shares.Balancer{Policy: result.Policy, Hashes: result.HasPick(), Subsets: result.Subset != nil}
	untested, assumption := balancer.Limits()
	switch {
	case reset:
		out.Untested = "counters were reset; requests are counted from the reset"
	case before.clusters[c.name] != c:
		out.Untested = "the cluster, its endpoints or their health changed between the samples"
	case untested != "":
		out.Untested = untested
	case assumption != "":
		before.note(assumption, c.name)
	}
	out.Endpoints = shares.Measured(result.Endpoints, counts)
	return out
}

// requestsBetween subtracts the counters. They restart with Envoy, with the cluster and with the host. The first two are
// detected by their timestamps, since a new counter may already have passed the old value.
func requestsBetween(before, after *snapshot, c *cluster) (counts map[string]uint64, reset bool) {
	was, now := before.requests[c.name], after.requests[c.name]
	restarted := before.started != after.started
	recreated := len(was) > 0 && before.created[c.name] != after.created[c.name]
	if restarted || recreated {
		return now, true
	}

	counts = map[string]uint64{}
	for _, e := range c.endpoints {
		if now[e.address] < was[e.address] {
			counts[e.address], reset = now[e.address], true
		} else {
			counts[e.address] = now[e.address] - was[e.address]
		}
	}
	return counts, reset
}
