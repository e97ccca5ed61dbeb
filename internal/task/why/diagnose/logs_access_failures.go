package diagnose

import (
	"cmp"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// addFailedRequests adds the causes for the failures in access logs. The proxies of a merged log are judged each by itself and
// together, and are named if a destination fails for only some.
func (d *diagnosis) addFailedRequests(byDestination map[string][]loggedRequests, clusters map[string]*workspace.Assignment) {
	var all []loggedRequests
	for _, name := range slices.Sorted(maps.Keys(byDestination)) {
		all = append(all, byDestination[name]...)
	}

	type symptom struct{ destination, flag string }
	ofSources := map[symptom][]Cause{}
	sources := bySource(all)
	for _, source := range slices.Sorted(maps.Keys(sources)) {
		for _, c := range d.judgeLog(sources[source], clusters, (len(sources)-1)*len(byDestination)) {
			if c.Effect != Warning {
				c.Message = "in " + source + ", " + c.Message
				ofSources[symptom{c.Subject, c.flag}] = append(ofSources[symptom{c.Subject, c.flag}], c)
			}
		}
	}

	for _, c := range d.judgeLog(all, clusters, 0) {
		key := symptom{c.Subject, c.flag}
		affected := len(ofSources[key])
		failsForAll := affected > 0 && c.Effect != Warning && affected >= len(bySource(byDestination[c.Subject]))
		if affected == 0 || failsForAll {
			delete(ofSources, key)
			d.add(c)
		}
	}

	for _, key := range slices.SortedFunc(maps.Keys(ofSources), func(a, b symptom) int {
		return cmp.Or(cmp.Compare(a.destination, b.destination), cmp.Compare(a.flag, b.flag))
	}) {
		for _, c := range ofSources[key] {
			d.add(c)
		}
	}
}

// logJudge judges the requests of one proxy.
type logJudge struct {
	*diagnosis
	clusters map[string]*workspace.Assignment
	rule     evidenceRule
	// refusals is the weight of all refusals that may be deliberate. They count among all requests, as those of a listener do,
	// because anybody can send a request for a host of their own.
	refusals weight
}

// destination is the requests to one cluster or authority.
type destination struct {
	name     string
	requests []loggedRequests
	end      logEnd
	stalled  bool // the requests that clients gave up are failures
}

func (to destination) isFault(r loggedRequests) bool {
	if r.givenUp() && to.stalled {
		return true
	}
	return r.failed() && !r.reason.deliberate
}

func isRefusal(r loggedRequests) bool { return r.reason != nil && r.reason.deliberate }

// judgeLog returns the causes for some requests. further is the number of samples of other proxies.
func (d *diagnosis) judgeLog(all []loggedRequests, clusters map[string]*workspace.Assignment, further int) []Cause {
	withCluster := only(all, func(r loggedRequests) bool { return r.countedCluster() != "" })
	without := only(all, func(r loggedRequests) bool { return r.countedCluster() == "" })
	groups := slices.Concat(sortedByDestination(withCluster), sortedByDestination(without))
	byAuthority := groupBy(all, func(r loggedRequests) string { return r.Authority })

	unrouted := destination{end: endOf(all, endRequests)}
	var destinations []destination
	var samples []sample
	for _, requests := range groups {
		name, among := requests[0].destination(), requests
		if requests[0].countedCluster() == "" { // they are often only the failures, because those had no host
			among = byAuthority[name]
		}
		if len(groups) > 1 && grouping.Every(among, loggedRequests.tookNoRoute) {
			unrouted.requests = append(unrouted.requests, requests...)
			continue
		}
		to := destination{name: name, requests: requests, end: endOf(among, endRequests)}
		to.stalled = to.end.isStalled(among)
		now, _ := to.end.samples(only(requests, to.isFault))
		destinations = append(destinations, to)
		samples = append(samples, now)
	}

	j := &logJudge{diagnosis: d, clusters: clusters, rule: newEvidenceRule(samples, further)}
	j.refusals = j.rule.weighRefusals(unrouted.end.samples(only(all, isRefusal)))
	var causes []Cause
	for _, to := range append(destinations, unrouted) {
		causes = append(causes, j.causesOf(to)...)
	}
	return causes
}

func sortedByDestination(requests []loggedRequests) [][]loggedRequests {
	groups := groupBy(requests, loggedRequests.destination)
	return grouping.Map(slices.Sorted(maps.Keys(groups)), func(name string) []loggedRequests { return groups[name] })
}

func (j *logJudge) causesOf(to destination) (causes []Cause) {
	givenUp := only(to.requests, loggedRequests.givenUp)
	now, earlier := to.end.samples(givenUp)
	manyGiveUp := now.reaches(failingPercent) || now.plus(earlier).reaches(failingPercent)
	if manyGiveUp && !to.stalled {
		c := describeFailures(to.name, givenUp, to.end, minor)
		c.Fix = fixCancelled
		causes = append(causes, c)
	}

	faults := only(to.requests, to.isFault)
	for i, group := range byReason(faults, to.end) {
		weighed := group
		if i == 0 { // if the failures are too many only together, the most frequent reason is to blame
			weighed = faults
		}
		causes = append(causes, j.faultCause(to, group, j.rule.weigh(to.end.samples(weighed))))
	}

	refusals := only(to.requests, isRefusal)
	for i, group := range byReason(refusals, to.end) {
		weighed := group
		if i == 0 {
			weighed = refusals
		}
		causes = append(causes, describeFailures(to.name, group, to.end, j.weighRefusals(to.end.samples(weighed))))
	}

	unclear := only(to.requests, func(r loggedRequests) bool { return r.unclear() && !isRefusal(r) })
	for _, group := range byReason(unclear, to.end) {
		w := j.rule.weigh(to.end.samples(group))
		switch {
		case group[0].reason != sentNothing:
			causes = append(causes, describeFailures(to.name, group, to.end, w))
		case w == provenOutage: // a log does not show who closed first, which would tell it from a protocol without answers
			causes = append(causes, describeFailures(to.name, group, to.end, minor))
		}
	}
	return causes
}

// weighRefusals returns the weight of the refusals of one destination.
func (j *logJudge) weighRefusals(now, earlier sample) weight {
	switch {
	case j.rule.refusalsRose(now, earlier):
		return provenOutage
	case now.reaches(failingPercent):
		return j.refusals
	}
	return minor
}

// faultCause returns the cause for the failures of one reason, with what their hosts and their cluster add.
func (j *logJudge) faultCause(to destination, failed []loggedRequests, w weight) Cause {
	r, blamed := failed[0].reason, byHost(failed)
	q := &inquiry{diagnosis: j.diagnosis, rule: j.rule, reason: r, assignment: j.clusters[failed[0].countedCluster()]}
	q.failure = failureOf(r, failed[0].Status >= 502 && failed[0].Status <= 504)
	hosts := byHost(to.requests)
	for _, address := range slices.Sorted(maps.Keys(hosts)) {
		toHost := hosts[address]
		faults := only(toHost, to.isFault)
		h := hostLoad{sample: sample{int64(to.end.count(faults)), int64(to.end.count(toHost))}, address: address, blamed: blamed[address] != nil}
		if h.blamed {
			if !to.end.stillGets(toHost) {
				continue
			}
			own := endOf(toHost, endOfHost)
			latest, earlier := own.samples(faults)
			isMainReason := several*int64(own.count(blamed[address])) >= latest.failed
			h.dead = isMainReason && j.rule.isDead(latest, latest.plus(earlier))
		}
		if h.dead {
			w = provenOutage
		}
		q.hosts = append(q.hosts, h)
	}
	c := describeFailures(to.name, failed, to.end, w)
	c.Evidence = append(c.Evidence, j.warningsAbout("", failed[0].cluster, slices.Sorted(maps.Keys(blamed))...)...)
	if w == provenOutage && (r.blame != nil || r == unknownSender) {
		q.complete(&c)
	}
	return c
}
