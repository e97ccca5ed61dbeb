package render

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// The kinds of problem, least severe first. The share of requests that a problem affects ranks it within its kind.
const (
	mayFailUnreported = 2 * (iota + 1)
	mayOverload
	mayFail
	drops
	overloads
	fails
	violates
	refused
)

// problem is the worst fact about a result.
type problem struct {
	severity float64 // 0 if there is none
	status   string  // a few words for a table
	details  string  // a clause for a sentence
}

// kind is equal for problems that differ only in their figures.
func (p problem) kind() string { return strconv.Itoa(int(p.severity) / 2) }

func refusalStatus(verdict string) string {
	if verdict == string(diag.Rejected) {
		return "rejected"
	}
	return "verdict: " + verdict
}

// worstProblem describes the requests that a result loses, or else the hosts that it overloads.
func worstProblem(r *simulate.Result) problem {
	p := problem{details: describePortions(r, losses(r))}
	dead := deadShare(r)
	switch {
	case failsAtHosts(r):
		p.severity, p.status = fails+r.Outcome.Failed, phrase.PercentColumn(r.Outcome.Failed)+" fail"
	case r.Unavailable > 0 && r.Unavailable >= dead:
		p.severity, p.status = fails+r.Unavailable+dead, phrase.PercentColumn(r.Unavailable)+" unavailable"
	case dead > 0:
		p.severity, p.status = fails+r.Unavailable+dead, phrase.PercentColumn(dead)+" to unhealthy endpoints"
	case r.Dropped > 0:
		p.severity, p.status = drops+r.Dropped, phrase.PercentColumn(r.Dropped)+" dropped"
	}
	return p.and(overload(r))
}

// overload describes the hosts above their capacity, before any of the ranked failures.
func overload(r *simulate.Result) problem {
	c := r.Capacity
	if c == nil || c.Overloaded == 0 {
		return problem{}
	}
	share := cmp.Or(c.Hottest, &simulate.HostLoad{}).Share
	return problem{overloads + min(share, 1), escape.Count(c.Overloaded, "host") + " overloaded", describeCapacity(r, share, c.Overloaded)}
}

// and joins the details of two problems in their order, and keeps the rank of the worse one.
func (p problem) and(other problem) problem {
	details := joinNonEmpty("; ", p.details, other.details)
	if other.severity > p.severity || p.status == "" {
		p = other
	}
	p.details = details
	return p
}

// portion is a share of the requests, and what happens to it.
type portion struct {
	share float64
	verb  string
}

// unitOf returns the noun for what the shares of a result count.
func unitOf(r *simulate.Result) string {
	if r.Unit == simulate.UnitConnections {
		return "new connections"
	}
	return "requests"
}

// describePortions returns a clause such as "25% of requests are dropped and 50% go to failed hosts".
func describePortions(r *simulate.Result, portions []portion) string {
	var clauses []string
	for _, p := range portions {
		switch {
		case p.share <= 0:
		case len(clauses) == 0:
			clauses = append(clauses, fmt.Sprintf("%s of %s %s", phrase.Percent(p.share), unitOf(r), p.verb))
		default:
			clauses = append(clauses, phrase.Percent(p.share)+" "+p.verb)
		}
	}
	return joinWithAnd(clauses)
}

func joinWithAnd(items []string) string {
	if len(items) < 2 {
		return strings.Join(items, "")
	}
	last := len(items) - 1
	return strings.Join(items[:last], ", ") + " and " + items[last]
}

// failsAtHosts reports whether requests fail even after retries, beyond those that reach no endpoint.
func failsAtHosts(r *simulate.Result) bool {
	return r.Outcome != nil && r.Outcome.Failed > r.Dropped+r.Unavailable+roundingError
}

func losses(r *simulate.Result) []portion {
	switch {
	case failsAtHosts(r) && r.Outcome.BestCase:
		return []portion{{r.Outcome.Failed, "fail in the best case"}}
	case failsAtHosts(r):
		return []portion{{r.Outcome.Failed, "fail"}}
	}
	toDead := portion{deadShare(r), "go to failed hosts"}
	if r.Outcome != nil {
		toDead.verb += " and are retried"
	} else if lossReason(r) != "" {
		toDead.verb += " in panic mode"
	}
	return []portion{{r.Unavailable, "find no endpoint"}, toDead, {r.Dropped, "are dropped"}}
}

func deadShare(r *simulate.Result) float64 { return shareOf(r, isDead) }

func shareOf(r *simulate.Result, selected func(*simulate.Endpoint) bool) (share float64) {
	for i := range r.Endpoints {
		if selected(&r.Endpoints[i]) {
			share += r.Endpoints[i].Share
		}
	}
	return share
}

func untraced(r *simulate.Result) portion {
	return portion{r.Untraced, "cannot be traced to an endpoint"}
}

// localReplies names the action of the route, if that is what answers.
func localReplies(r *simulate.Result) portion {
	p := portion{r.LocalReply, "are answered by the proxy"}
	if r.Route != nil && len(r.Route.Matches) == 1 && len(r.Clusters) == 0 {
		p.verb += " (" + r.Route.Matches[0].Action + ")"
	}
	return p
}

// detourPortions returns the requests that are not lost, but do not reach a healthy host of the first priority either. They
// may overlap.
func detourPortions(r *simulate.Result) []portion {
	toHosts := func(health string) portion {
		share := shareOf(r, func(e *simulate.Endpoint) bool { return e.Health == health && !isDead(e) })
		return portion{share, "go to " + strings.ToLower(health) + " hosts"}
	}
	portions := []portion{untraced(r), localReplies(r), toHosts("DRAINING"), toHosts("DEGRADED")}
	if r.Panic { // priorities then mean nothing
		return portions
	}
	return append(portions, spillover(r))
}

