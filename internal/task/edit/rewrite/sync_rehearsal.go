package rewrite

import (
	"cmp"
	"slices"
	"sync"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// rehearsal simulates what a running Envoy does with the file that a plan would write.
type rehearsal struct {
	plan  *syncPlan
	views []rehearsedView
	limit float64
	err   error // the first failure to simulate, after which the results mean nothing
}

// rehearsedView is a viewpoint with its traffic before this run and after the last.
type rehearsedView struct {
	viewpoint
	before *simulate.Result
	final  func() *simulate.Result // most runs do not need it
}

func newRehearsal(p *syncPlan, views []viewpoint, final *endpointv3.ClusterLoadAssignment, limit float64) *rehearsal {
	r := &rehearsal{plan: p, limit: limit}
	before := p.withListedHealth(func(*syncedHost) bool { return true })
	for _, v := range views {
		view := rehearsedView{v, r.simulate(v, before), sync.OnceValue(func() *simulate.Result { return r.simulate(v, final) })}
		isRetired := v.assumed && view.failsInTheEnd() // by an earlier run
		if !isRetired {
			r.views = append(r.views, view)
		}
	}
	return r
}

// failsInTheEnd reports whether more requests fail after the last run than before this one.
func (v rehearsedView) failsInTheEnd() bool {
	return outage.CompareFailures(v.before, v.final()).Rise()
}

func (r *rehearsal) simulate(v viewpoint, cla *endpointv3.ClusterLoadAssignment) *simulate.Result {
	result, err := v.simulate(cla)
	r.err = cmp.Or(r.err, err)
	return cmp.Or(result, &simulate.Result{})
}

func (r *rehearsal) passesGate() bool {
	return grouping.Every(r.run(), func(c concern) bool { return c.kind > warmUpHarm })
}

// isSafe reports whether the run does no harm even if the hosts that it adds do not answer yet.
func (r *rehearsal) isSafe() bool { return len(r.run()) == 0 }

func (r *rehearsal) run() (all []concern) {
	next := r.plan.after(stepMove)
	for _, v := range r.views {
		version := *v.user.Resource
		version.Assignment = next
		var update *hostload.Update
		wait := parallel.Go(func() { update = hostload.NewUpdate(v.user.Resource, &version, v.options.EnvoyVersion) })
		after := r.simulate(v.viewpoint, next)
		wait()
		found, err := v.concerns(update, after, r.limit)
		r.err = cmp.Or(r.err, err)
		all = append(all, found...)
		if v.diverts(after) {
			all = append(all, concern{kind: mildRisk})
		}
	}
	return all
}

// diverts reports whether a state sends requests to a standby priority or a fallback that gets them neither before this
// run nor after the last.
func (v rehearsedView) diverts(state *simulate.Result) bool {
	if kind := subsetKind(state); kind != subsetKind(v.before) && kind != subsetKind(v.final()) {
		return true
	}
	return v.failsOver(state)
}

func (v rehearsedView) failsOver(state *simulate.Result) bool {
	return slices.ContainsFunc(state.Priorities, func(p simulate.Priority) bool {
		return gainsShare(p.Priority, v.before, state) && gainsShare(p.Priority, v.final(), state)
	})
}

// gainsShare reports whether more requests reach a priority, or those that back it up, than usual.
func gainsShare(priority uint32, usual, state *simulate.Result) bool {
	was, now := shareFrom(usual, priority), shareFrom(state, priority)
	return now > was && differ(now, was)
}

func subsetKind(r *simulate.Result) string { return cmp.Or(r.Subset, &simulate.Subset{}).Kind }

// shareFrom returns the share of a priority and of those that back it up.
func shareFrom(r *simulate.Result, priority uint32) (share float64) {
	for _, p := range r.Priorities {
		if p.Priority >= priority {
			share += p.Share
		}
	}
	return share
}
