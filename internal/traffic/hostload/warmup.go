package hostload

import (
	"cmp"
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// WarmUp is a state after an update in which Envoy does not yet give the new hosts their shares.
type WarmUp struct {
	When string // completes a sentence about the cluster
	// Traffic assumes that the unchecked hosts answer, and so do those that the update begins to drain.
	Traffic *simulate.Result
	// Unchecked and Drained are the shares that Envoy sends to those hosts, which it does only in panic.
	Unchecked, Drained float64
	// ReplacesAll is set if every host that served has left, while unchecked hosts are to take over.
	ReplacesAll bool

	before, after *simulate.Result
}

// WarmUps simulates the states that the new hosts pass through, for the requests that the options describe. before and
// after are the traffic of those requests in the two versions.
func (u *Update) WarmUps(before, after *simulate.Result, o *simulate.Options) ([]WarmUp, error) {
	// ignore_new_hosts_until_first_hc leaves a host out only until its first check completes. One that is still starting
	// fails that check, and then counts towards panic and failover as it does without the setting.
	var excluded map[string]bool
	if c := u.Running.Cluster; c != nil && c.Message.GetCommonLbConfig().GetIgnoreNewHostsUntilFirstHc() {
		excluded = u.Unchecked
	}

	setHealth := func(h corev3.HealthStatus) simulate.Change {
		return simulate.Change{Kind: simulate.SetHealth, Health: h}
	}
	stages := []struct {
		when             string
		change           simulate.Change
		hosts, unchecked map[string]bool
	}{
		{"until its new hosts pass their first health check", setHealth(corev3.HealthStatus_UNHEALTHY), u.Unchecked, u.Unchecked},
		{"until its new hosts have had their first health check", setHealth(corev3.HealthStatus_DRAINING), excluded, excluded},
		{"when the slow start of its new hosts begins", simulate.Change{Kind: simulate.SetAge}, u.slowStarting, nil},
	}

	var states []WarmUp
	for _, state := range stages {
		if len(state.hosts) == 0 {
			continue
		}

		state.change.Selector = selector.Func("the new hosts", func(_ *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
			return state.hosts[addressOf(e)]
		})
		options := WithoutValidation(o)
		options.Changes = append(slices.Clip(options.Changes), state.change)
		traffic, err := simulate.FromResource(u.Running, diag.Envoy, options)
		if err != nil {
			return nil, err
		}

		if traffic.Accepted() {
			w := WarmUp{When: state.when, Traffic: traffic, before: before, after: after}
			w.ReplacesAll = replacesAll(before, traffic, after, state.unchecked)
			w.assumeAnswers(state.unchecked)
			states = append(states, w)
		}
	}
	return states, nil
}

// replacesAll reports whether every host that served is gone or marked as down, while unchecked hosts are to take over.
func replacesAll(before, during, after *simulate.Result, unchecked map[string]bool) bool {
	served := map[string]bool{}
	for _, e := range before.Endpoints {
		if e.Share > 0 && !outage.IsDown(e.Health) {
			served[e.Address] = true
		}
	}
	stays := func(e simulate.Endpoint) bool { return served[e.Address] && !outage.IsDown(e.Health) }
	takesOver := func(e simulate.Endpoint) bool { return unchecked[e.Address] && e.Share > 0 }
	return len(served) > 0 && !slices.ContainsFunc(during.Endpoints, stays) && slices.ContainsFunc(after.Endpoints, takesOver)
}

// assumeAnswers marks the unchecked and the newly drained hosts as healthy, and adds up their shares.
func (w *WarmUp) assumeAnswers(unchecked map[string]bool) {
	wasUp := make(map[string]bool, len(w.before.Endpoints))
	for _, e := range w.before.Endpoints {
		wasUp[e.Address] = !outage.IsDown(e.Health)
	}
	for i := range w.Traffic.Endpoints {
		e := &w.Traffic.Endpoints[i]
		switch {
		case unchecked[e.Address]:
			w.Unchecked += e.Share
		case wasUp[e.Address] && e.Health == corev3.HealthStatus_DRAINING.String():
			w.Drained += e.Share
		default:
			continue
		}
		e.Health = corev3.HealthStatus_HEALTHY.String()
	}
}

// Harm describes how the state is worse than both versions, or returns "". Loads are compared only if hostsKnown is set.
func (w *WarmUp) Harm(hostsKnown bool) string {
	if f := outage.CompareFailures(w.before, w.Traffic); f.Rise() && outage.CompareFailures(w.after, w.Traffic).Rise() {
		return phrase.Percent(f.After) + " of the requests " + f.Fate() + " " + w.When
	}
	if w.ReplacesAll {
		return "every host that served leaves before the new ones are checked, so " +
			cmp.Or(w.PanicNote(), "the requests go to other hosts "+w.When)
	}
	load, _ := Highest(w.before, w.Traffic)
	if !hostsKnown || !load.Exceeds(DefaultLimit) {
		return ""
	}
	if final, _ := Highest(w.before, w.after); load.Exceeds(final.Factor) {
		return load.Describe(DefaultLimit) + " " + w.When
	}
	return ""
}

// PanicNote says that unchecked hosts get requests, or returns "" if they get none.
func (w *WarmUp) PanicNote() string {
	if w.Unchecked == 0 {
		return ""
	}
	text := fmt.Sprintf("Envoy is in panic until the new hosts pass their first health check, and sends them %s of the requests, "+
		"which fail if they are not ready", phrase.Percent(w.Unchecked))
	if w.Drained > 0 {
		text += "; the drained hosts still get " + phrase.Percent(w.Drained) + ", so keep them running until then"
	}
	return text
}
