package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/status/drift"
)

// addDifference adds a difference as a cause, or as evidence to the cause that accounts for it.
func (d *diagnosis) addDifference(p *proxy, c *comparison, r *drift.Reason) {
	of := keyOf(r).Subject
	origin := cmp.Or(r.File, c.source)
	name := origin
	if c.isServer && len(d.Sources.Servers) == 1 {
		name = "its control plane"
	}
	text := describeDifference(of, r.Changes, clientNoun(p.client), name)

	if r.Follows != nil {
		if root := d.find(p.Name, r.Follows.Kind, r.Follows.Name, rejected, notReceived, warming); root != nil {
			if root.Code != notReceived {
				root.Evidence = slices.Insert(root.Evidence, 0, Evidence{File: origin, Value: text})
			}
			root.stale = append(root.stale, of)
			return
		}
	}
	if known := d.find(p.Name, r.Kind, r.Subject, differs); known != nil && !c.isServer { // a server has shown the same
		return
	}

	cause := Cause{
		Code: differs, Effect: NotApplied, Subject: r.Subject, Message: text, Fix: "deliver the update again",
		kind: r.Kind, stage: atDelivery, proxy: p.Name, stale: []admindump.Subject{of},
	}
	if c.isSlices {
		cause.Fix = "check that the control plane watches these EndpointSlices and pushes to the proxy; pass xds://HOST:PORT too, to see what it sends"
	}
	cause.explain(r.Explanation)
	if cause.Explanation == delivery.CodeNotPolled {
		cause.Effect = Possible
	}

	if c.isServer {
		cause.Evidence = []Evidence{
			{File: p.fileOf("/stats"), Name: "version", Value: cmp.Or(r.HeldVersion, "not shown")},
			{File: origin, Name: "version", Value: cmp.Or(r.SourceVersion, "none")},
		}
	} else {
		cause.Evidence = []Evidence{{File: origin}, {File: p.Name}}
	}
	if r.Kind == admindump.OfCluster {
		cause.Evidence = append(cause.Evidence, c.affectedShares(r.Subject)...)
	}
	d.add(cause)
}

// affectedShares returns how much of a cluster's traffic its differences affect.
func (c *comparison) affectedShares(cluster string) (evidence []Evidence) {
	for _, problem := range c.Problems {
		if t := problem.Traffic; problem.Cluster == cluster && t != nil && t.Max > 0 {
			evidence = append(evidence, Evidence{Name: "share of the cluster's traffic that is affected", Value: phrase.Percent(t.Max)})
		}
	}
	return evidence
}

// describeDifference says how a client differs from a source. Both have these names in a sentence.
func describeDifference(of admindump.Subject, changes []drift.Change, client, source string) string {
	var extra, missing, changed, clauses []string
	for _, c := range changes {
		switch c.Kind {
		case drift.MissingCluster, drift.MissingListener:
			return fmt.Sprintf("%s lacks %s, which %s has", client, of, source)
		case drift.ExtraCluster, drift.ExtraListener:
			return fmt.Sprintf("%s still holds %s, which %s no longer has", client, of, source)
		case drift.Extra:
			if of.Kind == admindump.OfRoutes {
				return fmt.Sprintf("%s keeps its last version of %s", client, of)
			}
			extra = append(extra, c.Address)
		case drift.Missing:
			missing = append(missing, c.Address)
		default:
			changed = append(changed, describeChange(c, source))
		}
	}

	if len(extra) > 0 {
		clauses = append(clauses, fmt.Sprintf("still holds %s, which %s no longer lists", phrase.List(extra, phrase.Few), source))
	}
	if len(missing) > 0 {
		clause := "lacks " + phrase.List(missing, phrase.Few)
		if len(extra) == 0 {
			clause += ", which " + source + " lists"
		}
		clauses = append(clauses, clause)
	}
	if len(changed) > 0 {
		clauses = append(clauses, changed[0])
	}
	if len(changed) > 1 {
		clauses = append(clauses, "has "+escape.Count(len(changed)-1, "more difference")+", which 'edsctl status --against' lists")
	}
	return fmt.Sprintf("in %s, %s %s", of, client, strings.Join(clauses, ", and "))
}

