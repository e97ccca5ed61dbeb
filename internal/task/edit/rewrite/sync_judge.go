package rewrite

import (
	"fmt"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// RefusedError says why the result of a sync would be harmful.
type RefusedError struct {
	Reason string
	// Allowance is the lowest limit on the load that would allow the change, or 0 if none would.
	Allowance float64
	// Unlisted of the assignment's Hosts are not in the list.
	Unlisted, Hosts int
	// Causes are the warnings about what the list leaves open.
	Causes []string
	// CutShort is set if the list seems to end in the middle of a value.
	CutShort bool
	// AssumesSubset is set if the reason concerns a subset that may not be in use.
	AssumesSubset bool
	// DependsOnMode is set if the reason holds in only one locality mode, and the cluster's mode is unknown.
	DependsOnMode bool
}

func (e *RefusedError) Error() string { return e.Reason }

// isWorseThan compares the limits that would allow two changes. One that no limit allows is the worst.
func (e *RefusedError) isWorseThan(other *RefusedError) bool {
	if other.Allowance == 0 {
		return false
	}
	return e.Allowance == 0 || e.Allowance > other.Allowance
}

// countUnlisted counts among the hosts that no earlier run has marked as leaving.
func (p *syncPlan) countUnlisted() (unlisted, hosts int) {
	for _, h := range p.hosts {
		if h.old != nil && !isLeaving(h.old) {
			hosts++
			if h.isOmitted() {
				unlisted++
			}
		}
	}
	return unlisted, hosts
}

// judge compares the final result with that of the earlier runs, from every viewpoint. It returns a *RefusedError for harm.
func (p *syncPlan) judge(s *Sync, views []viewpoint) error {
	before := p.withListedHealth(func(h *syncedHost) bool { return !isLeaving(h.old) })
	after := p.final()

	var worst *RefusedError
	var worstView viewpoint
	refusedIn := map[Mode]bool{}
	for _, v := range views {
		refusal, err := p.judgeFrom(v, s, before, after)
		if err != nil {
			return err
		}
		if refusal == nil {
			continue
		}
		refusedIn[v.mode] = true
		if worst == nil || refusal.isWorseThan(worst) {
			worst, worstView = refusal, v
		}
	}
	if worst == nil {
		return nil
	}

	worst.Unlisted, worst.Hosts = p.countUnlisted()
	worst.Causes = grouping.Map(grouping.Where(p.advice, func(r Remark) bool { return r.IsWarning }), func(r Remark) string { return r.Text })
	worst.AssumesSubset = worstView.assumed
	worst.DependsOnMode = refusedIn[DefaultMode] != refusedIn[WeightedMode]
	worst.Reason = worstView.qualify(worst.Reason)
	if worst.DependsOnMode {
		worst.Reason += " " + modeConditions[worstView.mode]
	}
	return worst
}

// judgeFrom returns nil if the change is harmless from a viewpoint.
func (p *syncPlan) judgeFrom(v viewpoint, s *Sync, before, after *endpointv3.ClusterLoadAssignment) (*RefusedError, error) {
	was, now, err := v.simulateBoth(before, after)
	if err != nil {
		return nil, err
	}
	if !was.Accepted() || !now.Accepted() {
		n := diag.Notef("load-unchecked", "the load of hosts was not checked, because %s does not accept the assignment", v.client)
		s.remark(Warning(n.About(v.user.Name)))
		return nil, nil
	}
	if hostload.UsesDNSNames(was) || hostload.UsesDNSNames(now) {
		n := diag.Notef("load-unchecked", "the load of hosts was not checked, because a DNS name stands for an unknown number of them")
		s.remark(Remark{Note: n.About(v.user.Name)})
	}
	refusal := harmOf(was, now, s.MaxLoad)
	mayBeInSubset := func(string) bool { return now.Subset != nil }
	if found := hostload.UnderusedReplacement(was, now, mayBeInSubset); found != nil && refusal == nil {
		s.remark(Warning(diag.Note{Code: "underused-replacement", Subject: v.user.Name, Text: v.qualify(found.Describe())}))
	}
	return refusal, nil
}

// harmOf applies the gate's limits to two states. Hosts that are marked as down serve nothing, even if panic sends them
// requests, so that taking them out overloads no other host.
func harmOf(was, now *simulate.Result, limit float64) *RefusedError {
	if failures := outage.CompareFailures(was, now); failures.Rise() {
		return &RefusedError{Reason: fmt.Sprintf("the share of requests that %s rises (%s)", failures.Fate(), failures.Figures())}
	}
	if sharesStayWithin(was, now, limit) {
		return nil
	}
	if load, _ := hostload.Highest(withoutDownHosts(was), withoutDownHosts(now)); load.Exceeds(limit) {
		return &RefusedError{Reason: load.Describe(limit), Allowance: load.Allowance()}
	}
	return nil
}

// sharesStayWithin is a quick proof that no host's share grows by more than a factor, for the usual edit, which leaves the
// hosts in their order.
func sharesStayWithin(was, now *simulate.Result, factor float64) bool {
	rest := was.Endpoints
	for i := range now.Endpoints {
		e := &now.Endpoints[i]
		for len(rest) > 0 && rest[0].Address != e.Address {
			rest = rest[1:]
		}
		if len(rest) == 0 {
			return false
		}

		old := &rest[0]
		entersService := e.Share > 0 && outage.IsDown(old.Health)
		if entersService || e.Share > factor*old.Share {
			return false
		}
		rest = rest[1:]
	}
	return true
}

func withoutDownHosts(r *simulate.Result) *simulate.Result {
	isUp := func(e simulate.Endpoint) bool { return e.Share == 0 || !outage.IsDown(e.Health) }
	if grouping.Every(r.Endpoints, isUp) {
		return r
	}
	return &simulate.Result{Endpoints: grouping.Where(r.Endpoints, isUp)}
}
