package simulate

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
)

// divideRequests assigns each of Options.Requests at random to an arrival, or to an outcome that reaches no cluster.
func (c *composite) divideRequests() {
	if c.o.Requests <= 0 {
		return
	}

	r, rng := c.result, rand.New(rand.NewPCG(c.o.Seed, 1))
	r.Sample = &Run{Requests: c.o.Requests, Seed: c.o.Seed}

	var bounds []float64
	var counters []*int64
	total := 0.0
	add := func(share float64, counter *int64) {
		if share > 0 {
			total += share
			bounds, counters = append(bounds, total), append(counters, counter)
		}
	}

	add(r.Dropped, &r.Sample.Dropped)
	add(r.Unavailable, &r.Sample.Unavailable)
	add(r.LocalReply, &r.Sample.LocalReply)
	add(r.Untraced, &r.Sample.Untraced)
	for _, u := range c.leaves {
		for _, a := range u.arrivals {
			a.seed = rng.Uint64()
			add(a.Share, &a.requests)
		}
	}
	if len(bounds) == 0 {
		return
	}

	for range c.o.Requests {
		i, _ := slices.BinarySearch(bounds, rng.Float64()*total)
		*counters[i]++
	}
}

// addCluster simulates all arrivals at a cluster and adds them to the result.
func (c *composite) addCluster(u *upstream) error {
	if len(u.arrivals) == 0 {
		return nil
	}

	r, sample := c.result, cmp.Or(c.result.Sample, &Run{})
	total := ClusterShare{Name: u.name}
	var reasons []string
	var requests int64
	for _, a := range u.arrivals {
		total.Share += a.Share
		requests += a.requests
		total.Aggregate = cmp.Or(total.Aggregate, a.aggregate.GetName())
		reasons = appendMissing(reasons, a.describe())
	}

	switch {
	case c.missing(u):
		total.Unavailable = total.Share
		reasons = append(reasons, "the cluster does not exist")
		sample.Unavailable += requests
		if total.Share > 0 && !c.clientLacks(u) { // its state has a note with the reason
			c.result.note("cluster-missing", "cluster %s does not exist, so requests to it fail", u.name)
		}
	case !c.hasAssignment(u):
		total.Untraced = total.Share
		reasons = append(reasons, "its endpoints are not known")
		sample.Untraced += requests
		r.AddNotes(diag.Note{Code: "endpoints-unknown", Subject: clusterSubject(u.name), Text: c.unknown(u)})
	default:
		for _, a := range u.arrivals {
			var err error
			if a.result, err = c.o.Cache.simulate(c.newRun(u, a), u.resource); err != nil {
				return err
			}
			c.reject(u, a.result.decision())
			total.Policy = a.result.Policy
			total.Dropped += a.Share * a.result.Dropped
			total.Unavailable += a.Share * a.result.Unavailable
			c.addDetails(u, a)
			c.addExplanations(u, a)
			if !a.result.hasShares() {
				c.incomplete = true
				return nil
			}
		}
		c.addPriorities(u)
		c.addEndpoints(u)
	}

	total.Why, total.Rate = strings.Join(reasons, "; "), total.Share*c.o.RPS
	r.Dropped += total.Dropped
	r.Unavailable += total.Unavailable
	r.Untraced += total.Untraced
	r.Clusters = append(r.Clusters, total)
	return nil
}

func (a *arrival) describe() string {
	if len(a.MetadataMatch) == 0 {
		return a.Why
	}
	return a.Why + " with " + a.subsetName()
}

func (a *arrival) subsetName() string { return strings.Join(redact.Pairs(a.MetadataMatch), ",") }

// addExplanations adds the notes and steps of an arrival.
func (c *composite) addExplanations(u *upstream, a *arrival) {
	r := c.result
	for _, note := range a.result.Notes {
		switch {
		case a.Share == 0 && (note.Code == codeRPCsFail || note.Code == codeOutcome):
		case note.Code == codeOutcome:
			r.AddNotes(note)
		default:
			r.AddNotes(note.About(clusterSubject(u.name)))
		}
	}

	if a.Share == 0 {
		return
	}
	r.noteFallback(a.result.Subset, clusterSubject(u.name))
	c.step("cluster", "%s receives %s of all requests (%s); the next steps divide that share", u.name, decimal(a.Share), a.describe())
	r.Steps = append(r.Steps, a.result.Steps...)
}

// noteFallback says if requests do not get the subset that they ask for. subset may be nil.
func (r *Result) noteFallback(subset *Subset, subject string) {
	if subset != nil && subset.Kind != "subset" {
		r.AddNotes(diag.Note{Code: "subset-fallback", Subject: subject, Text: subset.Reason + " (" + subset.Kind + ")"})
	}
}

// addDetails adds the drops, samples, detections and keys of an arrival.
func (c *composite) addDetails(u *upstream, a *arrival) {
	r, part := c.result, a.result
	c.addDrops(u.name, part.Drops, a.Share)
	r.tableEntries += part.tableEntries
	r.HealthyInCluster = part.HealthyInCluster
	if part.Sample != nil {
		r.Sample.Dropped += part.Sample.Dropped
		r.Sample.Unavailable += part.Sample.Unavailable
	}

	getsAttempts := a.Share > 0 || a.retriedByAggregate
	if part.Outcome != nil && getsAttempts {
		r.Outcome.BestCase = r.Outcome.BestCase || part.Outcome.BestCase
		for _, d := range part.Outcome.Detection {
			d.Cluster = u.name
			if a.Share > 0 {
				d.Requests /= a.Share
			}
			r.Outcome.addDetection(d)
		}
	}

	if a.Share == 0 {
		return
	}
	if part.Method != "analytic" {
		r.Method = part.Method
	}
	for _, key := range part.Keys {
		key.Cluster = u.name
		r.Keys = append(r.Keys, key)
	}
}

