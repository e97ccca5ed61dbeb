package simulateview

import (
	"cmp"
	"sync"

	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// shareTable has a column for each alternative: clients, before and after, and the modes of a missing cluster.
type shareTable []column

type column struct {
	title        string
	result       *simulate.Result
	client       string // set if the table has several
	isWeighted   bool   // it assumes that a missing cluster uses locality weights
	isBefore     bool
	precedesEdit bool
	keys         []endpointKey // for each endpoint of the result
	byKey        func() map[endpointKey]*simulate.Endpoint
	levels       map[level]*simulate.Priority
	overloaded   map[string]bool // by address
}

const (
	shareTitle    = "share"
	weightedTitle = "if locality-weighted"
)

func newColumn(title string, r *simulate.Result, keys []endpointKey) column {
	c := column{title: title, result: r, keys: keys, levels: map[level]*simulate.Priority{}}
	c.byKey = sync.OnceValue(func() map[endpointKey]*simulate.Endpoint {
		endpoints := make(map[endpointKey]*simulate.Endpoint, len(keys))
		for i, key := range keys {
			endpoints[key] = &r.Endpoints[i]
		}
		return endpoints
	})
	for i := range r.Priorities {
		p := &r.Priorities[i]
		c.levels[level{p.Cluster, p.Priority}] = p
	}
	return c
}

// find returns the column's version of an endpoint, or nil. Without an edit, it is at the same position in every column.
func (c column) find(e listedEndpoint) *simulate.Endpoint {
	if e.position < len(c.keys) && c.keys[e.position] == *e.key {
		return &c.result.Endpoints[e.position]
	}
	return c.byKey()[*e.key]
}

// alternativeName tells a column from those of the other client or weighting, in a remark.
func (c column) alternativeName() string {
	switch {
	case c.client != "":
		return c.title
	case c.isWeighted:
		return weightedTitle
	}
	return withoutLocalityWeights
}

// alternative is the traffic for one client and weighting. before may be nil.
type alternative struct {
	of            *answer
	isWeighted    bool
	before, after *simulate.Result
}

func (a alternative) columnBefore(title string) column {
	c := newColumn(title, a.before, keysBefore(a.before, a.after, a.of.isEdited()))
	c.isBefore = true
	c.isWeighted = a.isWeighted
	c.precedesEdit = a.of.isEdited()
	return c
}

func (a alternative) columnAfter(title string) column {
	c := newColumn(title, a.after, keysOf(a.after))
	c.isWeighted = a.isWeighted
	c.overloaded = scenario.Overloaded(a.after, a.of.Capacity)
	return c
}

// alternatives returns those of the subject's clients that have shares. Without the cluster, Envoy may have two.
func (s subject) alternatives() (all []alternative) {
	for _, a := range s.withShares() {
		all = append(all, alternative{a, false, a.before, a.Result})
		if a.LocalityWeighted != nil || a.weightedBefore() != nil {
			all = append(all, alternative{a, true, cmp.Or(a.weightedBefore(), a.before), cmp.Or(a.LocalityWeighted, a.Result)})
		}
	}
	return all
}

// newShareTable returns nil if none of the answers has shares. A column "before" holds for the alternatives up to the next one.
func newShareTable(s subject) (t shareTable) {
	if len(s) > 1 {
		return columnsOfClients(s.alternatives())
	}

	for _, each := range s.alternatives() {
		switch {
		case each.before == nil && each.isWeighted:
			t = append(t, each.columnAfter(weightedTitle))
		case each.before == nil:
			t = append(t, each.columnAfter(shareTitle))
		case each.isWeighted:
			t = append(t, each.columnBefore("before, "+weightedTitle), each.columnAfter("after, "+weightedTitle))
		default:
			t = append(t, each.columnBefore("before"), each.columnAfter("after"))
		}
	}
	return t
}

// columnsOfClients lets neighbours share a column "before" if it is equal.
func columnsOfClients(all []alternative) (t shareTable) {
	var shown *simulate.Result
	for _, each := range all {
		client := report.ClientTitle(each.of.Client)
		add := func(c column) {
			c.client = client
			t = append(t, c)
		}

		if each.before != nil && (shown == nil || !shown.SameShares(each.before)) {
			shown = each.before
			add(each.columnBefore("before"))
		}
		if each.isWeighted {
			add(each.columnAfter(client + " weighted"))
		} else {
			add(each.columnAfter(client))
		}
	}
	return t
}
