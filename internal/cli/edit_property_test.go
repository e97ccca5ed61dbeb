package cli

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

var syncCases = flag.Int("sync-cases", testsample.Count(24, 40), "cases of TestSyncPassesTheGate and TestEditWarnsWhenTheGateObjects")

// drawnHost is the endpoint 192.0.2.NUMBER:80. Those in zone c have priority 1.
type drawnHost struct {
	number, weight int
	zone, version  string
}

func (h drawnHost) address() string { return fmt.Sprintf("192.0.2.%d:80", h.number) }

// drawnProxy is a directory with a bootstrap and its EDS file, and a second one for the previous version.
type drawnProxy struct {
	t             *testing.T
	rnd           *rand.Rand
	dir, previous string
	zones         []string
	weights       []int
	zoneWeights   map[string]string // empty unless the cluster uses them
	hosts         []drawnHost
	onlySubsets   bool // every route selects one
}

const drawnBootstrap = `node: {id: a, cluster: a}
static_resources:
  listeners:
  - address: {socket_address: {address: 127.0.0.1, port_value: 8080}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: a
          http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
          route_config: {virtual_hosts: [{name: a, domains: ["*"], routes: [%s{match: {prefix: /}, route: {cluster: web%s}}]}]}
  clusters:
  - {name: web, %s type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./eds.yaml}}}}
`

func drawOne[T any](rnd *rand.Rand, choices ...T) T { return choices[rnd.IntN(len(choices))] }

func drawProxy(t *testing.T, seed int) *drawnProxy {
	t.Helper()
	const checks = "health_checks: [{timeout: 1s, interval: 1s, healthy_threshold: 1, unhealthy_threshold: 1, tcp_health_check: {}}], "
	rnd := rand.New(rand.NewPCG(7, uint64(seed)))
	p := &drawnProxy{t: t, rnd: rnd, dir: t.TempDir(), previous: t.TempDir()}
	p.zones = drawOne(rnd, []string{"a"}, []string{"a", "b"}, []string{"a", "a", "b", "c"})
	p.weights = drawOne(rnd, []int{1}, []int{1, 2, 3}, []int{1, 20, 20, 20})
	settings := drawOne(rnd, "", checks, checks, checks, checks+"ignore_health_on_host_removal: true, ") +
		drawOne(rnd, "", "", "", "round_robin_lb_config: {slow_start_config: {slow_start_window: 20s}}, ")
	common := drawOne(rnd, "", "", "healthy_panic_threshold: {value: 0}, ", "ignore_new_hosts_until_first_hc: true, ")
	routes, lastMatch := "", ""
	switch rnd.IntN(5) {
	case 0, 1:
		common += "locality_weighted_lb_config: {}"
		p.zoneWeights = map[string]string{"a": drawOne(rnd, "1", "3", "9"), "b": drawOne(rnd, "1", "2"), "c": "1"}
	case 2, 3:
		lastMatch = drawOne(rnd, "", ", metadata_match: {filter_metadata: {envoy.lb: {v: v1}}}")
		p.onlySubsets = lastMatch != ""
		settings += "lb_subset_config: {subset_selectors: [{keys: [v]}], fallback_policy: " + drawOne(rnd, "ANY_ENDPOINT", "NO_FALLBACK") + "}, "
		for _, v := range []string{"v1", "v2"} {
			routes += fmt.Sprintf("{match: {prefix: /%s}, route: {cluster: web, metadata_match: {filter_metadata: {envoy.lb: {v: %[1]s}}}}}, ", v)
		}
	}
	settings += "common_lb_config: {" + common + "}, "
	for _, dir := range []string{p.dir, p.previous} {
		p.write(filepath.Join(dir, "envoy.yaml"), fmt.Sprintf(drawnBootstrap, routes, lastMatch, settings))
	}
	p.hosts = []drawnHost{{1, drawOne(rnd, p.weights...), "a", "v1"}, {2, drawOne(rnd, p.weights...), "a", "v2"}}
	for i := range 1 + rnd.IntN(6) {
		p.hosts = append(p.hosts, p.drawHost(3+i))
	}
	if _, stderr, code := runMain(t, "create", "web", "--csv", p.list(p.hosts), "--to-shape", "response", "-o", p.file()); code != 0 {
		t.Fatal(stderr)
	}
	return p
}

