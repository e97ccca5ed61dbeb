// Package drift finds the proxies of a fleet whose configuration is out of date. It inspects the pages of each proxy, compares
// it with a reference or with the other proxies, and groups equal differences.
//
// Besides endpoints, it compares:
//
//   - the settings of EDS clusters, and routes from RDS, if both sides show them;
//   - other clusters from CDS, against a control plane or the proxy's CDS file;
//   - the destinations of a listener from LDS, if both sides have a listener of that name;
//   - which listeners exist, against the proxy's LDS file or a control plane that has some listeners for the node;
//   - static clusters, their hosts and the destinations of static listeners, against a bootstrap.
//
// Most proxies hold the same clusters, so each distinct cluster is decoded, stored and compared only once.
package drift

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/base/suggest"
)

// Source is where proxies are read from: a Live, or the result of SavedProxies or SavedPages.
type Source interface {
	name() string
	read(context.Context, *decoder) ([]*snapshot, error)
}

// Reference says what proxies should hold: a *ControlPlane, or the result of Files or SharedFiles.
type Reference interface {
	// expect fills in s.expected. After an error, that may still cover some clusters.
	expect(ctx context.Context, s *snapshot) error
}

// Options configure Run.
type Options struct {
	Reference Reference     // nil compares the proxies with each other
	Names     []string      // clusters or assignments to look at; empty for all
	Observe   time.Duration // how long to count the requests of live Envoys; 0 for not at all
	// HasPathMap is set if the user has said where the files of the reference are, so that none should be missing.
	HasPathMap bool
	// Settle is how long a live proxy may take to catch up with the reference; 0 reads it only once.
	Settle      time.Duration
	Concurrency int
	Timeout     time.Duration // for each reading of a proxy, and for each query of the reference
	Step        func()        // if set, called concurrently after each reading of a source
}

// Run compares the proxies. A source that cannot be read is part of the report, not an error.
func Run(ctx context.Context, sources []Source, o Options) (*Report, error) {
	if o.Step == nil {
		o.Step = func() {}
	}

	d := newDecoder(o.Observe > 0)
	bySource := make([][]*snapshot, len(sources))
	parallel.For(len(sources), o.Concurrency, func(i int) {
		defer o.Step()
		bySource[i] = o.compare(ctx, firstReadingOf(sources[i]), d)
	})
	parallel.For(len(sources), o.Concurrency, func(i int) {
		if _, isLive := sources[i].(Live); !isLive || o.Settle == 0 {
			return
		}
		if o.Reference != nil {
			bySource[i] = o.settle(ctx, sources[i], bySource[i], d)
		}
		o.awaitPolls(ctx, sources[i], bySource[i][0], d)
	})

	snapshots := slices.Concat(bySource...)
	if o.Reference == nil {
		expectConsensus(snapshots)
	}
	if err := cmp.Or(ctx.Err(), checkNames(snapshots)); err != nil {
		return nil, err
	}

	report := &Report{Summary: map[State]int{}}
	if o.Observe > 0 {
		report.Observations = o.observe(ctx, sources, bySource, d)
	}
	var problems problemSet
	for _, s := range snapshots {
		proxy := s.verdict(problems.add(s), o.Reference != nil)
		report.Proxies = append(report.Proxies, proxy)
		report.Summary[proxy.State]++
	}
	report.Problems, report.Notes = problems.sorted(), groupNotes(snapshots)
	return report, ctx.Err()
}

// compare reads a source and asks the reference what it should hold.
func (o *Options) compare(ctx context.Context, source Source, d *decoder) []*snapshot {
	cp, isServer := o.Reference.(*ControlPlane)
	keepsServed := isServer && cp.KeepServed

	snapshots := o.read(ctx, source, d)
	for _, s := range snapshots {
		if o.Reference != nil && !s.unreadable {
			s.err = o.withTimeout(ctx, func(ctx context.Context) error { return o.Reference.expect(ctx, s) })
			s.compared = time.Now()
		}
		if keepsServed && s.unreadable && s.node != nil {
			// Only what the server sent is used, and the proxy's own error stands unless it was not asked.
			err := o.withTimeout(ctx, func(ctx context.Context) error { return cp.expect(ctx, s) })
			s.err = cmp.Or(Refusal(err), s.err)
		}
		s.bootstrapText = nil // it is large, and only the reference needs it
	}
	return snapshots
}

func (o *Options) read(ctx context.Context, source Source, d *decoder) []*snapshot {
	if live, ok := source.(Live); ok {
		live.Focus = o.Names
	}
	var snapshots []*snapshot
	err := o.withTimeout(ctx, func(ctx context.Context) (err error) {
		snapshots, err = source.read(ctx, d)
		return err
	})
	if err != nil {
		s := newSnapshot(source.name(), o.Names)
		s.unreadable = true
		s.err = err
		if len(snapshots) == 1 { // such as a dump without endpoints, which still says how to ask the control plane
			s.node = snapshots[0].node
			s.bootstrap = snapshots[0].bootstrap
		}
		return []*snapshot{s}
	}
	for _, s := range snapshots {
		// A gRPC client's target selects no cluster.
		isTarget := func(name string) bool { return slices.Contains(s.targets, name) && !s.has(name) }
		s.names = slices.DeleteFunc(slices.Concat(s.names, o.Names), isTarget)
		s.requiresFiles = o.HasPathMap || len(s.names) > 0 // otherwise they may exist only at run time
	}
	return snapshots
}

// ErrTimeout is wrapped by Proxy.Err when Options.Timeout expired.
var ErrTimeout = errors.New("timed out")

func (o *Options) withTimeout(ctx context.Context, f func(context.Context) error) error {
	deadline := time.Now().Add(o.Timeout)
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	err := f(ctx)
	if err != nil && !time.Now().Before(deadline) {
		return fmt.Errorf("%w after %s: %w", ErrTimeout, o.Timeout, err)
	}
	return err
}

// checkNames keeps a mistyped name from looking like a fleet without problems.
func checkNames(snapshots []*snapshot) error {
	found := map[string]bool{}
	for _, s := range snapshots {
		if s.err != nil {
			return nil // it may have had the cluster
		}
		for _, name := range s.names {
			found[name] = found[name] || s.expected[name] != nil || s.has(name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		if !found[name] {
			err := fmt.Errorf("no proxy has a cluster or assignment named %q", name)
			return hint.With(err, suggest.Hints(name, heldNames(snapshots))...)
		}
	}
	return nil
}

// heldNames returns the names of the proxies' clusters and assignments.
func heldNames(snapshots []*snapshot) (names []string) {
	for _, s := range snapshots {
		for name, c := range s.clusters {
			names = append(names, name, c.service)
		}
		for name, c := range s.warming {
			names = append(names, name, c.service)
		}
	}
	return names
}

func groupNotes(snapshots []*snapshot) []*Note {
	notes, byMessage := []*Note{}, map[string]*Note{}
	for _, s := range snapshots {
		for _, n := range s.sortedNotes() {
			if byMessage[n.Message] == nil {
				byMessage[n.Message] = n
				notes = append(notes, n)
			}
			byMessage[n.Message].Proxies = append(byMessage[n.Message].Proxies, s.source)
		}
	}
	return notes
}

// memo caches one value per key. It is safe for concurrent use.
type memo[K comparable, V any] struct{ values sync.Map }

func (m *memo[K, V]) get(key K, compute func() V) V {
	value, ok := m.values.Load(key)
	if !ok {
		value, _ = m.values.LoadOrStore(key, compute())
	}
	return value.(V)
}
