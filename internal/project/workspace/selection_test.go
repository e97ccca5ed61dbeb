package workspace

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/txtar"

	"github.com/edsctl/edsctl/internal/dev/testcache"
	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// findingsIn validates a path, and lists the findings in one file.
func findingsIn(t *testing.T, path, file string) []string {
	t.Helper()
	v, _ := openWith(t, Config{}).Validate(t.Context(), []string{path}) // some inputs are meant to be unreadable
	return listFindings(v, file)
}

func listFindings(v *Validation, file string) (list []string) {
	for _, f := range v.Findings {
		standsForRoute := f.Rule == "destination-without-hosts" && f.Path.String() == "endpoints" // the directory has it at the route
		isGuess := f.Rule == "assignment-unused"                                                  // a named file finds the cluster of a misspelt name only by its own name
		if AbsPath(f.File) == AbsPath(file) && !standsForRoute && !isGuess {
			list = append(list, fmt.Sprint(f.Span.Start, " ", f.Severity, " ", f.Rule, " ", f.Clients[diag.Envoy].Effect))
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// compareAlone names each file of a directory alone that is linked to another one, and returns how many of them have findings.
func compareAlone(t *testing.T, dir string) (broken int) {
	t.Helper()
	inv, whole, _ := openWith(t, Config{}).Examine(t.Context(), []string{dir})
	for _, f := range inv.Files {
		isPaired := slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.NamedBy != nil })
		isFollowed := slices.ContainsFunc(inv.Files, func(other *File) bool { return slices.Contains(other.Followed, f.Name) })
		isLinked := isFollowed || len(f.Followed) > 0 || isPaired
		_, isTemplate := placeholder.RenderedName(f.Name) // named, it also gets a notice
		isSavedPage := f.Pages != nil || isDump(f) || slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Shape.ListsHosts() })
		if !isLinked || isTemplate || isSavedPage {
			continue
		}
		want := listFindings(whole, f.Name)
		if diff := cmp.Diff(want, findingsIn(t, f.Name, f.Name)); diff != "" {
			t.Errorf("%s (-directory +alone):\n%s", f.Name, diff)
		}
		broken += min(len(want), 1)
	}
	return broken
}

