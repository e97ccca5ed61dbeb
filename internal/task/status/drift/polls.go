package drift

import (
	"context"
	"maps"
	"slices"
	"time"
)

// maxWatchedDelay is the longest refresh_delay at which a short wait is likely to see a poll.
const maxWatchedDelay = 5 * time.Second

// awaitPolls reads a proxy with failed REST polls again, to learn whether they still fail. One reading shows a new outage only after
// the next flush of the statistics. A subscription is disconnected if its polls fail for o.Settle and none succeeds.
func (o *Options) awaitPolls(ctx context.Context, source Source, s *snapshot, d *decoder) {
	if polls := s.link.Polls; polls != nil && polls.Delay > maxWatchedDelay {
		return
	}

	undecided := func() []reasonKey {
		return slices.DeleteFunc(slices.Collect(maps.Keys(s.found)), func(key reasonKey) bool {
			return key.code != CodePollsFailed || !s.concerns(key)
		})
	}
	failing := map[reasonKey]*Reason{}
	for deadline := s.taken.Add(o.Settle); len(undecided()) > 0; {
		select {
		case <-time.After(min(time.Until(deadline), o.Settle/readingsPerSettle)):
		case <-ctx.Done():
			return
		}

		later := o.read(ctx, source, d)[0]
		if later.unreadable {
			return
		}
		for _, key := range undecided() {
			switch evidence, outcome := s.pollsSince(key.subject, later); outcome {
			case pollSucceeded:
				delete(s.found, key)
			case pollsFailed:
				failing[key] = evidence
			}
		}
		if !time.Now().Before(deadline) {
			break
		}
	}

	for _, key := range undecided() {
		if r := failing[key]; r != nil {
			delete(s.found, key)
			s.found.add(CodeDisconnected, key.subject, r.Evidence...)
		}
	}
}

type pollOutcome int

const (
	pollsUnknown pollOutcome = iota
	pollSucceeded
	pollsFailed
)

// pollsSince returns what became of the polls of a subject between two readings, and the later reason that shows it.
func (s *snapshot) pollsSince(of subject, later *snapshot) (*Reason, pollOutcome) {
	const failures, lastSuccess, timeouts = 0, 1, 2 // in the evidence
	if r := later.found.get(CodeDisconnected, of); r != nil {
		return r, pollsFailed
	}
	before := s.found.get(CodePollsFailed, of)
	now := later.found.get(CodePollsFailed, of)
	switch {
	case now == nil:
		return nil, pollsUnknown
	case now.Evidence[lastSuccess] != before.Evidence[lastSuccess]:
		return now, pollSucceeded
	case now.Evidence[failures] != before.Evidence[failures] && slices.Equal(now.Evidence[timeouts:], before.Evidence[timeouts:]):
		return now, pollsFailed // a timeout does not count, because a server may hold a poll until it has a change
	}
	return nil, pollsUnknown
}
