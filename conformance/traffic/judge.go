package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"gonum.org/v1/gonum/mathext"
)

// leastP is the probability below which counts disagree with shares. Counts of schedulers scatter less than independent
// draws, so that the test only errs on the side of agreement.
const leastP = 1e-6

// freshRequests is the size of a second sample.
const freshRequests = 20_000

// sample has send count the requests. If the counts are unlikely, a larger sample replaces them, because chi-square understates
// the chance of a few extra requests to a host that expects about one. Impossible counts get no second sample.
func (out *outcome) sample(send func() error) error {
	if err := send(); err != nil {
		return err
	}
	if out.attempts != nil || out.impossibleCount() != "" {
		return nil
	}
	if _, agrees := out.judgeShares(); agrees {
		return nil
	}

	clear(out.counts)
	out.requests = freshRequests
	return send()
}

// judge compares counts with shares, and for hash policies key by key.
func (out *outcome) judge() (verdict string, ok bool) {
	if out.attempts != nil {
		return out.judgeAttempts()
	}
	if out.inFlight > 0 {
		return out.judgeRange()
	}
	if out.scenario.hash {
		if len(out.wrong) > 0 {
			return fmt.Sprintf("%d of %d keys: %s", len(out.wrong), out.requests, strings.Join(out.wrong[:min(3, len(out.wrong))], "; ")), false
		}
		return fmt.Sprintf("%d keys go where they were predicted", out.requests), true
	}
	if problem := out.impossibleCount(); problem != "" {
		return problem, false
	}
	return out.judgeShares()
}

func (out *outcome) expectedShares() map[string]float64 {
	shares := map[string]float64{dropped: out.expected.Dropped, unavailable: out.expected.Unavailable, localReply: out.expected.LocalReply}
	for _, e := range out.expected.Endpoints {
		shares[e.Address] += e.Share
	}
	return shares
}

// impossibleCount describes requests that went where none should go, or returns "".
func (out *outcome) impossibleCount() string {
	shares := out.expectedShares()
	for _, name := range slices.Sorted(maps.Keys(out.counts)) {
		switch share, known := shares[name]; {
		case !known:
			return "requests went to " + name
		case share < 1e-12 && out.counts[name] > 0:
			return fmt.Sprintf("%s got %d requests and should get none", name, out.counts[name])
		}
	}
	return ""
}

func (out *outcome) judgeShares() (verdict string, ok bool) {
	shares := out.expectedShares()
	statistic, bins, rest, restCount := 0.0, 0, 0.0, 0.0
	for _, name := range slices.Sorted(maps.Keys(shares)) {
		share, count := shares[name], float64(out.counts[name])
		want := share * float64(out.requests)
		if want < 5 {
			rest, restCount = rest+want, restCount+count
		} else {
			statistic += (count - want) * (count - want) / want
			bins++
		}
	}
	if rest > 0 {
		statistic += (restCount - rest) * (restCount - rest) / max(rest, 1)
		bins++
	}
	p := 1.0
	if bins > 1 {
		p = mathext.GammaIncRegComp(float64(bins-1)/2, statistic/2)
	}
	text := fmt.Sprintf("chi-square %.1f over %d bins, p = %.3g", statistic, bins, p)
	if p < leastP {
		return text + out.table(shares), false
	}
	return text, true
}

func (out *outcome) table(shares map[string]float64) string {
	var b strings.Builder
	for _, name := range slices.Sorted(maps.Keys(shares)) {
		if shares[name] > 0 || out.counts[name] > 0 {
			fmt.Fprintf(&b, "\n  %-24s %8d  expected %.1f", name, out.counts[name], shares[name]*float64(out.requests))
		}
	}
	for _, p := range out.expected.Priorities {
		fmt.Fprintf(&b, "\n  priority %d: load %+v, panic %v, %s", p.Priority, p.Load, p.Panic, p.Why)
	}
	return b.String()
}
