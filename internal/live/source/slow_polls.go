package source

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
)

// slowPolls warns if the server answers a poll later than the proxy's request_timeout allows. It is safe for concurrent use.
type slowPolls struct {
	list *subscription.List // of the bootstrap
	warn func(text string)

	mu       sync.Mutex
	timeouts map[pollKey]time.Duration
	warned   map[served.Type]bool
}

// pollKey identifies a subscription. The name is empty for all resources of the type.
type pollKey struct {
	of   served.Type
	name string
}

// checkPolls has the polls checked from now on, if a bootstrap says how long the proxy waits.
func (s *Server) checkPolls(warn func(text string)) *slowPolls {
	l := s.Proxy.Subscriptions.Clone()
	p := &slowPolls{list: l, warn: warn, timeouts: map[pollKey]time.Duration{}, warned: map[served.Type]bool{}}
	if s.Proxy.config == nil || s.OnSlowPoll == nil {
		return p
	}
	p.expect(served.Clusters, l.Clusters)
	p.expect(served.Assignments, l.Assignments...)
	p.expect(served.Listeners, l.Listeners)
	s.Dial.OnPoll = p.check
	return p
}

func (p *slowPolls) expect(t served.Type, entries ...subscription.Entry) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, e := range entries {
		if p.list.Asks(e) {
			p.timeouts[pollKey{t, e.Name}] = e.PollTimeout()
		}
	}
}

// expectAssignments takes the timeouts of the served clusters in an event, each of which has its own.
func (p *slowPolls) expectAssignments(ev *xds.Event) {
	for _, c := range ev.Clusters {
		if e, usesEDS := subscription.OfCluster(c.Message); usesEDS && !p.list.IsStatic(c.Name) {
			p.expect(served.Assignments, e)
		}
	}
}

// check warns once for each type.
func (p *slowPolls) check(poll subscription.Poll) {
	p.mu.Lock()
	key := pollKey{served.Type(poll.TypeURL), cmp.Or(poll.Names...)}
	timeout := p.timeouts[key]
	isNews := timeout > 0 && poll.Took > timeout && !p.warned[key.of]
	if isNews {
		p.warned[key.of] = true
	}
	p.mu.Unlock()
	if !isNews {
		return
	}
	what := "the " + key.of.Noun() + "s"
	if key.name != "" {
		what = fmt.Sprintf("%s %q", key.of.Noun(), key.name)
	}
	p.warn(fmt.Sprintf("edsctl waited %s for %s, but Envoy gives up after its request_timeout of %s; "+
		"raise that in the api_config_source, or make the server faster", poll.Took.Round(time.Millisecond), what, timeout))
}

// longestPollTimeout returns 0 if no subscription of the list has one.
func longestPollTimeout(l *subscription.List) (longest time.Duration) {
	for _, e := range slices.Concat([]subscription.Entry{l.Clusters, l.Listeners}, l.Assignments, l.Routes) {
		longest = max(longest, e.PollTimeout())
	}
	return longest
}
