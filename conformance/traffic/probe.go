package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// localReply is the outcome of a redirect or a direct response.
const localReply = "local reply"

// routedScenario is a listener with its clusters, and the requests to send to it.
type routedScenario struct {
	name        string
	proxy       tree                // the typed_config of an HTTP connection manager or a TCP proxy
	listener    func(port int) tree // fields that replace those of a listener with just the proxy; may be nil
	clusters    []tree
	runtime     tree
	unreachable []string // addresses that refuse connections
	probes      []probe
}

// probe is one kind of request.
type probe struct {
	scheme             string // may be empty for plain text
	method, host, path string
	headers            []string // "name: value"
}

func (s *routedScenario) isTCP() bool { return s.proxy["@type"] == tcpProxyType }

// routedBootstrap gives the nth scenario a listener on 127.3.0.(n+1).
func routedBootstrap(scenarios []*routedScenario, port int) tree {
	var listeners, clusters []tree
	runtime := tree{}
	for i, s := range scenarios {
		listeners = append(listeners, tree{
			"name": s.name, "address": tree{"socket_address": tree{"address": fmt.Sprint("127.3.0.", i+1), "port_value": port}},
			"filter_chains": []tree{{"filters": []tree{{"name": "proxy", "typed_config": s.proxy}}}},
		})
		if s.listener != nil {
			maps.Copy(listeners[i], s.listener(port))
		}
		clusters = append(clusters, s.clusters...)
		maps.Copy(runtime, s.runtime)
	}
	return tree{
		"admin": tree{"address": loopback(0)}, "static_resources": tree{"listeners": listeners, "clusters": clusters},
		"layered_runtime": tree{"layers": []tree{{"name": "static", "static_layer": runtime}}},
	}
}

// runRouted sends the probes of all scenarios through Envoy, many scenarios to a process.
func runRouted(ctx context.Context, o options, scenarios []*routedScenario) (outcomes []outcome, err error) {
	scenarios = slices.DeleteFunc(scenarios, func(s *routedScenario) bool { return !strings.Contains(s.name, o.only) })
	for chunk := range slices.Chunk(scenarios, 25) {
		dir, err := filepath.Abs(filepath.Join(o.dir, chunk[0].name))
		if err != nil {
			return outcomes, err
		}
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return outcomes, err
		}
		port, err := closedPort()
		if err != nil {
			return outcomes, err
		}
		_, stop, err := startEnvoy(ctx, o.envoy, dir, routedBootstrap(chunk, port))
		if err != nil {
			return outcomes, err
		}
		// Scenarios share no cluster, so they can run at the same time.
		results, errs := make([][]outcome, len(chunk)), make([]error, len(chunk))
		var wg sync.WaitGroup
		for i, s := range chunk {
			wg.Go(func() {
				results[i], errs[i] = s.compare(ctx, o, "envoy", port, func(p probe, out *outcome) error {
					return p.send(fmt.Sprintf("127.3.0.%d:%d", i+1, port), s.isTCP(), out)
				})
			})
		}
		wg.Wait()
		log := stop()
		outcomes = append(outcomes, slices.Concat(results...)...)
		if err := errors.Join(errs...); err != nil {
			return outcomes, fmt.Errorf("%w\n%s", err, log)
		}
	}
	return outcomes, nil
}

