package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/status/drift"
	"github.com/edsctl/edsctl/pkg/selector"
)

const (
	fixConnection = "check that the control plane is running, and the address, TLS settings and HTTP/2 options of the cluster that leads to it"
	fixRejected   = "correct the resource where it is generated, and send it again"
	fixNotServed  = "make the control plane serve what the proxy asks for, under exactly that name, to this node's id and cluster"
)

// sharedFaults has the clusters that one fault of a stream or response affects, so that it is one cause.
type sharedFaults struct{ disconnected, refused, rejected []string }

func (p *proxy) findSharedFaults() {
	for _, f := range p.Facts {
		switch {
		case f.Kind != admindump.OfCluster:
		case Code(f.Code.Names().Cause) == disconnected:
			p.shared.disconnected = append(p.shared.disconnected, f.Name)
			if f.ServerIsReached {
				p.shared.refused = append(p.shared.refused, f.Name)
			}
		case p.isInSharedResponse(f):
			p.shared.rejected = append(p.shared.rejected, f.Name)
		}
	}
}

// isInSharedResponse reports whether a fact is a rejection of assignments from a server, which Envoy counts for every cluster
// of the response.
func (p *proxy) isInSharedResponse(f *admindump.Fact) bool {
	rejectsAssignment := f.Code == admindump.RejectionCounted && f.Kind == admindump.OfCluster
	return rejectsAssignment && !p.readsFile(f.Name) && !p.isHistory(f)
}

// clusterAtFault returns the cluster that a cause about one blames. For a rejected response with several assignments, that is the one
// that the source shows to be invalid, or "" if that is not known.
func (p *proxy) clusterAtFault(c *Cause) string {
	if c.Code != rejected || len(p.shared.rejected) < 2 || !slices.Contains(p.shared.rejected, c.Subject) {
		return c.Subject
	}
	for _, name := range p.shared.rejected {
		f := p.Find(admindump.Subject{Kind: admindump.OfCluster, Name: name}, admindump.RejectionCounted)
		if r := p.reasonFor(f); r != nil && r.Detail != "" {
			return name
		}
	}
	return ""
}

func ruleEvidence(rule string) Evidence { return Evidence{Name: "rule", Value: rule} }

func nameClusters(names []string) string {
	if len(names) == 1 {
		return fmt.Sprintf("cluster %q", names[0])
	}
	return "clusters " + phrase.QuotedList(names, phrase.Few)
}

// rejection returns the most informative fact about a failed update of a subject, or nil if there is none that still applies.
func (p *proxy) rejection(of admindump.Subject) *admindump.Fact {
	f := p.Find(of, admindump.Rejected, admindump.RejectionCounted, admindump.FileUnparsable)
	if f == nil || p.isHistory(f) {
		return nil
	}
	return f
}

// disconnection returns the fact that the subscription of a subject has no stream, or nil.
func (p *proxy) disconnection(of admindump.Subject) *admindump.Fact {
	codes := []admindump.Code{admindump.Disconnected, admindump.ConnectionPending}
	f := cmp.Or(p.Find(of, codes...), p.Find(admindump.Subject{}, codes...))
	if f == nil || p.hasPassed(f) {
		return nil
	}
	return f
}

func (p *proxy) describeDisconnection(c *Cause, f *admindump.Fact) {
	c.stage = atConnection
	c.Fix = fixConnection
	cds := p.Find(admindump.Subject{Kind: admindump.OfType, Name: "CDS"}, admindump.Disconnected)
	lds := p.Find(admindump.Subject{Kind: admindump.OfType, Name: "LDS"}, admindump.Disconnected)
	switch {
	case f.ServerIsReached && p.explanationOf(f) == nil:
		c.Message = "the proxy gets no updates of " + p.nameDisconnected(f) + ", because the control plane refuses this service or has just ended its stream; " +
			"another stream to the same server is connected"
		c.Fix = fmt.Sprintf("run '%s', which shows the server's answer; if it serves these resources only over ADS, use ads: {} as the config source",
			p.compareCommand(f.Name))
	case f.ServerIsReached:
		c.Message = "the proxy gets no updates of " + p.nameDisconnected(f) + ", although another stream to the same server is connected"
	case cds != nil && lds != nil: // without ADS, each subscription reports the same outage
		c.Message = "the proxy is not connected to its control plane, so it gets no updates"
	case f.Kind == admindump.OfCluster && len(p.shared.disconnected) > 1:
		c.Message = "the proxy has no stream to its control plane for " + nameClusters(p.shared.disconnected) + ", so they get no updates"
	}

	c.explain(p.explanationOf(f))
	if !p.isExplained(f) && len(f.ServerAnswers) > 0 {
		c.Message += "; the server answers, but ends the stream"
		c.Fix = "pass the proxy's log too, which has the server's reason"
		c.Evidence = append(c.Evidence, p.evidenceOf(f.ServerAnswers)...)
	}
}

