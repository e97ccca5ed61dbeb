package xds

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strings"
	"time"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/encoding/protojson"

	"github.com/edsctl/edsctl/internal/base/connfail"
	subs "github.com/edsctl/edsctl/internal/model/subscription"
)

// watchREST polls over HTTP as Envoy's HttpSubscriptionImpl does: the request as JSON with the names of the proto
// fields, 304 when nothing changed.
func watchREST(ctx context.Context, o Options, names []string, fn func(*Event) error) error {
	client, base, err := o.Dial.httpClient(ctx)
	if err != nil {
		return err
	}
	defer client.CloseIdleConnections()
	p := newPoller(o, names, fn)
	p.edsPath, p.cdsPath = o.restURL(base, p.eds.typeURL), o.restURL(base, p.cds.typeURL)
	readers := map[string]restReader{p.edsPath: newRESTReader(o, p.eds.typeURL, p.follow), p.cdsPath: newRESTReader(o, p.cds.typeURL, p.follow)}
	p.ask = func(ctx context.Context, url string, req *discoveryv3.DiscoveryRequest) (*response, error) {
		answer, err := o.Dial.post(ctx, client, url, req, readers[url])
		if answer == nil {
			return nil, err
		}
		return answer.response(req.GetTypeUrl()), nil
	}
	return p.run(ctx)
}

// restURL returns the URL at which a type is polled.
func (o Options) restURL(base, typeURL string) string {
	return base + "/" + namesOf(o.TransportVersion).rest + "/discovery:" + strings.ToLower(pluralOf(typeURL))
}

// httpClient returns a client for the target, and the prefix of its URLs.
func (d *Dial) httpClient(ctx context.Context) (*http.Client, string, error) {
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, ForceAttemptHTTP2: false, TLSNextProto: map[string]func(string, *tls.Conn) http.RoundTripper{}}
	transport.OnProxyConnectResponse = func(_ context.Context, _ *url.URL, _ *http.Request, resp *http.Response) error {
		if resp.StatusCode != http.StatusOK { // net/http would report only the status text, as if it were the target's
			return fmt.Errorf("%s: %s", connfail.TunnelRefused, resp.Status)
		}
		return nil
	}
	transport.DialContext = dialByDeadline
	base := "http://" + d.Target[strings.LastIndexByte(d.Target, '/')+1:] // in dns:///HOST:PORT, "dns" is no host
	if d.Connect != nil {
		base, transport.Proxy = "http://localhost", nil
		transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) { return d.Connect(ctx) }
	} else if path, ok := strings.CutPrefix(d.Target, "unix:"); ok {
		base = "http://localhost"
		transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return (&net.Dialer{}).DialContext(ctx, "unix", strings.TrimPrefix(path, "//"))
		}
	}
	transport.DialContext = requestFirst(transport.DialContext)
	if !d.Plaintext {
		cfg, err := d.tlsConfig(ctx)
		if err != nil {
			return nil, "", err
		}
		transport.TLSClientConfig = cfg
		if d.secureWebProxy("https") != nil { // it has its own name, and must not get the client certificate
			ofProxy := &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: cfg.RootCAs, InsecureSkipVerify: d.Insecure} //nolint:gosec // requested with --insecure
			transport.DialTLSContext = (&tls.Dialer{Config: ofProxy}).DialContext
		}
		base = "https" + strings.TrimPrefix(base, "http")
	}
	client := &http.Client{Transport: transport, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	prefix, _, _ := strings.Cut(d.Path, "?")
	return client, base + prefix, nil
}

// query returns the query of a poll. It is kept out of the URLs that events and errors show.
func (d *Dial) query() string {
	_, query, _ := strings.Cut(d.Path, "?")
	return strings.ReplaceAll(query, " ", "%20")
}

