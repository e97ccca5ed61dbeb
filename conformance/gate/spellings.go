package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

//go:embed spelling.yaml
var spellingBootstrap string

// spelling is a line for each of some slots of the bootstrap.
type spelling map[string]string

// equivalence has two spellings that must mean the same, and a third that shows that the requests would reveal a difference.
type equivalence struct{ first, second, other spelling }

func equivalences() []equivalence {
	byDefault := func(slot, field, value, other string) equivalence {
		return equivalence{nil, spelling{slot: field + ": " + value}, spelling{slot: field + ": " + other}}
	}
	const (
		types  = `"@type": type.googleapis.com/envoy.extensions.`
		policy = `allow_origin_string_match: [{exact: "https://shop.example"}], allow_methods: GET, allow_credentials: true, max_age: "7"`
		script = `"function envoy_on_request(r) r:headers():add('x-script', '%s') end"`
		http2  = `typed_extension_protocol_options: {envoy.extensions.upstreams.http.v3.HttpProtocolOptions: {` + types +
			`upstreams.http.v3.HttpProtocolOptions, explicit_http_config: {%s_protocol_options: {}}}}`
	)
	cors := func(slot, key string) spelling {
		return spelling{slot: "typed_per_filter_config: {" + key + ": {" + types + "filters.http.cors.v3.CorsPolicy, " + policy + "}}"}
	}
	source := func(value string) spelling {
		return spelling{"lua": "default_source_code: {inline_string: " + fmt.Sprintf(script, value) + "}"}
	}
	return []equivalence{
		byDefault("header", "append", "true", "false"),
		byDefault("manager", "add_user_agent", "false", "true"),
		byDefault("manager", "generate_request_id", "true", "false"),
		byDefault("manager", "max_request_headers_kb", "60", "61"),
		byDefault("manager", "normalize_path", "false", "true"),
		byDefault("manager", "use_remote_address", "false", "true"),
		byDefault("listener", "bind_to_port", "true", "false"),
		byDefault("listener", "per_connection_buffer_limit_bytes", "1048576", "1200000"),
		byDefault("cluster", "per_connection_buffer_limit_bytes", "1048576", "1200000"),
		byDefault("outlier", "consecutive_5xx", "5", "4"),
		byDefault("outlier", "enforcing_consecutive_5xx", "100", "0"),
		byDefault("outlier", "max_ejection_percent", "10", "15"),
		byDefault("retry", "num_retries", "1", "2"),
		byDefault("action", "auto_host_rewrite", "false", "true"),
		{spelling{"header": "append: false"}, spelling{"header": "append_action: OVERWRITE_IF_EXISTS_OR_ADD"}, spelling{"header": "append_action: ADD_IF_ABSENT"}},
		{spelling{"host": "cors: {" + policy + "}"}, cors("host", "cors"), cors("host", "envoy.filters.http.cors")},
		{spelling{"action": "cors: {" + policy + "}"}, cors("route", "cors"), cors("route", "envoy.filters.http.cors")},
		{spelling{"lua": "inline_code: " + fmt.Sprintf(script, "a")}, source("a"), source("b")},
		{spelling{"cluster": "http2_protocol_options: {}"}, spelling{"cluster": fmt.Sprintf(http2, "http2")}, spelling{"cluster": fmt.Sprintf(http2, "http")}},
	}
}

const deadHosts = 20

func (s spelling) bootstrap(port int) string {
	dead := make([]string, deadHosts)
	for i := range dead {
		dead[i] = fmt.Sprintf("{endpoint: {address: {pipe: {path: missing-%d.sock}}}}", i)
	}
	pairs := []string{"PORT", strconv.Itoa(port), "DEAD", strings.Join(dead, ", ")}
	for slot, line := range s {
		pairs = append(pairs, "# "+slot+"\n", line+"\n")
	}
	return strings.NewReplacer(pairs...).Replace(spellingBootstrap)
}

// echo answers with what it received, and fails the requests for /fail.
func echo(w http.ResponseWriter, r *http.Request) {
	_, _ = io.Copy(io.Discard, r.Body) // the transcript shows a lost request
	if r.URL.Path == "/fail" {
		w.WriteHeader(http.StatusInternalServerError)
	}
	if r.Header.Get("X-Request-Id") != "" {
		r.Header.Set("X-Request-Id", "random")
	}
	r.Header.Del("X-Large")
	r.Header.Del("X-Envoy-Expected-Rq-Timeout-Ms")                // a retry has less time left
	_, _ = fmt.Fprint(w, r.Proto, r.Host, r.RequestURI, r.Header) // the transcript shows a lost response
}

