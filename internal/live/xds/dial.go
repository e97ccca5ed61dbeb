package xds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"strings"
	"time"

	tlsv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/transport_sockets/tls/v3"
	"google.golang.org/grpc"
	grpcbackoff "google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"

	"github.com/edsctl/edsctl/internal/base/connfail"
	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	subs "github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/text/plaintext"
)

// Header is one header of every stream or poll. Its value may be a secret and is never printed.
type Header struct{ Name, Value string }

// Dial says how to reach a server. Its String hides all secrets.
type Dial struct {
	Target    string // "host:port", "unix:PATH", or a gRPC target with a scheme; REST: a URL
	Plaintext bool
	// Insecure skips the verification of the server's certificate.
	Insecure   bool
	CACert     string // file; empty: that of TLS, or else the system's
	Cert, Key  string // files of the client's certificate
	ServerName string // sent as SNI, and required in the certificate unless TLS pins names
	Authority  string // :authority header
	Headers    []Header
	TokenFile  string   // read for every stream: "authorization: Bearer <content>"
	Secrets    []string // further values that are hidden in what the server says, such as a proxy's password
	MaxMsgSize int      // bytes of one response; 0: 256 MiB
	UserAgent  string

	// Path is a prefix for the paths of HTTP requests, without a trailing slash. A query after it is sent with every poll.
	Path string
	// Connect, if set, makes the connections, and Target only names the server in messages.
	Connect func(context.Context) (net.Conn, error)
	// RawToken sends the content of TokenFile without the "Bearer " prefix.
	RawToken bool
	// TokenHeader, if set, is the header that carries the content of TokenFile instead of "authorization".
	TokenHeader string
	// TLS supplies the certificates that CACert, Cert and Key leave unset: inline, as files or as SDS files. If it pins
	// names, hashes or keys, the server must match. A validation setting that edsctl cannot check is an error without CACert.
	TLS *tlsv3.CommonTlsContext
	// Names, if set, take the place of the names that TLS pins, including those of an SDS file. DefaultNames apply only if
	// there are no others.
	Names, DefaultNames []string
	// Unchecked, if set, names such a setting that is not part of TLS, for example a misspelt one.
	Unchecked string

	ConnectTimeout time.Duration // of one attempt; 0: 10 s
	Keepalive      time.Duration // time without traffic after which the connection is probed; 0: 5 min, negative: never

	// ReadFile reads the files above; nil: os.ReadFile. Its errors do not name the file.
	ReadFile func(ctx context.Context, name string) ([]byte, error)

	// Contact, if set, records how far the requests have come.
	Contact *connfail.Contact
	// OnPoll, if set, is told how long each REST poll took. It may be called concurrently.
	OnPoll func(subs.Poll)

	secrets  *secrets  // what is hidden in the server's texts
	progress *progress // of the newest connection
}

// contact returns Contact, or a record that nobody reads.
func (d *Dial) contact() *connfail.Contact {
	if d.Contact == nil {
		return &connfail.Contact{}
	}
	return d.Contact
}

// read reads a text file; what is the noun in the error.
func (d *Dial) read(ctx context.Context, what, name string) ([]byte, error) {
	read := d.ReadFile
	if read == nil {
		read = func(_ context.Context, name string) ([]byte, error) {
			data, err := os.ReadFile(name)
			return data, fserror.Bare(err)
		}
	}
	data, err := read(ctx, name)
	if err != nil {
		return nil, fmt.Errorf("read %s: %s: %w", what, name, err)
	}
	return plaintext.UTF8(data), nil
}

// DefaultKeepalive is gRPC's own for xDS: servers close connections that are probed more often than they allow, which is
// every five minutes unless they say otherwise.
const DefaultKeepalive = 5 * time.Minute

const defaultMaxMsgSize = 256 << 20

func (d *Dial) maxMsgSize() int64 {
	if d.MaxMsgSize == 0 {
		return defaultMaxMsgSize
	}
	return int64(d.MaxMsgSize)
}

var errUserInfo = errors.New("a user or password is not accepted here: use -H or --bearer-token-file")

var (
	hostAndPort = lazy.Regexp(`^(\[.*\]|[^:]*)(:\d+)?$`)
	serverAfter = lazy.Regexp(`@([\w.-]+|\[[\w:.%]+\]):\d+([/?#]|$)`)
)

// HasUserInfo reports whether a URL has a user or password. A password may contain a character that ends the host for
// url.Parse, which then takes its start for the port. An "@" can also belong to a path or a query.
func HasUserInfo(s string) bool {
	scheme, rest, _ := strings.Cut(s, "://")
	isSocket := strings.HasPrefix(rest, "unix:/") || strings.HasPrefix(rest, "unix:@")
	if isSocket || !strings.Contains(rest, "@") {
		return false
	}

	host := rest[:strings.IndexAny(rest+"/", "/?#")]
	if strings.Contains(host, "@") || !hostAndPort().MatchString(host) {
		return true
	}

	before := rest[:strings.LastIndex(rest, "@")]
	_, query, _ := strings.Cut(before, "?")
	if !strings.Contains(host, ":") || strings.Contains(query, "=") {
		return false
	}
	isWebPath := strings.HasPrefix(scheme, "http") && !strings.HasSuffix(before, "/") // unlike /@user, or a name such as web@file
	return isWebPath || serverAfter().MatchString(rest)
}

