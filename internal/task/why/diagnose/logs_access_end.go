package diagnose

import (
	"maps"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// The end of a log has at least this many seconds and requests, as far as its recent part does.
const (
	endSeconds  = 2
	endRequests = 100
	endOfHost   = 10 // requests, for those to one host
)

// logEnd is the part of the access logs by which some requests are judged. At one request a second, 20 failures followed by 120
// successes lie before it, and get only a warning. Without times, all 140 requests are in it.
type logEnd struct {
	byAge     map[int64]int // the requests of each recent second
	successes map[int64]int // those of them that show a recovery
	age       int64         // of its oldest second
	requests  int
	all       int // in the whole logs
}

func endOf(requests []loggedRequests, least int) logEnd {
	end := logEnd{byAge: map[int64]int{}, successes: map[int64]int{}}
	for _, r := range requests {
		end.all += r.Count
		for _, s := range r.Latest {
			end.byAge[s.Age] += s.Count
			if r.succeeded() {
				end.successes[s.Age] += s.Count
			}
		}
	}
	ages := slices.Sorted(maps.Keys(end.byAge))
	for _, age := range ages {
		if end.requests >= least && age > ages[0]+endSeconds {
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

// since returns the number of requests after the last of some failures, if more of them succeeded than chance explains.
func (end logEnd) since(failed []loggedRequests) (later int) {
	last := int64(math.MaxInt64)
	for _, r := range failed {
		if len(r.Latest) > 0 {
			last = min(last, r.Latest[len(r.Latest)-1].Age)
		}
	}
	succeeded := 0
	for age, n := range end.byAge {
		if age < last {
			later += n
			succeeded += end.successes[age]
		}
	}
	const chance = 0.001
	share := float64(end.count(failed)) / float64(end.requests)
	if share > 0 && math.Pow(1-share, float64(succeeded)) > chance {
		return 0
	}
	return later
}

// samples returns some failures among the requests of the end, and among the earlier ones. Failures that are over are all earlier.
func (end logEnd) samples(failed []loggedRequests) (now, earlier sample) {
	all := grouping.SumOf(failed, func(r loggedRequests) int64 { return int64(r.Count) })
	now.total = int64(end.requests)
	if end.since(failed) == 0 {
		now.failed = int64(end.count(failed))
	}
	return now, sample{all - now.failed, int64(end.all - end.requests)}
}

// isStalled reports whether the requests that clients gave up in the end are failures.
func (end logEnd) isStalled(requests []loggedRequests) bool {
	var hosts []sample
	for _, toHost := range byHost(requests) {
		latest := end.cancellations(toHost)
		if own := endOf(toHost, endOfHost).cancellations(toHost); latest.failed < several && own.reaches(nearlyAll) {
			latest = own // the host has only a small share
		}
		hosts = append(hosts, latest)
	}
	return isStalled(end.cancellations(requests), hosts)
}

func (end logEnd) cancellations(requests []loggedRequests) sample {
	return sample{int64(end.count(only(requests, loggedRequests.givenUp))), int64(end.count(requests))}
}

// stillGets reports whether a host has requests until the end: those to other hosts after its last one are not too many for that.
func (end logEnd) stillGets(toHost []loggedRequests) bool {
	own := endOf(toHost, endOfHost)
	if own.requests == 0 {
		return false
	}
	last := slices.Min(slices.Collect(maps.Keys(own.byAge)))
	meanwhile := logEnd{byAge: end.byAge, successes: end.byAge, age: own.age} // any request to another host counts
	for age, n := range end.byAge {
		if age >= last && age <= own.age {
			meanwhile.requests += n
		}
	}
	return meanwhile.since(toHost) == 0
}

func only(requests []loggedRequests, keep func(loggedRequests) bool) []loggedRequests {
	return slices.DeleteFunc(slices.Clone(requests), func(r loggedRequests) bool { return !keep(r) })
}

func groupBy(requests []loggedRequests, key func(loggedRequests) string) map[string][]loggedRequests {
	groups := map[string][]loggedRequests{}
	for _, r := range requests {
		groups[key(r)] = append(groups[key(r)], r)
	}
	return groups
}

// bySource groups the requests of a merged log by their pod or container. It returns none for any other log.
func bySource(requests []loggedRequests) map[string][]loggedRequests {
	sources := groupBy(requests, func(r loggedRequests) string { return r.Source })
	delete(sources, "")
	return sources
}

// byHost leaves out the requests that reached no host.
func byHost(requests []loggedRequests) map[string][]loggedRequests {
	hosts := groupBy(requests, func(r loggedRequests) string { return r.Host })
	delete(hosts, "")
	return hosts
}
