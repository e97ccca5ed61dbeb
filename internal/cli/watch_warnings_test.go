package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/dev/testcache"
	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/eds"
)

// seriousRules returns the rules of the errors and warnings in a text, sorted.
func seriousRules(text string) []string {
	var rules []string
	for _, match := range regexp.MustCompile(`(?m)\b(?:error|warning): .*? \[([a-z][a-z0-9-]+)\](?:;|$)`).FindAllStringSubmatch(text, -1) {
		rules = append(rules, match[1])
	}
	slices.Sort(rules)
	return slices.Compact(rules)
}

// onlyAssignmentOf returns the assignment that a file consists of, or nil if it has none that can be requested by name.
func onlyAssignmentOf(t *testing.T, file string) *endpointv3.ClusterLoadAssignment {
	t.Helper()
	data, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	resources := eds.NewLoader(eds.Options{}).Load(file, data, true).Resources
	if len(resources) != 1 || resources[0].Shape != eds.ShapeAssignment || resources[0].Assignment.GetClusterName() == "" {
		return nil
	}
	return resources[0].Assignment
}

func TestFetchWatchAndReplayNameTheSameRules(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob(testcache.Path(t, "../../testdata/lint/*/*.yaml"))
	if err != nil {
		t.Fatal(err)
	}

	ruleAndName := func(file string) string { return filepath.Base(filepath.Dir(file)) + filepath.Base(file) }
	compared, withFindings := 0, 0
	for _, file := range testsample.Of(files, 180, 0, ruleAndName) {
		assignment := onlyAssignmentOf(t, file)
		if assignment == nil {
			continue
		}

		address, stop := serveOnce(t, sotw(xds.AssignmentURL(xds.V3), "1", "1", assignment))
		from := []string{"--server", address, "--plaintext", "--cluster-wait=0", "--name", assignment.GetClusterName()}
		recording := filepath.Join(t.TempDir(), "watch.rec")
		_, fetched, _ := runMain(t, append([]string{"fetch"}, from...)...)
		watched, _, code := runMain(t, append([]string{"watch", "--max-updates=1", "--record", recording}, from...)...)
		replayed, closing, _ := runMain(t, "replay", recording)
		stop()

		want := seriousRules(fetched)
		for what, text := range map[string]string{"watch": watched, "replay": replayed, "the report of replay": closing} {
			if got := seriousRules(text); code != 0 || !slices.Equal(got, want) {
				t.Errorf("%s: %s has %q, fetch has %q, and watch exits %d:\n%s", file, what, got, want, code, text)
			}
		}
		compared++
		if len(want) > 0 {
			withFindings++
		}
	}
	wantCompared, wantWithFindings := testsample.Count(30, 197), testsample.Count(10, 64)
	if compared < wantCompared || withFindings < wantWithFindings {
		t.Errorf("compared %d assignments, of which %d have findings; want at least %d and %d", compared, withFindings, wantCompared, wantWithFindings)
	}
}

func TestWatchWarnsWhenARuleBeginsToApply(t *testing.T) {
	t.Parallel()
	const assignment = `eds cluster_name: %s, endpoints: [{lb_endpoints: [{health_status: %s, ` +
		`endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8%d}}}}]}]`
	names := []string{"a", "b", "c", "d", "e"}
	var steps []step
	for i, health := range []string{"UNHEALTHY", "UNHEALTHY", "HEALTHY", "UNHEALTHY"} {
		var resources []proto.Message
		for _, name := range names {
			resources = append(resources, resourceSet(fmt.Sprintf(assignment, name, health, i)).decoded(t)[0].Message)
		}
		version := strconv.Itoa(i + 1)
		steps = append(steps, step{"eds", sotw(xds.AssignmentURL(xds.V3), version, version, resources...)})
	}
	address, stop := serveStream(t, play(steps))
	defer stop()

	args := append([]string{"watch", "--server", address, "--plaintext", "--cluster-wait=0", "--max-updates=20"}, names...)
	stdout := expectRun(t, 0, `a 1 warning: .*\[panic-ignores-health\] 5 assignments.* a 4 warning: .*\[panic-ignores-health\] 5 assignments`, args...)
	if n := strings.Count(stdout, "[panic-ignores-health]"); n != 2 {
		t.Errorf("got %d warnings, want 2:\n%s", n, stdout)
	}
	if stdout := expectRun(t, 0, "panic-ignores-health", append(args, "-o", "json")...); strings.Contains(stdout, `"event":"warning"`) {
		t.Errorf("JSON repeats the findings as events:\n%s", stdout)
	}
}

func TestWatchWarnsOfEveryClusterOfAnAssignment(t *testing.T) {
	t.Parallel()
	shared := shopResources(socketListener).with("type: EDS", "type: EDS, common_lb_config: {locality_weighted_lb_config: {}}").
		plus("cds name: web2, type: EDS, eds_cluster_config: {service_name: web, eds_config: {ads: {}}}")
	address := shared.atAddress(t, ordinaryADS)
	expectRun(t, 0, "warning: .*locality-weight-ignored", "fetch", address+"/web")
	expectRun(t, 0, "warning: .*locality-weight-ignored", "watch", address, "--max-updates=1")
}