// isExplained reports whether the reason for a disconnection is known.
func (p *proxy) isExplained(f *admindump.Fact) bool {
	return f.ServerIsReached || p.explanationOf(f) != nil
}

// nameDisconnected names the subject of a fact, with the other clusters whose streams a reachable server has ended.
func (p *proxy) nameDisconnected(f *admindump.Fact) string {
	if f.Kind == admindump.OfCluster {
		return nameClusters(p.shared.refused)
	}
	return f.Subject.String()
}

// addFailingPolls adds the REST servers that failed every poll of the window. One reading shows that only some seconds later.
// Timeouts do not count, because a server may hold a poll until it has a change.
func (d *diagnosis) addFailingPolls(p *proxy) {
	for _, server := range slices.Sorted(maps.Keys(p.Polled)) {
		stats := p.clusterCounts(server)
		if p.period.kind != window || stats.of(completed) == 0 || stats.of(timedOut.stats...) > 0 {
			d.addUnseenPolls(p, server)
			continue
		}
		failed := stats.of(serverErrors)
		isReported := func(of admindump.Subject) bool { return p.disconnection(of) != nil }
		if failed == 0 || failed < stats.of(completed) || grouping.Every(p.Polled[server], isReported) {
			continue
		}
		var subjects []string
		for _, of := range p.Polled[server] {
			subjects = append(subjects, of.String())
		}
		slices.Sort(subjects)
		d.add(Cause{
			Code: disconnected, Effect: NotApplied, stage: atConnection, proxy: p.Name,
			Message: fmt.Sprintf("the proxy gets no updates of %s, because %d of %s of its control plane failed %s",
				phrase.List(subjects, phrase.Few), failed, escape.Count(int(failed), "poll"), p.period),
			Evidence: []Evidence{{File: p.fileOf("/stats"), Name: stats[0].to[serverErrors].Name, Value: p.period.rise(failed)}},
			Fix:      fixPolls(server),
		})
		p.Unchecked = slices.DeleteFunc(slices.Clone(p.Unchecked), func(c admindump.Check) bool { return c == admindump.CheckConnection })
	}
}

// addUnseenPolls is for a server whose polls the window does not show, or that timed out. A comparison may have seen one.
func (d *diagnosis) addUnseenPolls(p *proxy, server string) {
	for _, of := range p.Polled[server] {
		f := p.Find(of, admindump.PollsFailed)
		outage := p.verdict[reasonKey{drift.CodeDisconnected, of}]
		switch {
		case f == nil:
		case outage != nil:
			d.add(Cause{
				Code: disconnected, Effect: NotApplied, Subject: of.Name, kind: of.Kind, stage: atConnection, proxy: p.Name,
				Message:  fmt.Sprintf("the proxy gets no updates of %s, because its polls of the control plane fail", of),
				Evidence: p.evidenceOf(outage.Evidence), Fix: fixPolls(server),
			})
		case p.verdict == nil || p.reasonFor(f) != nil:
			d.gap(fmt.Sprintf("whether the last poll of the control plane in cluster %q failed, as some have", server), saveLog)
		}
	}
}

func fixPolls(server string) string {
	return fmt.Sprintf("check that the control plane is running and that cluster %q leads to it, and read its log", server)
}

// addResendLoop adds the assignments that arrive far more often than a server would push them, and change nothing.
func (d *diagnosis) addResendLoop(p *proxy) {
	const perSecond = 20
	seconds := p.period.seconds()
	if p.period.kind == lifetime {
		seconds = float64(p.period.scope(admindump.GlobalScope, "").now(uptime))
	}
	c := Cause{
		Code: resendLoop, Effect: Warning, stage: atDelivery, proxy: p.Name,
		Fix: "make the server answer only a request that is no ACK of the current version, and change the version only with the content",
	}
	var clusters []string
	var fastest float64
	for _, r := range p.Used() {
		name := r.ClusterName()
		stats := p.clusterCounts(name)
		n := stats.of(unchangedUpdates)
		if seconds == 0 || selector.UsesDNS(r) || float64(n) < perSecond*max(seconds, 1) {
			continue
		}
		// Envoy applies the assignments before the invalid one of a response, so their repeats belong to the rejection.
		if slices.Contains(p.shared.rejected, name) {
			continue
		}
		clusters = append(clusters, name)
		fastest = max(fastest, float64(n)/seconds)
		c.Evidence = append(c.Evidence, Evidence{File: p.fileOf("/stats"), Name: stats[0].to[unchangedUpdates].Name, Value: p.period.rise(n)})
	}
	if len(clusters) > 0 {
		c.Message = fmt.Sprintf("the control plane sends the same content in a loop: %s had %.0f updates a second that changed nothing %s",
			nameClusters(clusters), fastest, p.period)
		d.add(c)
	}
}