// configurationsIn returns the directories below a root that hold files. One with a bootstrap includes those below it.
func configurationsIn(t *testing.T, root string) (dirs []string) {
	t.Helper()
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.IsDir() {
			return err
		}
		entries, err := os.ReadDir(path)
		isBootstrap := func(e fs.DirEntry) bool { return strings.HasPrefix(e.Name(), "envoy.") }
		if slices.ContainsFunc(entries, isBootstrap) || !slices.ContainsFunc(entries, fs.DirEntry.IsDir) {
			dirs = append(dirs, path)
			return fs.SkipDir
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return dirs
}

func TestNamedFileHasTheFindingsOfItsDirectory(t *testing.T) {
	t.Parallel()
	testdata := testcache.Copy(t, "../../../testdata") + "/"
	rules := testsample.Of(configurationsIn(t, testdata+"lint"), 50, 0, filepath.Base)
	dirs := slices.Concat(rules, configurationsIn(t, testdata+"example"), []string{testdata + "cases"})
	scripts, err := filepath.Glob(testdata + "script/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for _, script := range testsample.Of(scripts, 50, 0, filepath.Base) {
		archive, err := txtar.ParseFile(script)
		if err != nil {
			t.Fatal(err)
		}
		var files []string
		name := strings.TrimSuffix(filepath.Base(script), ".txtar")
		for _, f := range archive.Files {
			files = append(files, name+"/"+f.Name, string(f.Data))
		}
		dirs = append(dirs, configurationsIn(t, writeTree(t, files...))...)
	}
	broken := 0
	for _, dir := range dirs {
		broken += compareAlone(t, dir)
	}
	if broken < testsample.Count(5, 20) {
		t.Errorf("only %d linked files have findings", broken)
	}
}

const (
	chainBootstrap = "node: {id: a, cluster: b}\ndynamic_resources:\n" +
		"  cds_config: {path_config_source: {path: /etc/envoy/xds/cds.yaml}}\n  lds_config: {path_config_source: {path: /etc/envoy/xds/lds.yaml}}\n"
	chainCluster = clusterType + ", name: web, type: EDS, eds_cluster_config: {eds_config: {path_config_source: {path: /etc/envoy/xds/eds/web.yaml}}}"
	chainHosts   = "cluster_name: web, endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]}]"
	chainEDS     = `"@type": type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment, ` + chainHosts
	chainLDS     = `"@type": type.googleapis.com/envoy.config.listener.v3.Listener, name: in, address: {socket_address: {address: 0.0.0.0, port_value: 80}},
  filter_chains: [{filters: [{name: http, typed_config: {stat_prefix: in,
    "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager,
    http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}],
    rds: {route_config_name: main, config_source: {path_config_source: {path: /etc/envoy/xds/rds.yaml}}}}}]}]`
	chainRDS = `"@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration, name: main,
  virtual_hosts: [{name: all, domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: web}}]}]`
)

func TestMistakesThatOnlyNeighboursShow(t *testing.T) {
	t.Parallel()
	with := func(resource, old, text string) string {
		return response("{" + strings.Replace(resource, old, text, 1) + "}")
	}
	ads := with(chainCluster, "path_config_source: {path: /etc/envoy/xds/eds/web.yaml}", "ads: {}")
	for _, tt := range []struct{ name, file, text, rule, cds string }{
		{name: "bare assignment", file: "xds/eds/web.yaml", text: "{" + chainHosts + "}", rule: "file-eds-wrong-shape"},
		{name: "list of assignments", file: "xds/eds/web.yaml", text: "[{" + chainHosts + "}]", rule: "yaml-document"},
		{name: "other name", file: "xds/eds/web.yaml", text: with(chainEDS, "web", "api"), rule: "eds-cluster-name-mismatch"},
		{
			name: "other name for a rejected cluster", file: "xds/eds/web.yaml", text: with(chainEDS, "web", "api"),
			cds: with(chainCluster, "type: EDS", "type: EDS, connect_timeout: 0s"), rule: "eds-cluster-name-mismatch",
		},
		{
			name: "cluster that asks by name", file: "xds/eds/web.yaml", text: response("{" + chainEDS + "}"),
			cds: strings.Replace(ads, "type: EDS", "type: EDS, common_lb_config: {locality_weighted_lb_config: {}}", 1), rule: "warning locality-weight-missing",
		},
		{name: "bare cluster", file: "xds/cds.yaml", text: "{" + chainCluster + "}", rule: "file-eds-wrong-shape"},
		{name: "ADS without ads_config", file: "xds/cds.yaml", text: ads, rule: "eds-ads-not-configured"},
		{name: "bare listener", file: "xds/lds.yaml", text: "{" + chainLDS + "}", rule: "file-eds-wrong-shape"},
		{name: "routes as listeners", file: "xds/lds.yaml", text: response("{" + chainRDS + "}"), rule: "config-file-invalid"},
		{name: "other route name", file: "xds/rds.yaml", text: with(chainRDS, "name: main", "name: local"), rule: "config-file-invalid"},
		{name: "unknown cluster", file: "xds/rds.yaml", text: with(chainRDS, "cluster: web", "cluster: wbe"), rule: "route-cluster-unknown"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			if tt.cds == "" {
				tt.cds = response("{" + chainCluster + "}")
			}
			dir := writeTree(t, "envoy.yaml", chainBootstrap, "xds/cds.yaml", tt.cds, "xds/eds/web.yaml", response("{"+chainEDS+"}"),
				"xds/lds.yaml", response("{"+chainLDS+"}"), "xds/rds.yaml", response("{"+chainRDS+"}"), tt.file, tt.text)
			gitInit(t, dir)
			compareAlone(t, dir)
			file := dir + "/" + tt.file
			if got := strings.Join(findingsIn(t, file, file), "\n"); !strings.Contains(got, tt.rule) {
				t.Errorf("got the findings %q, want %s", got, tt.rule)
			}
		})
	}
}
