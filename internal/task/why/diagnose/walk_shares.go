package diagnose

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/internal/traffic/shares"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// explainShares adds the setting that decides the share of each host in the question.
func (w *walk) explainShares(p *part) {
	refs := w.matching(p.Name, p.resource)
	if len(refs) == 0 {
		return
	}

	w.selected = true
	isUnused := p.flow == nil && !p.isNeeded() || p.routeLimit().isOff && w.Request == nil
	if !w.explainShadowedCluster(p) && isUnused {
		x := w.explainUnused(p)
		w.add(p.cause(x.code, Share, atRoute, x.because, x.fix, p.place(nil, "cluster", p.Name)))
	}

	var groups hostGroups
	weighted := p.followsWeights()
	counted := w.countShares(p)
	for _, h := range p.hosts {
		if !refs[h.ref] {
			continue
		}
		x, evidence := w.explainShare(p, h, weighted)
		x = p.withEmptyLocalities(h, p.withRetries(x))
		if failover := p.withFailover(h, x); failover != x {
			x, evidence = failover, p.failoverEvidence
		}
		if h.Share > 0 {
			x = w.withRouteLimit(x, p.routeLimit())
		}
		if shares.BusyDiffer(h.Share, h.ShareUnderLoad()) {
			x.because += "; active requests lower each weight"
			x.fix = shares.BusyRemedy + "; otherwise " + x.advice()
		}

		aboutCount := ""
		if counted.has(h.Address) {
			aboutCount, x.fix = counted.explainDifference(x, h)
		}
		groups.add(h.Endpoint, x, aboutCount, evidence)
	}

	slices.SortStableFunc(groups, func(a, b *hostGroup) int {
		return cmp.Compare(a.share/float64(len(a.addresses)), b.share/float64(len(b.addresses)))
	})
	for _, g := range groups {
		w.add(p.cause(g.code, Share, atShare, w.describeShare(p, g, counted), g.advice(), g.evidence...))
	}
}

// describeShare says what some hosts get and why, and then what the proxy has counted.
func (w *walk) describeShare(p *part, g *hostGroup, counted *countedShares) string {
	isCounted := grouping.Every(g.addresses, counted.has)

	var subject string
	switch {
	case !isCounted && g.share == 0:
		subject = g.subject(p.Name, "would get", "would get")
	case !isCounted:
		subject = g.subject(p.Name, "would get", "would together get")
	case g.share > 0:
		subject = g.subject(p.Name, "should get", "should together get")
	case g.aboutCount == "" || counted.period.kind == lifetime:
		subject = g.subject(p.Name, "gets", "get")
	default: // they got requests while the proxy was observed
		subject = g.subject(p.Name, "should get", "should get")
	}

	facts := []string{fmt.Sprintf("%s %s, because %s", subject, w.describePrediction(p, g.share, g.busyShare), g.reason())}
	if isCounted {
		facts = append(facts, counted.describe(g.addresses))
	}
	if g.aboutCount != "" {
		facts = append(facts, g.aboutCount)
	}
	return strings.Join(facts, "; ")
}

// withEmptyLocalities adds the weighted localities without hosts, whose share a host of the same priority inherits.
func (p *part) withEmptyLocalities(h host, x explanation) explanation {
	_, own := p.placeOf(h)
	if h.Share == 0 || own == nil || own.EffectiveWeight == 0 && !envoyPolicy(p.resource).FollowsLocalityWeights() {
		return x
	}

	var empty []string
	for _, g := range p.resource.Assignment.GetEndpoints() {
		weight, l := g.GetLoadBalancingWeight().GetValue(), g.GetLocality()
		place := simulate.LocalityID{Region: l.GetRegion(), Zone: l.GetZone(), SubZone: l.GetSubZone()}
		if g.GetPriority() == h.Priority && weight > 0 && len(g.GetLbEndpoints()) == 0 {
			empty = append(empty, fmt.Sprintf("%s (weight %d)", phrase.Place(place), weight))
		}
	}
	if len(empty) == 0 {
		return x
	}

	names := phrase.List(empty, phrase.Few)
	x.because += "; there are no hosts in " + names + ", so the other localities get that share too"
	if x.fix == "" {
		x.fix = "add hosts to " + names
	} else {
		x.fix = "add hosts to " + names + "; or " + x.fix
	}
	return x
}

