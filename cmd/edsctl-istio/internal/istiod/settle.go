package istiod

import (
	"runtime/metrics"
	"time"
)

// Settle waits for istiod's controllers, some of which finish after their caches report being synced. Elapsed time alone would
// prove nothing on a busy machine, so it counts the intervals in which no update arrived and no other goroutine had work.
func (s *Server) Settle() {
	const interval, quietIntervals, limit = 10 * time.Millisecond, 12, 5 * time.Minute // the controllers poll at least every 100 ms
	busy := []metrics.Sample{{Name: "/sched/goroutines/runnable:goroutines"}, {Name: "/sched/goroutines/running:goroutines"}}
	deadline := time.Now().Add(limit)
	for quiet, seen := 0, int64(-1); quiet < quietIntervals; {
		if time.Now().After(deadline) {
			s.t.Fatalf("istiod was still busy after %v", limit)
		}
		time.Sleep(interval)
		metrics.Read(busy)
		switch updates := s.InboundUpdates.Load(); {
		case updates != seen || s.CommittedUpdates.Load() < updates:
			quiet = 0
			seen = updates
		case busy[0].Value.Uint64()+busy[1].Value.Uint64() <= 1:
			quiet++
		}
	}
}
