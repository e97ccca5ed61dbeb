// Package connfail finds out why a connection failed, from the error texts of gRPC, net/http and crypto/tls.
package connfail

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"
)

// Code identifies the causes whose remedy depends on the command and its flags.
type Code int

// The codes.
const (
	Other            Code = iota
	WrongProtocol         // HTTP/1 instead of gRPC, or the reverse
	NeedsTLS              // the connection was plaintext
	NeedsPlaintext        // the connection used TLS
	NeedsCertificate      // a client certificate is missing or not trusted
	TimedOut              // at an unknown stage
	Refused               // nothing listens at the address
)

// The parts of error texts that show how far a connection got. The first three are those of gRPC.
const (
	InDial      = "error while dialing"
	InHandshake = "authentication handshake failed"
	InPreface   = "error reading server preface"
	NoAnswer    = "no answer in time"
)

// The parts of error texts about a certificate that no --servername can match.
const (
	OnlyCommonName = "certificate has only a common name"
	NoHostName     = "certificate names no host"
	NotPinned      = "certificate matches no pin"
)

// ifSlow follows the advice for a silent server, whose TLS settings may well be right.
const ifSlow = "; if it is slow, raise --timeout and --connect-timeout"

// HTTPStatus returns the HTTP status other than 200 that gRPC has got in place of a gRPC response, or 0.
func HTTPStatus(text string) (status int) {
	_, rest, _ := strings.Cut(text, "unexpected HTTP status code received from server: ")
	if _, err := fmt.Sscanf(rest, "%d", &status); err != nil || status == http.StatusOK {
		return 0
	}
	return status
}

// LacksPath reports whether an HTTP status says that the server has nothing at the path of a request.
func LacksPath(status int) bool {
	return status == http.StatusNotFound || status == http.StatusMethodNotAllowed || status == http.StatusNotImplemented
}

// Failure is an error and the kind of connection on which it occurred.
type Failure struct {
	Text        string
	HTTP        int // the status of the reply, if there was one
	REST        bool
	Plaintext   bool
	HasTLSFlags bool
	// TLSAdvice, if set, says how to switch between TLS and plaintext, in place of the usual advice.
	TLSAdvice string
}

// UsePlaintext says how to turn TLS off. --plaintext cannot stand beside TLS flags.
func (f Failure) UsePlaintext() string {
	if f.TLSAdvice != "" {
		return f.TLSAdvice
	}
	if f.HasTLSFlags {
		return "replace the TLS flags with --plaintext"
	}
	return "add --plaintext"
}

func (f Failure) has(parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(f.Text, part) })
}

// isSilent reports a timeout. The second text is how gRPC ends an attempt that takes too long.
func (f Failure) isSilent() bool {
	return f.has(NoAnswer, "use of closed network connection", "context deadline exceeded", "i/o timeout", "TLS handshake timeout")
}

// isClosed reports that the server ended the connection without a reply.
func (f Failure) isClosed() bool {
	reset := f.has("connection reset", "broken pipe", "forcibly closed by the remote host", "Connection reset")
	// net/http describes a reply differently if it arrives before the request has been written.
	isClosedPoll := f.REST && (f.Text == "EOF" || f.has("server closed idle connection"))
	return reset || isClosedPoll || f.has(InPreface, InHandshake+": EOF")
}

// IsClosedAtOnce reports whether the server has accepted the connection, and closed it without a reply in any protocol.
func (f Failure) IsClosedAtOnce() bool {
	hasReply := f.HTTP != 0 || f.isPlainHTTP() || f.has("tls: ")
	return f.isClosed() && !f.isSilent() && !hasReply
}

// IsUnreachable reports whether the address could not be resolved, or no connection to it was made.
func (f Failure) IsUnreachable() bool {
	return f.HTTP == 0 && f.has(InDial, "Error while dialing", "dial tcp", "dial unix", "name resolver error", "produced zero addresses", "dns: ")
}

// IsNodeInUse reports whether Kuma has refused a stream because another one has its node id.
func (f Failure) IsNodeInUse() bool {
	return f.has("already an active stream from this node")
}

// isPlainHTTP reports that a gRPC client has met another kind of HTTP server.
func (f Failure) isPlainHTTP() bool {
	return f.HTTP == 0 && !f.REST && f.has("looked like an HTTP/1.1 header", "malformed HTTP response", "unexpected HTTP status code",
		"unexpected content-type", "frame too large", "missing selected ALPN property", "no application protocol")
}

// MayBeREST reports whether the failure of a gRPC stream is one that a REST server would cause.
func (f Failure) MayBeREST() bool {
	if f.isPlainHTTP() {
		return true
	}
	return f.isClosed() && !f.isSilent() && !f.has(InHandshake, "tls: ")
}

// MayBeGRPCOverTLS reports whether the failure of an HTTPS request is one that a gRPC server would cause.
func (f Failure) MayBeGRPCOverTLS() bool {
	if !f.REST || f.Plaintext || f.HTTP != 0 {
		return false
	}
	return f.isClosed() || f.has("no application protocol")
}

