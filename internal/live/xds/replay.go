package xds

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"time"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
)

// replayed is one run of a recording that is being read: a session that is fed with what was received and whose
// requests go nowhere.
type replayed struct {
	session *session
	isREST  bool
	// requested has the names on each stream. The session cannot know those of static clusters, or which clusters were rejected.
	requested map[int]map[string]bool
}

func newReplayed(h RecordHeader) *replayed {
	o := Options{Transport: h.Transport, ResourceVersion: h.Resource, Ack: AckAlways, ClusterWait: time.Second}.withDefaults()
	if o.Transport != Delta {
		o.Transport = SotW // polls are read as responses of the same shape
	}
	s := newSession(o, h.Names, true)
	if s.follow {
		s.warm.begun = true // names are taken as they were recorded, also when their clusters are not in the file
	}
	return &replayed{session: s, isREST: h.Transport == REST, requested: map[int]map[string]bool{}}
}

func (r *replayed) event(line []byte) (*Event, error) {
	var l recordLine
	if err := json.Unmarshal(line, &l); err != nil {
		return nil, err
	}
	ev := &Event{
		Kind: l.Event, Time: l.Time, Stream: l.Stream, Method: l.Method, TypeURL: l.TypeURL, Version: l.Version, Nonce: l.Nonce,
		Names: l.Names, Dropped: l.Dropped, Ack: l.Ack, Text: l.Text, Retry: -1, Ignored: l.Event == Note && (l.Ignored || l.TypeURL != ""),
	}
	if l.Text != "" && (l.Event == Closed || l.Event == Sent) {
		ev.Err, ev.Text = errors.New(l.Text), ""
	}
	if l.Message == "" && l.Event != Received && l.Event != Sent {
		return ev, nil
	}
	data, err := base64.StdEncoding.DecodeString(l.Message)
	if err != nil {
		return nil, fmt.Errorf("message: %w", err)
	}
	if l.Event == Sent {
		return ev, r.sent(ev, data, l.Delta)
	}
	return ev, r.received(ev, data, l.Delta)
}

func (r *replayed) sent(ev *Event, data []byte, delta bool) error {
	ev.Request = &discoveryv3.DiscoveryRequest{}
	if delta {
		ev.Request = &discoveryv3.DeltaDiscoveryRequest{}
	}
	if s := r.session; s.follow && ev.TypeURL == s.edsURL {
		s.wantsAll = s.wantsAll || len(ev.Names)+len(r.requested) == 0 && !s.warm.applied
		r.noteNames(ev, delta)
	} else if ev.TypeURL == s.edsURL {
		s.added = setOf(ev.Names)
		maps.DeleteFunc(s.added, func(name string, _ bool) bool { return s.fixed[name] })
	}
	return proto.Unmarshal(data, ev.Request)
}

func (r *replayed) noteNames(request *Event, delta bool) {
	if r.isREST { // every poll has a number of its own
		clear(r.requested)
	}

	names := setOf(request.Names)
	if delta {
		maps.Copy(names, r.requested[request.Stream])
	}
	for _, name := range request.Dropped {
		delete(names, name)
	}
	r.requested[request.Stream] = names
}

func (r *replayed) received(ev *Event, data []byte, delta bool) error {
	var resp *response
	if delta {
		m := &discoveryv3.DeltaDiscoveryResponse{}
		if err := proto.Unmarshal(data, m); err != nil {
			return err
		}
		resp = fromDelta(m)
	} else {
		m := &discoveryv3.DiscoveryResponse{}
		if err := proto.Unmarshal(data, m); err != nil {
			return err
		}
		if r.isREST {
			resp = fromREST(m, ev.TypeURL)
		} else {
			resp = fromSotW(m)
		}
	}
	if resp.typeURL == "" {
		resp.typeURL = ev.TypeURL
	}
	if r.session.follow {
		r.session.fixed = r.requested[ev.Stream]
	}
	taken := *ev
	r.session.receive(resp, ev.Time, &taken, func(*Event) error { return nil })
	r.session.drain()
	if taken.Message != nil {
		*ev = taken
	} else {
		ev.Message = resp.message
	}
	return nil
}
