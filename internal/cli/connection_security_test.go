package cli

import (
	"bytes"
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/net/http2"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// wireToken has tildes, which keep HTTP/2 from compressing it.
const wireToken = "~~~~~~~~~~~~canary~~~~~~~~~~~~"

// wiretap is a server that answers no request, and records how they arrive.
type wiretap struct {
	sawTLS, sawPlaintext, sawToken atomic.Bool
}

func (w *wiretap) record(conn net.Conn) {
	defer func() { _ = conn.Close() }()
	var seen []byte
	hasGreeted := false
	for chunk := make([]byte, 4096); ; {
		n, err := conn.Read(chunk)
		if err != nil {
			return
		}
		if seen = append(seen, chunk[:n]...); seen[0] == 0x16 {
			w.sawTLS.Store(true)
			_, _ = io.WriteString(conn, "HTTP/1.1 400 Bad Request\r\n\r\n")
			return
		}

		w.sawPlaintext.Store(true)
		isHTTP2 := bytes.HasPrefix(seen, []byte("PRI"))
		switch {
		case bytes.Contains(seen, []byte(wireToken)):
			w.sawToken.Store(true)
			return
		case isHTTP2 && !hasGreeted:
			hasGreeted = http2.NewFramer(conn, nil).WriteSettings() == nil
		case !isHTTP2 && bytes.Contains(seen, []byte("\r\n\r\n")), bytes.Contains(seen, []byte("type.googleapis.com")):
			return
		}
	}
}

// securityCase is one way to ask for TLS or plaintext. ADDR stands for the server's address.
type securityCase struct {
	args, variable, userFile, bootstrap string
	want                                string
}

// run returns "exposed" if the token has arrived unencrypted, and otherwise "TLS", "plaintext", "refused" or "no connection".
func (c securityCase) run(t *testing.T, command string) (result, stderr string) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	var tap wiretap
	var serving sync.WaitGroup
	serving.Go(func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			serving.Go(func() {
				tap.record(conn)
				if strings.HasPrefix(command, "watch") && (tap.sawTLS.Load() || tap.sawPlaintext.Load()) { // it would retry for ever
					cancel()
				}
			})
		}
	})

	dir := t.TempDir()
	token := saveIn(t, dir, "token", wireToken)
	_, port, _ := net.SplitHostPort(listener.Addr().String())
	fill := strings.NewReplacer("ADDR", listener.Addr().String(), "PORT", port, "TOKEN", token).Replace
	args := strings.Fields(fill(command + " " + c.args))
	if c.bootstrap != "" {
		args = append(args, "--bootstrap", saveIn(t, dir, "bootstrap.yaml", fill(c.bootstrap)))
	}
	if !strings.Contains(c.bootstrap, "TOKEN") {
		args = append(args, "--bearer-token-file", token)
	}
	if err := os.Mkdir(filepath.Join(dir, "edsctl"), 0o700); err != nil {
		t.Fatal(err)
	}
	saveIn(t, filepath.Join(dir, "edsctl"), "config.yaml", "flags: {"+c.userFile+"}")

	var errs bytes.Buffer
	name, value, _ := strings.Cut(fill(c.variable), "=")
	variables := map[string]string{name: value}
	code := Main(ctx, console.Env{
		Stdin: strings.NewReader(""), Stdout: io.Discard, Stderr: &errs, Getenv: func(name string) string { return variables[name] },
		UserConfigDir: func() (string, error) { return dir, nil },
	}, args)
	_ = listener.Close()
	serving.Wait()

	switch {
	case tap.sawToken.Load():
		result = "exposed"
	case tap.sawTLS.Load():
		result = "TLS"
	case tap.sawPlaintext.Load():
		result = "plaintext"
	case code == exit.Usage:
		result = "refused"
	default:
		result = "no connection"
	}
	return result, errs.String()
}

// bootstrapWith returns a bootstrap whose control plane is at PORT, and has further fields in its cluster.
func bootstrapWith(fields string) string {
	return `node: {id: edsctl, cluster: edge}
dynamic_resources:
  cds_config: {ads: {}}
  ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}
static_resources:
  clusters:
  - name: xds
    load_assignment: {endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 127.0.0.1, port_value: PORT}}}}]}]}
    ` + fields
}