func (p *drawnProxy) drawHost(number int) drawnHost {
	return drawnHost{number, drawOne(p.rnd, p.weights...), drawOne(p.rnd, p.zones...), drawOne(p.rnd, "v1", "v1", "v2")}
}

// drawNext keeps, changes, replaces or drops each host, and may add more.
func (p *drawnProxy) drawNext() (hosts []drawnHost) {
	fates := drawOne(p.rnd, []string{"keep", "keep", "keep", "change", "replace", "drop"}, []string{"keep", "replace", "replace", "drop"}, []string{"replace"})
	for _, h := range p.hosts {
		switch drawOne(p.rnd, fates...) {
		case "change":
			h = p.drawHost(h.number)
		case "replace":
			h.number += 20
		case "drop":
			continue
		}
		hosts = append(hosts, h)
	}
	for i := range drawOne(p.rnd, 0, 0, 1, 3, 9) {
		hosts = append(hosts, p.drawHost(40+i))
	}
	return hosts
}

func (p *drawnProxy) file() string { return filepath.Join(p.dir, "eds.yaml") }

func (p *drawnProxy) write(path, text string) {
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		p.t.Fatal(err)
	}
}

func (p *drawnProxy) text() string {
	data, err := os.ReadFile(p.file())
	if err != nil {
		p.t.Fatal(err)
	}
	return string(data)
}

func (p *drawnProxy) list(hosts []drawnHost) string {
	text := "address,weight,zone,priority,metadata.envoy.lb.v,locality_weight\n"
	for _, h := range hosts {
		text += fmt.Sprintf("%s,%d,%s,%d,%s,%s\n", h.address(), h.weight, h.zone, strings.Count(h.zone, "c"), h.version, p.zoneWeights[h.zone])
	}
	path := filepath.Join(p.t.TempDir(), "hosts.csv")
	p.write(path, text)
	return path
}

// edit keeps a copy of the file, and then edits it.
func (p *drawnProxy) edit(args ...string) (report string, code int) {
	p.write(filepath.Join(p.previous, "eds.yaml"), p.text())
	_, report, code = runMain(p.t, append([]string{"edit", p.file()}, args...)...)
	p.t.Logf("edit %s:\n%s", args, report)
	return report, code
}

func (p *drawnProxy) decode(into any, args ...string) {
	stdout, stderr, _ := runMain(p.t, append(args, "-o", "json")...)
	if err := json.Unmarshal([]byte(stdout), into); err != nil {
		p.t.Fatalf("%v: %v\n%s", args, err, stderr)
	}
}

type gateReason struct{ Kind, Message string }

// objections returns the gate's reasons of some kinds against the last edit.
func (p *drawnProxy) objections(limit string, kinds ...string) []gateReason {
	var report struct {
		Gate *struct{ Reasons []gateReason }
	}
	p.decode(&report, "diff", "--gate", "harm", "--max-load", limit, p.previous, p.dir)
	return slices.DeleteFunc(report.Gate.Reasons, func(r gateReason) bool { return !slices.Contains(kinds, r.Kind) })
}

// checkStep fails if the gate objects to a step of sync or replace.
func (p *drawnProxy) checkStep(limit string) {
	for _, reason := range p.objections(limit, "failures", "load", "warm-up", "removed-host-kept", "rejected") {
		p.t.Errorf("the gate says %s: %s", reason.Kind, reason.Message)
	}
}

// checkHosts compares the file with one that is created from a list.
func (p *drawnProxy) checkHosts(list string) {
	want := filepath.Join(p.t.TempDir(), "want.yaml")
	runMain(p.t, "create", "web", "--csv", list, "--allow-invalid", "-o", want)
	var report struct {
		Assignments []struct{ Changes []diff.Change }
	}
	p.decode(&report, "diff", want, p.file())
	for _, a := range report.Assignments {
		if slices.ContainsFunc(a.Changes, func(c diff.Change) bool { return c.Address != "" }) { // an empty locality may remain
			p.t.Errorf("the file differs from the list: %+v", a.Changes)
		}
	}
}

