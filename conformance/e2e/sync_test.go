//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

// syncBootstrap takes further fields of the cluster.
var syncBootstrap = `
node: {id: sync, cluster: sync}
admin: {address: {socket_address: {address: 127.0.0.1, port_value: $ADMIN}}}
static_resources:
  listeners:` + staticListener("$LISTENER") + `
  clusters:
  - name: web
    type: EDS
    eds_cluster_config: {eds_config: {path_config_source: {path: $DIR/eds.yaml}}}
`

const (
	syncChecks = "    health_checks: [{timeout: 30s, interval: 0.2s, no_traffic_interval: 0.2s, healthy_threshold: 1, " +
		"unhealthy_threshold: 1, http_health_check: {path: /ready}}]\n"
	syncNoPanic = "    common_lb_config: {healthy_panic_threshold: {value: 0}}\n"
	syncForgets = "    ignore_health_on_host_removal: true\n"
)

// TestSyncReplacesEveryHost runs sync until it has nothing to change, and stops each host that it reports as removed.
func TestSyncReplacesEveryHost(t *testing.T) {
	for _, tt := range []struct {
		name, cluster string
		runs          int
	}{
		{"no checks", "", 1},
		{"no checks or panic", syncNoPanic, 1},
		{"checks", syncChecks, 3},
		{"checks without panic", syncChecks + syncNoPanic, 3},
		{"checks that removal ignores", syncChecks + syncNoPanic + syncForgets, 2},
	} {
		t.Run(tt.name, func(t *testing.T) {
			old, replacements := startSyncHosts(t), startSyncHosts(t)
			r, file := startSyncedEnvoy(t, old.list(t), syncBootstrap+tt.cluster)
			traffic := startTraffic(t, r.expand("http://127.0.0.1:$LISTENER/"))

			for run := 1; run <= tt.runs; run++ {
				traffic.await(t)
				report := edsctl(t, "edit", file, "sync", replacements.list(t))
				report.want(t, 0)
				r.await("/stats", fmt.Sprintf("cluster.web.update_success: %d\n", 1+run))
				traffic.await(t) // a request that picked its host before the update may still be on its way
				for _, removed := range regexp.MustCompile(`(\S+): removed`).FindAllStringSubmatch(report.stderr, -1) {
					old[removed[1]].Close()
					delete(old, removed[1])
				}
				eventually(t, "the first health checks", func() bool { return !strings.Contains(r.page("/clusters"), "pending_active_hc") })
				eventually(t, "traffic on every new host", replacements.allUsed)
			}

			edsctl(t, "edit", file, "sync", replacements.list(t), "-v").want(t, 0, "nothing to change")
			if len(old) > 0 {
				t.Errorf("%d old hosts were not reported as removed", len(old))
			}
			eventually(t, "status to be in sync", func() bool { return edsctl(t, "status", r.admin(), "--against", file).code == 0 })
			edsctl(t, "status", r.admin(), "--against", file).want(t, 0, "in sync")
			traffic.await(t)
			traffic.stop()
			t.Logf("%d requests, %d failed", traffic.sent.Load(), traffic.failed.Load())
			if traffic.failed.Load() > 0 {
				t.Error("requests failed")
			}
		})
	}
}

// startSyncedEnvoy starts an Envoy that reads the hosts of a list from a file, and returns the path of that.
func startSyncedEnvoy(t *testing.T, list, bootstrap string) (*rig, string) {
	t.Helper()
	r := &rig{t: t, vars: map[string]string{"ADMIN": strconv.Itoa(freePort(t)), "LISTENER": strconv.Itoa(freePort(t)), "DIR": t.TempDir()}}
	file := filepath.Join(r.vars["DIR"], "eds.yaml")
	edsctl(t, "create", "web", "--csv", list, "--to-shape", "response", "-o", file).want(t, 0)
	r.write("envoy.yaml", bootstrap)
	startEnvoy(t, filepath.Join(r.vars["DIR"], "envoy.yaml")).waitFor(t, "starting main dispatch loop")
	r.await("/ready", "LIVE")
	return r, file
}

type syncHost struct {
	*httptest.Server
	requests atomic.Int64
}

// syncHosts are backends by address.
type syncHosts map[string]*syncHost

// startSyncHosts starts three backends. Their first health check is slow, so that an update which relies on it loses requests.
func startSyncHosts(t *testing.T) syncHosts {
	t.Helper()
	hosts := syncHosts{}
	for range 3 {
		h := &syncHost{}
		firstCheck := sync.OnceFunc(func() { time.Sleep(500 * time.Millisecond) })
		h.Server = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/ready" {
				firstCheck()
				return
			}
			h.requests.Add(1)
		}))
		t.Cleanup(h.Close)
		hosts[h.Listener.Addr().String()] = h
	}
	return hosts
}

func (hosts syncHosts) list(t *testing.T) string {
	t.Helper()
	var lines strings.Builder
	for address := range hosts {
		lines.WriteString(address + "\n")
	}
	return writeFile(t, "hosts.txt", lines.String())
}

func (hosts syncHosts) allUsed() bool {
	for _, h := range hosts {
		if h.requests.Load() == 0 {
			return false
		}
	}
	return true
}

// steadyTraffic is one request after another, at most 200 a second.
type steadyTraffic struct {
	sent, failed atomic.Int64
	stop         func()
}

func startTraffic(t *testing.T, url string) *steadyTraffic {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 3*patience)
	var running sync.WaitGroup
	s := &steadyTraffic{stop: func() {
		cancel()
		running.Wait()
	}}
	t.Cleanup(s.stop)
	client := &http.Client{Timeout: patience, Transport: &http.Transport{}}
	running.Go(func() {
		defer client.CloseIdleConnections()
		for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
			resp, err := client.Get(url)
			if err == nil {
				_, err = io.Copy(io.Discard, resp.Body)
				_ = resp.Body.Close()
			}
			if err != nil || resp.StatusCode != http.StatusOK {
				s.failed.Add(1)
			}
			s.sent.Add(1)
		}
	})
	return s
}

// await waits for enough further requests to reach every host.
func (s *steadyTraffic) await(t *testing.T) {
	t.Helper()
	target := s.sent.Load() + 12
	eventually(t, "more requests", func() bool { return s.sent.Load() >= target })
}