func runSpellings(ctx context.Context, o options) error {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	server := &http.Server{ReadHeaderTimeout: patience, Handler: http.HandlerFunc(echo), Protocols: &http.Protocols{}}
	server.Protocols.SetHTTP1(true)
	server.Protocols.SetUnencryptedHTTP2(true)
	go func() { _ = server.Serve(l) }() // it ends with Close
	defer func() { _ = server.Close() }()
	rows := equivalences()
	errs := make([]error, len(rows))
	var group errgroup.Group
	group.SetLimit(o.workers)
	for i, row := range rows {
		group.Go(func() error {
			errs[i] = row.confirm(ctx, o, filepath.Join(o.dir, fmt.Sprintf("spelling-%02d", i)), l.Addr().(*net.TCPAddr).Port)
			return nil
		})
	}
	_ = group.Wait() // errs has the results
	failed := slices.DeleteFunc(errs, func(err error) bool { return err == nil })
	fmt.Printf("spellings: Envoy and the gate agree on %d of %d\n", len(rows)-len(failed), len(rows))
	return errors.Join(failed...)
}

// confirm checks that Envoy and the gate both take the second spelling, and not the other one, for the first.
func (e equivalence) confirm(ctx context.Context, o options, dir string, port int) error {
	var transcripts []string
	for i, s := range []spelling{e.first, e.second, e.other} {
		own := filepath.Join(dir, strconv.Itoa(i))
		if err := errors.Join(os.RemoveAll(own), writeFiles(own, map[string]string{"envoy.yaml": s.bootstrap(port)})); err != nil {
			return err
		}
		text, err := transcript(ctx, o.envoy, own)
		if err != nil {
			return err
		}
		transcripts = append(transcripts, text)
		gate, err := gateOn(ctx, o.edsctl, filepath.Join(dir, "0", "envoy.yaml"), filepath.Join(own, "envoy.yaml"), "--max-load", "2")
		if err != nil {
			return err
		}
		if same := i < 2; (text == transcripts[0]) != same || (gate.Verdict == "pass") != same {
			return fmt.Errorf("%s: %v gets %s, and Envoy does\n%s\nwhere it did\n%s", own, s, gate.Verdict, text, transcripts[0])
		}
	}
	return nil
}

// transcript describes what an Envoy does with requests that each depend on some of the settings.
func transcript(ctx context.Context, envoy, dir string) (string, error) {
	p, err := startProxy(ctx, envoy, dir)
	if err != nil {
		return "", err
	}
	defer p.Stop()
	var out strings.Builder
	send := func(method, path string, header http.Header) bool {
		response, body, err := get(ctx, p.client, method, "http://shop.example"+path, header) //nolint:bodyclose // get closes it
		if err != nil {
			return false
		}
		maps.DeleteFunc(response.Header, func(name string, _ []string) bool { return !strings.HasPrefix(name, "Access-Control-") })
		_, _ = fmt.Fprintln(&out, path, response.StatusCode, response.Header, body)
		return true
	}
	origin := []string{"https://shop.example"}
	if !send(http.MethodGet, "/a/../b", http.Header{"X-Added": {"client"}, "X-Forwarded-Proto": {"https"}, "Origin": origin}) {
		return "no connection", nil
	}
	send(http.MethodOptions, "/", http.Header{"Origin": origin, "Access-Control-Request-Method": {"GET"}})
	send(http.MethodGet, "/fail", nil)
	for _, bytes := range []int{59<<10 + 512, 60<<10 + 512} {
		send(http.MethodGet, "/", http.Header{"X-Large": {strings.Repeat("x", bytes)}})
	}
	for _, size := range []int{1_040_000, 1_150_000} {
		_, _ = fmt.Fprintln(&out, p.upload(ctx, "/buffered", size), p.page(ctx, "/stats?filter=web.upstream_flow_control_backed_up_total"))
	}
	for _, size := range []int{1_040_000, 1_150_000} {
		_, _ = fmt.Fprintln(&out, p.upload(ctx, "/limited", size))
	}
	for _, rounds := range []int{4, 1} { // of round robin over the dead hosts
		for range rounds * deadHosts {
			if _, _, err := get(ctx, p.client, http.MethodGet, "http://shop.example/dead", nil); err != nil { //nolint:bodyclose // get closes it
				return "", err
			}
		}
		p.Pause(time.Second) // the main thread ejects them
		out.WriteString(p.page(ctx, "/stats?filter=dead.outlier_detection.ejections_active|web.upstream_rq_retry$"))
	}
	return out.String(), nil
}

// upload reports whether a request with a body of some size succeeds. Envoy may close the connection before it is sent.
func (p *proxy) upload(ctx context.Context, path string, size int) bool {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://shop.example"+path, strings.NewReader(strings.Repeat("x", size)))
	if err != nil {
		return false
	}
	response, err := p.client.Do(request)
	return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
}
