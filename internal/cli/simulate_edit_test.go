package cli

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/dev/testsample"
)

// drawPreviewed writes a bootstrap and its EDS file, which has the hosts 192.0.2.1 to 192.0.2.9. The last one is draining.
func drawPreviewed(t *testing.T, rnd *rand.Rand) (dir string) {
	t.Helper()
	bootstrap := "node: {id: a, cluster: a}\nstatic_resources:\n  clusters:\n  - name: web\n    type: EDS\n" +
		"    eds_cluster_config: {eds_config: {path_config_source: {path: ./eds.yaml}}}\n" +
		drawOne(rnd, "", "    common_lb_config: {locality_weighted_lb_config: {}}\n") +
		drawOne(rnd, "", "    health_checks: [{timeout: 1s, interval: 5s, unhealthy_threshold: 1, healthy_threshold: 1, tcp_health_check: {}}]\n")

	var eds strings.Builder
	eds.WriteString("resources:\n- '@type': type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment\n  cluster_name: web\n  endpoints:\n")
	for i, zone := range []string{"a", "b", "c"} {
		fmt.Fprintf(&eds, "  - locality: {zone: %s}\n    load_balancing_weight: %d\n    lb_endpoints:\n", zone, 1+rnd.IntN(5))
		for host := range 3 {
			fmt.Fprintf(&eds, "    - endpoint: {address: {socket_address: {address: 192.0.2.%d, port_value: 80}}}\n", 3*i+host+1)
			fmt.Fprintf(&eds, "      load_balancing_weight: %d\n", 1+rnd.IntN(5))
		}
	}
	eds.WriteString("      health_status: DRAINING\n")

	dir = t.TempDir()
	for name, text := range map[string]string{"envoy.yaml": bootstrap, "eds.yaml": eds.String()} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// drawVerbArguments returns arguments with which a verb changes the result of drawPreviewed.
func drawVerbArguments(t *testing.T, rnd *rand.Rand, verb string) string {
	t.Helper()
	host := fmt.Sprintf("192.0.2.%d", 2+rnd.IntN(7))
	selection := drawOne(rnd, host, "zone=b")
	return map[string]string{
		"add":           "192.0.2.20:80,weight=2,zone=" + drawOne(rnd, "a", "c"),
		"remove":        selection + drawOne(rnd, "", " --prune"),
		"replace":       host + " 192.0.2.20",
		"sync":          saveAs(t, "hosts.txt", "192.0.2.1\n192.0.2.2\n192.0.2.4\n192.0.2.5\n192.0.2.7\n192.0.2.8\n") + " --max-load 20",
		"set":           selection + " weight=9",
		"set-weight":    selection + " 7",
		"scale-weights": selection + " 3",
		"shift":         "zone=b 37%",
		"set-health":    selection + drawOne(rnd, " UNHEALTHY", " DEGRADED"),
		"drain":         selection,
		"undrain":       "zone=c",
		"move":          selection + " priority=1",
		"set-drop":      fmt.Sprintf("throttle=%d%%", 1+rnd.IntN(99)),
		"set-policy":    "overprovisioning_factor=50",
	}[verb]
}

type comparedResults struct{ Results, Before []map[string]any }

// simulateForComparison returns the results without the words of their what-ifs.
func simulateForComparison(t *testing.T, args ...string) (report comparedResults) {
	t.Helper()
	stdout, stderr, code := runMain(t, append([]string{"simulate", "-o", "json", "--compare"}, args...)...)
	if err := json.Unmarshal([]byte(stdout), &report); err != nil || code != 0 {
		t.Fatalf("simulate %q: exit code %d, %v\n%s", args, code, err, stderr)
	}
	for _, r := range report.Results {
		delete(r, "what_ifs")
	}
	return report
}

func TestPreviewEqualsEditThenSimulate(t *testing.T) {
	for i, verb := range editing.Verbs() {
		if verb.Name == "rename" {
			continue
		}
		for seed := range uint64(testsample.Count(1, 4)) {
			t.Run(fmt.Sprint(verb.Name, "/", seed), func(t *testing.T) {
				checkPreview(t, rand.New(rand.NewPCG(seed, uint64(i))), verb.Name)
			})
		}
	}
}

func checkPreview(t *testing.T, rnd *rand.Rand, verb string) {
	path := filepath.Join(drawPreviewed(t, rnd), drawOne(rnd, "", "envoy.yaml", "eds.yaml"))
	edit := verb + " " + drawVerbArguments(t, rnd, verb)
	args := []string{path, drawOne(rnd, "--fail", "--unreachable"), "192.0.2.1", drawOne(rnd, "--failures=zone", "--rps=900", "--requests=50")}

	original := simulateForComparison(t, args...)
	preview := simulateForComparison(t, slices.Concat(args, []string{"--edit", edit})...)
	if !reflect.DeepEqual(simulateForComparison(t, args...), original) {
		t.Fatalf("the preview of %q changed the files", edit)
	}
	if !reflect.DeepEqual(preview.Before, original.Before) {
		t.Errorf("before %q:\ngot  %v\nwant %v", edit, preview.Before, original.Before)
	}

	if _, stderr, code := runMain(t, append([]string{"edit", path}, strings.Fields(edit)...)...); code != 0 {
		t.Fatalf("edit %s: exit code %d\n%s", edit, code, stderr)
	}
	edited := simulateForComparison(t, args...)
	if reflect.DeepEqual(edited.Results, original.Results) {
		t.Errorf("%q changes no result, so the test shows nothing", edit)
	}
	if !reflect.DeepEqual(preview.Results, edited.Results) {
		t.Errorf("after %q:\ngot  %v\nwant %v", edit, preview.Results, edited.Results)
	}
}

func TestWhatIfsEqualTheirEdits(t *testing.T) {
	t.Parallel()
	file := saveIn(t, t.TempDir(), "eds.yaml", `
cluster_name: web
endpoints:
- locality: {zone: a}
  load_balancing_weight: 3
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
  - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}
- locality: {zone: b}
  load_balancing_weight: 1
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.3, port_value: 80}}}
`)

	type answer struct {
		Notes   []string
		Results []struct {
			Dropped   float64
			Endpoints []struct{ Share float64 }
		}
	}
	ask := func(flags ...string) (a answer) {
		stdout := expectRun(t, 0, "", append([]string{"simulate", file, "--locality-weighted", "-o", "json"}, flags...)...)
		if err := json.Unmarshal([]byte(stdout), &a); err != nil {
			t.Fatal(err)
		}
		a.Notes = slices.DeleteFunc(a.Notes, func(note string) bool { return !strings.Contains(note, "only drop_overloads changes") })
		a.Notes = append([]string{}, a.Notes...)
		return a
	}

	for _, tt := range []struct {
		flag, edit string
		notes      int
	}{
		{"--set-drop=throttle=50", "set-drop throttle=50", 1},
		{"--set-weight=192.0.2.1=1", "set-weight 192.0.2.1 1", 1},
		{"--set-weight=192.0.2.1=4", "set-weight 192.0.2.1 4", 0},
		{"--set-locality-weight=zone=b=2", "set-weight zone=b 2 --locality", 0},
		{"--set-health=192.0.2.1=DEGRADED", "set-health 192.0.2.1 DEGRADED", 0},
		{"--fail=192.0.2.1", "set-health 192.0.2.1 UNHEALTHY", 0},
		{"--overprovisioning-factor=100", "set-policy overprovisioning_factor=100", 0},
	} {
		want := ask("--set-drop=throttle=50", tt.flag)
		if len(want.Notes) != tt.notes || want.Results[0].Dropped != 0.5 {
			t.Errorf("%s: want a drop of 50%% and %d notes about it, got %v", tt.flag, tt.notes, want)
		}

		for _, flags := range [][]string{
			{"--set-drop=throttle=50", "--edit", tt.edit},
			{"--edit=set-drop throttle=50", tt.flag},
			{"--edit=set-drop throttle=50", "--edit", tt.edit},
		} {
			if got := ask(flags...); !reflect.DeepEqual(got, want) {
				t.Errorf("%q: got %v, want %v", flags, got, want)
			}
		}
	}

	for flag, notes := range map[string]int{"--unreachable=192.0.2.1": 1, "--as-documented": 0, "--set-drop=throttle=none": 0} {
		if got := ask("--edit=set-drop throttle=50", flag).Notes; len(got) != notes {
			t.Errorf("%s: got %q, want %d notes", flag, got, notes)
		}
	}
}
