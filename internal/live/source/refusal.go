package source

import (
	"cmp"
	"errors"
	"net/http"
	"slices"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/live/xds"
)

// failure is the way in which an attempt has failed. Each says more about the server than the one before.
type failure int

const (
	wrongPort   failure = iota // gRPC has met plain HTTP, or REST has got no reply in HTTP
	refused                    // the server lacks the method or the path
	unexplained                // Unknown or a clean close, which is how some servers refuse state of the world
	conclusive                 // such as missing credentials
)

func (a attempt) failure() failure {
	failed, ok := errors.AsType[*xds.StreamError](a.err)
	if !ok {
		return conclusive
	}

	switch status := connfail.HTTPStatus(failed.Text); {
	case status != 0 && !connfail.LacksPath(status):
		return conclusive
	case a.isGRPC() && connfail.Failure{Text: failed.Text}.MayBeREST(), a.isREST() && failed.Code == codes.Unavailable:
		return wrongPort
	case isUnimplemented(failed), lacksPath(failed):
		return refused
	case a.isGRPC() && (failed.Code == codes.Unknown || failed.Code == codes.OK):
		return unexplained
	}
	return conclusive
}

func isUnimplemented(err error) bool {
	failed, ok := errors.AsType[*xds.StreamError](err)
	return ok && failed.Code == codes.Unimplemented
}

// lacksPath reports whether an HTTP server has nothing at the path of a request.
func lacksPath(err error) bool {
	failed, ok := errors.AsType[*xds.StreamError](err)
	return ok && connfail.LacksPath(failed.HTTP)
}

// isTypeRefused reports whether a server ended a stream or a poll because it does not serve the requested type.
func isTypeRefused(err error) bool {
	failed, ok := errors.AsType[*xds.StreamError](err)
	switch {
	case !ok:
		return false
	case failed.HTTP != 0:
		return lacksPath(err) || failed.HTTP == http.StatusBadRequest
	}
	return slices.Contains([]codes.Code{codes.Unknown, codes.Unimplemented, codes.NotFound, codes.InvalidArgument}, failed.Code)
}

// closeError returns why a stream has ended, even if it ended cleanly.
func closeError(ev *xds.Event) error {
	return cmp.Or[error](ev.Err, &xds.StreamError{Method: ev.Method, Code: codes.OK})
}

// closedEvent is the reverse of closeError.
func closedEvent(failed *xds.StreamError, retry time.Duration) *xds.Event {
	ev := &xds.Event{Kind: xds.Closed, Time: time.Now(), Stream: 1, Method: failed.Method, Retry: retry}
	if failed.Code != codes.OK {
		ev.Err = failed
	}
	return ev
}

// dismiss returns the error that ends a request whose stream has closed, so that another can take its place. Only
// Unimplemented is passed on, because a watch would report any other failure as a lost connection.
func dismiss(ev *xds.Event, onEvent handler) error {
	ev.Retry = -1
	if isUnimplemented(ev.Err) {
		return cmp.Or(onEvent(ev), ev.Err)
	}
	return closeError(ev)
}
