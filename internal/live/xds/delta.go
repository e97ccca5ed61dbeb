package xds

import (
	"maps"
	"slices"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/protobuf/proto"
)

// deltaSubscription is the state of one resource type on a delta stream. Every response gets its own ACK or NACK, so these
// are queued while the type is paused.
type deltaSubscription struct {
	typeURL  string
	wildcard bool              // the legacy wildcard: no name is ever sent
	names    map[string]bool   // wanted now
	touched  []string          // names whose watches changed since the last request, with repeats
	versions map[string]string // accepted ones
	answers  []deltaAnswer
	began    bool // something was sent on this stream
	paused   bool
}

type deltaAnswer struct {
	nonce  string
	detail *status.Status
}

func newDeltaSubscription(typeURL string, wildcard bool) *deltaSubscription {
	return &deltaSubscription{typeURL: typeURL, wildcard: wildcard, names: map[string]bool{}, versions: map[string]string{}}
}

// setNames marks names to be mentioned in the next request, even if their changes cancel out.
func (s *deltaSubscription) setNames(_ func() []string, changes []change) {
	for _, c := range changes {
		s.touched = append(s.touched, c.name)
		if c.watched {
			s.names[c.name] = true
		} else {
			delete(s.names, c.name)
			s.drop(c.name)
		}
	}
}

func (s *deltaSubscription) open() { s.answers, s.began = nil, false }

func (s *deltaSubscription) pause(on bool) { s.paused = on }

func (s *deltaSubscription) take(r *response, asked func(string) bool, nack *status.Status, answer bool) {
	if nack == nil && !r.isRejected {
		for _, item := range r.items {
			if asked(item.Name) {
				s.versions[item.Name] = item.Version
			}
		}
		for _, name := range r.removed {
			delete(s.versions, name)
		}
	}
	if answer {
		s.answers = append(s.answers, deltaAnswer{r.nonce, nack})
	}
}

func (s *deltaSubscription) holds(name string) (string, bool) {
	v, ok := s.versions[name]
	return v, ok
}

// drop forgets the version of a resource that has expired or is no longer wanted.
func (s *deltaSubscription) drop(name string) { delete(s.versions, name) }

func (s *deltaSubscription) next() (proto.Message, Ack) {
	due := len(s.touched) > 0 || !s.began && (s.wildcard || len(s.names) > 0)
	if s.paused || !due && len(s.answers) == 0 {
		return nil, NoAck
	}
	req := s.request()
	s.began, s.touched = true, nil
	if len(s.answers) == 0 {
		return req, NoAck
	}
	a := s.answers[0]
	s.answers = s.answers[1:]
	req.ResponseNonce, req.ErrorDetail = a.nonce, a.detail
	if a.detail != nil {
		return req, NACK
	}
	return req, ACK
}

// request describes the whole subscription at the start of a stream, and afterwards only the touched names.
func (s *deltaSubscription) request() *discoveryv3.DeltaDiscoveryRequest {
	req := &discoveryv3.DeltaDiscoveryRequest{TypeUrl: s.typeURL}
	if !s.began {
		req.ResourceNamesSubscribe, req.InitialResourceVersions = slices.Sorted(maps.Keys(s.names)), maps.Clone(s.versions)
		return req
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(s.touched))) {
		if s.names[name] {
			req.ResourceNamesSubscribe = append(req.ResourceNamesSubscribe, name)
		} else {
			req.ResourceNamesUnsubscribe = append(req.ResourceNamesUnsubscribe, name)
		}
	}
	return req
}
