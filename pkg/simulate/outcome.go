package simulate

import (
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/failover"
)

// Outcome is what becomes of requests when the unreachable and the unhealthy endpoints refuse connections, after the
// client has detected what it can and has retried. Success, Failed, Result.LocalReply and Result.Untraced add up to 1.
type Outcome struct {
	Success float64 `json:"success"` // the share that reaches a live endpoint
	Failed  float64 `json:"failed"`  // the share that is dropped, finds no endpoint or is refused at its last attempt
	// AttemptsPerRequest is the sum of Endpoint.Attempts.
	AttemptsPerRequest float64 `json:"attempts_per_request"`
	// BestCase is set if the limit on concurrent retries makes more requests fail at ordinary response times.
	BestCase bool `json:"best_case,omitempty"`
	// Detection has an entry for each of Envoy's clusters with unreachable endpoints.
	Detection []Detection `json:"detection"`
}

// Detection says how many of a cluster's unreachable hosts Envoy marks as unhealthy in the steady state.
type Detection struct {
	Cluster     string `json:"cluster,omitempty"` // set if the result has Clusters
	Unreachable int    `json:"unreachable"`
	Detected    int    `json:"detected"`
	By          string `json:"by,omitempty"` // "health checks", "outlier detection (consecutive_5xx)"
	// Detection takes about Seconds, or about as long as one proxy takes to receive Requests.
	Seconds  float64 `json:"seconds,omitempty"`
	Requests float64 `json:"requests,omitempty"`
	Why      string  `json:"why,omitempty"` // the other hosts are not detected
}

func (o *Options) wantsOutcome() bool {
	return o.Outcome || slices.ContainsFunc(o.Changes, func(c Change) bool { return c.Kind == Unreachable })
}

// refuses reports whether connections to an endpoint fail.
func (e *Endpoint) refuses() bool { return e.Failed || e.Unreachable || e.markedDown() }

func (e *Endpoint) markedDown() bool { return e.Health == "UNHEALTHY" || e.Health == "TIMEOUT" }

// isUnreachable reports whether the what-ifs leave an endpoint no address that accepts connections.
func (o *outages) isUnreachable(group *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
	if len(o.unreachable) == 0 || o.reachable(group, e, e.GetEndpoint().GetAddress()) {
		return false
	}
	return !slices.ContainsFunc(e.GetEndpoint().GetAdditionalAddresses(), func(a *endpointv3.Endpoint_AdditionalAddress) bool {
		return o.reachable(group, e, a.GetAddress())
	})
}

// addOutcome computes the attempts of each endpoint, if they are wanted and the result has shares.
func (s *run) addOutcome() {
	r := s.result
	if !s.o.wantsOutcome() || !r.hasShares() {
		return
	}

	r.Outcome = &Outcome{Detection: []Detection{}}
	if s.detection.Unreachable > 0 {
		r.Outcome.Detection = append(r.Outcome.Detection, s.detection)
	}

	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		e.Attempts, e.Unreachable = e.Share, s.isUnreachable(r.Definition(e))
		isAssumedDead := e.markedDown() && !e.Unreachable && len(s.failed) == 0
		if e.Share > 0 && isAssumedDead {
			r.note(codeOutcome, "endpoints that are marked unhealthy are assumed to refuse connections")
		}
	}

	if s.model != nil {
		s.explainDetection()
		if s.overflows() {
			for i := range r.Endpoints {
				r.Endpoints[i].Attempts = 0
			}
		} else {
			s.addRetries()
		}
	}
	r.sumOutcome()
}

// hasShares is false for a result that the client does not accept, unless it was forced.
func (r *Result) hasShares() bool { return r.Accepted() || len(r.Endpoints) > 0 }

// overflows reports whether a circuit breaker of zero rejects every request.
func (s *run) overflows() bool {
	return slices.ContainsFunc(s.closedBreakers(s.runtime()), func(b failover.Breaker) bool { return b.HTTP || s.arrival.TCP })
}

// sumOutcome derives the totals of the outcome, if there is one, from the endpoints.
func (r *Result) sumOutcome() {
	o := r.Outcome
	if o == nil {
		return
	}
	o.Success, o.AttemptsPerRequest = 0, 0
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		o.AttemptsPerRequest += e.Attempts
		if !e.refuses() {
			o.Success += e.Attempts
		}
	}
	const rounding = 1e-12
	rest := max(1-r.LocalReply-r.Untraced, 0)
	o.Failed = rest - o.Success
	if o.Failed < rounding {
		o.Success, o.Failed = rest, 0
	}
}

// addDetection records the detection in a cluster. Of several entries for one cluster, that with the most detected hosts is
// kept, because the others are of callers that send them fewer requests.
func (o *Outcome) addDetection(d Detection) {
	if known := findOrAppend(&o.Detection, d, func(other Detection) bool { return other.Cluster == d.Cluster }); d.Detected > known.Detected {
		*known = d
	}
}
