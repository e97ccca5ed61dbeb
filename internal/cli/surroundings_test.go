package cli

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
)

// surrounding is something that both versions of a configuration have, and that has no part in the change.
type surrounding struct {
	name     string
	old, new string // replaced in the bootstrap
}

const (
	siteNode     = "node: {id: edge-1, cluster: edge}\n"
	siteClusters = "  clusters:\n"
)

func surroundings() []surrounding {
	after := func(name, anchor, text string) surrounding { return surrounding{name, anchor, anchor + text} }
	filter := func(name, config string) surrounding {
		return after(name, "http_filters: [", "{name: "+name+", typed_config: {"+extensions+"filters.http."+config+"}}, ")
	}
	return []surrounding{
		{"node from flags", siteNode, ""},
		after("field of another build", "---\n", "vendor_settings: {level: 1}\n"),
		after("undefined local cluster", "---\n", "cluster_manager: {local_cluster_name: self}\n"),
		after("substituted value", "---\n", "stats_flush_interval: INTERVAL\n"),
		after("removed extension", "---\n", `stats_sinks: [{name: a, typed_config: {"@type": type.googleapis.com/envoy.config.metrics.v2.StatsdSink}}]`+"\n"),
		after("placeholder", "---\n", "admin:\n  address:\n    socket_address:\n      address: 127.0.0.1\n      port_value: ${ADMIN_PORT}\n"),
		{"substituted listener port", "0.0.0.0, port_value: 80}", "0.0.0.0, port_value: PORT}"},
		after("unknown field in the listener", "stat_prefix: in, ", "vendor_mode: true, "),
		after("rejected listener", "  listeners:\n", "  - {name: other, address: {socket_address: {address: 0.0.0.0, port_value: 70000}}}\n"),
		after("rejected cluster", siteClusters, "  - {"+inlineCluster("reports", "STATIC", "reports.example")[len("cds "):]+"}\n"),
		after("missing file", siteClusters, "  - {name: audit, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: ./audit.yaml}}}}\n"),
		filter("cors", "cors.v3.Cors"),
		filter("rbac", "rbac.v3.RBAC"),
	}
}

// asBootstrap writes static listeners and clusters that read their routes and endpoints from files.
func (s resourceSet) asBootstrap(t *testing.T, around ...surrounding) string {
	t.Helper()
	dir := t.TempDir()
	static := map[string]string{}
	for line := range strings.SplitSeq(string(s), "\n") {
		service, fields, _ := strings.Cut(line, " ")
		file := strings.TrimSuffix(strings.Fields(fields)[1], ",") + ".yaml"
		switch service {
		case "rds", "eds":
			saveIn(t, dir, file, resourceSet(line).responses()[service])
		case "lds":
			file = "main.yaml"
		}
		static[service] += "  - {" + strings.ReplaceAll(fields, "ads: {}", "path_config_source: {path: ./"+file+"}") + "}\n"
	}
	text := "---\n" + siteNode + "static_resources:\n  listeners:\n" + static["lds"] + siteClusters + static["cds"]
	for _, a := range around {
		text = string(resourceSet(text).with(a.old, a.new))
	}
	saveIn(t, dir, "envoy.yaml", text)
	return dir
}

// judgeChange returns the gate's verdict, and what validate and why find in the new version.
func judgeChange(t *testing.T, before, after resourceSet, around ...surrounding) (verdict string, found []string) {
	t.Helper()
	var report struct {
		Gate     struct{ Verdict string }
		Findings []struct{ Rule, Severity string }
		Causes   []struct{ Code string }
	}
	dir := after.asBootstrap(t, around...)
	for _, args := range [][]string{{"diff", "--max-load=1.5", before.asBootstrap(t, around...)}, {"why"}, {"validate"}} {
		stdout, stderr, _ := runMain(t, append(args, dir, "--output=json")...)
		if err := json.Unmarshal([]byte(stdout), &report); err != nil {
			t.Errorf("%s in %v: %v\n%s", args[0], around, err, stderr)
		}
	}
	for _, f := range report.Findings {
		if f.Severity != "info" {
			found = append(found, "finding "+f.Rule)
		}
	}
	for _, c := range report.Causes {
		found = append(found, "cause "+c.Code)
	}
	return report.Gate.Verdict, found
}

type judgedChange struct {
	name          string
	before, after resourceSet
	verdict       string // if empty, whatever the gate says without surroundings
}

