package hostload

import "github.com/edsctl/edsctl/pkg/simulate"

// negligible is the largest share that is taken for a rounding error.
const negligible = 1e-9

// Failures are the shares of all requests that fail before and after a change.
type Failures struct{ Before, After float64 }

// Rise reports whether more requests fail afterwards.
func (f Failures) Rise() bool { return f.After > f.Before+negligible }

// CompareFailures returns the failing shares. If these do not rise, it returns the shares that reach no host at all,
// because a host that is marked as down may in fact have served its requests.
func CompareFailures(before, after *simulate.Result) Failures {
	if f := (Failures{FailingShare(before), FailingShare(after)}); f.Rise() {
		return f
	}
	return Failures{unsentShare(before), unsentShare(after)}
}

// FailingShare is the share of the requests that is dropped, finds no host, or goes to a host that is marked as down.
func FailingShare(r *simulate.Result) float64 {
	share := unsentShare(r)
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; IsDown(e.Health) {
			share += e.Share
		}
	}
	return share
}

// OnlyDrains reports whether all the requests that count as failing go to clusters whose hosts are all draining. Envoy panics,
// and those hosts may still answer.
func OnlyDrains(r *simulate.Result) bool {
	hasOtherHosts := map[string]bool{}
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; e.Health != "DRAINING" {
			hasOtherHosts[e.Cluster] = true
		}
	}
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; IsDown(e.Health) && e.Share > 0 && hasOtherHosts[e.Cluster] {
			return false
		}
	}
	return unsentShare(r) <= negligible
}

// DrainingShare is the share of the requests that goes to draining hosts.
func DrainingShare(r *simulate.Result) (share float64) {
	for i := range r.Endpoints {
		if e := &r.Endpoints[i]; e.Health == "DRAINING" {
			share += e.Share
		}
	}
	return share
}

func unsentShare(r *simulate.Result) float64 { return r.Dropped + r.Unavailable }

// IsDown reports whether a health_status marks a host as down or as being shut down.
func IsDown(health string) bool {
	return health == "UNHEALTHY" || health == "TIMEOUT" || health == "DRAINING"
}
