package simulateview

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report/htmlreport"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// resultGroup is one section of a report: a result, or routes whose requests all go the same way.
type resultGroup struct {
	members []*answer
	id      string // of the section; empty if the page has no room for it
}

// groupResults keeps the order of the answers. Routes are merged only if there are many.
func groupResults(answers []*answer) []*resultGroup {
	var groups []*resultGroup
	byKey := map[string]*resultGroup{}
	for _, a := range answers {
		g := &resultGroup{members: []*answer{a}}
		if a.Route != nil && len(answers) > htmlreport.OpenSections {
			key := trafficKey(a.Result) + trafficKey(a.before) + fmt.Sprint(a.claim, subject{a}.facts(nil))
			if same := byKey[key]; same != nil && sameEndpoints(same.members[0].Result, a.Result) && sameEndpoints(same.members[0].before, a.before) {
				same.members = append(same.members, a)
				continue
			}
			byKey[key] = g
		}
		groups = append(groups, g)
	}
	return groups
}

// withoutRoute returns a copy of a result without the parts that name its route.
func withoutRoute(r *simulate.Result) *simulate.Result {
	r = new(*r)
	r.Name, r.Line, r.Route, r.Clusters = "", 0, &simulate.Route{}, slices.Clone(r.Clusters)
	for i := range r.Clusters {
		r.Clusters[i].Why = ""
	}
	return r
}

// trafficKey describes a result apart from its route. The endpoints, which may be very many, only add a checksum.
func trafficKey(r *simulate.Result) string {
	if r == nil {
		return ""
	}
	rest, checksum := withoutRoute(r), 0.0
	rest.Endpoints = nil
	for i := range r.Endpoints {
		checksum += float64(i) * r.Endpoints[i].Share
	}
	data, err := json.Marshal(rest)
	if err != nil {
		return r.Name
	}
	return fmt.Sprint(string(data), destination(r), checksum)
}

func sameEndpoints(a, b *simulate.Result) bool {
	return a == nil || slices.Equal(a.Endpoints, b.Endpoints)
}

// destination says where a route sends its requests.
func destination(r *simulate.Result) string {
	var parts []string
	for _, c := range r.Clusters {
		if c.Share < 1 {
			parts = append(parts, c.Name+" "+phrase.Share(c.Share))
		} else {
			parts = append(parts, c.Name)
		}
	}
	if r.Route != nil && (len(parts) == 0 || r.LocalReply > 0) {
		for _, m := range r.Route.Matches {
			parts = append(parts, m.Action)
		}
	}
	const maxParts = 5
	return phrase.List(parts, maxParts)
}

func routeMatch(r *simulate.Result) string {
	var matches []string
	for _, m := range cmp.Or(r.Route, &simulate.Route{}).Matches {
		matches = append(matches, m.Match)
	}
	return layout.JoinNonEmpty("; ", matches...)
}

func (g *resultGroup) section() htmlreport.Section {
	merged := *g.members[0]
	if len(g.members) == 1 {
		return merged.section()
	}
	name := fmt.Sprintf("%d routes to %s", len(g.members), cmp.Or(destination(merged.Result), "no cluster"))
	renamed := func(r *simulate.Result) *simulate.Result {
		if r != nil {
			r = withoutRoute(r)
			r.Name = name
		}
		return r
	}
	merged.Result, merged.before = renamed(merged.Result), renamed(merged.before)
	return merged.section()
}

// overview has one row for each result, with a link to its section.
func overview(groups []*resultGroup) *htmlreport.Table {
	var rows []*answer
	var links []string
	for _, g := range groups {
		for _, a := range g.members {
			rows = append(rows, a)
			links = append(links, g.id)
		}
	}
	g := overviewGrid(layout.InHTML, rows)
	g.Title = "Overview, worst first"
	table := g.HTML()
	for i, link := range links {
		table.Rows[i][0].Link = link
	}
	return &table
}

func hostsCell(r *simulate.Result) layout.Cell {
	if !hasShares(r) {
		return layout.NumberCell("-", 0)
	}
	return layout.CountCell(len(r.Endpoints))
}

func healthyCell(r *simulate.Result) layout.Cell {
	if !hasShares(r) {
		return layout.NumberCell("-", 0)
	}
	count := countHealth(layout.PointersTo(r.Endpoints))
	text := count.text("")
	if lacksHealth(r) {
		text = fmt.Sprintf("%d assumed", len(r.Endpoints)) // their health is unknown, which clients treat as healthy
	}
	if r.HealthyInCluster != nil {
		return layout.NumberCell(text, *r.HealthyInCluster)
	}
	return layout.NumberCell(text, float64(count.healthy)/float64(max(len(r.Endpoints), 1)))
}
