package render

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/render/internal/htmlreport"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// resultGroup is one section of a report: a result, or routes whose requests all go the same way.
type resultGroup struct {
	members []*simulate.Result
	before  *simulate.Result // of the first member; may be nil
	problem problem
	id      string // of the section; empty if the page has no room for it
}

// groupResults returns the groups with the worst first. Routes are merged only if there are many.
func groupResults(s *Simulation) []*resultGroup {
	var groups []*resultGroup
	byKey := map[string]*resultGroup{}
	for i, r := range s.Results {
		g := &resultGroup{members: []*simulate.Result{r}}
		if s.Before != nil {
			g.before = s.Before[i]
		}
		if r.Route != nil && len(s.Results) > htmlreport.OpenSections {
			key := trafficKey(r) + trafficKey(g.before)
			if same := byKey[key]; same != nil && sameEndpoints(same.members[0], r) && sameEndpoints(same.before, g.before) {
				same.members = append(same.members, r)
				continue
			}
			byKey[key] = g
		}
		g.problem = worstProblem(r)
		groups = append(groups, g)
	}
	return worstFirst(groups, func(g *resultGroup) float64 { return g.problem.severity })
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
			parts = append(parts, c.Name+" "+phrase.PercentColumn(c.Share))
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
	return joinNonEmpty("; ", matches...)
}

func (g *resultGroup) section() htmlreport.Section {
	r := g.members[0]
	if len(g.members) == 1 {
		return resultSection(r, g.before)
	}
	name := fmt.Sprintf("%d routes to %s", len(g.members), cmp.Or(destination(r), "no cluster"))
	merged := func(r *simulate.Result) *simulate.Result {
		if r != nil {
			r = withoutRoute(r)
			r.Name = name
		}
		return r
	}
	return resultSection(merged(r), merged(g.before))
}

// overview has one row for each result, with a link to its section.
func overview(groups []*resultGroup) *htmlreport.Table {
	var rows []overviewRow
	var links []string
	for _, g := range groups {
		for _, r := range g.members {
			rows = append(rows, overviewRow{Result: r, problem: g.problem})
			links = append(links, g.id)
		}
	}
	g := overviewGrid(inHTML, rows)
	table := g.html()
	for i, link := range links {
		table.Rows[i][0].Link = link
	}
	return &table
}

func healthyCell(r *simulate.Result) gridCell {
	if !r.Accepted() && len(r.Endpoints) == 0 {
		return numberCell("-", 0)
	}
	healthy := 0
	for i := range r.Endpoints {
		if r.Endpoints[i].Class == simulate.ClassHealthy {
			healthy++
		}
	}
	return numberCell(fmt.Sprintf("%d of %d", healthy, len(r.Endpoints)), float64(healthy)/float64(max(len(r.Endpoints), 1)))
}
