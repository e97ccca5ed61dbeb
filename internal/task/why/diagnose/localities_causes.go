package diagnose

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
)

func (a *auditor) outageOf(h hostCounts) *localityOutage {
	return a.proxy.outageOf(h.cluster, h.address)
}

// commonOutage returns the outage that all the hosts belong to, or nil.
func (a *auditor) commonOutage(hosts []hostCounts) *localityOutage {
	if len(grouping.By(hosts, a.outageOf)) != 1 {
		return nil
	}
	return a.outageOf(hosts[0])
}

// entryPart is the failures of an entry that some of its hosts account for.
type entryPart struct {
	*entry
	hosts []hostCounts
}

// divide shares out the failures of an entry among groups of hosts, the largest part first. That part keeps the entry's
// weight, and the others are weighed by themselves.
func (a *auditor) divide(l *ledger, e *entry, groups [][]hostCounts) (parts []entryPart) {
	slices.SortStableFunc(groups, func(x, y []hostCounts) int {
		return cmp.Compare(grouping.SumOf(y, e.blame), grouping.SumOf(x, e.blame))
	})
	perBlame := float64(e.n) / float64(grouping.SumOf(slices.Concat(groups...), e.blame))
	parts = []entryPart{{new(*e), groups[0]}}
	for _, hosts := range groups[1:] {
		part := entryPart{new(*e), hosts}
		part.n = min(parts[0].n-1, max(1, int64(perBlame*float64(grouping.SumOf(hosts, e.blame)))))
		if part.n == 0 {
			continue
		}
		parts[0].n -= part.n
		part.weight = a.rule.weigh(sample{part.n, l.total}, sample{})
		if (&ledger{hosts: hosts}).failuresOfDeadHosts(a.rule, part.entry) >= several {
			part.weight = provenOutage
		}
		part.limit = part.weight.effect()
		parts = append(parts, part)
	}
	return parts
}

// localityCauses returns a cause for each failing locality, and marks the causes that it includes.
func (d *diagnosis) localityCauses() (causes []*Cause) {
	for _, parts := range grouping.By(d.Causes, func(c *Cause) *localityOutage { return c.outage }) {
		if o := parts[0].outage; o != nil {
			causes = append(causes, d.localityCause(o, parts))
		}
	}
	return causes
}

func (d *diagnosis) localityCause(o *localityOutage, parts []*Cause) *Cause {
	slices.SortStableFunc(parts, func(x, y *Cause) int { return cmp.Or(x.rank()-y.rank(), cmp.Compare(y.weight(), x.weight())) })
	worst := parts[0]
	c := &Cause{
		Code: localityFailing, Effect: worst.Effect, Subject: o.name, Message: o.String(), stage: atCluster, proxy: worst.proxy,
		Fix: fmt.Sprintf("check the %s's network and what its hosts depend on; until it recovers, drain or remove them", o.level),
	}
	if o.inside[isFailing] == 0 {
		c.Fix = fmt.Sprintf("check the %s's network and what its hosts depend on, and that the other hosts can take its load", o.level)
	}
	if worst.toEject != "" {
		c.Fix += fmt.Sprintf("; Envoy can also eject such hosts: in cluster %q, for example, %s", worst.Subject, worst.toEject)
	}

	var failed int64
	for _, part := range parts {
		part.PartOf = o.name
		c.failures += part.weight()
		c.absorb(&Cause{Effect: part.Effect, Evidence: part.Evidence[:min(len(part.Evidence), max(1, maxEvidence/len(parts)))]})
		if part.Measured.isComparableTo(worst.Measured) {
			failed += part.Measured.Failed
		}
	}

	affected := fmt.Sprintf("cluster %q", worst.Subject)
	if n := len(grouping.By(parts, func(c *Cause) string { return c.Subject })); n > 1 {
		affected = escape.Count(n, "cluster")
	}
	if len(d.proxies) > 1 {
		affected += " of " + worst.proxy
	}
	c.Message += "; this affects " + affected
	if m := worst.Measured; m != nil {
		c.Message += fmt.Sprintf(", where %s failed %s, mostly because %s", escape.Count(int(failed), m.ledger.unit), m.period, m.reason.about("a host"))
	}
	return c
}

// isComparableTo reports whether two measurements have the same period and unit. Either may be nil.
func (m *Measurement) isComparableTo(other *Measurement) bool {
	if m == nil || other == nil {
		return false
	}
	return m.period == other.period && m.ledger.unit == other.ledger.unit
}

func (o *localityOutage) String() string {
	byHealth := o.inside.byHealth()
	fail, work := "fail", "work"
	if byHealth {
		fail, work = "are unhealthy", "are healthy"
	}
	inside, elsewhere := o.inside.sample(byHealth), o.elsewhere.sample(byHealth)
	where := "elsewhere in the affected clusters"
	if o.hasOthers {
		where = "outside the failing localities"
	}
	place := canonical.ReadableLocality(o.name)
	if place == o.name { // a selector names its level
		place = o.level + " " + place
	}
	text := fmt.Sprintf("%d of %d hosts in %s %s, while %d of %d %s %s",
		inside.failed, inside.total, place, fail, elsewhere.total-elsewhere.failed, elsewhere.total, where, work)
	if !byHealth && o.inside[isIdle]+o.elsewhere[isIdle] > 0 {
		text += " (not counting hosts without requests)"
	}
	return text
}
