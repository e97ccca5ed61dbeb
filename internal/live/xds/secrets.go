package xds

import (
	"bytes"
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/text/redact"
)

// secrets are the values by which a client shows who it is: those of headers, and tokens. A server, or a proxy before it,
// may repeat them in what it says, and they are hidden there. nil hides nothing.
type secrets struct{ redact.Sent }

// newSecrets knows what a Dial holds; a token becomes known when it is read.
func newSecrets(d *Dial) *secrets {
	s := &secrets{}
	for _, h := range d.Headers {
		s.AddHeader(h.Name, h.Value)
	}
	for pair := range strings.SplitSeq(d.query(), "&") {
		name, value, _ := strings.Cut(pair, "=")
		decoded, _ := url.QueryUnescape(value)                // empty if it is malformed
		for _, text := range []string{pair, value, decoded} { // the pair covers a value that is too short to be hidden alone
			s.AddHeader(name, text)
		}
	}
	s.add(d.Secrets...)
	return s
}

// add takes values that are certainly secrets.
func (s *secrets) add(values ...string) {
	if s != nil {
		s.Add(values...)
	}
}

// hide replaces every secret in a text.
func (s *secrets) hide(text string) string {
	if s == nil {
		return text
	}
	return s.Hide(text)
}

// hideError hides in the text of a failed stream.
func (s *secrets) hideError(err error) error {
	var failed *StreamError
	switch {
	case err == nil, errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded): // no server's words
		return err
	case errors.As(err, &failed):
		failed.Text = s.hide(failed.Text)
		return err
	case s.hide(err.Error()) != err.Error():
		return &hiddenError{s.hide(err.Error()), err}
	}
	return err
}

// hiddenError is an error with a text in which secrets are hidden.
type hiddenError struct {
	text string
	err  error
}

func (e *hiddenError) Error() string { return e.text }
func (e *hiddenError) Unwrap() error { return e.err }

// hiding hides in all that fn gets to see.
func (s *secrets) hiding(fn func(*Event) error) func(*Event) error {
	return func(ev *Event) error {
		s.hideEvent(ev)
		return fn(ev)
	}
}

// hideEvent hides in what a server says beside names and resources, which stay as they came.
func (s *secrets) hideEvent(ev *Event) {
	if s == nil || s.IsEmpty() {
		return
	}
	ev.Err, ev.Refused = s.hideError(ev.Err), s.hideError(ev.Refused)
	ev.Text = s.hide(ev.Text)
	for _, text := range []*string{&ev.Version, &ev.Nonce, &ev.ControlPlane} {
		*text = s.HideCertain(*text)
	}
	ev.Errors = slices.Clone(ev.Errors) // the session has them too
	for i := range ev.Errors {
		ev.Errors[i].Message = s.hide(ev.Errors[i].Message)
	}
	ev.Message, ev.Request = s.hideMessage(ev.Message), s.hideMessage(ev.Request)
	cloned := false
	for i := range ev.Resources {
		version := s.HideCertain(ev.Resources[i].Version)
		if version == ev.Resources[i].Version {
			continue
		}
		if !cloned {
			ev.Resources, cloned = slices.Clone(ev.Resources), true
		}
		ev.Resources[i].Version = version
	}
}

// hideMessage returns a copy where there is something to hide.
func (s *secrets) hideMessage(m proto.Message) proto.Message {
	details := func(st *status.Status) bool {
		for _, d := range st.GetDetails() {
			if text := string(d.GetValue()); s.hide(text) != text {
				return true
			}
		}
		return false
	}
	told := textsOf(m)
	tells := slices.ContainsFunc(told.versions, func(text *string) bool { return s.HideCertain(*text) != *text }) ||
		slices.ContainsFunc(told.states, func(st *status.Status) bool { return s.hide(st.GetMessage()) != st.GetMessage() || details(st) })
	for _, version := range told.known {
		tells = tells || s.HideCertain(version) != version
	}
	if !tells {
		return m
	}
	m = proto.Clone(m)
	told = textsOf(m)
	for _, text := range told.versions {
		*text = s.HideCertain(*text)
	}
	for name, version := range told.known {
		told.known[name] = s.HideCertain(version)
	}
	for _, st := range told.states {
		st.Message = s.hide(st.GetMessage())
		if details(st) {
			st.Details = nil
		}
	}
	return m
}

// told is what a message says beside names and resources.
type told struct {
	versions []*string         // versions, nonces, and who the server is
	known    map[string]string // initial_resource_versions
	states   []*status.Status  // errors
}

func textsOf(m proto.Message) (t told) {
	var errs []*discoveryv3.ResourceError
	switch m := m.(type) {
	case *discoveryv3.DiscoveryRequest:
		t.versions, t.states = []*string{&m.VersionInfo, &m.ResponseNonce}, []*status.Status{m.GetErrorDetail()}
	case *discoveryv3.DeltaDiscoveryRequest:
		t.versions, t.states, t.known = []*string{&m.ResponseNonce}, []*status.Status{m.GetErrorDetail()}, m.GetInitialResourceVersions()
	case *discoveryv3.DiscoveryResponse:
		t.versions, errs = []*string{&m.VersionInfo, &m.Nonce}, m.GetResourceErrors()
		if m.GetControlPlane() != nil {
			t.versions = append(t.versions, &m.ControlPlane.Identifier)
		}
	case *discoveryv3.DeltaDiscoveryResponse:
		t.versions, errs = []*string{&m.SystemVersionInfo, &m.Nonce}, m.GetResourceErrors()
		if m.GetControlPlane() != nil {
			t.versions = append(t.versions, &m.ControlPlane.Identifier)
		}
		for _, r := range m.GetResources() {
			t.versions = append(t.versions, &r.Version)
		}
	}
	for _, e := range errs {
		t.states = append(t.states, e.GetErrorDetail())
	}
	t.states = slices.DeleteFunc(t.states, func(st *status.Status) bool { return st == nil })
	return t
}

// parseBody is parseREST, with an error that quotes no secret: what it quotes may be cut off in the midst of one.
func (s *secrets) parseBody(url string, data []byte, reader restReader) (*body, error) {
	out, err := parseREST(url, data, reader)
	if err == nil {
		return out, nil
	}
	if safe := []byte(s.hide(string(data))); !bytes.Equal(safe, data) {
		if _, again := parseREST(url, safe, reader); again != nil {
			err = again
		}
	}
	return nil, s.hideError(err)
}
