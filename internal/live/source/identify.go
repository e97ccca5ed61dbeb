package source

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptrace"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/net/http2"
	"google.golang.org/grpc/codes"

	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/live/xds"
)

const (
	// greetingWait is how long a local server may take to begin HTTP/2 unasked.
	greetingWait = 100 * time.Millisecond
	// A server without TLS may never react to a handshake. These limit the wait for a local and for a remote one.
	localHandshakeWait  = time.Second
	remoteHandshakeWait = 5 * time.Second
	// maxProbeSize limits the pages that a probe reads.
	maxProbeSize = 16 << 20
)

// Found is what answers at an address. Whatever is not an Envoy's admin interface is taken for a control plane, whose transport
// Server finds.
type Found struct {
	IsAdmin   bool
	LacksTLS  bool // the server has answered in plaintext, or has answered a handshake with something else
	IsUnknown bool // the probe got no answer, and so rules nothing out
}

// Identify finds out what is at an address. It opens no xDS stream, and sends d's headers and token only over TLS, unless d asks
// for plaintext. If d has TLS settings, it sends no request in plaintext at all. The error is an *xds.StreamError if there was
// no sign of a server.
func Identify(ctx context.Context, d xds.Dial) (Found, error) {
	limit := cmp.Or(d.ConnectTimeout, 10*time.Second)
	if deadline, ok := ctx.Deadline(); ok {
		limit = min(limit, time.Until(deadline)/2) // the rest is for the request
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	if isPlainHTTP2(ctx, d, greetingWait) {
		return Found{LacksTLS: true}, nil
	}
	if d.Plaintext {
		return askInPlaintext(ctx, d, neverBegun)
	}
	isAdmin, handshake, err := askOverTLS(ctx, d)
	switch {
	case handshake == spokeTLS:
		return Found{IsAdmin: isAdmin, IsUnknown: ctx.Err() != nil}, nil
	case handshake == neverBegun, handshake == unanswered && hasTLSSettings(d):
		return Found{}, err
	case hasTLSSettings(d):
		return Found{LacksTLS: true}, nil
	}
	anonymous := xds.Dial{Target: d.Target, Plaintext: true, Authority: d.Authority, Connect: d.Connect, Secrets: d.Secrets}
	found, err := askInPlaintext(ctx, anonymous, handshake)
	if handshake == spokeOther {
		return Found{IsAdmin: found.IsAdmin, LacksTLS: true, IsUnknown: err != nil}, nil
	}
	if err != nil && ctx.Err() != nil { // it is silent either way
		return found, &xds.StreamError{Code: codes.DeadlineExceeded, Text: connfail.InHandshake + ": " + connfail.NoAnswer}
	}
	return found, err
}

// IsLocal reports whether a target is a loopback address or a Unix socket. No name but localhost is resolved for that.
func IsLocal(target string) bool { return strings.HasPrefix(target, "unix:") || isLoopback(target) }

func isLoopback(address string) bool {
	host, _, err := net.SplitHostPort(address)
	ip, _ := netip.ParseAddr(host)
	return err == nil && (strings.EqualFold(host, "localhost") || ip.IsLoopback())
}

// hasTLSSettings reports whether d says how to use TLS, and so asks for it.
func hasTLSSettings(d xds.Dial) bool {
	return d.Insecure || d.CACert != "" || d.Cert != "" || d.ServerName != ""
}

// isPlainHTTP2 reports whether a server sends its HTTP/2 settings before the client has said anything, as gRPC servers
// without TLS do. That spares them a request in another protocol, which they log, and answer with a reset that can end a
// forwarded port. It is false for a server on another machine.
func isPlainHTTP2(ctx context.Context, d xds.Dial, wait time.Duration) bool {
	return IsLocal(d.Target) && sendsHTTP2Settings(ctx, d, nil, wait)
}

// acceptsHTTP2 reports whether a server answers the preface of HTTP/2. It is false for one behind a web proxy, which must not be
// contacted directly.
func acceptsHTTP2(ctx context.Context, d xds.Dial) bool {
	preface := bytes.NewBufferString(http2.ClientPreface)
	_ = http2.NewFramer(preface, nil).WriteSettings() // a buffer cannot fail
	return !hasWebProxy(d.Target) && sendsHTTP2Settings(ctx, d, preface.Bytes(), remoteHandshakeWait)
}

// sendsHTTP2Settings opens a direct connection without TLS, and reports whether the server begins HTTP/2 after the opening.
func sendsHTTP2Settings(ctx context.Context, d xds.Dial, opening []byte, wait time.Duration) bool {
	if d.Connect != nil {
		return false
	}

	conn, err := dialDirectly(ctx, d.Target)
	if err != nil {
		return false
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()

	_, err = conn.Write(opening)
	return err == nil && greetsWithHTTP2(conn, wait)
}

func greetsWithHTTP2(conn net.Conn, wait time.Duration) bool {
	if conn.SetReadDeadline(time.Now().Add(wait)) != nil {
		return false
	}
	header, err := http2.ReadFrameHeader(bufio.NewReader(conn))
	return err == nil && header.Type == http2.FrameSettings && header.StreamID == 0
}

// handshakeResult is how a server reacted to a TLS handshake.
type handshakeResult int

const (
	neverBegun handshakeResult = iota // there was no connection
	unanswered                        // it was closed, or stayed silent
	spokeOther
	spokeTLS // even if a certificate was refused
)

func askOverTLS(ctx context.Context, d xds.Dial) (isAdmin bool, _ handshakeResult, _ error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	wait := remoteHandshakeWait
	if IsLocal(d.Target) {
		wait = localHandshakeWait
	}
	var result atomic.Int32
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		TLSHandshakeStart: func() {
			isFirst := result.CompareAndSwap(int32(neverBegun), int32(unanswered))
			if isFirst && !hasTLSSettings(d) { // with them, there is nothing else to try
				time.AfterFunc(wait, func() {
					if handshakeResult(result.Load()) == unanswered {
						cancel()
					}
				})
			}
		},
		TLSHandshakeDone: func(_ tls.ConnectionState, err error) {
			result.CompareAndSwap(int32(unanswered), int32(judgeHandshake(err)))
		},
	})
	isAdmin, err := isAdminInterface(ctx, d)
	return isAdmin, handshakeResult(result.Load()), err
}