// requestJSON is the body of a poll: compact, since protojson's spaces vary from build to build.
func requestJSON(req *discoveryv3.DiscoveryRequest) ([]byte, error) {
	data, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(req)
	if err != nil {
		return nil, fmt.Errorf("write the request as JSON: %w", err)
	}
	var out bytes.Buffer
	if err := json.Compact(&out, data); err != nil {
		return nil, fmt.Errorf("write the request as JSON: %w", err)
	}
	return out.Bytes(), nil
}

// addHeaders adds what every request of this control plane carries.
func (d *Dial) addHeaders(ctx context.Context, h http.Header) error {
	md, err := d.headers(ctx)
	if err != nil {
		return err
	}
	for name, values := range md {
		for _, v := range values {
			h.Add(name, v)
		}
	}
	return nil
}

// post makes one poll. It returns nil without an error when nothing changed.
func (d *Dial) post(ctx context.Context, client *http.Client, url string, req *discoveryv3.DiscoveryRequest, reader restReader) (*body, error) {
	asked, err := requestJSON(req)
	if err != nil {
		return nil, err
	}
	var at progress
	hr, err := http.NewRequestWithContext(at.traced(withDialDeadline(ctx), d.contact()), http.MethodPost, url, bytes.NewReader(asked))
	if err != nil {
		return nil, fmt.Errorf("request %q: %w", url, err)
	}
	if err := d.addHeaders(ctx, hr.Header); err != nil {
		return nil, err
	}
	hr.Header.Set("Content-Type", "application/json")
	hr.Header.Set("User-Agent", d.UserAgent)
	hr.Host = cmp.Or(d.authority(), hr.Host)
	hr.URL.RawQuery = d.query()
	start := time.Now()
	trace := func() {
		if d.OnPoll != nil {
			d.OnPoll(subs.Poll{TypeURL: req.GetTypeUrl(), Names: req.GetResourceNames(), Took: time.Since(start)})
		}
	}
	resp, err := client.Do(hr)
	if err != nil {
		if failed := at.unready(url); failed != nil && errors.Is(err, context.DeadlineExceeded) {
			return nil, failed
		}
		if errors.Is(err, context.DeadlineExceeded) {
			trace()
		}
		return nil, httpError(url, err)
	}
	defer resp.Body.Close()
	limit := d.maxMsgSize()
	data, err := io.ReadAll(io.LimitReader(resp.Body, limit+1))
	switch {
	case err != nil:
		return nil, httpError(url, err)
	case int64(len(data)) > limit:
		return nil, &StreamError{Method: url, Code: codes.ResourceExhausted, Text: fmt.Sprintf("the response is larger than %d bytes", limit)}
	case resp.StatusCode == http.StatusNotModified:
		return nil, nil
	case resp.StatusCode != http.StatusOK:
		return nil, &StreamError{Method: url, Code: codes.Unknown, HTTP: resp.StatusCode, Text: d.statusText(resp, data)}
	}
	trace()
	return d.secrets.parseBody(url, data, reader)
}

// statusText is what a server says beside an HTTP status, in one short line.
func (d *Dial) statusText(resp *http.Response, body []byte) string {
	if loc := resp.Header.Get("Location"); loc != "" && resp.StatusCode/100 == 3 {
		return fmt.Sprintf("it redirects to %q, which is not followed", loc)
	}
	text := strings.Join(strings.Fields(d.secrets.hide(string(body))), " ") // before it is cut off, maybe in a secret
	if text == "" {
		return http.StatusText(resp.StatusCode)
	}
	if len(text) > 200 {
		text = strings.ToValidUTF8(text[:200], "") + "..."
	}
	return text
}

// httpError takes the URL out of net/http's errors: they repeat it.
func httpError(target string, err error) error {
	code := codes.Unavailable
	if errors.Is(err, context.DeadlineExceeded) {
		code = codes.DeadlineExceeded
	}
	text := err.Error()
	if inner := errors.Unwrap(err); inner != nil {
		text = inner.Error()
	}
	return &StreamError{Method: target, Code: code, Text: text}
}
