package impact

import (
	"cmp"
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// warmUp is a state in which Envoy does not yet give the new hosts their shares.
type warmUp struct {
	when   string
	change simulate.Change
	// unchecked has the addresses of the hosts that change marks as down only because they await their first check.
	unchecked map[string]bool
}

// warmUps returns the states that the new hosts of a pair pass through.
func warmUps(p diff.Pair, envoyVersion int) (states []warmUp) {
	cluster := clusterOf(p.New)
	config := eds.EnvoyPolicy(cluster, cmp.Or(envoyVersion, eds.NewestEnvoy))
	startsSlowly := config.Picker().SlowStart != nil
	if !startsSlowly && len(cluster.GetHealthChecks()) == 0 {
		return nil
	}
	added, unchecked := map[string]bool{}, map[string]bool{}
	for _, h := range newHosts(p) {
		added[addressOf(h.LbEndpoint)] = true
		if len(cluster.GetHealthChecks()) > 0 && !h.GetEndpoint().GetHealthCheckConfig().GetDisableActiveHealthCheck() {
			unchecked[addressOf(h.LbEndpoint)] = true
		}
	}
	if len(unchecked) > 0 {
		like := corev3.HealthStatus_UNHEALTHY
		if cluster.GetCommonLbConfig().GetIgnoreNewHostsUntilFirstHc() {
			like = corev3.HealthStatus_DRAINING // neither counts towards panic or failover
		}
		change := simulate.Change{Kind: simulate.SetHealth, Health: like, Selector: selectAddresses(unchecked)}
		states = append(states, warmUp{"until its new hosts pass their first health check", change, unchecked})
	}
	if startsSlowly && len(added) > 0 {
		change := simulate.Change{Kind: simulate.SetAge, Selector: selectAddresses(added)}
		states = append(states, warmUp{when: "when the slow start of its new hosts begins", change: change})
	}
	return states
}

// newHosts returns the added hosts, except for those that are marked as down. A host that moves to another locality keeps the
// result of its health checks.
func newHosts(p diff.Pair) []host {
	existed := map[string]bool{}
	for _, h := range hostsOf(p.Old) {
		existed[addressOf(h.LbEndpoint)] = true
	}
	return slices.DeleteFunc(hostsOf(p.New), func(h host) bool {
		return existed[addressOf(h.LbEndpoint)] || hostload.IsDown(h.GetHealthStatus().String())
	})
}

func selectAddresses(addresses map[string]bool) selector.Selector {
	return selector.Func("the new hosts", func(_ *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
		return addresses[addressOf(e)]
	})
}

// reviewWarmUp simulates the moment after the update, and reports the first state that does more harm than the final one.
// running is the new version with the hosts that Envoy keeps.
func (c *comparison) reviewWarmUp(r *Result, p diff.Pair, running *eds.Resource, groups []hostGroup) error {
	var notes []string
	for _, state := range warmUps(p, c.Profile.Validation.EnvoyVersion) {
		for _, g := range groups {
			if g.traffic.Client != diag.Envoy.String() || !accepted(g.traffic) {
				continue
			}
			options := withoutValidation(g.options)
			options.Changes = append(slices.Clip(options.Changes), state.change)
			during, err := simulate.FromResource(running, diag.Envoy, options)
			if err != nil {
				return err
			}
			if !during.Accepted() {
				continue
			}
			unproven, drained := state.restoreHealth(g.traffic.Before, during)
			where := "in " + subsetOf(r.Name, g.subset) + ", "
			if harm := c.transientHarm(g.traffic, during); harm != "" {
				at := r.Changes[max(0, slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Added }))]
				r.advise(reasonWarmUp, at, where+harm+" "+state.when,
					"the cluster can bear that; otherwise add the new hosts first, and take the old ones out in a later change")
				return nil
			}
			if unproven > negligible {
				notes = append(notes, where+panicNote(unproven, drained))
			}
		}
	}
	r.Notes = append(r.Notes, notes...)
	return nil
}

// restoreHealth assumes that the unchecked hosts answer, and so do those that this update begins to drain. It returns the
// shares that Envoy sends to both in panic.
func (w warmUp) restoreHealth(before, during *simulate.Result) (unchecked, drained float64) {
	wasUp := map[string]bool{}
	for _, e := range before.Endpoints {
		wasUp[e.Address] = !hostload.IsDown(e.Health)
	}
	for i := range during.Endpoints {
		e := &during.Endpoints[i]
		switch {
		case w.unchecked[e.Address]:
			unchecked += e.Share
		case wasUp[e.Address] && e.Health == corev3.HealthStatus_DRAINING.String():
			drained += e.Share
		default:
			continue
		}
		e.Health = corev3.HealthStatus_HEALTHY.String()
	}
	return unchecked, drained
}

func panicNote(unchecked, drained float64) string {
	text := fmt.Sprintf("Envoy is in panic until the new hosts pass their first health check, and sends them %s of the requests, "+
		"which fail if they are not ready", phrase.Percent(unchecked))
	if drained > negligible {
		text += "; the drained hosts still get " + phrase.Percent(drained) + ", so keep them running until then"
	}
	return text
}

// transientHarm describes how a passing state is worse than both the old and the final one, or returns "".
func (c *comparison) transientHarm(t *diff.Traffic, during *simulate.Result) string {
	if f := hostload.CompareFailures(t.Before, during); f.Rise() && hostload.CompareFailures(t.After, during).Rise() {
		return phrase.Percent(f.After) + " of the requests fail"
	}
	final, _ := c.highestLoad(t.Before, t.After)
	if load, ok := c.highestLoad(t.Before, during); ok && load.Exceeds(max(hostload.DefaultLimit, final.Factor)) {
		return load.Describe(hostload.DefaultLimit)
	}
	return ""
}
