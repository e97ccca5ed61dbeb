package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"time"

	"github.com/edsctl/edsctl/pkg/simulate"
)

const (
	busyTolerance = 0.02
	busyRequests  = 10_000 // which makes busyTolerance four standard errors of random picks
	busyRate      = 2_000  // requests per second
	busyTimeLimit = time.Minute
)

// runBusy sends overlapping requests to equally fast hosts, and compares their shares with the range that edsctl prints.
func runBusy(ctx context.Context, o options) (outcomes []outcome, err error) {
	hosts, err := listenSlowBackends(busyHosts)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, hosts.server.Close()) }()
	g := &generator{rng: rand.New(rand.NewPCG(o.seed, 23))}
	for n := range o.size {
		s := g.busyScenario(n, hosts.ports)
		if !strings.Contains(s.name, o.only) {
			continue
		}
		hosts.delay.Store(int64(time.Duration(s.inFlight) * time.Second / busyRate))
		var out *outcome
		if s.protocol == overGRPC {
			out, err = s.throughGRPC(ctx)
		} else {
			out, err = s.throughEnvoy(ctx, o)
		}
		if err != nil {
			return outcomes, fmt.Errorf("%s: %w", s.name, err)
		}
		outcomes = append(outcomes, *out)
	}
	return outcomes, nil
}

func (s *busyScenario) throughGRPC(ctx context.Context) (_ *outcome, err error) {
	control, err := listenControlPlane()
	if err != nil {
		return nil, err
	}
	defer control.server.Stop()
	served := &grpcScenario{name: s.name, cluster: s.cluster, assignment: tree{"endpoints": s.groups}}
	cla, cluster, err := served.publish(control)
	if err != nil {
		return nil, err
	}
	expected, err := served.predict(cla, cluster, nil)
	if err != nil {
		return nil, err
	}
	conn, err := control.dial(s.name)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, conn.Close()) }()
	settle(ctx, conn)
	return s.overlap(expected, busyTimeLimit, func() (string, error) { return call(ctx, conn, "") })
}

// overlap keeps requests in flight until there are enough or the time is up. request returns the host that answered.
func (s *busyScenario) overlap(expected *simulate.Result, limit time.Duration, request func() (string, error)) (*outcome, error) {
	out := &outcome{scenario: &s.scenario, expected: expected, counts: map[string]int{}, inFlight: s.inFlight}
	deadline := time.Now().Add(limit)
	var mu sync.Mutex
	var failure error
	record := func(host string, err error) (more bool) {
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			failure = err
		}
		out.counts[host]++
		out.requests++
		return failure == nil && out.requests < busyRequests && time.Now().Before(deadline)
	}
	var clients sync.WaitGroup
	for range s.inFlight {
		clients.Go(func() {
			for more := true; more; {
				more = record(request())
			}
		})
	}
	clients.Wait()
	return out, failure
}

// judgeRange checks that each host's count is within the range of its predicted shares.
func (out *outcome) judgeRange() (verdict string, ok bool) {
	var table strings.Builder
	worst, answered := 0.0, 0
	for _, e := range out.expected.Endpoints {
		answered += out.counts[e.Address]
		counted := float64(out.counts[e.Address]) / float64(out.requests)
		low, high := min(e.Share, e.ShareUnderLoad()), e.HighestShare()
		worst = max(worst, low-counted, counted-high)
		fmt.Fprintf(&table, "\n  weight %3d: counted %5.1f%%, idle %5.1f%%, busy %5.1f%%", e.Weight, 100*counted, 100*e.Share, 100*e.ShareUnderLoad())
	}
	if answered < out.requests {
		return fmt.Sprintf("%d of %d requests reached no host", out.requests-answered, out.requests), false
	}
	return fmt.Sprintf("%d in flight, at most %.1f points outside the range%s", out.inFlight, 100*worst, &table), worst <= busyTolerance
}
