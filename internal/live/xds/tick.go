package xds

import (
	"time"
)

// deadline is the next time at which tick has something to do; zero: never.
func (s *session) deadline() time.Time {
	var next time.Time
	if s.follow {
		next = s.warm.deadline()
	}
	for _, timers := range []deadlines{s.waiting, s.ttl} {
		for _, t := range timers {
			if next.IsZero() || t.Before(next) {
				next = t
			}
		}
	}
	return next
}

// tick lets the clock work: names wait no longer for their first assignment (stalled), resources with a TTL run out
// (expired). Envoy keeps the endpoints of an expired assignment and sends nothing; both are for the user.
func (s *session) tick(now time.Time) (expired, stalled []string) {
	if !s.follow {
		stalled = s.waiting.takeDue(now)
	} else if stalled = s.warm.expire(now); len(stalled) > 0 {
		s.afterWarming()
	}

	expired = s.ttl.takeDue(now)
	for _, name := range expired {
		s.eds.drop(name)
	}
	return expired, stalled
}