func TestWhatArrivesUnencrypted(t *testing.T) {
	t.Parallel()
	const (
		on, inFile = "EDSCTL_PLAINTEXT=true", "plaintext: true"
		restURL    = "://ADDR/v3/discovery:endpoints"
		socket     = `{name: s, typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.`
		tls        = socket + "tls.v3.UpstreamTlsContext}}"
		raw        = socket + "raw_buffer.v3.RawBuffer}}"
		wrapper    = "transport_socket: " + socket + "proxy_protocol.v3.ProxyProtocolUpstreamTransport, transport_socket: "
		jwt        = `xds_servers: [{server_uri: "ADDR", channel_creds: [{type: insecure}], call_creds: [{type: jwt_token_file, config: {jwt_token_file: 'TOKEN'}}]}]`
	)
	secure := bootstrapWith("transport_socket: " + tls)
	forwarded := strings.Replace(secure, "127.0.0.1", "xds.example", 1)
	file := saveIn(t, t.TempDir(), "web.yaml", "cluster_name: web\nendpoints: []")
	proxy := "admin://" + serveHandler(t, shopResources(socketListener).asAdmin(t))
	readers := []string{"fetch", "watch", "validate", "simulate", "diff " + file, "why"}
	ofServers := append([]string{"status " + proxy + " --against"}, readers...)
	transports := []string{"fetch --transport=delta", "fetch --transport=unary", "fetch --transport=rest"}

	for name, group := range map[string]struct {
		commands []string
		cases    []securityCase
	}{
		"proxies": {append([]string{"status"}, readers...), []securityCase{
			{args: "admin://ADDR", want: "exposed"},
			{args: "admin://ADDR", variable: "EDSCTL_PLAINTEXT=false", want: "exposed"},
			{args: "admin://ADDR --plaintext=false", variable: on, want: "TLS"},
			{args: "admin://ADDR --insecure", userFile: inFile, want: "TLS"},
			{args: "admin://ADDR --insecure --plaintext", want: "refused"},
			{args: "csds://ADDR", want: "exposed"},
			{args: "csds://ADDR --plaintext=false", want: "TLS"},
			{args: "http://ADDR --plaintext=false", want: "refused"},
			{args: "https://ADDR --plaintext", want: "TLS"},
			{args: "https://ADDR", variable: on, want: "TLS"},
		}},
		"REST URLs": {ofServers, []securityCase{
			{args: "http" + restURL, want: "exposed"},
			{args: "http" + restURL + " --plaintext=false", want: "refused"},
			{args: "https" + restURL, variable: on, want: "TLS"},
			{args: "https" + restURL, userFile: inFile, want: "TLS"},
		}},
		"control planes": {append(transports, ofServers...), []securityCase{
			{args: "xds://ADDR", want: "TLS"},
			{args: "xds://ADDR", variable: on, want: "exposed"},
			{args: "xds://ADDR", userFile: inFile, want: "exposed"},
			{args: "xds://ADDR --plaintext=false", variable: on, want: "TLS"},
			{args: "xds://ADDR --insecure", variable: on, want: "TLS"},
			{args: "xds://ADDR --plaintext", bootstrap: secure, want: "exposed"},
			{args: "xds://ADDR", variable: on, bootstrap: secure, want: "TLS"},
			{args: "xds://ADDR", variable: on, bootstrap: forwarded, want: "TLS"},
			{args: "ADDR", userFile: inFile, bootstrap: secure, want: "TLS"},
			{args: "xds://ADDR", bootstrap: jwt, want: "plaintext"},
		}},
		"bootstraps": {[]string{"fetch"}, []securityCase{
			{bootstrap: bootstrapWith(""), want: "exposed"},
			{bootstrap: secure, variable: "EDSCTL_SERVER=http://ADDR", want: "TLS"},
			{bootstrap: forwarded, variable: "EDSCTL_SERVER=http://ADDR", want: "TLS"},
			{bootstrap: bootstrapWith(wrapper + raw + "}}"), want: "exposed"},
			{bootstrap: bootstrapWith(wrapper + tls + "}}"), variable: on, want: "TLS"},
			{bootstrap: bootstrapWith("transport_socket: " + socket + "custom.v3.Cipher}}"), args: "--insecure", want: "TLS"},
			{bootstrap: bootstrapWith("transport_socket: " + socket + "custom.v3.Cipher}}"), variable: on, want: "no connection"},
			{bootstrap: bootstrapWith("transport_socket_matches: [{name: a, transport_socket: " + tls + "}]"), want: "TLS"},
			{bootstrap: bootstrapWith("transport_socket_matches: [{name: a, match: {mtls: true}, transport_socket: " + tls + "}]"), want: "exposed"},
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			for _, command := range group.commands {
				for i, c := range group.cases {
					if command == "why" && c.args == "ADDR" { // there it names a proxy
						continue
					}
					if got, stderr := c.run(t, command); got != c.want {
						t.Errorf("case %d, %s %s: got %q, want %q\n%s", i, command, c.args, got, c.want, stderr)
					}
				}
			}
		})
	}
}
