package main

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

//go:embed update.yaml
var updateBootstrap string

const (
	slowStartWindow = time.Second
	countedRequests = 600
	earlyRequests   = 80
)

// fleet has a server for each host of an update. They share a port, as the hosts of a service do.
type fleet struct {
	network string // the first three bytes of the addresses
	port    int
	servers map[int]*http.Server
	ready   chan struct{} // until it is closed, new hosts do not answer health checks
}

func (f *fleet) address(id int) string { return fmt.Sprint(f.network, ".", id) }

// startFleet serves every host that is alive before or after an update. The caller must call stop.
func startFleet(u *update, index int) (*fleet, error) {
	f := &fleet{network: fmt.Sprintf("127.%d.%d", 64+index/256, index%256), servers: map[int]*http.Server{}, ready: make(chan struct{})}
	for _, h := range slices.Concat(u.before, u.after) {
		former := slices.IndexFunc(u.before, func(was host) bool { return was.id == h.id })
		if f.servers[h.id] != nil || former >= 0 && u.before[former].health == "UNHEALTHY" {
			continue
		}
		l, err := net.Listen("tcp", net.JoinHostPort(f.address(h.id), strconv.Itoa(f.port)))
		if err != nil {
			f.stop(func(int) bool { return false })
			return nil, err
		}
		f.port = l.Addr().(*net.TCPAddr).Port
		server := &http.Server{ReadHeaderTimeout: patience, Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if former < 0 && r.URL.Path == "/health" {
				select {
				case <-f.ready:
				case <-r.Context().Done():
				}
			}
			_, _ = fmt.Fprint(w, h.id) // the client counts a lost response
		})}
		f.servers[h.id] = server
		go func() { _ = server.Serve(l) }() // it ends with stop
	}
	return f, nil
}

// stop closes the servers, except for those that stay.
func (f *fleet) stop(stays func(id int) bool) {
	for id, server := range f.servers {
		if !stays(id) {
			_ = server.Close() // there is nothing to do about it
		}
	}
}

// counts are the responses by the id of their host. Failures have the id 0.
type counts map[int]int

// pushed is what happened to the requests before an update, while the new hosts were unchecked, and in the end.
type pushed struct{ before, early, after counts }

// writeVersions writes the folders old and new for edsctl, and run for Envoy.
func writeVersions(dir string, u *update, f *fleet) error {
	before, oldErr := assignment(u.before, 0, f.address, f.port)
	after, err := assignment(u.after, u.drop, f.address, f.port)
	bootstrap := strings.Replace(updateBootstrap, "SETTINGS", u.clusterSettings(), 1)
	return errors.Join(oldErr, err, os.RemoveAll(dir),
		writeFiles(filepath.Join(dir, "old"), map[string]string{"envoy.yaml": bootstrap, "eds.json": string(before)}),
		writeFiles(filepath.Join(dir, "new"), map[string]string{"envoy.yaml": bootstrap, "eds.json": string(after)}),
		writeFiles(filepath.Join(dir, "run"), map[string]string{"envoy.yaml": bootstrap, "eds.json": string(before), "next.json": string(after)}))
}

// push gives a running Envoy the new assignment, and stops the hosts that it no longer lists.
func push(ctx context.Context, envoy, dir string, u *update, f *fleet) (out pushed, err error) {
	p, err := startProxy(ctx, envoy, dir)
	if err != nil {
		return out, err
	}
	defer p.Stop()
	if out.before, err = p.countSettled(ctx, u); err != nil {
		return out, err
	}
	if err := os.Rename(filepath.Join(dir, "next.json"), filepath.Join(dir, "eds.json")); err != nil {
		return out, err
	}
	applied := func() bool { return strings.Contains(p.page(ctx, "/stats?filter=cluster.web.update_success"), ": 2") }
	if err := p.WaitFor(patience, applied); err != nil {
		return out, err
	}
	const handOver = 200 * time.Millisecond // from Envoy's main thread to its worker
	p.Pause(handOver)
	f.stop(u.isAlive)
	if out.early, err = p.count(ctx, earlyRequests); err != nil {
		return out, err
	}
	close(f.ready)
	if err := p.WaitFor(patience, func() bool { return isSettled(p.page(ctx, "/clusters"), u, f) }); err != nil {
		return out, err
	}
	p.Pause(handOver)
	out.after, err = p.countSettled(ctx, u)
	return out, err
}

// countSettled counts the requests after any slow start. A host gets its full weight only once it has been picked again.
func (p *proxy) countSettled(ctx context.Context, u *update) (counts, error) {
	if u.slowStart {
		p.Pause(2 * slowStartWindow)
		if _, err := p.count(ctx, countedRequests); err != nil {
			return nil, err
		}
	}
	return p.count(ctx, countedRequests)
}

// isSettled reports whether the page /clusters shows that the health checks agree with the state of every host.
func isSettled(page string, u *update, f *fleet) bool {
	if page == "" || strings.Contains(page, "pending_dynamic_removal") {
		return false
	}
	return !u.checked || !slices.ContainsFunc(u.after, func(h host) bool {
		_, rest, _ := strings.Cut(page, fmt.Sprintf("::%s:%d::health_flags::", f.address(h.id), f.port))
		flags, _, _ := strings.Cut(rest, "\n")
		return strings.Contains(flags, "failed_active_hc") == u.isAlive(h.id)
	})
}

func (p *proxy) count(ctx context.Context, requests int) (counts, error) {
	found := counts{}
	for range requests {
		response, body, err := get(ctx, p.client, http.MethodGet, "http://shop.example/", nil) //nolint:bodyclose // get closes it
		if err != nil {
			return nil, err
		}
		id := 0
		if response.StatusCode == http.StatusOK {
			if id, err = strconv.Atoi(body); err != nil {
				return nil, err
			}
		}
		found[id]++
	}
	return found, nil
}
