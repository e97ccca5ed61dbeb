package result

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Negligible is the largest share that is taken for a rounding error.
const Negligible = 1e-9

// ClientOf returns the client whose requests some traffic describes.
func ClientOf(t *diff.Traffic) diag.Client {
	if strings.HasPrefix(t.Client, diag.GRPC.String()) { // or one of its libraries
		return diag.GRPC
	}
	return diag.Envoy
}

// IsAccepted reports whether the client uses the new version, or has no use for either.
func IsAccepted(t *diff.Traffic) bool {
	return t.NewVerdict == diag.Accept || t.NewVerdict == diag.NotApplicable
}

// EnvoyAcceptsBoth reports whether some traffic is Envoy's, and Envoy accepts both versions.
func EnvoyAcceptsBoth(t diff.Traffic) bool {
	return t.Client == diag.Envoy.String() && t.OldVerdict == diag.Accept && t.NewVerdict == diag.Accept
}

// IsNewlyRejected reports whether it is certain that a client rejects the new version, in a way that it did not before.
func IsNewlyRejected(t diff.Traffic) bool {
	stopsMore := ClientOf(&t) == diag.GRPC && obstacle.StopsMoreLibraries(t.OldCause, t.NewCause)
	return !IsAccepted(&t) && (t.NewVerdict != t.OldVerdict || stopsMore) && t.NewVerdict != diag.Unknown
}

// IsRejected reports whether any client does not accept the new version.
func (r *Result) IsRejected() bool {
	return slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return !IsAccepted(&t) })
}

// FailsMore reports whether the client accepts the new version, and more of its requests fail.
func FailsMore(t diff.Traffic) bool {
	return IsAccepted(&t) && outage.CompareFailures(t.Before, t.After).Rise()
}

// SettledTraffic is the traffic once the removed hosts are gone, which is what the gate judges.
func (r *Result) SettledTraffic() []diff.Traffic {
	if r.AsAccepted != nil {
		return r.AsAccepted
	}
	if r.Settled != nil {
		return r.Settled
	}
	return r.Traffic
}

// UnderLoad returns the traffic between busy hosts, or nil if the load makes no difference.
func UnderLoad(t *diff.Traffic) *diff.Traffic {
	loadMatters := shares.BusyVisible(t.Before) || shares.BusyVisible(t.After)
	if !loadMatters || !IsAccepted(t) {
		return nil
	}
	busy := new(*t)
	busy.Before, busy.After = shares.WhenBusy(t.Before), shares.WhenBusy(t.After)
	return busy
}

// SubsetTraffic is the traffic of the requests that select a subset.
type SubsetTraffic struct {
	Name string // such as "version=v2"
	*diff.Traffic
}

// SubsetKeysUsed counts the keys of a request's metadata that choose its hosts. A fallback uses fewer of them, or none. s may be nil.
func SubsetKeysUsed(s *simulate.Subset) int {
	if s == nil || s.Kind != "subset" {
		return 0
	}
	return len(s.Match)
}

// ChangesFallback reports whether the requests for a subset start or stop reaching hosts outside it. Requests that found no host
// before reached none.
func ChangesFallback(t *diff.Traffic) bool {
	return t.Before.Unavailable < 1-Negligible && SubsetKeysUsed(t.Before.Subset) != SubsetKeysUsed(t.After.Subset)
}
