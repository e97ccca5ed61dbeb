package cli

import (
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/dev/outagecases"
	"github.com/edsctl/edsctl/internal/dev/testsample"
)

func saveAll(t *testing.T, files map[string]string) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for name, text := range files {
		saveIn(t, dir, name, text)
	}
	return dir
}

// The suite outages of conformance/gate confirms these cases with the real Envoy.
func TestCommandsAgreeOnOutages(t *testing.T) {
	t.Parallel()
	for _, c := range testsample.Of(outagecases.All(), 15, 0, func(c outagecases.Case) string { return c.Name }) {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			before, after, edited := saveAll(t, c.Old.Files), saveAll(t, c.New.Files), saveAll(t, c.Old.Files)
			edit := append([]string{"edit", filepath.Join(edited, "web.yaml")}, c.Edit...)
			for _, args := range [][]string{
				{"validate", after},
				{"why", after},
				{"simulate", after, "--max-failed=0"},
				{"diff", before, after, "--gate=harm"},
				edit,
			} {
				want := exit.OK
				if c.Lost || slices.Contains(c.Objectors, args[0]) {
					want = exit.Findings
				}
				expectRun(t, want, "", args...)
			}
		})
	}
}

// outageCase returns the case of the matrix with a name.
func outageCase(t *testing.T, name string) outagecases.Case {
	t.Helper()
	all := outagecases.All()
	i := slices.IndexFunc(all, func(c outagecases.Case) bool { return c.Name == name })
	if i < 0 {
		t.Fatalf("no case is named %q", name)
	}
	return all[i]
}

// soundFiles returns the files of a use of the matrix before any change.
func soundFiles(t *testing.T, use string) map[string]string {
	t.Helper()
	return outageCase(t, use+", one host is removed").Old.Files
}

// replacedIn returns a copy of some files with one replacement.
func replacedIn(t *testing.T, files map[string]string, name, old, text string) map[string]string {
	t.Helper()
	if !strings.Contains(files[name], old) {
		t.Fatalf("%s lacks %q", name, old)
	}
	files = maps.Clone(files)
	files[name] = strings.Replace(files[name], old, text, 1)
	return files
}

func TestRemoveAllKeepsTheLastMember(t *testing.T) {
	t.Parallel()
	for use, want := range map[string]int{"route": exit.OK, "first member": exit.OK, "only member": exit.Findings, "last member in service": exit.Findings} {
		for _, verb := range []string{"remove", "drain"} {
			file := filepath.Join(saveAll(t, soundFiles(t, use)), "web.yaml")
			pattern := map[int]string{exit.Findings: `no other member of the aggregate cluster "any"`}[want]
			expectRun(t, exit.OK, "", "edit", file, verb, "all", "--force", "--dry-run")
			expectRun(t, want, pattern, "edit", file, verb, "all")
		}
	}
}

func TestEditJudgesMembersTogether(t *testing.T) {
	t.Parallel()
	dir := saveAll(t, soundFiles(t, "first member"))
	both := []string{"edit", filepath.Join(dir, "web.yaml"), filepath.Join(dir, "other.yaml"), "--all", "--dry-run"}
	expectRun(t, exit.Findings, "no other member", slices.Concat(both, []string{"remove", "all"})...)
	expectRun(t, exit.OK, "", slices.Concat(both, []string{"remove", "region=east"})...)
}

func TestWhyPassesRouteThatIsNeverChosen(t *testing.T) {
	t.Parallel()
	const route = `{match: {prefix: /}, route: {cluster: web, metadata_match: {filter_metadata: {envoy.lb: {side: west}}}}}`
	lenient := replacedIn(t, soundFiles(t, "another subset"), "envoy.yaml", "route_config: {", "route_config: {validate_clusters: false, ")
	for _, broken := range []string{strings.Replace(route, "west", "nowhere", 1), strings.Replace(route, "web", "wbe", 1)} {
		for routes, want := range map[string]int{route + ", " + broken: exit.OK, broken + ", " + route: exit.Findings} {
			dir := saveAll(t, replacedIn(t, lenient, "envoy.yaml", route, routes))
			expectRun(t, want, "", "validate", dir)
			expectRun(t, want, "", "why", dir)
		}
	}
}

func TestGateOnMaintenanceMode(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ use, cluster, want string }{
		{"route", "web", "^FAIL.* are dropped"},
		{"only member", "any", "^FAIL.* are dropped"},
		{"weight 0", "web", "^(PASS|REVIEW)"},
		{"TCP proxy", "web", "^(PASS|REVIEW)"},
		{"route", "absent", "^REVIEW"},
	} {
		files := soundFiles(t, tt.use)
		layer := "layered_runtime: {layers: [{name: s, static_layer: {upstream.maintenance_mode." + tt.cluster + ": 30}}]}\nadmin:"
		before, after := saveAll(t, files), saveAll(t, replacedIn(t, files, "envoy.yaml", "admin:", layer))

		code := exit.OK
		if strings.HasPrefix(tt.want, "^FAIL") {
			code = exit.Findings
		}
		expectRun(t, code, tt.want, "diff", before, after, "--gate=harm")
		expectRun(t, exit.OK, "", "diff", after, before, "--gate=harm")
	}
}

func TestGateReviewsNewBootstrapWithoutItsFile(t *testing.T) {
	t.Parallel()
	files := soundFiles(t, "route")
	before := saveAll(t, files)
	files["second.yaml"] = strings.Replace(files["envoy.yaml"], "id: edge", "id: second", 1)
	expectRun(t, exit.OK, "^PASS", "diff", before, saveAll(t, files), "--max-load=2")

	misspelt := saveAll(t, replacedIn(t, files, "second.yaml", "./web.yaml", "./wbe.yaml"))
	expectRun(t, exit.Findings, "^REVIEW.*missing-file", "diff", before, misspelt, "--max-load=2")
}

func TestGateReviewsSecondRouteToDeadCluster(t *testing.T) {
	t.Parallel()
	dead := replacedIn(t, outageCase(t, "route, both hosts are removed").New.Files, "envoy.yaml", "prefix: /}", "prefix: /a}")
	more := replacedIn(t, dead, "envoy.yaml", "routes: [", "routes: [{match: {prefix: /b}, route: {cluster: web}}, ")
	expectRun(t, exit.Findings, "^REVIEW.*web", "diff", saveAll(t, dead), saveAll(t, more), "--max-load=2")
}

func TestGateFailsUnloadableFileWithEqualHosts(t *testing.T) {
	t.Parallel()
	files := soundFiles(t, "route")
	_, fields, _ := strings.Cut(files["web.yaml"], "ClusterLoadAssignment")
	files["next.yaml"] = strings.ReplaceAll(fields, "\n  ", "\n")
	dir := saveAll(t, files)
	expectRun(t, exit.Findings, "^FAIL.*Envoy ignores the new version", "diff", filepath.Join(dir, "web.yaml"), filepath.Join(dir, "next.yaml"), "--gate=harm")
}