func judgeHandshake(err error) handshakeResult {
	failed, isNetwork := errors.AsType[*net.OpError](err)
	switch {
	case errors.As(err, new(tls.RecordHeaderError)):
		return spokeOther
	case isNetwork && (failed.Op == "read" || failed.Op == "write"), // crypto/tls wraps alerts in the same type
		errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return unanswered
	}
	return spokeTLS
}

func askInPlaintext(ctx context.Context, d xds.Dial, handshake handshakeResult) (Found, error) {
	isAdmin, err := isAdminInterface(ctx, d)
	failed, ok := errors.AsType[*xds.StreamError](err)
	if !ok {
		return Found{IsAdmin: isAdmin, LacksTLS: err == nil}, nil
	}

	failure := connfail.Failure{Text: failed.Text, HTTP: failed.HTTP, REST: true, Plaintext: true}
	switch code, _, _ := failure.Explain(); {
	case failed.HTTP != 0: // HTTPS servers answer plaintext with 400
		return Found{LacksTLS: failed.HTTP != http.StatusBadRequest}, nil
	case code == connfail.WrongProtocol:
		return Found{LacksTLS: true}, nil
	case failure.IsClosedAtOnce() && acceptsHTTP2(ctx, d):
		isAdmin, _ = isAdminInterface(ctx, d) // an Envoy accepts HTTP/2 too, and may just have come up behind a forwarded port
		return Found{IsAdmin: isAdmin, LacksTLS: isAdmin || handshake != neverBegun}, nil
	}
	return Found{}, err
}

// isAdminInterface asks for a small page that only Envoy has. An admin interface may hide that one, so a server that seems to
// be filtering gets a request for the page that edsctl needs. The error is the first, which shows how the server speaks.
func isAdminInterface(ctx context.Context, d xds.Dial) (isAdmin bool, first error) {
	d.MaxMsgSize = maxProbeSize
	get, done := d.OpenAdmin()
	defer done()

	for _, path := range []string{"/server_info", "/config_dump?name_regex=%5E%24"} {
		data, err := get(ctx, path)
		var page struct {
			Options json.RawMessage `json:"command_line_options"`
			Configs json.RawMessage `json:"configs"`
		}
		if json.Unmarshal(data, &page) == nil && len(page.Options)+len(page.Configs) > 0 {
			return true, nil
		}

		first = cmp.Or(first, err)
		failed, ok := errors.AsType[*xds.StreamError](err)
		if ok && failed.HTTP != http.StatusForbidden && failed.HTTP != http.StatusNotFound {
			break
		}
	}
	return false, first
}