// TestSyncPassesTheGate repeats sync until it is silent. It must reach each list that it accepts, in steps that do no harm.
func TestSyncPassesTheGate(t *testing.T) {
	t.Parallel()
	refused := 0
	for seed := range *syncCases {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			p := drawProxy(t, seed)
			next, limit := p.drawNext(), drawOne(p.rnd, "2", "2", "3")
			t.Logf("from %v to %v", p.hosts, next)
			list := p.list(next)
			for run := range 20 {
				report, code := p.edit("sync", list, "--max-load", limit)
				switch {
				case code == exit.Findings && run == 0:
					refused++
					return
				case code != 0:
					t.Fatalf("run %d has exit code %d", run+1, code)
				case report == "":
					p.checkHosts(list)
					return
				}
				p.checkStep(limit)
			}
			t.Error("sync does not finish")
		})
	}
	t.Logf("%d of %d lists were refused", refused, *syncCases)
	if refused > *syncCases/2 {
		t.Error("too few lists were accepted to test anything")
	}
}

// shareRow matches an endpoint with its shares before and after.
var shareRow = regexp.MustCompile(`(?m)^\s*192\.0\.2\.\d+:80 +[\d.]+% +[\d.]+%`)

// subsetTable matches the traffic of a routed subset, which diff --name does not show.
var subsetTable = regexp.MustCompile(`(?m)^traffic \(.*, subset v=.*\n(  .*\n)*`)

func shareRows(report string) (rows []string) {
	for _, row := range shareRow.FindAllString(report, -1) {
		rows = append(rows, strings.Join(strings.Fields(row), " "))
	}
	return rows
}

func TestEditAndDiffPrintTheSameShares(t *testing.T) {
	t.Parallel()
	arguments := map[string]string{
		"add": "192.0.2.99,zone=a", "remove": "192.0.2.3", "set-weight": "192.0.2.1 7", "scale-weights": "192.0.2.2 3",
		"shift": "192.0.2.1 30%", "set-health": "192.0.2.1 DEGRADED", "drain": "192.0.2.2", "undrain": "192.0.2.2",
		"move": "192.0.2.2 priority=1", "set-drop": "throttle=10%", "set-policy": "overprovisioning_factor=50", "rename": "web",
		"replace": "192.0.2.99 192.0.2.98", "set": "192.0.2.1 weight=5 hostname=h",
	}
	compared := map[string]int{}
	for seed := range testsample.Count(5, 10) {
		t.Run(strconv.Itoa(seed), func(t *testing.T) {
			p := drawProxy(t, seed)
			if p.onlySubsets {
				t.Skip("diff has a table for each route instead of each subset")
			}
			for _, verb := range editing.Verbs() {
				args := strings.Fields(arguments[verb.Name])
				if verb.Name == "sync" {
					args = []string{p.list(append(p.hosts[:2:2], p.drawHost(50), p.drawHost(51)))}
				}
				report, _ := p.edit(append([]string{"-v", verb.Name}, args...)...)
				stdout, _, _ := runMain(t, "diff", "-v", "--name", "web", p.previous, p.dir)
				got, want := shareRows(subsetTable.ReplaceAllString(report, "")), shareRows(stdout)
				if len(got) == 0 { // edit prints no table if nothing moves
					want = slices.DeleteFunc(want, func(row string) bool { return strings.Fields(row)[1] == strings.Fields(row)[2] })
				}
				if !slices.Equal(got, want) {
					t.Errorf("%s: edit prints %q, and diff %q", verb.Name, got, want)
				}
				compared[verb.Name] += len(want)
			}
		})
	}
	if len(compared) != len(editing.Verbs()) {
		t.Errorf("only %d verbs were compared", len(compared))
	}
	for verb, rows := range compared {
		if rows == 0 && verb != "rename" {
			t.Errorf("%s never moved any traffic", verb)
		}
	}
}
