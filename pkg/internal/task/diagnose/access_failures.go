package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/read/admindump"
	"github.com/edsctl/edsctl/pkg/internal/read/envoylog"
)

// The end of a log has at least this many seconds and requests, as far as its recent part does.
const (
	endSeconds  = 2
	endRequests = 100
)

// logEnd is the part of the access logs by which some requests are judged.
type logEnd struct {
	byAge    map[int64]int // the requests of each recent second
	age      int64         // of its oldest second
	requests int
	all      int // in the whole logs
}

func endOf(requests []loggedRequests) logEnd {
	end := logEnd{byAge: map[int64]int{}}
	for _, r := range requests {
		end.all += r.Count
		for _, s := range r.Latest {
			end.byAge[s.Age] += s.Count
		}
	}
	ages := slices.Sorted(maps.Keys(end.byAge))
	for _, age := range ages {
		if end.requests >= endRequests && age > ages[0]+endSeconds {
			break
		}
		end.age = age
		end.requests += end.byAge[age]
	}
	return end
}

// count returns how many of some requests are in the end.
func (end logEnd) count(requests []loggedRequests) (n int) {
	for _, r := range requests {
		for _, s := range r.Latest {
			if s.Age <= end.age {
				n += s.Count
			}
		}
	}
	return n
}

// since returns the number of requests after the last of some failures, if they are too many to have succeeded by chance.
func (end logEnd) since(failed []loggedRequests) (later int) {
	last := int64(math.MaxInt64)
	for _, r := range failed {
		if len(r.Latest) > 0 {
			last = min(last, r.Latest[len(r.Latest)-1].Age)
		}
	}
	for age, n := range end.byAge {
		if age < last {
			later += n
		}
	}
	const chance = 0.001
	share := float64(end.count(failed)) / float64(end.requests)
	if share > 0 && math.Pow(1-share, float64(later)) > chance {
		return 0
	}
	return later
}

func (end logEnd) effectOf(failed []loggedRequests) Effect {
	if end.since(failed) > 0 {
		return Warning
	}
	return effectOfFailures(uint64(end.count(failed)), uint64(end.requests))
}

// isStalled reports whether the requests that clients gave up in the end are failures.
func (end logEnd) isStalled(requests []loggedRequests) bool {
	byHost := map[string][]loggedRequests{}
	for _, r := range requests {
		byHost[r.Host] = append(byHost[r.Host], r)
	}
	var hosts []cancellations
	for _, toHost := range byHost {
		hosts = append(hosts, end.cancellations(toHost))
	}
	return end.cancellations(requests).isStalled(hosts...)
}

func (end logEnd) cancellations(requests []loggedRequests) cancellations {
	return cancellations{int64(end.count(only(requests, loggedRequests.givenUp))), int64(end.count(requests))}
}

func only(requests []loggedRequests, keep func(loggedRequests) bool) []loggedRequests {
	return slices.DeleteFunc(slices.Clone(requests), func(r loggedRequests) bool { return !keep(r) })
}

// addFailedRequests judges the requests to each destination. Those that no route took count among all requests, because anybody
// can send one request for a host of their own.
func (d *diagnosis) addFailedRequests(byDestination map[string][]loggedRequests) {
	isUnrouted := func(r loggedRequests) bool {
		return r.cluster == "" && r.Host == "" && (r.flag == "NR" || r.flag == "DPE")
	}
	var all, unrouted []loggedRequests
	for _, name := range slices.Sorted(maps.Keys(byDestination)) {
		requests := byDestination[name]
		all = append(all, requests...)
		if every(requests, isUnrouted) {
			unrouted = append(unrouted, requests...)
		} else {
			d.judgeDestination(name, requests)
		}
	}
	name := ""
	if len(byDestination) == 1 {
		name = all[0].destination()
	}
	d.addFailures(name, unrouted, endOf(all))
}

func (d *diagnosis) judgeDestination(name string, requests []loggedRequests) {
	end := endOf(requests)
	failed := only(requests, loggedRequests.failed)
	if !end.isStalled(requests) {
		failed = slices.DeleteFunc(failed, loggedRequests.givenUp)
		givenUp := only(requests, loggedRequests.givenUp)
		inAll := cancellations{sumOf(givenUp, func(r loggedRequests) int64 { return int64(r.Count) }), int64(end.all)}
		if inAll.areMany() || end.cancellations(requests).areMany() {
			c := describeFailures(name, givenUp, end)
			c.Effect = Warning
			c.Fix = fixCancelled
			d.add(c)
		}
	}
	d.addFailures(name, failed, end)
	if unclear := only(requests, loggedRequests.unclear); len(unclear) > 0 {
		c := describeFailures(name, unclear, end)
		c.Effect = weaker(c.Effect, Possible)
		d.add(c)
	}
}