// describePrediction returns a predicted share, with what it is a share of.
func (w *walk) describePrediction(p *part, idle, busy float64) string {
	whole, isWholeCluster := "", false
	switch {
	case w.Request != nil:
		whole = "the route's " + p.unit()
	case p.Aggregate != "":
		whole = fmt.Sprintf("the %s to %q", p.unit(), p.Aggregate)
	case len(p.match) > 0:
		whole = fmt.Sprintf("the %s with %s", p.unit(), describeMatch(p.match))
	default:
		whole, isWholeCluster = "the cluster's "+p.unit(), true
	}

	switch {
	case idle == 0 && isWholeCluster:
		return "no " + p.unit()
	case idle == 0:
		return "none of " + whole
	case shares.BusyDiffer(idle, busy):
		return shares.BusyRange(idle, busy) + " (of " + whole + ")"
	}
	return phrase.Percent(idle) + " of " + whole
}

// advice returns the fix. An even share needs none.
func (x explanation) advice() string {
	return cmp.Or(x.fix, "nothing, unless real traffic differs: pass /clusters or an access log to compare")
}

// explainShare finds the first step of load balancing that sets a host apart from the others.
func (w *walk) explainShare(p *part, h host, weighted bool) (explanation, func() []Evidence) {
	at := func(path diag.Path, name string, value any) func() []Evidence {
		return func() []Evidence {
			evidence := []Evidence{p.place(path, name, fmt.Sprint(value))}
			if h.Share > 0 {
				evidence = append(evidence, Evidence{Name: h.Address, Value: phrase.Percent(h.Share) + ": " + h.Why})
			}
			return evidence
		}
	}

	priority, locality := p.placeOf(h)
	switch {
	case h.Class == simulate.ClassDuplicate || h.Class == simulate.ClassIgnored || priority == nil:
	case h.isImpaired() && h.Share == 0:
		x, flag := p.health(h)
		return x, func() []Evidence { return w.healthEvidence(p, h, flag) }
	case p.Share == 0 && p.Aggregate != "":
		return explanation{standbyPriority, fmt.Sprintf("earlier members of aggregate cluster %q are healthy enough to take all the load", p.Aggregate),
			"use weighted_clusters in the route to share the load between clusters"}, at(nil, "cluster", p.Why)
	case p.Share == 0:
		return w.explainUnused(p), at(nil, "cluster", p.Why)
	case h.Share == 0 && p.excludesBySubset(h):
		return explanation{outsideSubset, "the host's envoy.lb metadata is not in the subset that is selected", "change the route's metadata_match, or the host's metadata"},
			at(h.path().Field("metadata"), "subset", p.result.Subset.Reason)
	case h.Share == 0 && priority.Share+priority.Unavailable == 0 && h.Priority > 0:
		return explanation{standbyPriority, fmt.Sprintf("priority %d is a standby, and the higher priorities are healthy enough to take all the load", h.Priority),
				"give the localities the same priority to share the load; in Istio, localityLbSetting assigns the priorities"},
			func() []Evidence {
				return append([]Evidence{p.place(h.groupPath().Field("priority"), "priority of "+phrase.Place(h.Locality).String(), fmt.Sprint(h.Priority))}, p.priorityEvidence()...)
			}
	case priority.Panic && h.Share > 0:
		because := fmt.Sprintf("priority %d is in panic and ignores health", h.Priority)
		if p.assumesPanicThreshold() {
			because += ", if the cluster has the default panic threshold"
		}
		return explanation{panicMode, because, "restore the hosts" + w.panicRelief(p)}, p.priorityEvidence
	case locality != nil && locality.ZoneReason != "":
		fix := "spread the hosts over the zones as the callers are; " + remedy.ZoneRouting(envoyPolicy(p.resource))
		return explanation{zoneAware, locality.ZoneReason, fix}, at(h.groupPath().Field("locality"), "zone-aware routing", p.result.ZoneAware.Reason)
	case locality != nil && p.followsLocalityWeights(priority):
		return explanation{localityWeight, fmt.Sprintf("locality %s has weight %d and %d of %d hosts healthy, and its weight decides what its hosts get together", phrase.Place(h.Locality), locality.Weight, locality.Healthy, locality.Hosts),
			"change the locality's load_balancing_weight"}, at(h.groupPath().Field("load_balancing_weight"), "weight of "+phrase.Place(h.Locality).String(), locality.Weight)
	case h.Share == 0:
	case priority.Share < p.Share-p.Dropped-p.Unavailable-1e-9:
		return explanation{spillover, fmt.Sprintf("the load is divided between priorities by their health, and priority %d has %s", h.Priority, phrase.Percent(priority.Share/p.Share)),
			"restore the hosts of the highest priority, or change policy.overprovisioning_factor"}, p.priorityEvidence
	case weighted:
		return explanation{hostWeight, fmt.Sprintf("%s follows the weights of the hosts, and this weight is %d", p.Policy, h.Weight), "change the endpoint's load_balancing_weight"},
			at(h.path().Field("load_balancing_weight"), "weight", h.Weight)
	case w.findings.ignoresWeights[resourceKey{p.resource.File, p.resource.Name}]:
		return explanation{evenShare, p.Policy + " treats the usable hosts alike, although the assignment has weights",
			"follow the warning about the weights, if they are meant to count"}, at(nil, "policy", p.Policy)
	case p.hashes():
		return p.byHash(), at(h.path(), "policy", p.Policy)
	case w.findings.ignoresZones[resourceKey{p.resource.File, p.resource.Name}]:
		return explanation{evenShare, p.Policy + " treats the usable hosts alike while zone-aware routing is inactive",
			"follow the warning about zone-aware routing, if requests should stay in the proxy's zone"}, at(nil, "policy", p.Policy)
	default:
		return explanation{evenShare, p.Policy + " treats the usable hosts alike", ""}, at(nil, "policy", p.Policy)
	}
	return explanation{neverChosen, "the load balancer passes over the host: " + h.Why, "run 'edsctl simulate --explain' to see each step"}, at(h.path(), h.Address, h.Class)
}