// compare predicts each probe with the simulate command, and has send count where it really goes.
func (s *routedScenario) compare(ctx context.Context, o options, client string, port int, send func(probe, *outcome) error) ([]outcome, error) {
	file := filepath.Join(o.dir, s.name+".json")
	if err := writeJSON(file, routedBootstrap([]*routedScenario{s}, port)); err != nil {
		return nil, err
	}
	var outcomes []outcome
	for _, p := range s.probes {
		var whatIf []string
		for _, address := range s.unreachable {
			whatIf = append(whatIf, "--unreachable", "address="+address)
		}
		expected, err := p.predict(ctx, o, file, client, whatIf...)
		if err != nil {
			return outcomes, err
		}
		if !expected.Accepted() || expected.Untraced > 0 {
			return outcomes, fmt.Errorf("%s %q: no prediction: %s %q", s.name, p, expected.Message, expected.Notes.Format(nil))
		}
		out := outcome{scenario: &scenario{name: fmt.Sprintf("%s %q", s.name, p)}, expected: expected, counts: map[string]int{}, requests: o.requests / 20}
		if hasOneOutcome(expected) {
			out.requests = min(out.requests, 10)
		} else if s.isTCP() {
			out.requests /= 4 // each needs two new connections
		}
		if err := out.sample(func() error { return send(p, &out) }); err != nil {
			return outcomes, fmt.Errorf("%s %q: %w", s.name, p, err)
		}
		outcomes = append(outcomes, out)
	}
	return outcomes, nil
}

// predict asks the simulate command where the request goes.
func (p probe) predict(ctx context.Context, o options, file, client string, flags ...string) (*simulate.Result, error) {
	url := strings.TrimPrefix(p.scheme+"://", "://") + p.host + p.path
	args := append([]string{"simulate", file, "--client", client, "--envoy-version", fmt.Sprint("1.", o.minor), "--route", url, "--method", p.method}, flags...)
	for _, h := range p.headers {
		args = append(args, "--request-header", h)
	}
	var report struct{ Results []*simulate.Result }
	if err := runEdsctl(ctx, &report, args...); err != nil {
		return nil, err
	}
	return report.Results[0], nil
}

func hasOneOutcome(r *simulate.Result) bool {
	return r.Unavailable == 1 || r.Dropped == 1 || r.LocalReply == 1 || slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool { return e.Share == 1 })
}

// send repeats the request. A TCP proxy balances connections, so it gets a new one each time.
func (p probe) send(address string, tcp bool, out *outcome) error {
	lines := append([]string{p.method + " " + p.path + " HTTP/1.1", "host: " + p.host}, p.headers...)
	request := strings.Join(lines, "\r\n") + "\r\n\r\n"
	for sent := 0; sent < out.requests; {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err
		}
		if p.scheme == "https" {
			conn = tls.Client(conn, &tls.Config{ServerName: p.host, InsecureSkipVerify: true}) //nolint:gosec // the suite made the certificate
		}
		for r, closed, first := bufio.NewReader(conn), false, sent; err == nil && !closed && sent < out.requests; sent++ {
			err = conn.SetDeadline(time.Now().Add(time.Minute))
			if err != nil {
				break
			}
			var got string
			got, closed, err = exchange(conn, r, request)
			closed = closed || tcp || strings.Contains(request, "\nupgrade:")
			if err != nil && sent == first && !os.IsTimeout(err) {
				got, err = unavailable, nil // the proxy closed the connection
			}
			out.counts[got]++
		}
		_ = conn.Close()
		if err != nil {
			return err
		}
	}
	return nil
}

// exchange sends one request and returns the endpoint that answered, or what happened instead.
func exchange(w io.Writer, r *bufio.Reader, request string) (got string, closed bool, err error) {
	if _, err := io.WriteString(w, request); err != nil {
		return "", true, err
	}
	response, err := http.ReadResponse(r, nil)
	if err != nil {
		return "", true, err
	}
	body, err := io.ReadAll(response.Body)
	switch text, status := string(body), response.StatusCode; {
	case response.Header.Get("x-endpoint") != "":
		got = response.Header.Get("x-endpoint")
	case strings.Contains(text, "drop overload") || text == "fault filter abort" || text == "maintenance mode":
		got = dropped
	case status == http.StatusNotFound || status == http.StatusServiceUnavailable && (text == "" || text == unavailable):
		got = unavailable
	case status < http.StatusInternalServerError:
		got = localReply
	default:
		got = response.Status + " " + text
	}
	return got, response.Close, err
}
