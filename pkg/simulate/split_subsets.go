package simulate

import (
	"cmp"
	"fmt"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/diag"
)

// fromSubsets simulates a split with SubsetsOf.
func fromSubsets(split *Split, client diag.Client, o *Options) (*Result, error) {
	if split.SubsetsOf.IsAggregate() {
		return fromAggregate(split.SubsetsOf, client, o, split.Targets)
	}

	u := &upstream{resource: split.SubsetsOf, changes: o.Changes} // without a name, so that no row of the result has one
	for _, t := range split.Targets {
		u.arrivals = append(u.arrivals, &arrival{Target: Target{Share: t.Share, MetadataMatch: t.MetadataMatch}})
	}

	simulate := mixSubsets
	if len(u.arrivals) == 1 {
		simulate = oneSubset
	}
	r, err := simulate(u, client, o)
	if err != nil || r.Subset == nil {
		return r, err
	}

	r.Subset.Route = split.Name
	r.Subset.Reason = fmt.Sprintf("%s, as route %s selects", describeSubsets(u.arrivals), split.Name)
	return r, nil
}

// oneSubset needs no sum, and so keeps the hash table.
func oneSubset(u *upstream, client diag.Client, o *Options) (*Result, error) {
	options := *o
	options.MetadataMatch = u.arrivals[0].MetadataMatch
	r, err := FromResource(u.resource, client, &options)
	if err != nil {
		return nil, err
	}
	r.noteFallback(r.Subset, "")
	return r, nil
}

func mixSubsets(u *upstream, client diag.Client, o *Options) (*Result, error) {
	c := newComposite(&Split{}, client, o, u.resource)
	c.leaves = []*upstream{u}
	c.divideRequests()

	for _, a := range u.arrivals {
		var err error
		if a.result, err = c.newRun(u, a).simulate(u.resource); err != nil {
			return nil, err
		}
		if a.result.Subset == nil || !a.result.hasShares() { // then the metadata makes no difference
			return oneSubset(u, client, o)
		}
		c.addSubset(u, a)
	}

	c.addPriorities(u)
	c.addEndpoints(u)
	c.result.describeAs(u.arrivals[0].result)
	c.finish()
	c.result.Subset = mixedSubset(u.arrivals)
	return c.result, nil
}

// addSubset adds all of an arrival's result but its priorities and endpoints.
func (c *composite) addSubset(u *upstream, a *arrival) {
	r, part := c.result, a.result
	r.Dropped += a.Share * part.Dropped
	r.Unavailable += a.Share * part.Unavailable
	c.addDetails(u, a)

	subject := "subset " + a.subsetLabel()
	for _, note := range part.Notes {
		if note.Code == codeSubsetPanic {
			note = note.About(subject)
		}
		r.AddNotes(note)
	}
	r.noteFallback(part.Subset, subject)

	c.step("subset", "%s receives %s of all requests; the next steps divide that share", subject, decimal(a.Share))
	r.Steps = append(r.Steps, part.Steps...)
}

// describeAs copies the fields that describe the cluster from the result of one of its subsets.
func (r *Result) describeAs(part *Result) {
	r.Name, r.File, r.Line = part.Name, part.File, part.Line
	r.Cluster, r.APIVersion, r.Unit = part.Cluster, part.APIVersion, part.Unit
	r.Verdict, r.Message, r.Cause = part.Verdict, part.Message, part.Cause
	r.ZoneAware, r.Missed, r.cla = part.ZoneAware, part.Missed, part.cla
}

func mixedSubset(arrivals []*arrival) *Subset {
	mixed := &Subset{Kind: "mixed"}
	for _, a := range arrivals {
		mixed.Parts = append(mixed.Parts, *a.result.Subset)
		mixed.Hosts = min(mixed.Hosts+a.result.Subset.Hosts, len(a.result.Endpoints)) // a fallback overlaps the others
	}
	return mixed
}

// describeSubsets returns a text such as "95% version=v1 and 5% version=v2".
func describeSubsets(arrivals []*arrival) string {
	if len(arrivals) == 1 {
		return arrivals[0].subsetLabel()
	}

	parts := grouping.Map(arrivals, func(a *arrival) string { return phrase.Share(a.Share) + " " + a.subsetLabel() })
	return phrase.And(parts)
}

func (a *arrival) subsetLabel() string { return cmp.Or(a.subsetName(), "without a match") }