func (p *part) hashes() bool { return p.Policy == "ring_hash" || p.Policy == "maglev" }

func (p *part) byHash() explanation {
	return explanation{
		hashShare, p.Policy + " divides requests by their hash, and a frequent key goes to one host",
		"hash on a value that varies more, or enlarge the ring or table",
	}
}

// followsLocalityWeights reports whether the weights of a priority's localities decide the shares of their hosts.
func (p *part) followsLocalityWeights(priority *simulate.Priority) bool {
	if slices.ContainsFunc(priority.Localities, func(l simulate.Locality) bool { return l.EffectiveWeight > 0 }) {
		return len(priority.Localities) > 1
	}
	if !p.hashes() || p.resource.Cluster == nil {
		return false
	}

	balancing := policy.ForEnvoy(p.resource.Cluster.Message, envoyapi.NewestEnvoy)
	if !balancing.FollowsLocalityWeights() {
		return false
	}

	// A hash policy divides the whole weight of a locality among its healthy hosts.
	weightsPerHost := map[float64]bool{}
	for _, l := range priority.Localities {
		if l.Healthy > 0 {
			weightsPerHost[float64(l.Weight)/float64(l.Healthy)] = true
		}
	}
	return len(weightsPerHost) > 1
}

// followsWeights reports whether hosts with different weights get different shares.
func (p *part) followsWeights() bool {
	first := slices.IndexFunc(p.hosts, func(h host) bool { return h.Share > 0 })
	return first >= 0 && slices.ContainsFunc(p.hosts, func(h host) bool {
		return h.Share > 0 && h.Weight != p.hosts[first].Weight && h.Share != p.hosts[first].Share
	})
}

func (p *part) placeOf(h host) (*simulate.Priority, *simulate.Locality) {
	for _, priority := range p.priorities {
		if priority.Priority != h.Priority {
			continue
		}
		if i := slices.IndexFunc(priority.Localities, func(l simulate.Locality) bool { return l.LocalityID == h.Locality }); i >= 0 {
			return priority, &priority.Localities[i]
		}
		return priority, nil
	}
	return nil, nil
}

func (p *part) excludesBySubset(h host) bool {
	if p.result.Subset == nil || p.result.Subset.Hosts == len(p.hosts) {
		return false
	}
	own := p.resource.Assignment.GetEndpoints()[h.ref.Group].GetLbEndpoints()[h.ref.Index].GetMetadata().GetFilterMetadata()["envoy.lb"].AsMap()
	for key, value := range p.result.Subset.Match {
		if !reflect.DeepEqual(own[key], value) {
			return true
		}
	}
	return p.result.Subset.Hosts == 0
}
