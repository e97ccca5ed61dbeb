package diagnose

import "slices"

// weigh applies the rule of evidence to every entry. earlier has the accounts before a window, and is otherwise nil.
func (a *accounts) weigh(earlier *accounts) {
	var samples []sample
	var inMesh int64
	for _, l := range a.clusters {
		if l.limit != Warning {
			samples = append(samples, l.faults())
		}
		if l.inMesh {
			inMesh += l.total
		}
	}
	listeners := len(slices.DeleteFunc(slices.Clone(a.listeners), func(l *ledger) bool { return l.total == 0 }))
	a.rule = newEvidenceRule(samples, listeners)
	for _, l := range slices.Concat(a.clusters, a.listeners) {
		l.audience = l.total
		if l.inMesh { // a stranger's requests are all counted for one service, such as "unknown"
			l.audience = inMesh
		}
		l.earlier = &ledger{}
		if earlier != nil && earlier.ledgerLike(l) != nil {
			l.earlier = earlier.ledgerLike(l)
		}
		l.weighEntries(a.rule)
	}
}

// faults returns the failures that nobody intends.
func (l *ledger) faults() sample { return sample{l.failed() - l.refusals().failed, l.total} }

// refusals returns the failures that may be deliberate.
func (l *ledger) refusals() sample {
	s := sample{total: l.audience}
	for _, e := range l.entries {
		if e.deliberate {
			s.failed += e.n
		}
	}
	return s
}

// weighEntries weighs each reason by itself. If the faults or the refusals are too many only together, their main reason
// stands for them.
func (l *ledger) weighEntries(rule evidenceRule) {
	main := map[bool]*entry{}
	for _, e := range l.entries {
		if known := main[e.deliberate]; known == nil || e.n > known.n {
			main[e.deliberate] = e
		}
	}

	earlierFaults, earlierRefusals := l.earlier.faults(), l.earlier.refusals()
	for _, e := range l.entries {
		switch {
		case e == main[true]:
			e.weight = rule.weighRefusals(l.refusals(), earlierRefusals)
		case e == main[false]:
			e.weight = rule.weigh(l.faults(), earlierFaults)
		case e.deliberate:
			e.weight = rule.weighRefusals(sample{e.n, l.audience}, earlierRefusals)
		default:
			e.weight = rule.weigh(sample{e.n, l.total}, earlierFaults)
		}

		onDeadHosts := l.failuresOfDeadHosts(rule, e)
		isMainFault := e == main[false]
		if onDeadHosts >= several || (isMainFault && onDeadHosts > 0) {
			e.weight = provenOutage
		}
		l.weight = max(l.weight, e.weight)
	}
}

// failuresOfDeadHosts returns an entry's failures on the hosts that are in service and fail nearly all of their requests. It
// returns 0 if retries hide more than half of these from clients.
func (l *ledger) failuresOfDeadHosts(rule evidenceRule, e *entry) int64 {
	if e.blame == nil {
		return 0
	}
	var ofDead, ofOthers int64
	for _, h := range l.hosts {
		if h.inService && rule.isDead(h.attempts(e.reason), h.sinceStart().attempts(e.reason)) {
			ofDead += e.blame(h)
		} else {
			ofOthers += e.blame(h)
		}
	}
	if 2*(e.n-ofOthers) < ofDead {
		return 0
	}
	return ofDead
}
