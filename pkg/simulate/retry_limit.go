package simulate

import (
	"cmp"
	"fmt"
	"math"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/failover"
)

// defaultRetryLimit is the default of both max_retries and min_retry_concurrency.
const defaultRetryLimit = 3

// ampleRetryLimit is too high to be worth a note if the request rate is not known.
const ampleRetryLimit = 1000

func (a *arrival) routingPriority() corev3.RoutingPriority {
	if a.HighPriority {
		return corev3.RoutingPriority_HIGH
	}
	return corev3.RoutingPriority_DEFAULT
}

// retryLimit is the number of requests that one proxy may be retrying at once.
type retryLimit struct {
	count    uint32
	setting  string
	isBudget bool
	isSet    bool
}

func (l retryLimit) String() string {
	return fmt.Sprintf("the limit of %d concurrent retries per cluster (%s)", l.count, l.setting)
}

// retryLimit returns that of the cluster that the route names. A budget has its minimum while hosts answer at once.
func (s *run) retryLimit() retryLimit {
	cluster, priority := cmp.Or(s.arrival.aggregate, s.cluster()), s.arrival.routingPriority()
	limits := failover.Thresholds(cluster, priority)
	limit := retryLimit{count: defaultRetryLimit, setting: "max_retries"}
	configured := limits.GetMaxRetries()
	if budget := limits.GetRetryBudget(); budget != nil {
		limit.setting = "retry_budget.min_retry_concurrency"
		limit.isBudget = true
		configured = budget.GetMinRetryConcurrency()
	}
	if value := failover.Limit(cluster, priority, limit.setting, configured, s.runtime()); value != nil {
		limit.count = value.GetValue()
		limit.isSet = true
	}
	return limit
}

// limitRetries returns the attempts by host without the retries that the circuit breaker refuses, and notes them in r.
func (s *run) limitRetries(r *Result, policy *RetryPolicy, attempts func(*RetryPolicy) []float64) []float64 {
	limit := s.retryLimit()
	budget := failover.Thresholds(cmp.Or(s.arrival.aggregate, s.cluster()), s.arrival.routingPriority()).GetRetryBudget()
	rate := s.requestRate() * (1 - r.Dropped)
	canModelBudget := rate != 0 && limit.count != 0 && budget.GetBudgetInterval().AsDuration() <= 0

	switch {
	case s.arrival.TCP || limit.count == math.MaxUint32: // Istio uses the maximum to turn a breaker off
		return attempts(policy)
	case limit.isBudget && !canModelBudget:
		r.note("outcome-unmodelled", "retry_budget can change the outcome, and is assumed not to be reached")
		return attempts(policy)
	case rate == 0 && limit.count >= ampleRetryLimit:
		return attempts(policy)
	case rate == 0 && limit.count > 0:
		r.note(codeOutcome, "%s is assumed not to be reached, because the request rate of one proxy is not known", limit)
		return attempts(policy)
	}

	limited, retries, refused := policy.Limited(limit.count, rate, attempts)
	const visible = 0.00005
	switch {
	case limit.count == 0:
		r.note(codeOutcome, "max_retries is 0, so nothing is retried")
	case rate*retries <= float64(limit.count) && refused < visible: // retries may take a second
	case limit.isBudget:
		r.Outcome.BestCase = true
		r.note(codeOutcome, "at %s requests/s through one proxy, %s refuses %s of the retries, counting only the back-off; "+
			"slow endpoints hold retries longer, but also raise the budget", roundedNumber(rate), limit, phrase.Percent(refused))
	default:
		r.Outcome.BestCase = true
		r.note(codeOutcome, "%s", limit.describeOverflow(rate*retries, refused))
	}
	return limited
}

// describeOverflow says how long a retry may take at a rate of retries. refused is the share that the back-off alone costs.
func (l retryLimit) describeOverflow(rate, refused float64) string {
	setting := fmt.Sprintf("%s: %d", l.setting, l.count)
	if !l.isSet {
		setting += " (the default)"
	}
	return fmt.Sprintf("%s carries %s retries a second through one proxy only if back-off and response take under %s; "+
		"the outcome assumes instant responses, with %s of the retries refused",
		setting, roundedNumber(rate), milliseconds(float64(l.count)/rate), phrase.Percent(math.Round(refused*1e4)/1e4))
}

// requestRate returns the requests per second that one proxy sends to the cluster that the route names, or 0.
func (s *run) requestRate() float64 {
	if s.o.ManyClients {
		return 0
	}
	return cmp.Or(s.rate, s.o.RPS)
}

// rateTo returns the requests per second that share circuit breakers with an arrival, or 0 if that does not matter.
func (c *composite) rateTo(u *upstream, a *arrival) float64 {
	if c.result.Outcome == nil && clusterOf(u.resource).GetCircuitBreakers() == nil {
		return 0
	}
	share := 0.0
	for _, other := range u.arrivals {
		if other.aggregate == a.aggregate && other.HighPriority == a.HighPriority {
			share += other.Share
		}
	}
	return c.o.RPS * cmp.Or(share, a.Share)
}
