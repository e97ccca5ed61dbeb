package scenario

import (
	"maps"
	"reflect"
	"slices"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// RuntimeKeyMatters reports whether any result would differ without a runtime key. Routes can name their own keys, so
// a list of known keys cannot answer that.
func (o *Outcome) RuntimeKeyMatters(subjects []Subject, key string) (bool, error) {
	for i, s := range subjects {
		options := sharesOnly(s.Options)
		options.Outcome = o.Results[i].Outcome != nil
		options.Runtime = maps.Clone(options.Runtime)
		delete(options.Runtime, key)
		without, err := s.Simulate(options)
		if err != nil {
			return false, err
		}
		if !sameTraffic(o.Results[i], without) {
			return true, nil
		}
	}
	return false, nil
}

func sameTraffic(a, b *simulate.Result) bool {
	return a.Verdict == b.Verdict && a.Panic == b.Panic && a.ZoneAware == b.ZoneAware &&
		a.Dropped == b.Dropped && a.Unavailable == b.Unavailable && a.LocalReply == b.LocalReply &&
		slices.Equal(a.Clusters, b.Clusters) && reflect.DeepEqual(a.Outcome, b.Outcome) &&
		slices.EqualFunc(a.Endpoints, b.Endpoints, func(x, y simulate.Endpoint) bool { return x.Share == y.Share && x.BusyShare == y.BusyShare })
}
