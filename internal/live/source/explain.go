package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Unanswered returns an UnansweredError with a formatted text.
func Unanswered(format string, args ...any) error {
	return outcome.UnansweredError{Err: fmt.Errorf(format, args...)}
}

// Explain turns an error of reading the client under ctx into a cause with hints.
func (c *Client) Explain(ctx context.Context, err error) error {
	d := c.Dial
	var failed *xds.StreamError
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return Unanswered("%s: %s", d.Target, cmp.Or(c.whyUnconnected(err), connfail.NoAnswer))
	case errors.As(err, &failed):
		cause, hints := c.explainClose(failed)
		if code, _, _ := (connfail.Failure{Text: failed.Text}).Explain(); code == connfail.Refused && c.IfRefused != "" {
			hints = []string{c.IfRefused}
		}
		hints = append(hints, c.forwardHints(failed)...)
		return explained(d.Target, failed, cause, hints)
	case errors.As(err, new(connfail.TargetError)):
		return err
	}
	return connfail.TargetError{Target: d.Target, Err: err}
}

func (c *Client) forwardHints(failed *xds.StreamError) []string {
	return forwardHints(c.Dial, connfail.Failure{Text: failed.Text, HTTP: failed.HTTP, REST: c.Kind != diag.GRPC})
}

// whyUnconnected explains a timeout that may have come before the client was reached. Otherwise it returns "".
func (c *Client) whyUnconnected(err error) string {
	if blame := c.blameWebProxy(connfail.NoAnswer, 0); blame != "" {
		return blame
	}
	failed, ok := errors.AsType[*xds.StreamError](err)
	if !ok || !strings.HasSuffix(failed.Text, connfail.NoAnswer) {
		return ""
	}
	cause, _ := c.explainClose(failed)
	return connfail.NoAnswer + ": " + cause
}

// explainClose is ExplainClose with the hints of --admin or --csds, which are others than those about a management server.
func (c *Client) explainClose(failed *xds.StreamError) (cause string, hints []string) {
	d, csds := c.Dial, c.Kind == diag.GRPC
	address := d.Target
	if d.Connect != nil {
		address = "HOST:PORT"
	}
	const ifEnvoy = "for an Envoy, use the source admin://HOST:PORT" // whose port may be another
	ifOther := fmt.Sprintf("for a control plane, use the source xds://%s, and for a gRPC client csds://%[1]s", address)

	o := xds.Options{Dial: d, Transport: xds.REST}
	if csds {
		o.Transport = xds.Unary
	}
	cause, hints = xds.ExplainClose(failed, o)
	failure := connfail.Failure{Text: failed.Text, HTTP: failed.HTTP, REST: !csds, Plaintext: d.Plaintext}
	switch code, _, _ := failure.Explain(); {
	case failed.Code == codes.Unimplemented && csds:
		return "the server does not have the client status service", []string{"use the port on which the gRPC process serves CSDS", ifEnvoy}
	case code == connfail.WrongProtocol && csds:
		return cause, []string{"use the port of the client status service", ifEnvoy}
	case code == connfail.WrongProtocol, failed.HTTP == http.StatusNotFound && !csds:
		return cause, []string{"use the port of the admin interface", ifOther}
	case failure.MayBeGRPCOverTLS():
		const ifMutual = "if it requires a client certificate, give a trusted one with --cert and --key"
		return "the server closed the connection without a reply: it may be a gRPC port", []string{ifOther, ifMutual}
	case code == connfail.NeedsTLS:
		return cause, []string{"begin the address with https://"}
	case code == connfail.NeedsPlaintext:
		return cause, []string{cmp.Or(c.TLSAdvice, "begin the address with http://")}
	}
	return cause, hints
}

// ConnectionError says why a server could not be asked, in one line with hints. What the server says is its own text.
// tlsAdvice is as in Server.
func ConnectionError(o xds.Options, tlsAdvice string, failed *xds.StreamError) error {
	cause, hints := ExplainConnection(o, tlsAdvice, failed)
	return explained(o.Dial.Target, failed, cause, hints)
}

// ExplainConnection is xds.ExplainClose for a caller that knows why the connection has TLS or lacks it.
func ExplainConnection(o xds.Options, tlsAdvice string, failed *xds.StreamError) (cause string, hints []string) {
	cause, hints = xds.ExplainClose(failed, o)
	failure := connfail.Failure{Text: failed.Text, HTTP: failed.HTTP, REST: o.Transport == xds.REST, Plaintext: o.Dial.Plaintext, TLSAdvice: tlsAdvice}
	if _, sameCause, advice := failure.Explain(); tlsAdvice != "" && advice != "" && sameCause == cause {
		hints = []string{advice}
	}
	return cause, append(hints, forwardHints(o.Dial, failure)...)
}

// Explain is ConnectionError for a server that may have answered before, which rules out its TLS settings as the cause.
func (s *Server) Explain(failed *xds.StreamError) error {
	if s.hasAnswered.Load() && failed.Code == codes.Unavailable {
		return explained(s.Dial.Target, failed, "the server answered, and then became unavailable", nil)
	}

	cause, hints := s.Advise(failed)
	if lacksPath(failed) || failed.HTTP == http.StatusBadRequest {
		hints = append(hints, s.AdminHints()...)
	}
	return explained(s.Dial.Target, failed, cause, hints)
}