func detours(r *simulate.Result) string {
	return joinNonEmpty("; ", grouping.Map(detourPortions(r), func(p portion) string { return describePortions(r, []portion{p}) })...)
}

// notablePortions returns the losses and detours, rounded so that those of two results can be compared.
func notablePortions(r *simulate.Result) []portion {
	return grouping.Map(slices.Concat(losses(r), detourPortions(r)), func(p portion) portion { return portion{float64(float32(p.share)), p.verb} })
}

// spillover returns the requests that pass over the first priority of their cluster, or the first member of an aggregate.
func spillover(r *simulate.Result) (spilled portion) {
	isStandby := map[string]bool{}
	hasFirstMember := map[string]bool{}
	for _, c := range r.Clusters {
		isStandby[c.Name] = c.Aggregate != "" && hasFirstMember[c.Aggregate]
		hasFirstMember[c.Aggregate] = true
	}
	hasFirstPriority := map[string]bool{}
	var targets []string
	for _, p := range r.Priorities {
		target := ""
		switch {
		case isStandby[p.Cluster]:
			target = "cluster " + p.Cluster
		case hasFirstPriority[p.Cluster]:
			target = fmt.Sprintf("priority %d", p.Priority)
		}
		hasFirstPriority[p.Cluster] = hasFirstPriority[p.Cluster] || p.Hosts > 0
		if target != "" && p.Share > 0 {
			spilled.share += p.Share
			targets = append(targets, target)
		}
	}
	spilled.verb = "spill over to lower priorities"
	if targets = slices.Compact(targets); len(targets) == 1 {
		spilled.verb = "spill over to " + targets[0]
	}
	return spilled
}

// destinations describes a result that loses no requests and has no detours.
func destinations(r *simulate.Result) string {
	used, _ := partition(r.Clusters, func(c simulate.ClusterShare) bool { return c.Share > 0 })
	if len(used) > 1 && len(used) <= phrase.Few {
		return describePortions(r, grouping.Map(used, func(c simulate.ClusterShare) portion {
			p := portion{c.Share, "go to " + c.Name}
			if r.RPS > 0 {
				p.verb += " (" + loadText(r, c.Share) + ")"
			}
			return p
		}))
	}
	serving := servingEndpoints(r)
	where := ""
	if len(used) == 1 {
		where = " in cluster " + used[0].Name
	} else if len(used) > 1 {
		where = " in " + escape.Count(len(used), "cluster")
	}
	switch {
	case len(serving) == 1:
		return fmt.Sprintf("%s%s gets 100%% of %s", serving[0].Address, where, unitOf(r))
	case len(serving) < len(r.Endpoints) && len(used) == len(r.Clusters):
		return fmt.Sprintf("%d of %d endpoints%s share all %s", len(serving), len(r.Endpoints), where, unitOf(r))
	}
	return fmt.Sprintf("%d endpoints%s share all %s", len(serving), where, unitOf(r))
}

// keptInZone says how many requests stay in the zone of a single proxy. It is empty without zone-aware routing.
func keptInZone(r *simulate.Result, node simulate.LocalityID) string {
	isZoneAware := slices.Contains([]string{"direct", "residual", "mixed"}, r.ZoneAware.Mode) && !r.Panic
	zone := cmp.Or(node.Zone, node.Region)
	if !isZoneAware || r.Fleet != nil || zone == "" {
		return ""
	}
	share := shareOf(r, func(e *simulate.Endpoint) bool {
		return e.Locality.Region == node.Region && e.Locality.Zone == node.Zone
	})
	return fmt.Sprintf("%s of %s stay in the proxy's zone, %s", phrase.Percent(share), unitOf(r), zone)
}

// lossReason explains why requests go to failed hosts or find none, if the health of a priority is the reason.
func lossReason(r *simulate.Result) string {
	i := slices.IndexFunc(r.Priorities, func(p simulate.Priority) bool {
		return p.Panic && p.Share+p.Unavailable > 0 && p.Healthy+p.Degraded < p.Hosts
	})
	if i < 0 || hasSubsetPanic(r) {
		return ""
	}
	p := &r.Priorities[i]
	where := labelled(" in cluster", p.Cluster)
	others := ""
	if slices.ContainsFunc(r.Priorities, func(other simulate.Priority) bool { return other.Cluster == p.Cluster && other.Priority != p.Priority }) {
		others = " and the other priorities cannot make up for it"
		where = fmt.Sprintf(" of priority %d%s", p.Priority, where)
	}
	usable, state := p.Healthy+p.Degraded, "healthy"
	if p.Degraded > 0 {
		state = "healthy or degraded"
	}
	health := fmt.Sprintf("Only %d of %d hosts%s are %s", usable, p.Hosts, where, state)
	switch usable {
	case 0:
		health = fmt.Sprintf("No host%s is healthy", where)
	case 1:
		health = fmt.Sprintf("Only 1 of %d hosts%s is %s", p.Hosts, where, state)
	}
	if p.Share == 0 {
		return health + others + ", so Envoy panics and fails the requests."
	}
	return health + others + ", so Envoy panics and ignores health."
}

// hasSubsetPanic reports whether a note explains a panic by the hosts of a subset. The counts of the priorities would mislead then.
func hasSubsetPanic(r *simulate.Result) bool {
	return slices.ContainsFunc(r.TypedNotes(), func(n diag.Note) bool { return n.Code == subsetPanic })
}