func judgedChanges() (all []judgedChange) {
	files := shopResources(socketListener)
	for _, c := range commonCases(files) {
		all = append(all, judgedChange{name: c.name, before: files, after: c.resources})
	}
	inline := files.without("rds", "cds", "eds").with(rdsSource, "route_config: {"+virtualHosts+"}").
		plus("cds name: web, load_assignment: {" + string(files.without("lds", "rds", "cds"))[len("eds "):] + "}")
	const label = "{filter_metadata: {envoy.lb: {version: v1}}}"
	for layout, base := range map[string]resourceSet{"files": files, "inline": inline} {
		subsets := base.with("cluster: web", "cluster: web, metadata_match: "+label).with("[{endpoint", "[{metadata: "+label+", endpoint").
			with("cds name: web", "cds name: web, lb_subset_config: {subset_selectors: [{keys: [version]}]}")
		for _, c := range []judgedChange{
			{"host replaced", base, base.with("192.0.2.1", "192.0.2.7"), "pass"},
			{"longer timeout", base, base.with("cluster: web", "cluster: web, timeout: 60s"), "pass"},
			{"host removed", base, base.with(", "+localityOf("b", 1, "192.0.2.2"), ""), "fail"},
			{"other port", base, base.with("8080", "9090").with("8080", "9090"), "fail"},
			{"host name", base, base.with("192.0.2.1", "web.example"), "fail"},
			{"missing cluster", base, base.with("cluster: web", "cluster: wbe"), "fail"},
			{"other domain", base, base.with("[shop]", "[store]"), "fail"},
			{"invalid regex", base, base.with("routes: [", "routes: [{match: {safe_regex: {regex: '/(?!a)'}}, route: {cluster: web}}, "), "fail"},
			{"misspelt field", base, base.with("cds name: web", "cds name: web, conect_timeout: 1s"), "fail"},
			{"empty subset", subsets, subsets.with("version: v1", "version: v2"), "fail"},
			{"repeated host", base, base.with("192.0.2.2", "192.0.2.1"), ""},
			{"shadowed route", base, base.with("{cluster: web}}", "{cluster: web}}, {match: {prefix: /a}, direct_response: {status: 200}}"), "review"},
		} {
			c.name += " " + layout
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(a, b judgedChange) int { return strings.Compare(a.name, b.name) })
	return all
}

func joinSurroundings(around []surrounding) string {
	if len(around) == 1 {
		return around[0].name
	}
	return fmt.Sprint(around[0].name, " + ", around[1].name)
}

func TestSurroundingsChangeNoAnswer(t *testing.T) {
	t.Parallel()
	for i, c := range judgedChanges() {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			want, wantFound := judgeChange(t, c.before, c.after)
			if c.verdict != "" && want != c.verdict {
				t.Errorf("alone: got %s, want %s", want, c.verdict)
			}
			shuffled := surroundings()
			rand.New(rand.NewPCG(1, uint64(i))).Shuffle(len(shuffled), func(a, b int) { shuffled[a], shuffled[b] = shuffled[b], shuffled[a] })
			sets := slices.AppendSeq(slices.Collect(slices.Chunk(shuffled, 1)), slices.Chunk(shuffled[:6], 2))
			for _, around := range testsample.Of(sets, 1, uint64(i), joinSurroundings) {
				name := joinSurroundings(around)
				got, found := judgeChange(t, c.before, c.after, around...)
				editsTemplate := strings.Contains(name, "placeholder") && want == "pass" && got == "review"
				rejectsListener := strings.Contains(name, "listener port") || strings.Contains(name, "in the listener")
				want := want
				if rejectsListener && c.name == "longer timeout inline" { // the edited listener does not load in either version
					want = "review"
				}
				isUndecodable := strings.Contains(name, "substituted") || strings.Contains(name, "removed extension")
				if isUndecodable && c.name == "canary" { // it adds a cluster to a bootstrap that cannot be parsed
					want = "review"
				}
				if got != want && !editsTemplate {
					t.Errorf("%s: the gate says %s, want %s", name, got, want)
				}
				if lost := slices.DeleteFunc(slices.Clone(wantFound), func(f string) bool { return slices.Contains(found, f) }); len(lost) > 0 {
					t.Errorf("%s: lost %q", name, lost)
				}
			}
		})
	}
}
