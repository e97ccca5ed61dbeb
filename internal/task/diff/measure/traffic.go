package measure

import (
	"cmp"
	"errors"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// ZoneNote says whose traffic is shown if the shares depend on the caller's zone.
func ZoneNote(b *eds.Bootstrap, t *diff.Traffic, o *simulate.Options) diag.Notes {
	if t.Before == nil {
		return nil
	}

	isZoneAware := func(r *simulate.Result) bool { return cmp.Or(r.ZoneAware.Mode, "off") != "off" }
	if !isZoneAware(t.Before) && !isZoneAware(t.After) {
		return nil
	}

	l := cmp.Or(o.NodeLocality, cmp.Or(b, &eds.Bootstrap{}).NodeLocality)
	if l == nil {
		return nil
	}
	return diag.Notes{diag.Notef("one-zone",
		"routing is zone-aware, and these are the shares of a proxy in %s; use --node-locality for another one", canonical.Place(l))}
}

// TargetFailsMore reports whether a target loses more requests in the new version of a proxy.
func TargetFailsMore(p match.ProxyPair, t simulate.Target, client diag.Client) (bool, error) {
	before, oldErr := p.Old.SimulateTarget(t, client)
	after, err := p.New.SimulateTarget(t, client)
	if err := errors.Join(oldErr, err); err != nil {
		return false, err
	}
	return outage.CompareFailures(before, after).Rise(), nil
}

// ReplacedClusters is a set of clusters in which some have another assignment.
type ReplacedClusters struct {
	simulate.ClusterSet
	Replacement func(cluster string) *eds.Resource // nil for the others
}

// Assignment returns the replacement for a cluster, or else its own assignment.
func (s ReplacedClusters) Assignment(cluster string) *eds.Resource {
	return cmp.Or(s.Replacement(cluster), s.ClusterSet.Assignment(cluster))
}