// Advise is xds.ExplainClose with the hints about the node.
func (s *Server) Advise(failed *xds.StreamError) (cause string, hints []string) {
	cause, hints = s.explainClose(failed)
	nodeHint := s.withProxyCommand(delivery.RefusedNode)
	if i := slices.Index(hints, delivery.RefusedNode); i >= 0 {
		hints[i] = nodeHint
		return cause, hints
	}

	if s.HasDefaultNode && !s.hasAnswered.Load() && mayRefuseNode(failed, cause) {
		hints = append(hints, nodeHint)
	}
	return cause, hints
}

// explainClose is xds.ExplainClose with the hints that remain after the search.
func (s *Server) explainClose(failed *xds.StreamError) (cause string, hints []string) {
	o := s.Options
	if s.Open.Service {
		o.Service = xds.ServiceAuto
	}
	cause, hints = ExplainConnection(o, s.TLSAdvice, failed)
	hasName := len(s.givenNames()) > 0
	if hasName {
		hints = without(hints, []string{delivery.NameAssignments})
	}
	if s.Open.TransportVersion && s.Open.ResourceVersion {
		hints = without(hints, []string{delivery.OlderAPI})
	}
	if s.hasAnswered.Load() {
		return cause, hints
	}

	if s.IsFromBootstrap && len(hints) == 0 {
		hints = OverrideHints(o, failed, s.Names...)
	}

	mayNeedName := isUnimplemented(failed) || cause == "" && isTypeRefused(failed)
	if !hasName && mayNeedName && !slices.Contains(hints, delivery.NameAssignments) {
		hints = append(hints, delivery.NameAssignments)
	}
	if s.LacksAdminPages && lacksPath(failed) {
		hints = append(hints, "it has no /config_dump either; for an Envoy, use the port of the admin interface")
	}
	return cause, hints
}

// mayRefuseNode reports whether a failure is the server's own refusal, for which the cause leaves the node as an explanation.
func mayRefuseNode(failed *xds.StreamError, cause string) bool {
	isDenied := failed.Code == codes.PermissionDenied && connfail.HTTPStatus(failed.Text) == 0
	if isDenied || failed.Code == codes.OK {
		return true
	}
	if cause != "" {
		return false
	}

	if failed.HTTP != 0 {
		hasOtherCause := failed.HTTP == http.StatusUnauthorized || failed.HTTP == http.StatusTooManyRequests
		return failed.HTTP <= http.StatusInternalServerError && !hasOtherCause
	}
	return slices.Contains([]codes.Code{codes.Unknown, codes.InvalidArgument, codes.NotFound, codes.FailedPrecondition, codes.Aborted, codes.Internal}, failed.Code)
}

func (s *Server) withProxyCommand(advice string) string {
	if s.ProxyCommand == "" {
		return advice
	}
	return advice + ": " + s.ProxyCommand
}

// explained puts what a server says and what it means into one line.
func explained(target string, failed *xds.StreamError, cause string, hints []string) error {
	text := escape.Text(strings.Join(strings.Fields(failed.Error()), " "))
	if status := connfail.HTTPStatus(failed.Text); status != 0 { // gRPC quotes the whole error page
		text = cmp.Or(http.StatusText(status), text)
	}
	if strings.Contains(failed.Text, `malformed HTTP response "\x`) { // Go quotes the bytes of another protocol
		text = "malformed HTTP response"
	}
	if cause != "" {
		text = fmt.Sprintf("%s (%s)", cause, text)
	}
	return hint.With(fmt.Errorf("%s: %s", target, text), hints...)
}

// blameWebProxy returns the cause and the remedy in one line if a failure may be that of a web proxy, and otherwise "".
func (c *Client) blameWebProxy(text string, status int) string {
	failure := connfail.Failure{Text: text, HTTP: status, REST: c.Kind != diag.GRPC, Plaintext: c.Dial.Plaintext}
	cause, remedy := failure.ExplainWebProxy(c.Dial.Target)
	if cause == "" || c.Dial.Connect != nil {
		return ""
	}
	return cause + "; " + remedy
}

// pageError shortens an error to fit a table row. It leaves out the body of an error page, which could hold anything.
func (c *Client) pageError(ctx context.Context, page string, err error) error {
	page, _, _ = strings.Cut(page, "?")
	failed, ok := errors.AsType[*xds.StreamError](err)
	switch {
	case ctx.Err() != nil:
		return errors.New(cmp.Or(c.whyUnconnected(err), "no complete response to "+page))
	case !ok:
		return err
	}
	switch blame := c.blameWebProxy(failed.Text, failed.HTTP); {
	case blame != "" && failed.HTTP != 0:
		return fmt.Errorf("HTTP %d: %s", failed.HTTP, blame)
	case blame != "":
		return errors.New(blame)
	case failed.HTTP != 0:
		return fmt.Errorf("%s: HTTP %d %s", page, failed.HTTP, http.StatusText(failed.HTTP))
	case strings.Contains(failed.Text, "malformed HTTP"):
		return hint.Errorf("the reply is not HTTP/1; is this the admin port?")
	case len(c.forwardHints(failed)) > 0:
		return hint.Errorf("the connection was closed without a reply; the port may be forwarded to nothing")
	case failed.Text == "EOF":
		return errors.New("the connection was closed without a reply")
	default:
		return errors.New(failed.Text)
	}
}

// CSDSError words an error of reading a gRPC client under ctx for a table row.
func (c *Client) CSDSError(ctx context.Context, err error) error {
	if cause := c.whyUnconnected(err); ctx.Err() != nil && cause != "" {
		return errors.New(cause)
	}
	return err
}

// isRefusal reports whether err is an HTTP status from 400 to 499.
func isRefusal(err error) bool {
	failed, ok := errors.AsType[*xds.StreamError](err)
	return ok && failed.HTTP/100 == 4
}
