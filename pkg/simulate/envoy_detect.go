package simulate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// detect sets the flags that Envoy's own checks give to the unreachable hosts in the steady state.
func (s *run) detect(in *envoy.Input, names resolved) {
	if len(s.unreachable) == 0 || s.o.BeforeDetection {
		return
	}

	d := &s.detection
	dead := s.applyHealthChecks(in, names)
	if d.Detected > 0 {
		d.By, d.Seconds = "health checks", failover.CheckDelay(s.cluster()).Seconds()
	}

	switch {
	case len(dead) == 0:
	case s.detectsOutliers():
		s.eject(in, dead)
	default:
		d.Why = s.whyUnmonitored()
	}
}

// applyHealthChecks counts the unreachable hosts, flags those that have an active health check, and returns the others.
func (s *run) applyHealthChecks(in *envoy.Input, names resolved) map[selector.Ref]bool {
	d, listed, dead := &s.detection, map[string]bool{}, map[selector.Ref]bool{}
	for i := range in.Groups {
		for j := range in.Groups[i].Endpoints {
			host, at := &in.Groups[i].Endpoints[j], selector.Ref{Group: i, Index: j}
			origin := names.originOf(at)
			group := s.result.cla.Endpoints[origin.Group]
			definition := group.LbEndpoints[origin.Index]
			if listed[host.Address] && !in.KeepCopies {
				continue
			}
			listed[host.Address] = true
			if !s.isUnreachable(group, definition) {
				continue
			}

			d.Unreachable++
			if failover.Checked(s.cluster(), definition.GetEndpoint()) {
				host.Checks |= envoy.FailedActiveCheck
				d.Detected++
			} else {
				dead[at] = true
			}
		}
	}
	return dead
}

func (s *run) detectsOutliers() bool {
	return s.cluster().GetOutlierDetection() != nil && !s.usage().OnlyUDP()
}

// whyUnmonitored says why a cluster without working outlier detection does not notice a dead host.
func (s *run) whyUnmonitored() string {
	switch {
	case !s.knowsCluster():
		return "the cluster's health checks and outlier detection are not in the input"
	case len(s.cluster().GetHealthChecks()) > 0:
		return "health_check_config turns the health check off or sends it to another host"
	case s.cluster().GetOutlierDetection() != nil:
		return failover.UDPNeverEjects
	}
	return "the cluster has no health checks or outlier detection"
}

func (s *run) knowsCluster() bool {
	return s.result.Cluster != nil && s.resource.Shows().Has(eds.ShowsPolicy)
}

const neverEjects = "no enforced rule of outlier_detection would eject these endpoints"

// eject applies outlier detection, which notices only hosts that receive requests. Each round of ejections can move
// requests to more dead hosts.
func (s *run) eject(in *envoy.Input, dead map[selector.Ref]bool) {
	d, runtime := &s.detection, s.runtime()
	for ejected := 0; len(dead) > 0; {
		model, err := s.buildModel(*in)
		if err != nil {
			return // reported when the model is built for the shares
		}

		suspects, shares, serving, hosts := busiestDead(in, model.Compute(), dead)
		trigger, ok := failover.OutlierTrigger(s.cluster(), len(suspects), serving, runtime)
		limit := failover.MaxEjections(s.cluster(), hosts, runtime)
		switch {
		case len(suspects) == 0:
			d.Why = "outlier detection does not notice endpoints that receive no requests"
			return
		case !ok:
			d.Why = neverEjects
			return
		case ejected == limit.Limit:
			d.Why = limit.String()
			if ejected > 0 {
				s.result.note(codeOutcome, "which endpoints are ejected changes over time; the figures assume that it is those with the most requests")
			}
			return
		}

		suspects = suspects[:min(len(suspects), limit.Limit-ejected)]
		for _, at := range suspects {
			in.Groups[at.Group].Endpoints[at.Index].Checks |= envoy.FailedOutlierCheck
			delete(dead, at)
		}
		ejected += len(suspects)

		d.Detected += len(suspects)
		d.By = fmt.Sprintf("outlier detection (%s)", trigger.Name)
		d.Seconds += trigger.Delay.Seconds()
		d.Requests += trigger.Failures / shares[suspects[len(suspects)-1]]
		if trigger.Volume > 0 {
			s.result.note(codeOutcome, "ejection by %s assumes that each endpoint gets at least %d requests per interval from each proxy", trigger.Name, trigger.Volume)
		}
	}
}

// busiestDead returns the dead hosts that receive requests, busiest first and otherwise spread over the localities. It
// also counts the hosts that receive requests and are not ejected, and all hosts.
func busiestDead(in *envoy.Input, r *envoy.Result, dead map[selector.Ref]bool) (suspects []selector.Ref, shares map[selector.Ref]float64, serving, hosts int) {
	shares = map[selector.Ref]float64{}
	for _, e := range r.Endpoints {
		if !e.Duplicate {
			hosts++
		}
		if e.Share == 0 || in.Groups[e.Group].Endpoints[e.Index].Checks&envoy.FailedOutlierCheck != 0 {
			continue
		}
		serving++
		if at := (selector.Ref{Group: e.Group, Index: e.Index}); dead[at] {
			suspects, shares[at] = append(suspects, at), e.Share
		}
	}
	suspects = spread(suspects)
	slices.SortStableFunc(suspects, func(a, b selector.Ref) int { return cmp.Compare(float32(shares[b]), float32(shares[a])) })
	return suspects, shares, serving, hosts
}

// explainDetection gives the unreachable endpoints a reason that says whether Envoy has noticed them.
func (s *run) explainDetection() {
	for i := range s.result.Endpoints {
		e := &s.result.Endpoints[i]
		isLeftOut := e.Class == ClassDuplicate || e.Class == ClassExcluded
		if !e.Unreachable || e.markedDown() || isLeftOut {
			continue
		}

		switch {
		case e.Class != ClassUnhealthy:
			e.Why = "unreachable, but not detected; " + e.Why
		case e.Share > 0:
			e.Why = "unreachable and detected, but still in use; " + e.Why
		default:
			e.Why, e.IdleReason = "unreachable and detected", "unreachable"
		}
	}
}