func describeChange(c drift.Change, source string) string {
	c = c.Readable()
	field := c.Field
	if owner := c.Address + c.Locality; owner != "" {
		field += " of " + owner
	}
	if c.Actual == c.Expected { // the values are not shown
		return fmt.Sprintf("differs from %s in %s", source, field)
	}
	return fmt.Sprintf("has %s for %s, where %s has %s", cmp.Or(c.Actual, "nothing"), field, source, cmp.Or(c.Expected, "nothing"))
}

// linkUpdates relates the causes about updates to the others: a missing update is listed before the failures that it explains,
// and the finding in a file is part of the rejection that it led to.
func (d *diagnosis) linkUpdates() {
	type place struct {
		proxy string
		admindump.Subject
	}
	worst := map[place]Effect{}
	rejections := map[string][]*Cause{} // by the file that has the reason
	for _, c := range d.Causes {
		at := place{c.proxy, admindump.Subject{Kind: c.kind, Name: c.Subject}}
		if c.kind != admindump.OfCluster || c.Code == clusterMissing { // any route may have led to it
			worst[place{proxy: c.proxy}] = stronger(c.Effect, cmp.Or(worst[place{proxy: c.proxy}], Warning))
		}
		worst[at] = stronger(c.Effect, cmp.Or(worst[at], Warning))
		if c.Code == rejected && c.invalidFile != "" {
			rejections[c.invalidFile] = append(rejections[c.invalidFile], c)
		}
		d.suggestComparison(c)
	}

	for _, c := range d.Causes {
		for _, of := range c.stale {
			at := place{c.proxy, of}
			if of.Kind != admindump.OfCluster {
				at = place{proxy: c.proxy}
			}
			c.explains = stronger(cmp.Or(c.explains, Warning), cmp.Or(worst[at], Warning))
		}

		if !c.verdict {
			continue
		}
		for _, rejection := range rejections[c.Evidence[0].File] {
			c.group = rejection.group
			c.stage = atCountedRejection // after the rejection, which takes its evidence
			if rejection.Explanation == "" {
				rejection.Fix = c.Fix
			}
		}
	}
}

// suggestComparison names the command that shows whether a host from EDS, which refuses connections, is still meant to be there.
func (d *diagnosis) suggestComparison(c *Cause) {
	p := d.proxies[c.proxy]
	if p == nil {
		return
	}

	wasCompared := p.verdict != nil || len(d.Sources.Servers) > 0
	isRefusal := func(e Evidence) bool { return strings.HasSuffix(e.Name, "::"+hostRefusals) }
	if wasCompared || !slices.ContainsFunc(c.Evidence, isRefusal) {
		return
	}

	if d.concerns(c, false) && p.knowsSettings(c.Subject) && usesEDS(p.resource(c.Subject)) {
		d.gap("whether the source of the assignment still lists the host that refuses connections", p.compareCommand(c.Subject))
	}
}

// compareCommand returns the command that compares the proxy with the source of a cluster's assignment.
func (p *proxy) compareCommand(cluster string) string {
	if p.readsFile(cluster) {
		return p.addressed(askProxy) + " FILE"
	}
	return p.addressed(askProxy) + " xds://SERVER:PORT"
}

// readsFile reports whether a cluster is known to take its assignment from a file.
func (p *proxy) readsFile(cluster string) bool {
	return p.knowsSettings(cluster) && drift.ReadsFile(p.resource(cluster).Cluster.Message)
}

// hidesServer reports whether the failures of a cluster are left out, because it only leads to the control plane. A stream ends
// with every reconnection, so they matter only if the proxy is disconnected for no known reason.
func (p *proxy) hidesServer(cluster string) bool {
	if !p.IsControlPlane(cluster) || p.uses[cluster].known {
		return false
	}
	if slices.Contains(p.Unchecked, admindump.CheckConnection) && p.verdict == nil {
		return false
	}
	return !slices.ContainsFunc(p.Facts, func(f *admindump.Fact) bool {
		return Code(f.Code.Names().Cause) == disconnected && !p.isExplained(f) && !p.hasPassed(f)
	})
}
