package monitor

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Poll watches a running client by reading it at an interval, until the watch is done or ctx ends. observe sees each
// protocol event that is derived from the snapshots. Only a failure of the first read is an error.
func (w *Watcher) Poll(ctx context.Context, read func(context.Context) (*source.Snapshot, error), interval time.Duration, observe func(*xds.Event)) error {
	w.polled = true
	requested, previous := w.Names, &source.Snapshot{}
	pace := &pace{interval: interval, sparesClient: w.SparesClient, onSlow: w.OnSlowPace}
	for n := 1; ; n++ {
		start := time.Now()
		current, err := read(ctx)
		reading := time.Since(start)

		var events []*xds.Event
		var missing []string
		switch {
		case ctx.Err() != nil:
			if n > 1 && w.outage == nil && pace.isOverdue(reading) && w.OnUnansweredEnd != nil {
				w.OnUnansweredEnd(reading)
			}
			return ctx.Err()
		case err == nil:
			if len(requested) == 0 {
				current.Assignments = slices.DeleteFunc(current.Assignments, isBuiltIn)
			}
			w.Names = resolve(current, requested)
			w.copies = furtherCopies(current, len(requested) > 0)
			known := previous.NeverReceived()
			missing = slices.DeleteFunc(current.NeverReceived(), func(name string) bool { return slices.Contains(known, name) })
			if n == 1 {
				missing = append(missing, current.Missing(requested)...)
			}
			events = append(events, since(previous, current))
			previous, w.reading = current, current
			if len(missing) > 0 {
				events = append(events, &xds.Event{Kind: xds.Stalled, Names: missing})
			}
		case n == 1:
			w.polled = false // the address may still be watched as a server
			return err
		default:
			events = append(events, &xds.Event{Kind: xds.Closed, Err: err, Retry: interval})
		}

		isDone := false
		for _, ev := range events {
			ev.Time, ev.Stream, ev.Method = time.Now(), n, w.Checker.Source
			observe(ev)
			done, _ := w.Handle(ev)
			isDone = isDone || done
		}
		if err == nil {
			w.followState(current.Facts(), missing, time.Now())
		}
		if isDone {
			return nil
		}

		pause := interval
		if err == nil {
			pause = pace.pauseAfter(ctx, reading)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pause):
		}
	}
}

func isBuiltIn(held source.Held) bool {
	return held.Assignment != nil && deployment.IsBuiltIn(held.Assignment)
}

// resolve replaces cluster names by the names of their assignments. Without names it returns all that come from EDS.
func resolve(s *source.Snapshot, requested []string) []string {
	var names []string
	for _, name := range requested {
		if selected := s.Resolve(name); len(selected) > 0 {
			names = append(names, selected...)
		} else {
			names = append(names, name)
		}
	}
	for _, held := range s.Assignments {
		if len(requested) == 0 && !held.Inline {
			names = append(names, held.Name)
		}
	}
	return names
}

// furtherCopies returns the assignments that have the name of an earlier one. The source has chosen them by the requested names.
func furtherCopies(s *source.Snapshot, withInline bool) map[string][]*eds.Resource {
	copies, seen := map[string][]*eds.Resource{}, map[string]bool{}
	for _, held := range s.Assignments {
		if seen[held.Name] && (withInline || !held.Inline) {
			copies[held.Name] = append(copies[held.Name], held.Assignment)
		}
		seen[held.Name] = true
	}
	return copies
}

// since returns the response that would turn the previous snapshot into s.
func since(previous, s *source.Snapshot) *xds.Event {
	ev := s.Response()
	gone := map[string]bool{}
	for _, held := range previous.Assignments {
		gone[held.Name] = true
	}
	seen := map[string]bool{}
	for i, held := range s.Assignments {
		delete(gone, held.Name)
		// Clusters that share an assignment would otherwise look like a change at every poll.
		ev.Resources[i].Passed, seen[held.Name] = seen[held.Name], true
	}
	ev.Removed = slices.Sorted(maps.Keys(gone))
	return ev
}
