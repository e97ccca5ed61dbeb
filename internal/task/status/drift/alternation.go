package drift

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// alternationWindow returns how long a proxy is watched for endpoints that come back, or 0 if it is not. Unlike a stream, each
// REST poll may reach another replica of the server, so one reading that agrees proves little.
func (s *snapshot) alternationWindow() time.Duration {
	const polls, maxDelay = 3, 2 * time.Second
	if s.link.Polls == nil || s.link.Polls.Delay > maxDelay || !s.offer.isServer {
		return 0
	}
	return polls * 2 * s.link.Polls.Delay
}

// hostHistory has, by cluster, the different sets of hosts that successive readings have shown.
type hostHistory map[string][]string

func newHostHistory(s *snapshot) hostHistory {
	h := hostHistory{}
	if s.alternationWindow() == 0 {
		return h
	}
	for name := range s.expected {
		if c := s.clusters[name]; c != nil && c.kind == kindEDS {
			h[name] = []string{c.hostList()}
		}
	}
	return h
}

// add takes a later reading, and records in s the clusters that have returned to an earlier set.
func (h hostHistory) add(s, later *snapshot) {
	for name, seen := range h {
		c := later.clusters[name]
		if c == nil {
			continue
		}
		switch now := c.hostList(); {
		case now == seen[len(seen)-1]:
		case slices.Contains(seen, now):
			s.found.add(CodeAlternates, clusterNamed(name)).Detail = onlyInOne(seen[len(seen)-1], now)
			delete(h, name)
		default:
			h[name] = append(seen, now)
		}
	}
}

// hostList lists the hosts that the last assignment had.
func (s *endpointSet) hostList() string {
	listed := s.byAddress()
	isListed := func(e endpoint) bool { return !e.pendingRemoval }
	maps.DeleteFunc(listed, func(_ string, copies []endpoint) bool { return !slices.ContainsFunc(copies, isListed) })
	return strings.Join(slices.Sorted(maps.Keys(listed)), " ")
}

// onlyInOne names the hosts that are in just one of two results of hostList.
func onlyInOne(a, b string) string {
	count := map[string]int{}
	for address := range strings.FieldsSeq(a + " " + b) {
		count[address]++
	}
	maps.DeleteFunc(count, func(_ string, n int) bool { return n > 1 })
	return "only some assignments have " + listNames(slices.Collect(maps.Keys(count)))
}