// ParseServer splits a --server value into a target and what its scheme says about encryption: nil says nothing.
// http and https are for REST, but are understood by the other transports as well.
func ParseServer(s string) (target string, plaintext *bool, err error) {
	yes, no := true, false
	if path, ok := strings.CutPrefix(s, "unix:"); ok {
		if path == "" {
			return "", nil, errors.New("unix: needs a path")
		}
		return s, &yes, nil
	}
	if !strings.Contains(s, "://") {
		if strings.Contains(s, "@") {
			return "", nil, errUserInfo
		}
		if _, _, err := net.SplitHostPort(s); err != nil {
			return "", nil, fmt.Errorf("must be HOST:PORT, a URL or unix:PATH: %s", err.(*net.AddrError).Err)
		}
		return s, nil, nil
	}
	if HasUserInfo(s) {
		return "", nil, errUserInfo
	}
	u, err := url.Parse(s)
	if err != nil {
		return "", nil, fmt.Errorf("invalid URL: %w", errors.Unwrap(err))
	}
	host := u.Host
	switch u.Scheme {
	case "http", "grpc":
		plaintext = &yes
	case "https", "grpcs":
		plaintext = &no
	case "xds":
	case "dns", "passthrough", "ipv4", "ipv6":
		return s, nil, nil
	default:
		return "", nil, fmt.Errorf("unknown scheme %q: must be one of http, https, grpc, grpcs, xds, unix, dns", u.Scheme)
	}
	if host == "" {
		return "", nil, errors.New("the URL has no host")
	}
	if u.Port() == "" {
		port := map[string]string{"http": "80", "https": "443"}[u.Scheme]
		if port == "" {
			return "", nil, errors.New("the URL has no port")
		}
		host = net.JoinHostPort(u.Hostname(), port)
	}
	return host, plaintext, nil
}

const bearerPrefix = "Bearer "

// headers returns the headers of a new stream, with the token as it stands in its file now.
func (d *Dial) headers(ctx context.Context) (metadata.MD, error) {
	md := metadata.MD{}
	for _, h := range d.Headers {
		if !strings.EqualFold(h.Name, "host") { // see authority
			md.Append(h.Name, h.Value)
		}
	}
	if d.TokenFile != "" {
		token, err := d.read(ctx, "the bearer token", d.TokenFile)
		if err != nil {
			return nil, err
		}
		d.secrets.add(string(token))
		value := strings.TrimSpace(string(token))
		if !d.RawToken {
			value = bearerPrefix + value
		}
		md.Set(cmp.Or(d.TokenHeader, "authorization"), value)
	}
	return md, nil
}

// authority returns the host that requests name, or "" for that of the target.
func (d *Dial) authority() string {
	for _, h := range d.Headers {
		if strings.EqualFold(h.Name, "host") {
			return h.Value
		}
	}
	return d.Authority
}

// secureWebProxy returns the web proxy for http or https if that must itself be reached over TLS, or else nil.
func (d *Dial) secureWebProxy(scheme string) *url.URL {
	proxy := connfail.WebProxy(scheme, d.Target)
	if d.Connect != nil || proxy == nil || proxy.Scheme != "https" {
		return nil
	}
	return proxy
}

// connect makes the client connection. It does not wait for the network.
func (d *Dial) connect(ctx context.Context) (*grpc.ClientConn, error) {
	if proxy := d.secureWebProxy("https"); proxy != nil { // grpc-go would send its password unencrypted
		err := fmt.Errorf("gRPC cannot use the web proxy https://%s in HTTPS_PROXY, because it would connect to it without TLS", proxy.Host)
		return nil, hint.With(err, fmt.Sprintf("to connect directly, add %s to NO_PROXY", d.targetHost()))
	}

	creds, serverName := insecure.NewCredentials(), ""
	if !d.Plaintext {
		cfg, err := d.tlsConfig(ctx)
		if err != nil {
			return nil, err
		}
		if d.authority() != "" { // gRPC rejects a server name that differs from the authority
			serverName, cfg.ServerName = cmp.Or(cfg.ServerName, d.Authority, d.targetHost()), ""
		}
		creds = credentials.NewTLS(cfg)
	}
	timeout := d.ConnectTimeout
	if timeout == 0 {
		timeout = 10 * time.Second
	}
	// Without a backoff, a connection that outlives its streams would redial without a pause.
	retries := grpcbackoff.Config{BaseDelay: 50 * time.Millisecond, Multiplier: 2, MaxDelay: 2 * time.Second}
	d.progress = &progress{}
	opts := []grpc.DialOption{
		grpc.WithTransportCredentials(tracedCredentials{creds, d.progress, serverName}),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(int(d.maxMsgSize())), grpc.MaxCallSendMsgSize(64<<20)),
		grpc.WithUserAgent(d.UserAgent),
		grpc.WithStatsHandler(contactRecorder{d.contact()}),
		grpc.WithDisableServiceConfig(),
		grpc.WithConnectParams(grpc.ConnectParams{MinConnectTimeout: timeout, Backoff: retries}),
		grpc.WithInitialWindowSize(1 << 20), grpc.WithInitialConnWindowSize(1 << 20),
	}
	if authority := d.authority(); authority != "" {
		opts = append(opts, grpc.WithAuthority(authority))
	}
	if alive := d.Keepalive; alive >= 0 {
		if alive == 0 {
			alive = DefaultKeepalive
		}
		opts = append(opts, grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: alive, Timeout: 20 * time.Second}))
	}
	target := d.Target
	if d.Connect != nil {
		target = "passthrough:///localhost"
		opts = append(opts, grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return d.Connect(ctx) }))
	}
	conn, err := grpc.NewClient(target, opts...)
	if err != nil {
		return nil, fmt.Errorf("connect to %q: %w", d.Target, err)
	}
	return conn, nil
}

// withHeaders adds the headers of a new stream to a context.
func (d *Dial) withHeaders(ctx context.Context) (context.Context, error) {
	md, err := d.headers(ctx)
	if err != nil {
		return nil, err
	}
	return metadata.NewOutgoingContext(ctx, md), nil
}
