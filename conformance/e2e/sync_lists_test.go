//go:build e2e

package e2e

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

const (
	machineStartup = 2 * time.Second
	syncInterval   = 4 * time.Second
	// isChecked is the condition for which the guide's loop waits.
	isChecked = "endpoints.all(e, e.address != '%s' || e.health_status != 'UNHEALTHY')"
)

// syncCase has lists in which spaces separate the rows, and @N is the address of machine N.
type syncCase struct {
	name, cluster, route string
	old, next            string
	stopped, starting    []int
	maxShares            map[int]float64
}

func TestSyncUnderTraffic(t *testing.T) {
	const version = "metadata.envoy.lb.version"
	for _, c := range []syncCase{
		{
			name: "stopped hosts are replaced", old: "@1 @2 @3 @4",
			// By default the workers learn of a passed check up to a second after the admin interface shows it.
			cluster: "    common_lb_config: {update_merge_window: 0s}\n",
			next:    "ip,state @1,stopped @2,stopped @3,stopped @4,stopped @5,running @6,running @7,running",
			stopped: []int{1, 2, 3, 4}, starting: []int{5, 6, 7},
		},
		{
			name: "the canary is replaced", old: "ip,weight," + version + " @1,99,v1 @2,99,v1 @3,99,v1 @4,99,v1 @5,4,v2",
			next:     "ip," + version + " @1,v1 @2,v1 @3,v1 @4,v1 @6,v2",
			starting: []int{6}, maxShares: map[int]float64{6: 0.02},
		},
		{
			name: "the only host of a subset is replaced", old: "ip," + version + " @1,v1 @2,v1 @3,v1 @4,v2",
			cluster:  syncNoPanic + "    lb_subset_config: {subset_selectors: [{keys: [version]}]}\n",
			route:    ", metadata_match: {filter_metadata: {envoy.lb: {version: v2}}}",
			next:     "ip," + version + " @1,v1 @2,v1 @3,v1 @5,v2",
			starting: []int{5}, maxShares: map[int]float64{1: 0},
		},
		{name: "two hosts stay and three start", old: "@1 @2 @3 @4", next: "@1 @2 @5 @6 @7", starting: []int{5, 6, 7}},
		{
			name: "rows of another service", old: "@1 @2", next: "ip,service @1,web @2,web @3,web @6,db @7,db",
			starting: []int{3}, maxShares: map[int]float64{6: 0, 7: 0},
		},
	} {
		t.Run(c.name, c.run)
	}
}

func (c syncCase) run(t *testing.T) {
	machines := startMachines(t)
	r, file := startSyncedEnvoy(t, machines.list(t, c.old), replace(syncBootstrap, "{cluster: web", "{cluster: web"+c.route)+syncChecks+c.cluster)
	traffic := startTraffic(t, r.expand("http://127.0.0.1:$LISTENER/"))
	traffic.await(t)
	for _, n := range c.stopped {
		machines[n].Close()
	}
	var unavoidable int64 // the requests that fail while no machine runs
	machines.setReady(c.starting, false)
	for run := 1; ; run++ {
		report := edsctl(t, "edit", file, "sync", machines.list(t, c.next))
		if report.code != 0 || run > 5 {
			t.Fatalf("run %d has exit code %d:\n%s", run, report.code, report.stderr)
		}
		if report.stderr == "" {
			break
		}
		nextRun := time.After(syncInterval)
		r.await("/stats", fmt.Sprintf("cluster.web.update_success: %d\n", 1+run))
		if run == 1 {
			time.AfterFunc(machineStartup, func() { machines.setReady(c.starting, true) })
			c.awaitChecks(t, r, machines)
			traffic.await(t)
			if len(c.stopped) > 0 {
				unavoidable = traffic.failed.Load()
			}
		}
		for _, m := range machines {
			if strings.Contains(report.stderr, m.address()+": removed") {
				m.Close()
			}
		}
		<-nextRun
	}
	for _, n := range c.starting {
		eventually(t, "requests on each new host", func() bool { return machines[n].requests.Load() > 0 })
	}
	traffic.stop()
	t.Logf("%d requests, %d failed, %d of them while no machine ran", traffic.sent.Load(), traffic.failed.Load(), unavoidable)
	if traffic.failed.Load() > unavoidable {
		t.Error("requests failed")
	}
	for n, limit := range c.maxShares {
		if share := float64(machines[n].requests.Load()) / float64(traffic.sent.Load()); share > limit {
			t.Errorf("machine %d got a share of %.3f, want at most %g", n, share, limit)
		}
	}
}

func (c syncCase) awaitChecks(t *testing.T, r *rig, machines machines) {
	t.Helper()
	for _, n := range c.starting {
		condition := fmt.Sprintf(isChecked, machines[n].address())
		edsctl(t, "watch", r.expand("admin://127.0.0.1:$ADMIN/web"), "--until", condition, "--timeout", "20s").want(t, 0)
		if machines[n].isStarting.Load() {
			t.Errorf("watch did not wait for machine %d", n)
		}
	}
}

// machine is a backend that answers 503 while it starts.
type machine struct {
	syncHost
	isStarting atomic.Bool
}

func (m *machine) address() string { return m.Listener.Addr().String() }

type machines map[int]*machine

// startMachines gives each backend a loopback address of its own, because sync treats the ports of one machine alike.
func startMachines(t *testing.T) machines {
	t.Helper()
	all := machines{}
	for n := 1; n <= 7; n++ {
		listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.%d:0", n))
		if err != nil {
			t.Fatal(err)
		}
		m := &machine{}
		handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if m.isStarting.Load() {
				w.WriteHeader(http.StatusServiceUnavailable)
			} else if r.URL.Path != "/ready" {
				m.requests.Add(1)
			}
		})
		m.Server = &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler, ReadHeaderTimeout: patience}}
		m.Start()
		t.Cleanup(m.Close)
		all[n] = m
	}
	return all
}

func (all machines) setReady(numbers []int, isReady bool) {
	for _, n := range numbers {
		all[n].isStarting.Store(!isReady)
	}
}

func (all machines) list(t *testing.T, rows string) string {
	t.Helper()
	for n, m := range all {
		rows = strings.ReplaceAll(rows, fmt.Sprint("@", n), m.address())
	}
	return writeFile(t, "hosts.csv", strings.ReplaceAll(rows, " ", "\n")+"\n")
}
