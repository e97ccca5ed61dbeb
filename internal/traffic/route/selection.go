package route

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Selection is how one route or TCP proxy divides its requests to a cluster.
type Selection struct {
	*Flow
	Subsets []Subset // in the route's order
	// Entries has the same requests by the cluster that the route names, if that is an aggregate for any of them.
	Entries []simulate.Target

	division string // equal for selections that divide their requests alike
	kind     selectionKind
	notes    diag.Notes // what the shares assume
}

type selectionKind uint8

const (
	ownRequests  selectionKind = iota
	withFraction               // all that meet the route's conditions, whichever route a runtime_fraction gives them to
	mirrored                   // the copies that the route sends to the cluster
)

// newSelection adds up the parts of a flow by their metadata, and leaves out the empty ones. Their shares may have any sum.
func newSelection(flow *Flow, kind selectionKind, parts []Subset) Selection {
	var subsets []Subset
	total := 0.0
	for _, part := range parts {
		total += part.Share
		if i := slices.IndexFunc(subsets, part.hasSameMatch); i >= 0 {
			subsets[i].Share += part.Share
		} else if part.Share > 0 {
			subsets = append(subsets, part)
		}
	}
	for i := range subsets {
		subsets[i].Share /= total
	}

	terms := grouping.Map(subsets, func(s Subset) string { return fmt.Sprintf("%#v %.9f", s.Match, s.Share) })
	slices.Sort(terms)
	return Selection{Flow: flow, Subsets: subsets, division: strings.Join(terms, "\n"), kind: kind}
}

func (s Subset) hasSameMatch(other Subset) bool { return reflect.DeepEqual(s.Match, other.Match) }

func (s Selection) key() string { return s.division }

func (s Selection) dividesLike(other Selection) bool { return s.division == other.division }

func (s Selection) isIdle() bool { return len(s.Subsets) == 0 }

func lacksMatch(s Selection) bool { return len(s.Subsets) == 1 && len(s.Subsets[0].Match) == 0 }

// unlabelledShare returns the share of the requests that have no metadata.
func (s Selection) unlabelledShare() float64 {
	for _, subset := range s.Subsets {
		if len(subset.Match) == 0 {
			return subset.Share
		}
	}
	return 0
}

// HasMatch reports whether any of the requests have metadata.
func (s Selection) HasMatch() bool { return !lacksMatch(s) }

// entryKey is like key, but also tells apart the aggregates that the requests pass.
func (s Selection) entryKey() string { return fmt.Sprint(s.division, s.Entries) }

// IsTCP reports whether a TCP proxy sends them.
func (s Selection) IsTCP() bool { return s.chain.TCP != nil }

// label follows the word "route".
func (s Selection) label() string {
	switch s.kind {
	case withFraction:
		return s.Name + " (with a runtime_fraction)"
	case mirrored:
		return s.Name + " (mirrored)"
	}
	return s.Name
}

// route is nil for a TCP proxy.
func (s Selection) route() *routev3.Route {
	if s.host == nil {
		return nil
	}
	return s.host.GetRoutes()[s.index]
}

// isShadowed reports whether an earlier route of the virtual host takes all of the route's requests.
func (s Selection) isShadowed() bool {
	if s.host == nil {
		return false
	}
	own := newRequestSet(s.route())
	return slices.ContainsFunc(s.host.GetRoutes()[:s.index], func(earlier *routev3.Route) bool {
		return !disjoint(earlier.GetMatch(), s.route().GetMatch()) && newRequestSet(earlier).hides(own)
	})
}

// meetsFraction reports whether the route has a runtime_fraction, or that of an earlier route may take some of its requests.
func (s Selection) meetsFraction() bool {
	if s.host == nil {
		return false
	}
	return slices.ContainsFunc(s.host.GetRoutes()[:s.index+1], func(r *routev3.Route) bool {
		return r.GetMatch().GetRuntimeFraction() != nil && !disjoint(r.GetMatch(), s.route().GetMatch())
	})
}