func (c *composite) addDrops(cluster string, drops []Drop, share float64) {
	for _, d := range drops {
		initial := Drop{Cluster: cluster, Category: d.Category, Configured: d.Configured}
		findOrAppend(&c.result.Drops, initial, func(o Drop) bool { o.Share = 0; return o == initial }).Share += share * d.Share
	}
}

// addPriorities sums each priority over the arrivals. The arrival that sends most to it supplies the description.
func (c *composite) addPriorities(u *upstream) {
	for i := range u.arrivals[0].result.Priorities {
		var parts []Priority
		for _, a := range u.arrivals {
			p := a.result.Priorities[i]
			if p.scale(a.Share); a.aggregate != nil && a.Share == 0 {
				p.Load, p.Why = Percents{}, fmt.Sprintf("%d of %d healthy, not in use", p.Healthy, p.Hosts)
			}
			if len(u.arrivals) > 1 && len(a.MetadataMatch) > 0 {
				p.Why = "subset " + a.subsetName() + ": " + p.Why
			}
			parts = append(parts, p)
		}
		slices.SortStableFunc(parts, func(a, b Priority) int { return cmp.Compare(b.Share+b.Unavailable, a.Share+a.Unavailable) })
		sum := parts[0]
		sum.Cluster = u.name
		for _, p := range parts[1:] {
			sum.Share += p.Share
			sum.Unavailable += p.Unavailable
			if p.Panic && p.Share > 0 && !sum.Panic {
				sum.Panic, sum.Why = true, sum.Why+"; "+p.Why
			}
			for j := range p.Localities {
				sum.Localities[j].Share += p.Localities[j].Share
			}
		}
		c.result.Priorities = append(c.result.Priorities, sum)
	}
}

func (p *Priority) scale(factor float64) {
	p.Share *= factor
	p.Unavailable *= factor
	for i := range p.Localities {
		p.Localities[i].Share *= factor
	}
}

// addEndpoints sums each endpoint over the arrivals. The arrival that sends most to it supplies the reason.
func (c *composite) addEndpoints(u *upstream) {
	r := c.result
	busiest := slices.MaxFunc(u.arrivals, func(a, b *arrival) int { return cmp.Compare(a.Share, b.Share) })
	r.Endpoints = slices.Grow(r.Endpoints, len(busiest.result.Endpoints))

	for i, e := range busiest.result.Endpoints {
		if e.Share > 0 && busiest.Share == 0 {
			e.Why = "its cluster receives no requests"
		}
		e.Cluster, e.Group = u.name, e.Group+len(r.cla.Endpoints)
		e.setShares(0, 0)
		e.Attempts = 0
		if u.attempts != nil {
			e.Attempts = u.attempts[i]
		}

		largest, requests := 0.0, int64(0)
		for _, a := range u.arrivals {
			part := &a.result.Endpoints[i]
			e.addShares(part, a.Share)
			if share := a.Share * part.Share; share > largest {
				largest, e.Why = share, part.Why
			}
			if !a.retriedByAggregate {
				e.Attempts += a.Share * part.Attempts
			}
			if part.Sampled != nil {
				requests += part.Requests
			}
		}

		r.Endpoints = append(r.Endpoints, e)
		c.requests = append(c.requests, requests)
	}
	r.cla.Endpoints = append(r.cla.Endpoints, busiest.result.cla.GetEndpoints()...)
}

// finish fills in the fields that summarize all clusters.
func (c *composite) finish() {
	r := c.result
	var policies []string
	var active []*Result
	for _, u := range c.leaves {
		for _, a := range u.arrivals {
			if a.result == nil {
				continue
			}
			policies = appendMissing(policies, a.result.Policy)
			if a.Share > 0 {
				active = append(active, a.result)
			}
		}
	}

	r.Policy = strings.Join(policies, ", ")
	r.Panic = len(active) > 0 && !slices.ContainsFunc(active, func(part *Result) bool { return !part.Panic })
	if len(active) == 1 {
		r.ZoneAware, r.Subset = active[0].ZoneAware, active[0].Subset
	} else if zoned := slices.DeleteFunc(active, func(part *Result) bool { return part.ZoneAware.Mode == "off" }); len(zoned) > 0 {
		r.ZoneAware = combinedZoneAware(zoned)
	}
	r.Keys = grouping.Distinct(r.Keys)

	r.mergeCommonNotes()
	if r.Sample != nil {
		r.addSamples(c.requests)
	}
	r.bound()
	r.sumOutcome()
	r.applyRates(c.o.RPS)
}

// combinedZoneAware describes the zone-aware routing of several clusters by the first cluster in each mode.
func combinedZoneAware(parts []*Result) ZoneAware {
	var modes, reasons []string
	for _, part := range parts {
		if z := part.ZoneAware; !slices.Contains(modes, z.Mode) {
			modes, reasons = append(modes, z.Mode), append(reasons, "in "+part.Name+": "+z.Reason)
		}
	}
	if len(modes) > 1 {
		return ZoneAware{"mixed", strings.Join(reasons, "; ")}
	}
	return ZoneAware{modes[0], reasons[0]}
}
