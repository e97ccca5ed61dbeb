package diagnose

// tally counts routes, clusters or hosts by the name of their resource. A file that defines what a running proxy holds adds
// nothing to the count.
type tally struct{ held, written map[string]int }

func newTally() tally { return tally{map[string]int{}, map[string]int{}} }

// add counts n for a resource of a running proxy or, if that is "", of a file.
func (t tally) add(proxy, name string, n int) {
	if proxy == "" {
		t.written[name] += n
	} else {
		t.held[name] += n
	}
}

func (t tally) total() (sum int) {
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
