package source

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/connfail"
	"github.com/edsctl/edsctl/pkg/xds"
)

// transportSearch tries state of the world, delta and REST until the server answers. Each attempt is the real request, so
// nothing is asked twice. The attempts pass their events to handle, one at a time.
type transportSearch struct {
	server    *Server
	onEvent   handler
	oneStream bool // as the user has set it

	isFound    bool
	spare      int        // how many more failures of state of the world are left to Reconnect
	wasCut     bool       // handle has ended an attempt that would have reconnected
	afterClose bool       // the last event was the end of a stream
	lacksEDS   bool       // EDS was refused, and the note that ADS is tried has yet to come
	held       *xds.Event // the note that another service is tried, which matters only if the transport stays
}

// withTransport calls attempt, and if FindsTransport is set, calls it again for each other transport that the server's refusal
// leaves possible. With Reconnect it starts over, less and less often.
func (s *Server) withTransport(onEvent handler, attempt func(handler) error) error {
	t := &transportSearch{server: s, onEvent: onEvent, oneStream: s.Proxy.Subscriptions.OneStream}
	for spare := 0; ; spare = 2*spare + 1 {
		t.spare = spare
		isTemporary, err := t.round(attempt)
		if isTemporary {
			continue
		}

		if !t.isFound {
			_, isRefused := errors.AsType[*xds.StreamError](err)
			seemsAccepted := !isRefused && !t.afterClose
			t.announce(s.hasAnswered.Load() || seemsAccepted)
		}
		return err
	}
}

// round tries each transport once. If all fail, it returns the error that says most, and leaves the server at its transport.
func (t *transportSearch) round(attempt func(handler) error) (isTemporary bool, _ error) {
	s := t.server
	var telling *xds.StreamError
	var tellingTransport xds.Transport
	for transport := cmp.Or(s.Transport, xds.SotW); transport != ""; {
		t.use(transport)
		err := attempt(t.handle)
		failed, ok := errors.AsType[*xds.StreamError](err)
		if !ok || t.isFound {
			return false, cmp.Or(t.release(), err)
		}
		if telling == nil {
			isTemporary = t.wasCut
		}
		if telling == nil || saysMore(failed, telling) {
			telling, tellingTransport = failed, transport
		}
		transport = t.next(failed)
	}
	if isTemporary {
		tellingTransport = xds.SotW
	}
	t.use(tellingTransport)
	return isTemporary, telling
}

func (t *transportSearch) use(transport xds.Transport) {
	s := t.server
	s.Transport = transport

	// Neither a gRPC client nor a poll has a stream for each subscription.
	isPolled := transport == xds.REST || transport == xds.Unary
	s.Proxy.Subscriptions.OneStream = t.oneStream || s.Client == diag.GRPC || isPolled

	t.wasCut = false
	t.lacksEDS = false
	t.held = nil
}

// next returns the transport to try after a failure, or "".
func (t *transportSearch) next(failed *xds.StreamError) xds.Transport {
	s := t.server
	switch {
	case !s.FindsTransport || s.Transport != xds.SotW:
	case connfail.Failure{Text: failed.Text, Plaintext: s.Dial.Plaintext}.MayBeREST():
		return xds.REST
	case slices.Contains([]codes.Code{codes.Unimplemented, codes.Unknown, codes.OK}, failed.Code):
		return xds.Delta
	}
	return ""
}

// saysMore reports whether the failure of a later transport shows that the server speaks it, and the first does not.
func saysMore(later, first *xds.StreamError) bool {
	isOwnStatus := !slices.Contains([]codes.Code{codes.Unimplemented, codes.Unavailable, codes.DeadlineExceeded, codes.OK}, later.Code)
	return isOwnStatus && (later.HTTP != 0 || later.Code != first.Code)
}

func (t *transportSearch) handle(ev *xds.Event) error {
	followsClose := t.afterClose
	t.afterClose = ev.Kind == xds.Closed
	if t.isRefusalOfEDS(ev) {
		t.lacksEDS = true
	}
	switch {
	case ev.Kind == xds.Note && t.lacksEDS && t.server.IsFirstAttempt: // the clusters may have arrived first, on their own stream
		t.lacksEDS = false
		return nil
	case t.isFound:
	case ev.Kind == xds.Note && followsClose && t.server.FindsTransport:
		if !t.server.IsFirstAttempt {
			t.held = ev
		}
		return nil
	case ev.Kind == xds.Received:
		t.announce(true)
		if err := t.release(); err != nil {
			return xds.Stop(err)
		}
	case ev.Kind == xds.Closed && t.server.FindsTransport:
		return t.handleClose(ev)
	}
	return t.onEvent(ev)
}

// isRefusalOfEDS reports whether an event ends a request for named assignments that is then repeated over ADS.
func (t *transportSearch) isRefusalOfEDS(ev *xds.Event) bool {
	failed, ok := errors.AsType[*xds.StreamError](ev.Err)
	isUnimplemented := ok && ev.Kind == xds.Closed && failed.Code == codes.Unimplemented
	choosesService := t.server.Service == xds.ServiceAuto && len(t.server.Names) > 0
	return isUnimplemented && choosesService && strings.HasSuffix(ev.Method, "Endpoints")
}

// handleClose hides the failures that only rule out a transport, and keeps them from being retried.
func (t *transportSearch) handleClose(ev *xds.Event) error {
	failed, ok := errors.AsType[*xds.StreamError](cmp.Or[error](ev.Err, &xds.StreamError{Code: codes.OK}))
	isFirst := t.server.Transport == xds.SotW
	switch {
	case !ok, isFirst && t.next(failed) == "":
		return t.onEvent(ev)
	case failed.HTTP != 0 && failed.HTTP < http.StatusInternalServerError && ev.Retry >= 0:
		t.announce(true)
		return t.onEvent(ev)
	case ev.Retry < 0 && failed.Code == codes.Unimplemented: // the next service is tried
		return t.onEvent(ev)
	case ev.Retry < 0:
		return nil
	case isFirst && t.spare > 0:
		t.spare--
		return t.onEvent(ev)
	}
	t.wasCut = true
	return failed
}

// announce tells OnFound the transport, if the server is known to speak it.
func (t *transportSearch) announce(isKnown bool) {
	t.isFound = true
	switch s := t.server; {
	case s.OnFound == nil:
	case isKnown:
		s.OnFound(s.Transport)
	default:
		s.OnFound("")
	}
}

func (t *transportSearch) release() error {
	note := t.held
	if note == nil {
		return nil
	}
	t.held = nil
	return t.onEvent(note)
}
