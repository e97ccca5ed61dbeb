package xds

import (
	"context"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	subs "github.com/edsctl/edsctl/internal/model/subscription"
)

// inquiry finds out whether the server withholds the assignments that one stream has named. The zero value is not running.
type inquiry struct {
	link      *link
	cancel    context.CancelFunc
	confirmed chan struct{}
}

// mayAddNames reports whether the caller allows more assignments to be requested than it has named.
// Only state-of-the-world streams need that.
func (r *runner) mayAddNames() bool {
	return r.session.proxy != nil && !r.session.delta && r.o.IsWithheld != nil
}

// suspectLink returns the stream for assignments if it is unanswered and Envoy would request more on it, or else nil.
func (r *runner) suspectLink() *link {
	s := r.session
	if r.heard || len(r.deferred) > 0 || s.addsNames || !r.mayAddNames() {
		return nil
	}
	if given, others := s.sharedNames(); len(given) < len(s.fixed) || len(others) == 0 {
		return nil
	}
	return r.links[s.edsURL]
}

// inquire starts an inquiry when a stream becomes suspect, and cancels it when that is over.
func (r *runner) inquire(ctx context.Context) {
	suspect := r.suspectLink()
	if suspect == r.inquiry.link {
		return
	}
	if r.inquiry.link != nil {
		r.inquiry.cancel()
		r.inquiry = inquiry{}
	}
	if suspect == nil {
		return
	}

	ctx, cancel := context.WithCancel(ctx)
	confirmed, overADS := make(chan struct{}), r.ads
	r.inquiry = inquiry{link: suspect, cancel: cancel, confirmed: confirmed}
	r.inquiries.Go(func() {
		if r.o.IsWithheld(ctx, overADS) {
			close(confirmed)
		}
	})
}

// addNames requests what Envoy would from now on, and says so. A request for everything would also be answered while an
// unused assignment starves Envoy.
func (r *runner) addNames(ctx context.Context) error {
	s := r.session
	s.addsNames = true
	s.updateAddedNames()

	text := "the server ignores a request for only some assignments, as a snapshot cache in ADS mode does; also asking for " +
		escape.Count(len(s.added), "other") + ", as Envoy would"
	if err := r.fn(&Event{Kind: Note, Time: r.o.Now(), Text: text}); err != nil {
		return err
	}
	return r.sendAll(ctx)
}

// updateAddedNames makes the request follow the clusters.
func (s *session) updateAddedNames() {
	_, others := s.sharedNames()
	if added := setOf(others); !maps.Equal(added, s.added) {
		s.added = added
		subscribe(s.eds, s.requestedNames())
		s.flush(s.eds)
	}
}

// markAdded marks the assignments of a response that were requested for the sake of the given ones.
func (s *session) markAdded(r *response) {
	for i := range r.items {
		r.items[i].isAdded = s.added[r.items[i].Name]
	}
}

// requestedNames returns the given names, and then the added ones.
func (s *session) requestedNames() []string {
	return slices.Concat(s.given, slices.Sorted(maps.Keys(s.added)))
}

// sharedNames returns the assignments that Envoy requests on its shared stream. It returns none if the clusters are unknown,
// or if no given name uses that stream.
func (s *session) sharedNames() (given, others []string) {
	list := s.proxy.Clone()
	if list.Asks(list.Clusters) {
		if s.lookup == nil || s.lookup.pending() {
			return nil, nil
		}
		for _, c := range s.lookup.clusters {
			if c.wanted() {
				list.AddClusters(c.Message)
			}
		}
	}

	for _, name := range list.Names(list.On(subs.Shared, list.Assignments)) {
		if s.fixed[name] {
			given = append(given, name)
		} else {
			others = append(others, name)
		}
	}
	if len(given) == 0 {
		return nil, nil
	}
	return given, others
}