// addFailures adds a cause for each reason. If the failures together are too many, the most frequent reason is to blame.
func (d *diagnosis) addFailures(destination string, failed []loggedRequests, end logEnd) {
	for i, group := range byReason(failed, end) {
		c := describeFailures(destination, group, end)
		if i == 0 {
			c.Effect = end.effectOf(failed)
		}
		d.add(c)
	}
}

// byReason groups failures by their flag and reason, the most frequent at the end of the log first.
func byReason(failed []loggedRequests, end logEnd) [][]loggedRequests {
	var groups [][]loggedRequests
	for _, r := range failed {
		i := slices.IndexFunc(groups, func(g []loggedRequests) bool { return g[0].flag == r.flag && g[0].reason == r.reason })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], r)
	}
	slices.SortStableFunc(groups, func(a, b []loggedRequests) int {
		return cmp.Or(end.count(b)-end.count(a), cmp.Compare(a[0].flag, b[0].flag))
	})
	return groups
}

// symptom returns the code of the cause for some failures, and what their lines show.
func (r loggedRequests) symptom() (Code, string) {
	switch {
	case r.flag != "":
		return responseFlag, "the flag " + r.flag
	case r.reason == grpcFailed:
		return backendError, "a gRPC error and no flag"
	case r.Status >= 500:
		return backendError, "a 5xx status and no flag"
	case r.Status >= 400:
		return requestRefused, "a 4xx status and no flag"
	case r.Status == 0:
		return backendError, "no response and no flag"
	}
	return requestRefused, "a reply of Envoy and no flag"
}

// describeFailures returns the cause for failures that have one reason.
func describeFailures(destination string, failed []loggedRequests, end logEnd) Cause {
	code, what := failed[0].symptom()
	meaning := failed[0].reason.about("the host")
	c := Cause{Code: code, Effect: end.effectOf(failed), Subject: destination, Fix: failed[0].reason.fix, stage: atResponse, flag: failed[0].flag}
	var period envoylog.Period
	count := 0
	slices.SortStableFunc(failed, func(a, b loggedRequests) int { return b.Count - a.Count })
	for _, r := range failed {
		count += r.Count
		period.Extend(r.First)
		period.Extend(r.Last)
		c.Evidence = append(c.Evidence, r.evidence(destination))
	}
	to := ""
	if destination != "" {
		to = fmt.Sprintf(" to %q", destination)
	}
	ofAll := fmt.Sprintf("%d of %s", count, escape.Count(end.all, "logged request"))
	switch latest, later := end.count(failed), end.since(failed); {
	case later > 0:
		c.Message = fmt.Sprintf("%s%s ended with %s%s, and none of the last %d: %s", ofAll, to, what, during(period), later, meaning)
	case end.requests == end.all:
		c.Message = fmt.Sprintf("%s%s ended with %s%s: %s", ofAll, to, what, during(period), meaning)
	case latest > 0:
		c.Message = fmt.Sprintf("%d of the last %s%s ended with %s: %s; in all, %s did%s",
			latest, escape.Count(end.requests, "request"), to, what, meaning, ofAll, during(period))
	default:
		c.Message = fmt.Sprintf("%s%s ended with %s%s: %s; the last %s of the log have no request%s",
			ofAll, to, what, during(period), meaning, recentMinutes(), to)
	}
	return c
}

func (r loggedRequests) evidence(destination string) Evidence {
	e := Evidence{File: r.file, Line: r.First.Line, Name: r.Host}
	if r.destination() != destination {
		e.Name = r.destination()
	}
	e.Value = fmt.Sprintf("%s with status %d", escape.Count(r.Count, "request"), r.Status)
	if r.GRPC != 0 {
		e.Value += " and gRPC status " + r.GRPC.String()
	}
	if detail := cmp.Or(r.Failure, r.Details); detail != "" {
		e.Value += ", " + admindump.Reason(detail)
	}
	return e
}