func (p *proxy) describeRejection(c *Cause, f *admindump.Fact) {
	if f.Code != admindump.Rejected {
		p.describeCountedRejection(c, f)
		return
	}
	c.stage = atRejection
	c.Fix = fixRejected
	c.reason = f.Detail
	c.Message = fmt.Sprintf("%s rejected %s: %s", clientNoun(p.client), f.Resource(), phrase.Whole(f.Detail))
	if f.Kind == admindump.OfListener && p.ShowsListeners && !p.hasListener(f.Name) {
		c.Effect = Failing
	}
}

// describeCountedRejection takes the reason, which Envoy does not record, from the comparison with the source.
func (p *proxy) describeCountedRejection(c *Cause, f *admindump.Fact) {
	subject := f.Subject.String()
	c.group = fmt.Sprint(p.Name, rejected, subject)
	if f.Kind == admindump.OfCluster {
		subject = "the assignment of " + subject
	}
	var others []string
	if p.isInSharedResponse(f) {
		c.group = fmt.Sprint(p.Name, rejected)
		others = p.shared.rejected
	}

	r := cmp.Or(p.reasonFor(f), &drift.Reason{})
	c.stage = atCountedRejection
	switch {
	case r.Detail != "":
		c.stage = atRejection
		c.validated = true
		c.invalidFile = r.File
		if p.readsFile(f.Name) { // several clusters may read it
			c.group = fmt.Sprint(p.Name, rejected, r.File, r.Detail)
		}
		c.Message = fmt.Sprintf("the proxy rejected %s: %s", subject, cmp.Or(r.Rejection.Message, r.Detail))
		if rule := r.Rejection.Rule; rule != "" {
			c.Evidence = append(c.Evidence, ruleEvidence(rule))
		}
		c.Fix = fixRejected
		if len(others) > 1 {
			others = slices.DeleteFunc(slices.Clone(others), func(name string) bool { return name == f.Name })
			c.Message += "; the response was also for " + nameClusters(others)
		}
	case r.Explanation != nil && f.Code != admindump.FileUnparsable:
		c.Message = "the proxy rejected an update of " + subject
	case f.Code == admindump.FileUnparsable:
		c.Message = fmt.Sprintf("the proxy could not parse the file %q with %s at least once since it started", f.File, subject)
		c.Fix = "run 'edsctl validate' on the file, and replace it by renaming a complete one"
	default:
		if len(others) > 1 {
			subject = "the assignments of " + nameClusters(others)
		}
		c.Message = "the proxy has rejected an update of " + subject + " since it started, and may not have the current version"
		c.Fix = "pass the proxy's log too, which has the time and the reason; then " + fixRejected
	}
	c.explain(r.Explanation)

	isUnexplained := r.Detail == "" && r.Explanation == nil
	needsComparison := p.verdict == nil || p.readsFile(f.Name)
	if isUnexplained && needsComparison {
		c.gap = Gap{"whether a later update has replaced the rejected one", p.compareCommand(f.Name)}
	}
}

func (d *diagnosis) describeNotReceived(p *proxy, c *Cause, f *admindump.Fact) {
	c.stage = atDelivery
	c.Fix = fixNotServed
	c.Message = "the proxy has never received " + f.Subject.String()
	why := p.explanationOf(f)

	switch {
	case f.Code == admindump.NoLEDSEndpoints:
		c.Message = f.Message
	case f.IsGRPC():
		c.describeUndelivered(f)
	case f.Why != nil && f.Why.Code == delivery.CodeNotResent:
		c.Message = f.Subject.String() + " has no hosts"
	case f.Kind == admindump.OfCluster:
		c.Message = f.Subject.String() + " has no hosts, because its assignment has never arrived"
		c.Fix = "deliver an assignment whose cluster_name is the cluster's service_name or, without one, its name"
		if p.verdict == nil {
			c.Fix = fmt.Sprintf("run '%s', which shows whether the source lacks an assignment with the cluster's service_name "+
				"or has not delivered it", p.compareCommand(f.Name))
		}
	case (f.Kind == admindump.OfSecret || f.Kind == admindump.OfFilter) && !d.narrowed(): // the pages do not show which requests need it
		c.Effect = Failing
	case f.Kind == admindump.OfType:
		c.Fix = "make the control plane serve them to this node's id and cluster"
	}

	if p.disconnection(f.Subject) != nil && !p.readsFile(f.Name) {
		c.Fix = "restore the stream to the control plane"
	}
	if why != nil && (why.Code == delivery.CodeWithheld || why.Code == delivery.CodeUnknownNode) { // it is the same for all resources
		c.group = fmt.Sprint(p.Name, why.Code)
	}
	c.explain(why)
}
