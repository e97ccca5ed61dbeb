//go:build browser

package browser

import (
	"encoding/json"
	"fmt"
	"math"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const shop = "testdata/shop.yaml"

func TestReports(t *testing.T) {
	session := startBrowser(t)
	for name, test := range map[string]func(*testing.T, browser){
		"fleet": testFleet, "compare": testCompare, "sweep": testSweep, "diff": testDiff, "themes": testThemes,
		"many endpoints": testManyEndpoints, "many clusters": testManyClusters, "many routes": testManyRoutes, "phone": testPhone, "names": testNames,
	} {
		t.Run(name, func(t *testing.T) { test(t, browser{t, session}) })
	}
}

// document is the JSON output of simulate or diff.
type document struct {
	Results, Before []simulate.Result
	Sweeps          []simulate.Sweep
	Assignments     []diff.Result
}

// report runs edsctl, opens its HTML output and returns its JSON output.
func (b browser) report(args ...string) document {
	b.t.Helper()
	page := filepath.Join(b.t.TempDir(), "report.html")
	cmd := exec.CommandContext(b.t.Context(), "../../bin/edsctl", append(args, "-o", "json", "-o", "html="+page)...)
	cmd.Stderr = b.t.Output()
	out, err := cmd.Output()
	if cmd.ProcessState.ExitCode() != 1 { // a difference or an overload
		must(b.t, err)
	}
	var doc document
	must(b.t, json.Unmarshal(out, &doc))
	b.open(page)
	return doc
}

func writeInput(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "input.yaml")
	must(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func equal[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if d := cmp.Diff(want, got, cmpopts.EquateApprox(0, 1e-12)); d != "" {
		t.Errorf("%s (-want +got):\n%s", what, d)
	}
}

func each[T, V any](items []T, value func(T) V) []V {
	out := make([]V, len(items))
	for i, item := range items {
		out[i] = value(item)
	}
	return out
}

func shares(r simulate.Result) []float64 {
	return each(r.Endpoints, func(e simulate.Endpoint) float64 { return e.Share })
}

const visible = `[...document.querySelectorAll(arguments[0])].filter((e) => e.checkVisibility() && !e.closest("[hidden]"))`

func (b browser) texts(selector string) []string {
	b.t.Helper()
	return evaluate[[]string](b, visible+`.map((e) => e.textContent)`, selector)
}

// shown is a number on the page.
type shown struct {
	Label, Text string
	Value       float64
}

// exact returns the number after checking that a percentage on the screen is that number, rounded.
func (b browser) exact(s shown) float64 {
	b.t.Helper()
	versions := strings.Split(s.Text, " → ") // a diff shows the old share first
	if text, ok := strings.CutSuffix(versions[len(versions)-1], "%"); ok {
		if percent, err := strconv.ParseFloat(text, 64); err != nil || math.Abs(percent-100*s.Value) > 0.00501 {
			b.t.Errorf("%v is shown as %q", s.Value, s.Text)
		}
	}
	return s.Value
}

// column returns the visible numbers under a heading.
func (b browser) column(table, heading string) []float64 {
	b.t.Helper()
	return each(evaluate[[]shown](b, visible+`.map((e) => ({text: e.textContent, value: Number(e.dataset.value)}))`, b.cells(table, heading, "td")), b.exact)
}

func tableNamed(title string) string { return fmt.Sprintf(".table[aria-label^=%q] ", title) }

// cells returns the selector for the td or th elements of a column.
func (b browser) cells(table, heading, tag string) string {
	b.t.Helper()
	return fmt.Sprintf("%s%s:nth-child(%d)", tableNamed(table), tag, 1+slices.Index(b.texts(tableNamed(table)+"th"), heading))
}

// labelled sums the visible figures and nodes of the diagram by label.
func (b browser) labelled() map[string]float64 {
	b.t.Helper()
	sums := map[string]float64{}
	for _, s := range evaluate[[]shown](b, visible+`.map((e) => ({
		label: (e.querySelector("title") ?? e.previousElementSibling).textContent,
		text: (e.querySelector("tspan") ?? e).textContent,
		value: Number(e.dataset.value),
	}))`, ".frame [data-value]") {
		sums[strings.TrimSuffix(strings.TrimSuffix(s.Label, " (unhealthy)"), " (panic)")] += b.exact(s)
	}
	return sums
}

func (b browser) checkDiagram(r simulate.Result) {
	b.t.Helper()
	got := b.labelled()
	equal(b.t, "endpoints in the diagram", each(r.Endpoints, func(e simulate.Endpoint) float64 { return got[e.Address] }), shares(r))
	for _, c := range r.Clusters {
		equal(b.t, c.Name, got[c.Name], c.Share)
	}
	equal(b.t, "losses", []float64{got["dropped"], got["Dropped"], got["unavailable"], got["Unavailable"]}, []float64{r.Dropped, r.Dropped, r.Unavailable, r.Unavailable})
}

func testFleet(t *testing.T, b browser) {
	r := b.report("simulate", shop, "--route", "shop.example/", "--fleet", "--failures", "zone", "--rps", "3000", "--capacity", "800").Results[0]
	b.screenshot("fleet")
	b.checkDiagram(r)
	equal(t, "cross-zone", b.labelled()["Cross-zone"], r.Fleet.CrossZone)
	equal(t, "shares", b.column("Endpoints", "share"), shares(r))
	equal(t, "failures", b.texts(b.cells("Failures", "failure", "td")), each(r.Failures, func(f simulate.Failure) string { return f.Name }))
	equal(t, "to dead", b.column("Failures", "to unhealthy"), each(r.Failures, func(f simulate.Failure) float64 { return f.ToDead }))
	equal(t, "hottest", b.column("Failures", "after"), each(r.Failures, func(f simulate.Failure) float64 { return f.Hottest.Rate }))
	sources := b.texts(b.cells("Traffic between", "from", "td"))
	for _, flow := range r.Fleet.Matrix {
		equal(t, "matrix", b.column("Traffic between", "to "+flow.To.String())[slices.Index(sources, flow.From.String())], flow.Share)
	}

	heading, sorted := b.cells("Endpoints", "share", "th")+" button", slices.Sorted(slices.Values(shares(r)))
	b.click(heading)
	slices.Reverse(sorted)
	equal(t, "descending", b.column("Endpoints", "share"), sorted)
	b.press(heading, enter)
	slices.Reverse(sorted)
	equal(t, "ascending", b.column("Endpoints", "share"), sorted)
	equal(t, "filters on short tables", len(b.texts(".table input")), 0)
}

func testCompare(t *testing.T, b browser) {
	doc := b.report("simulate", shop, "--route", "shop.example/", "--compare", "--fail", "zone=a", "--panic-threshold", "0")
	b.screenshot("compare")
	equal(t, "before", b.column("Endpoints", "before"), shares(doc.Before[0]))
	equal(t, "after", b.column("Endpoints", "after"), shares(doc.Results[0]))
	b.checkDiagram(doc.Results[0])
	b.press(".switch button", enter)
	b.checkDiagram(doc.Before[0])
}

func testSweep(t *testing.T, b browser) {
	sweep := b.report("simulate", shop, "--name", "checkout", "--sweep", "all").Sweeps[0]
	for i, p := range sweep.Points {
		got := b.labelled()
		equal(t, "label", strings.Fields(b.texts("output")[0])[0], strconv.Itoa(p.Failed))
		equal(t, "priorities", []float64{got["priority 0"], got["priority 1"]}, p.Shares)
		equal(t, "hottest", got["Busiest endpoint"], p.MaxEndpoint)
		if i == len(sweep.Points)/2 {
			b.screenshot("sweep")
		}
		b.press(".slider input", arrowRight)
	}
	equal(t, "table", b.column("Steps", "priority 1"), each(sweep.Points, func(p simulate.SweepPoint) float64 { return p.Shares[1] }))
}

func testDiff(t *testing.T, b browser) {
	old, err := os.ReadFile(shop)
	must(t, err)
	changed := writeInput(t, strings.Replace(string(old), "UNHEALTHY", "HEALTHY", 1))
	traffic := b.report("diff", "--name", "checkout", shop, changed).Assignments[0].Traffic[0]
	b.screenshot("diff")
	after, before := b.labelled(), b.column("Traffic", "before")
	rows, deltas := b.texts(b.cells("Traffic", "destination", "td")), b.column("Traffic", "change")
	if len(traffic.Endpoints) == 0 {
		t.Fatal("the change moves no traffic")
	}
	for _, e := range traffic.Endpoints {
		row := slices.Index(rows, e.Address)
		equal(t, e.Address, diff.Shift{Before: before[row], After: after[e.Address], Delta: deltas[row]}, e.Shift)
	}
	largest := traffic.Endpoints[0]
	want := fmt.Sprintf("%s %.2f%% → %.2f%%", largest.Address, 100*largest.Before, 100*largest.After)
	if emphasised := b.texts(".flow .moved text"); !slices.Contains(emphasised, want) {
		t.Errorf("the diagram emphasises %q, but not %q", emphasised, want)
	}
}

func testThemes(t *testing.T, b browser) {
	b.report("simulate", shop, "--name", "checkout", "--fail", "all=75%")
	isDark := func() bool {
		return evaluate[bool](b, `getComputedStyle(document.body).backgroundColor.match(/\d+/)[0] < 128`)
	}
	for _, scheme := range []string{"dark", "light"} {
		features := []object{{"name": "prefers-color-scheme", "value": scheme}}
		b.call(http.MethodPost, "/goog/cdp/execute", object{"cmd": "Emulation.setEmulatedMedia", "params": object{"features": features}}, nil)
		equal(t, "dark when the system is "+scheme, isDark(), scheme == "dark")
	}
	b.press("#theme", enter)
	equal(t, "dark after switching", isDark(), true)
	b.screenshot("dark")
}

// assignment returns an assignment in which every seventh endpoint is unhealthy.
func assignment(name string, zones, perZone int) string {
	var s strings.Builder
	fmt.Fprintf(&s, "---\ncluster_name: %q\nendpoints:\n", name)
	for z := range zones {
		fmt.Fprintf(&s, "- locality: {zone: %q}\n  lb_endpoints:\n", fmt.Sprint(name, "-", z))
		for i := range perZone {
			fmt.Fprintf(&s, "  - endpoint: {address: {socket_address: {address: 10.0.%d.%d, port_value: 80}}}\n    load_balancing_weight: %d\n", z, i, 1+z)
			if i%7 == 6 {
				s.WriteString("    health_status: UNHEALTHY\n")
			}
		}
	}
	return s.String()
}

func testManyEndpoints(t *testing.T, b browser) {
	r := b.report("simulate", writeInput(t, assignment("web", 25, 200))).Results[0]
	b.screenshot("many-endpoints")
	if nodes := len(b.texts(".flow g")); nodes > 60 {
		t.Errorf("the diagram has %d nodes", nodes)
	}
	equal(t, "folded localities", b.labelled()["16 more localities"], 16.0*17/(25*26))
	equal(t, "folded table", b.column("Endpoints", "share"), shares(r)[:25])
	b.press(".more", enter)
	equal(t, "whole table", b.column("Endpoints", "share"), shares(r))
	b.press(".more", enter)
	b.press(".table input", "WEB-24 .199"+tab+enter) // Tab reaches the first heading
	equal(t, "sorted by", b.texts("th[aria-sort]"), []string{"endpoint"})
	equal(t, "folded rows are searched", b.texts("td:first-child"), []string{"10.0.24.199:80"})
}

func testManyClusters(t *testing.T, b browser) {
	var input strings.Builder
	for i := range 300 {
		input.WriteString(assignment(fmt.Sprintf("outbound|8080||service-%d.shop.svc.cluster.local", i), 2, 3))
	}
	doc := b.report("simulate", writeInput(t, input.String()))
	equal(t, "sections", len(b.texts("h2")), 300)
	equal(t, "open sections", len(b.texts(".body")), 0)
	b.press(".section:nth-of-type(3) summary", enter)
	b.screenshot("many-clusters")
	b.checkDiagram(doc.Results[2])
	b.press("#find", "service-299")
	equal(t, "filtered", b.texts("h2"), []string{doc.Results[299].Name})
	b.click(".overview tr:first-child a")
	equal(t, "opened from the overview", b.texts("[open] h2"), []string{doc.Results[0].Name})
}

// manyRoutes returns a route configuration whose last route has no cluster, and the clusters of the others.
func manyRoutes(n int) string {
	var s strings.Builder
	s.WriteString(`static_resources:
  clusters:
  - name: web
    load_assignment: {cluster_name: web, endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]}]}
  - name: empty
    load_assignment: {cluster_name: empty}
  listeners:
  - name: main
    address: {socket_address: {address: 127.0.0.1, port_value: 8080}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: http
          route_config:
            virtual_hosts:
            - name: shop
              domains: ["*"]
              routes:
`)
	for i := range n - 1 {
		fmt.Fprintf(&s, "              - {match: {prefix: /r%d/}, route: {cluster: web}}\n", i)
	}
	return s.String() + "              - {match: {prefix: /last}, route: {cluster: empty}}\n"
}

func testManyRoutes(t *testing.T, b browser) {
	input := writeInput(t, manyRoutes(500))
	b.report("simulate", input, "--routes")
	b.screenshot("many-routes")
	equal(t, "lead", b.texts(".lead p")[:1], []string{"main > shop > routes[499]: 100% of requests find no endpoint (" + input + ", Envoy, round_robin)"})
	equal(t, "first row", b.texts(".overview tbody tr:first-child td"), []string{"main > shop > routes[499]", "prefix /last", "empty", "100% fail"})
	equal(t, "sections", b.texts("h2"), []string{"main > shop > routes[499]", "499 routes to web"})
	b.press(".overview input", "/r321/")
	b.click(".overview tr:not([hidden]) a")
	equal(t, "target", b.texts(":target h2"), []string{"499 routes to web"})
}

func testPhone(t *testing.T, b browser) {
	emulate := func(command string, params object) {
		b.call(http.MethodPost, "/goog/cdp/execute", object{"cmd": "Emulation." + command, "params": params}, nil)
	}
	emulate("setDeviceMetricsOverride", object{"width": 375, "height": 800, "deviceScaleFactor": 1, "mobile": false})
	defer emulate("clearDeviceMetricsOverride", object{})
	b.report("simulate", shop, "--route", "shop.example/", "--fleet", "--failures", "zone")
	equal(t, "elements that scroll sideways", evaluate[int](b,
		`[...document.querySelectorAll("html, .scroll")].filter((e) => e.scrollWidth > e.clientWidth).length`), 0)
	equal(t, "start of the flow", b.texts(".tree li:first-child"), []string{"checkout 90.00%"})
}

func testNames(t *testing.T, b browser) {
	const name = `"></title><b>a&amp;b</b><script>console.log(1)</script>`
	b.report("simulate", writeInput(t, assignment(name, 2, 1)), "--failures", "zone")
	equal(t, "title", b.texts("h2"), []string{name})
	equal(t, "locality", b.labelled()["zone="+name+"-0"], 1.0/3)
	equal(t, "elements", evaluate[int](b, `document.querySelectorAll("b, script").length`), 1)
}
