package scenario

import (
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// noteOmissions names the filters, hashes and retries that make the traffic differ from the shares.
func (p *Plan) noteOmissions(s *Subject, r *simulate.Result, c *ResultContext) {
	if r.Route != nil || p.onlyLimits { // a route has its own notes on them, and no limit reads notes
		return
	}
	front := frontOf(s, r)
	r.AddNotes(filterNotes(front)...)

	reliesOnShares := r.RPS > 0 || len(p.Assertions) > 0
	if reliesOnShares && DependsOnHashes(r) {
		r.AddNotes(diag.Note{Code: "request-hash", Text: "the shares are averages over all hashes; a frequent key puts more load on its endpoint"})
	}

	if front.Retries && reachesFailedHosts(r, c) && !mentionsRetries(r) {
		const text = "the figures leave out the retries of a route to this cluster, which --unreachable simulates for that route"
		r.AddNotes(diag.Note{Code: "route-retries", Text: text, Needs: diag.NeedsRoute})
	}
}

// frontOf is empty for the result of a route, and for an assignment without its cluster.
func frontOf(s *Subject, r *simulate.Result) *route.Front {
	if r.Route != nil || r.Cluster == nil {
		return &route.Front{}
	}
	return route.FrontOf(r.Cluster.Name, s.Client, s.Options)
}

func filterNotes(front *route.Front) diag.Notes {
	return front.FilterNotes(fieldclass.Pins, fieldclass.Aborts, fieldclass.Throttles)
}

// DependsOnHashes reports whether the keys of requests choose between hosts.
func DependsOnHashes(r *simulate.Result) bool {
	isRandom := slices.ContainsFunc(r.Notes, func(n diag.Note) bool { return n.Code == "hash-ineffective" && n.Subject == "" })
	if isRandom || len(r.Endpoints) < 2 {
		return false
	}
	return isHashing(r.Policy) || slices.ContainsFunc(r.Clusters, func(c simulate.ClusterShare) bool { return isHashing(c.Policy) })
}

func isHashing(policy string) bool {
	return strings.HasSuffix(policy, "ring_hash") || strings.HasSuffix(policy, "maglev")
}

// reachesFailedHosts reports whether requests go to the hosts that a what-if fails, in panic or until they are marked down.
func reachesFailedHosts(r *simulate.Result, c *ResultContext) bool {
	if !c.FailsHosts {
		return false
	}
	isUndetected := c.FailUndetected > r.Dropped+r.Unavailable+tolerance
	return isUndetected || slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool { return e.Share > 0 && IsDead(&e) })
}

func mentionsRetries(r *simulate.Result) bool {
	return slices.ContainsFunc(r.Notes, func(n diag.Note) bool { return IsAboutOutcome(n) && n.Needs == diag.NeedsRoute })
}