// Explain returns the cause, or "" if it is unknown, and the remedy for a connection to a management server.
func (f Failure) Explain() (code Code, cause, hint string) {
	has := f.has
	silent := f.isSilent()
	// Windows has its own words for these errors, and so has Wine.
	refused := has("connection refused", "actively refused it", "Connection refused")
	closed := f.isClosed()
	unsolicited := has("readLoopPeekFailLocked") && !closed && !has("tls: ")
	isMalformed := unsolicited || has("malformed HTTP response")

	useTLS := "remove --plaintext"
	if f.REST {
		useTLS += ", and write https:// instead of http://"
	}
	useTLS = cmp.Or(f.TLSAdvice, useTLS)
	const giveCertificate = "give it with --cert and --key"

	switch status := HTTPStatus(f.Text); {
	case LacksPath(status):
		return WrongProtocol, answersWithStatus(status), checkRoute
	case status != 0:
		return Other, answersWithStatus(status), statusHint(status)
	case f.isPlainHTTP():
		return WrongProtocol, "the server speaks HTTP/1, not gRPC", "use --transport rest, or the server's gRPC port"
	case has(`malformed HTTP response "\x15\x03`, "Client sent an HTTP request to an HTTPS server"): // an alert of TLS, or Go's words for it
		return NeedsTLS, "the server requires TLS", useTLS
	case f.REST && f.HTTP == 0 && isMalformed:
		return WrongProtocol, "the server does not speak HTTP/1: it may be a gRPC port", "remove --transport rest"
	case has("first record does not look like a TLS handshake"):
		return NeedsPlaintext, "the server does not speak TLS", f.UsePlaintext()
	case has("certificate has expired", "is not yet valid"):
		return Other, "the server's certificate has expired or is not yet valid", "--insecure skips the verification"
	case has(NotPinned):
		return Other, "the server's certificate is not one that the bootstrap pins", "if this is the right server, update verify_certificate_hash or verify_certificate_spki"
	case has(OnlyCommonName):
		return Other, "the server's certificate has no subject alternative name", "reissue it with one, or skip the verification with --insecure"
	case has(NoHostName):
		return Other, "the server's certificate is for another name", "if this is the right server, pass a --bootstrap that pins its name, or skip the verification with --insecure"
	case has("x509: certificate is valid for", "doesn't contain any IP SANs", "certificate is not valid for any names"):
		return Other, "the server's certificate is for another name", "give the name with --servername"
	case has("signed by unknown authority"):
		return Other, "the server's certificate is signed by an unknown authority", "give the authority's certificate with --cacert"
	case has("certificate required", "bad certificate", "unknown certificate", "expired certificate"):
		return NeedsCertificate, "the server requires a trusted client certificate", giveCertificate
	case silent && has(InHandshake, "TLS handshake timeout"):
		return NeedsPlaintext, "the server accepts connections but does not respond to the TLS handshake", "if it has no TLS, " + f.UsePlaintext() + ifSlow
	case silent && has(InPreface) && f.Plaintext:
		return NeedsTLS, "the server accepts connections but does not respond to HTTP/2", "if it has TLS, " + useTLS + ifSlow
	case silent && has(InPreface):
		return Other, "the server accepts connections but does not respond to HTTP/2: it may not be a gRPC port", ""
	case silent && has(InDial, "Error while dialing", "dial tcp"):
		return Other, "the connection timed out: check the address and any firewall", ""
	case silent:
		return TimedOut, "", ""
	case refused || has("no such file or directory"): // a forwarded port is refused after the connection is made
		return Refused, "nothing is listening at that address", ""
	case closed && f.Plaintext:
		return NeedsTLS, "the server closed the connection immediately: it may require TLS", useTLS
	case closed && has(InHandshake):
		return NeedsCertificate, "the server closed the connection during the TLS handshake", "if it has no TLS, " + f.UsePlaintext() + "; if it requires a client certificate, " + giveCertificate
	case closed:
		return NeedsCertificate, "the server closed the connection immediately: it may require a client certificate", giveCertificate
	case has("no such host", "produced zero addresses"):
		return Other, "the host name cannot be resolved", ""
	}
	return Other, "", ""
}

const checkRoute = "check that this port serves gRPC; if a proxy routes by host name, give that name with --authority"

func answersWithStatus(status int) string {
	return fmt.Sprintf("the server, or a proxy in front of it, answers gRPC with HTTP status %d", status)
}

func statusHint(status int) string {
	switch {
	case status == http.StatusUnauthorized, status == http.StatusForbidden:
		return "give valid credentials with --bearer-token-file or -H 'name: value'"
	case status == http.StatusTooManyRequests:
		return "try again later"
	case status >= http.StatusInternalServerError:
		return "check that the server behind the proxy is running"
	}
	return checkRoute
}
