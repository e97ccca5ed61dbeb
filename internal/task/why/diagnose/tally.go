package diagnose

// checkTally counts routes, clusters or hosts by the name of their resource. A file that defines what a running proxy holds adds
// nothing to the count.
type checkTally struct{ held, written map[string]int }

// newCheckTally returns an empty Tally.
func newCheckTally() checkTally { return checkTally{map[string]int{}, map[string]int{}} }

// Add counts n for a resource of a running proxy or, if that is "", of a file.
func (t checkTally) Add(proxy, name string, n int) {
	if proxy == "" {
		t.written[name] += n
	} else {
		t.held[name] += n
	}
}

// Total returns the count.
func (t checkTally) Total() (sum int) {
	for _, n := range t.held {
		sum += n
	}
	for name, n := range t.written {
		if _, isHeld := t.held[name]; !isHeld {
			sum += n
		}
	}
	return sum
}
