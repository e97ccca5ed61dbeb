package drift

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// problemSet groups the differences of all proxies.
type problemSet struct {
	differences memo[comparison, []Change]
	impacts     memo[impactKey, impact]
	settings    memo[settingsComparison, settingsResult]
	routes      memo[routeComparison, routeResult]
	inline      memo[*eds.Cluster, *cluster]
	byContent   memo[string, *Problem]
	list        []*Problem
}

type comparison struct {
	actual   *cluster
	expected *endpointSet
}

// comparedClusters returns the names of the clusters that may differ, sorted.
func (s *snapshot) comparedClusters() []string {
	names := s.expectedClusters()
	for _, c := range s.candidates() {
		names = append(names, c.name)
	}
	for name, c := range s.warming {
		if s.selects(name, c.service) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// changesOf returns all standing changes of one cluster and, if known, the share of its traffic that they affect.
func (ps *problemSet) changesOf(s *snapshot, name string) ([]Change, *float64) {
	changes, share := ps.compare(s, name)
	changes = slices.Concat(changes, ps.compareSettings(s, name))
	if s.warming[name] != nil {
		changes = slices.Concat([]Change{{Kind: Warming}}, changes)
	}
	standing := s.standing(clusterNamed(name), changes)
	if len(standing) < len(changes) {
		s.note(caughtUp, name)
		share = nil
	}
	return standing, share
}

// add compares one proxy with what is expected of it, and returns the changes of the clusters that differ.
func (ps *problemSet) add(s *snapshot) map[string][]Change {
	stale := map[string][]Change{}
	for _, name := range s.comparedClusters() {
		changes, share := ps.changesOf(s, name)
		if len(changes) == 0 {
			continue
		}
		stale[name] = changes
		p := ps.byContent.get(fmt.Sprintf("%q%q", name, changes), func() *Problem {
			ps.list = append(ps.list, &Problem{Cluster: name, Changes: changes})
			return ps.list[len(ps.list)-1]
		})
		p.Proxies = append(p.Proxies, s.source)
		if share != nil {
			sofar := cmp.Or(p.Traffic, &Range{*share, *share})
			p.Traffic = &Range{min(sofar.Min, *share), max(sofar.Max, *share)}
		}
	}
	ps.compareRouting(s)
	return stale
}

// compare returns the changes of one cluster and, if known, the share of its traffic that they affect.
func (ps *problemSet) compare(s *snapshot, name string) ([]Change, *float64) {
	actual := s.clusters[name]
	expected, compared := s.expected[name]
	switch {
	case actual == nil && s.warming[name] != nil:
		return nil, new(1.0)
	case actual == nil:
		return []Change{{Kind: MissingCluster}}, new(1.0)
	case s.surplus[name]:
		return []Change{{Kind: ExtraCluster}}, nil
	case !compared && actual.kind == kindOther:
		return nil, nil
	case !compared:
		expected = actual.endpointSet // hosts pending removal show without a reference
	case actual.kind == kindOther: // its hosts are what DNS or a plugin made of the inline endpoints
		actual = ps.inline.get(actual.definition, func() *cluster {
			return &cluster{actual.clusterConfig, newEndpointSet(actual.definition.Message.GetLoadAssignment(), eds.ShowsAll)}
		})
	default:
		s.noteLimits(name, actual.detail&expected.detail)
		actual = s.withSentPolicy(actual, expected.policy)
	}

	c := comparison{actual, expected}
	changes := ps.differences.get(c, c.changes)
	if len(changes) == 0 {
		return nil, nil
	}
	if actual.kind == kindOther && policy.ClusterType(actual.definition.Message) != policy.TypeStatic {
		return changes, nil
	}

	result := ps.impacts.get(s.impactKey(c), func() impact { return s.impact(c) })
	for _, note := range result.notes {
		s.remark(note, name)
	}
	s.wouldFailMore[name] = result.failsMore
	return changes, result.share
}

func (ps *problemSet) compareSettings(s *snapshot, name string) []Change {
	if s.served[name] == nil {
		return nil
	}
	c := settingsComparison{s.config(name).definition, s.served[name]}
	result := ps.settings.get(c, c.compare)
	if s.served[name].isReduced {
		s.partlyCompared[allCDS] = true
	}
	if len(result.skipped) > 0 {
		s.partlyCompared[allCDS] = true
		s.note("settings with a third-party type or a TypedStruct were not compared: "+strings.Join(result.skipped, ", "), name)
	}
	return result.changes
}

func (s *snapshot) noteLimits(name string, d eds.Detail) {
	if !d.Has(eds.ShowsHealth) {
		s.note("health was not compared, because one of the inputs mixes it with the results of local checks", name)
	}
	if !d.Has(eds.ShowsPlacement) {
		s.note("weights, localities, priorities, metadata and policy were not compared, because one of the inputs does not show them")
	} else if !d.Has(eds.ShowsPolicy) {
		s.note("locality weights, metadata and policy were not compared, because /clusters does not show them")
	}
}

func (c comparison) changes() []Change {
	d := c.actual.detail & c.expected.detail
	expected, actual := c.expected.canonical(d), c.actual.canonical(d)
	if expected.GetPolicy() == nil || actual.GetPolicy() == nil {
		expected.Policy, actual.Policy = nil, nil
	}

	var out []Change
	for _, change := range diff.Compare(diff.Pair{Old: &eds.Resource{Assignment: expected}, New: &eds.Resource{Assignment: actual}}).Changes {
		out = append(out, changeOf(change))
	}
	for _, e := range c.actual.endpoints {
		if e.pendingRemoval && !e.isLeaving() {
			out = append(out, Change{Kind: PendingRemoval, Address: e.address})
		}
	}

	order := []ChangeKind{Missing, Extra, PendingRemoval, Changed}
	slices.SortStableFunc(out, func(a, b Change) int {
		return cmp.Or(slices.Index(order, a.Kind)-slices.Index(order, b.Kind), cmp.Compare(a.Address, b.Address))
	})
	return out
}

// changeOf converts a change from the expected assignment to the actual one.
func changeOf(change diff.Change) Change {
	next := Change{Kind: Changed, Address: change.Address, Field: cmp.Or(change.Field, string(change.Kind)), Actual: change.New, Expected: change.Old}
	switch change.Kind {
	case diff.Removed:
		return Change{Kind: Missing, Address: change.Address}
	case diff.Added:
		return Change{Kind: Extra, Address: change.Address}
	case diff.Moved:
		next.Field = fieldPlacement
	case diff.LocalityWeight:
		next.Locality, next.Actual, next.Expected = change.Locality.String(), cmp.Or(change.New, "unset"), cmp.Or(change.Old, "unset")
	case diff.Metadata:
		next.Actual, next.Expected = "", "" // free-form, and may hold credentials
	}
	return next
}

const fieldPlacement = "placement"

// sorted lists first the problems of the most proxies, then those that affect the most traffic.
func (ps *problemSet) sorted() []*Problem {
	out := append([]*Problem{}, ps.list...)
	slices.SortStableFunc(out, func(a, b *Problem) int {
		return cmp.Or(len(b.Proxies)-len(a.Proxies), cmp.Compare(cmp.Or(b.Traffic, &Range{}).Max, cmp.Or(a.Traffic, &Range{}).Max))
	})
	return out
}
