package routes

import (
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/route"
)

// checkAborts adds the traffic of a route if fault filters abort more of its requests, wherever the abort is configured.
// The changed setting still needs review, because it can also delay requests or abort those with certain headers.
func (c *chainComparison) checkAborts(r *result.Result, was, now node) error {
	switch {
	case now.Aborted <= was.Aborted+result.Negligible, c.AssignmentsOnly:
		return nil
	case len(r.Traffic) > 0: // it includes the aborts
		return nil
	case was.AbortsUncertain, now.AbortsUncertain, !runtimesKnown(c.proxies):
		return nil
	case answersWithError(&was), now.Settings[route.FractionSetting].Never: // it serves no requests
		return nil
	}
	traffic, err := c.between(was.Flow, now.Flow)
	if err != nil {
		return err
	}
	change := diff.Change{
		Kind: diff.Route, Field: "aborted", Effect: diff.Computed,
		Old: phrase.ExactPercent(was.Aborted), New: phrase.ExactPercent(now.Aborted),
	}
	r.Changes = append(r.Changes, c.Located(change, was.at, now.at))
	r.Traffic = traffic
	if proto.Equal(was.Message, now.Message) { // one edit further up can reach every route of the chain
		r.Edit = result.NewEdit(result.EditAborts, now.Flow.Parts()[0].Message, change.New)
	}
	return nil
}

// runtimesKnown reports whether the input shows the runtime of both sides, as far as it shows any. The runtime can override
// the percentage of every abort.
func runtimesKnown(p match.ProxyPair) bool {
	if p.Old.Bootstrap == nil || p.New.Bootstrap == nil {
		return p.Old.Bootstrap == p.New.Bootstrap
	}
	return !slices.ContainsFunc(p.New.Bootstrap.Message.GetLayeredRuntime().GetLayers(), func(l *bootstrapv3.RuntimeLayer) bool {
		return l.GetDiskLayer() != nil || l.GetRtdsLayer() != nil
	})
}
