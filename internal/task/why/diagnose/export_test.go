package diagnose

import (
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/hoststatus"
)

// RuleIDs returns the rules of validate that the package names.
func RuleIDs() []string { return slices.Sorted(maps.Keys(ruleRoles)) }

func readingOf(pages map[string]string, taken time.Duration) (reading, error) {
	r := newReading([]byte(pages["stats.txt"]))
	r.taken = time.Date(2026, 1, 5, 10, 0, 0, 0, time.UTC).Add(taken)
	if pages["clusters.txt"] == "" {
		return r, nil
	}
	hosts, err := hoststatus.Parse([]byte(pages["clusters.txt"]))
	if err != nil {
		return r, err
	}
	for _, cluster := range hosts.GetClusterStatuses() {
		r.addHosts(cluster.GetName(), cluster.GetHostStatuses())
	}
	return r, nil
}

// ObservationOf returns two readings, about two seconds apart, of the pages "stats.txt" and "clusters.txt".
func ObservationOf(before, after map[string]string) (*Observation, error) {
	first, firstErr := readingOf(before, 0)
	last, lastErr := readingOf(after, 2004*time.Millisecond)
	x := &Observation{first: first}
	x.record(last)
	return x, errors.Join(firstErr, lastErr)
}

// Replay observes a proxy without waiting. pagesAt returns its pages after some windows of two seconds.
func Replay(pagesAt func(windows int) map[string]string, asked ...string) (*Observation, error) {
	return Observer{}.Replay(pagesAt, asked...)
}

// Replay is like the function of that name, for the question of an observer.
func (o Observer) Replay(pagesAt func(windows int) map[string]string, asked ...string) (*Observation, error) {
	o.Window = 2 * time.Second
	o.Extend = true
	x := &Observation{}
	x.first, x.err = readingOf(pagesAt(0), 0)
	for round := 0; o.judge(x, &admindump.State{}, asked, round) == needsMore; round++ {
		x.last, x.err = readingOf(pagesAt(round+1), time.Duration(round+1)*o.Window)
	}
	return x, x.err
}

// Windows returns how many times the given length lies between the readings.
func (x *Observation) Windows(length time.Duration) int {
	return int(x.last.taken.Sub(x.first.taken) / length)
}

// Err returns why a reading failed.
func (x *Observation) Err() error { return x.err }
