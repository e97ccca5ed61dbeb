package retry

// Loads are percents by priority.
type Loads struct{ Healthy, Degraded []uint32 }

// prioritySet has one byte for each priority up to the highest member, so that it can be part of a map key.
type prioritySet string

func (s prioritySet) has(priority int) bool { return priority < len(s) && s[priority] != 0 }

func (s prioritySet) with(priority int) prioritySet {
	members := make([]byte, max(len(s), priority+1))
	copy(members, s)
	members[priority] = 1
	return prioritySet(members)
}

// steering says which loads an attempt uses. The zero value stands for the load balancer's own.
type steering struct {
	adjusted bool
	excluded prioritySet
}

// history is what previous_priorities remembers about a request.
type history struct {
	steering
	attempted prioritySet
	attempts  int
	// restarted is set for the attempt that follows the last available priority.
	restarted bool
}

// after returns the history for the attempt that follows a failure in a priority.
func (h history) after(priority, frequency int, availability Loads) history {
	if frequency == 0 || len(availability.Healthy) == 0 {
		return history{}
	}
	h.attempted, h.attempts, h.restarted = h.attempted.with(priority), h.attempts+1, false
	switch {
	case h.attempts < frequency:
		h.steering = steering{}
	case h.attempts%frequency != 0:
	case availability.total(h.attempted) > 0:
		h.steering = steering{true, h.attempted}
	default:
		h = history{steering: steering{adjusted: availability.total("") > 0}, restarted: true}
	}
	return h
}

// total returns the availability of the priorities that are not excluded.
func (l Loads) total(excluded prioritySet) (sum uint32) {
	for i := range l.Healthy {
		if !excluded.has(i) {
			sum += l.Healthy[i] + l.Degraded[i]
		}
	}
	return min(sum, 100)
}

// without turns availabilities into loads for the priorities that are not excluded, of which one must be available.
// What rounding leaves over is handed out in the same order again.
func (l Loads) without(excluded prioritySet) *Loads {
	n := len(l.Healthy)
	scores, percents := append(l.Healthy[:n:n], l.Degraded...), make([]uint32, 2*n)
	total := l.total(excluded)
	for i, left := 0, uint32(100); left > 0; i = (i + 1) % len(scores) {
		if !excluded.has(i % n) {
			part := min(left, 100*scores[i]/total)
			percents[i] += part
			left -= part
		}
	}
	return &Loads{percents[:n], percents[n:]}
}
