package source

import (
	"bufio"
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

	"github.com/edsctl/edsctl/pkg/internal/engine/connfail"
	"github.com/edsctl/edsctl/pkg/xds"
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
	IsAdmin  bool
	LacksTLS bool // the server has answered in plaintext, or has answered a handshake with something else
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
		return askInPlaintext(ctx, d)
	}
	isAdmin, handshake, err := askOverTLS(ctx, d)
	switch {
	case handshake == spokeTLS:
		return Found{IsAdmin: isAdmin}, nil
	case handshake == neverBegun, handshake == unanswered && hasTLSSettings(d):
		return Found{}, err
	case hasTLSSettings(d):
		return Found{LacksTLS: true}, nil
	}
	anonymous := xds.Dial{Target: d.Target, Plaintext: true, Authority: d.Authority, Connect: d.Connect, Secrets: d.Secrets}
	found, err := askInPlaintext(ctx, anonymous)
	if handshake == spokeOther {
		return Found{IsAdmin: found.IsAdmin, LacksTLS: true}, nil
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
	if !IsLocal(d.Target) || d.Connect != nil {
		return false
	}

	conn, err := dialDirectly(ctx, d.Target)
	if err != nil {
		return false
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	return greetsWithHTTP2(conn, wait)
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

func askInPlaintext(ctx context.Context, d xds.Dial) (Found, error) {
	isAdmin, err := isAdminInterface(ctx, d)
	failed, ok := errors.AsType[*xds.StreamError](err)
	if !ok {
		return Found{IsAdmin: isAdmin, LacksTLS: err == nil}, nil
	}
	code, _, _ := connfail.Failure{Text: failed.Text, HTTP: failed.HTTP, REST: true, Plaintext: true}.Explain()
	switch {
	case failed.HTTP != 0: // HTTPS servers answer plaintext with 400
		return Found{LacksTLS: failed.HTTP != http.StatusBadRequest}, nil
	case code == connfail.WrongProtocol:
		return Found{LacksTLS: true}, nil
	}
	return Found{}, err
}

// isAdminInterface asks for a small page that only Envoy has. An admin interface may hide that one, so a server that seems to
// be filtering gets a request for the page that edsctl needs.
func isAdminInterface(ctx context.Context, d xds.Dial) (isAdmin bool, err error) {
	d.MaxMsgSize = maxProbeSize
	for _, path := range []string{"/server_info", "/config_dump?name_regex=%5E%24"} {
		var data []byte
		data, err = xds.GetAdmin(ctx, d, path)
		var page struct {
			Options json.RawMessage `json:"command_line_options"`
			Configs json.RawMessage `json:"configs"`
		}
		if json.Unmarshal(data, &page) == nil && len(page.Options)+len(page.Configs) > 0 {
			return true, nil
		}
		if failed, ok := errors.AsType[*xds.StreamError](err); ok && failed.HTTP != http.StatusForbidden {
			break
		}
	}
	return false, err
}
