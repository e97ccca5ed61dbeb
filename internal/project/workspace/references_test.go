package workspace

import (
	"errors"
	"io/fs"
	"strings"
	"testing"
)

func TestWhereReferencedFilesAreFound(t *testing.T) {
	const mounted = "/etc/edsctl-test/eds.yaml"
	for _, tt := range []struct {
		name, path string
		files      []string
		config     Config
		want       string // empty if it is not found
	}{
		{name: "relative to the bootstrap first", path: "./eds.yaml", files: []string{"eds.yaml", "new/prod/eds.yaml"}, want: "new/prod/eds.yaml"},
		{name: "relative to the working directory", path: "data/eds.yaml", files: []string{"data/eds.yaml", "new/prod/eds.yaml"}, want: "data/eds.yaml"},
		{name: "parent directory", path: "../eds.yaml", files: []string{"new/eds.yaml", "new/prod/eds.yaml"}, want: "new/eds.yaml"},
		{name: "no namesake for a parent directory", path: "../edsctl-test.yaml", files: []string{"new/prod/edsctl-test.yaml"}},
		{name: "longest suffix", path: mounted, files: []string{"new/prod/eds.yaml", "new/prod/edsctl-test/eds.yaml"}, want: "new/prod/edsctl-test/eds.yaml"},
		{name: "not in another directory", path: mounted, files: []string{"new/prod/xds/eds.yaml"}},
		{name: "nearest above the bootstrap", path: mounted, files: []string{"new/eds.yaml", "edsctl-test/eds.yaml"}, want: "new/eds.yaml"},
		{name: "up to the root", path: mounted, files: []string{"new/eds.yaml"}, config: Config{Root: "new"}, want: "new/eds.yaml"},
		{name: "not above the root", path: mounted, files: []string{"eds.yaml"}, config: Config{Root: "new"}},
		{name: "the root first", path: "data/eds.yaml", files: []string{"data/eds.yaml", "new/data/eds.yaml"}, config: Config{Root: "new"}, want: "new/data/eds.yaml"},
		{name: "mapped directory", path: mounted, files: []string{"a/edsctl-test/eds.yaml", "new/prod/eds.yaml"}, config: Config{PathMap: []PathMapping{{"/etc", "a"}}}, want: "a/edsctl-test/eds.yaml"},
		{name: "mapped file", path: mounted, files: []string{"a.yaml"}, config: Config{PathMap: []PathMapping{{mounted, "a.yaml"}}}, want: "a.yaml"},
		{name: "mapped root", path: mounted, files: []string{"a" + mounted}, config: Config{PathMap: []PathMapping{{"/", "a"}}}, want: "a" + mounted},
		{name: "mapping of another directory", path: mounted, files: []string{"new/prod/eds.yaml"}, config: Config{PathMap: []PathMapping{{"/etc/eds", "a"}}}, want: "new/prod/eds.yaml"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var tree []string
			for _, name := range tt.files {
				tree = append(tree, name, "resources: []")
			}
			t.Chdir(writeTree(t, tree...))
			got, _, err := openWith(t, tt.config).ReadReferenced("new/prod/envoy.yaml", tt.path)
			if errors.Is(err, fs.ErrNotExist) {
				got, err = "", nil
			}
			if got != tt.want || err != nil {
				t.Errorf("got %q, %v; want %q", got, err, tt.want)
			}
		})
	}
}

// fileBased is a bootstrap, its CDS file and the EDS file of that, as pairs of names and contents.
func fileBased() []string {
	return []string{
		"envoy.yaml", "node: {id: a, cluster: a}\ndynamic_resources: {cds_config: {path_config_source: {path: xds/cds.yaml}}}",
		"xds/cds.yaml", "resources: [{" + clusterType + ", name: web, type: EDS, lb_policy: RANDOM, eds_cluster_config: {eds_config: {path_config_source: {path: xds/web.yaml}}}}]",
		"xds/web.yaml", assignmentsNamed("web"),
	}
}

func TestNeighboursSupplyTheCluster(t *testing.T) {
	t.Parallel()
	dir := writeTree(t, append(fileBased(), "xds/unrelated.yaml", proxyWith("name: a", "192.0.2.1", "80"), "xds/notes.yaml", "see: web.yaml")...)
	name, ws := dir+"/xds/web.yaml", openWith(t, Config{})
	neighbours := ws.Around(t.Context(), []string{name}).Files
	var names []string
	for _, f := range neighbours {
		names = append(names, strings.TrimPrefix(f.Name, dir))
	}
	if got, want := strings.Join(names, " "), "/envoy.yaml"; got != want {
		t.Fatalf("got the neighbours %s, want %s", got, want)
	}
	with := ws.WithClustersFor(name, UsesIn(neighbours))
	got, err := with.Assignments(t.Context(), []string{name})
	if err != nil || len(got) != 1 || got[0].Cluster == nil || got[0].Cluster.Message.GetLbPolicy().String() != "RANDOM" || got[0].Bootstrap == nil {
		t.Errorf("got %+v, %v", got, err)
	}
	if ws.WithClustersFor(dir+"/xds/unrelated.yaml", UsesIn(neighbours)) != ws {
		t.Error("a file that nothing uses got clusters")
	}
}

func TestFileOutsideTheCheckoutMustBeEnvoys(t *testing.T) {
	t.Parallel()
	dir := writeTree(t, "repo/.git/HEAD", "", "repo/envoy.yaml", "", "repo/notes.yaml", "a: b", "notes.yaml", "a: b", "lds.yaml", routedProxy("cluster: a"),
		"eds.yaml", assignmentsNamed("web"))
	for path, want := range map[string]error{"notes.yaml": nil, "../notes.yaml": errOutside, "../eds.yaml": nil, "../lds.yaml": nil} {
		if _, _, err := openWith(t, Config{}).ReadReferenced(dir+"/repo/envoy.yaml", path); !errors.Is(err, want) {
			t.Errorf("%s: got the error %v, want %v", path, err, want)
		}
	}
	for name, want := range map[string]bool{"eds.yaml": true, "notes.yaml": false, "absent.yaml": false, "repo": false} {
		if got := IsEnvoyFile(dir + "/" + name); got != want {
			t.Errorf("IsEnvoyFile(%s) = %t", name, got)
		}
	}
}

func TestNeighboursSupplyTheBootstrap(t *testing.T) {
	t.Parallel()
	dir := writeTree(t, append(fileBased()[:2], "xds/cds.yaml", response("{"+clusterType+", name: web, load_assignment: {cluster_name: web}}"))...)
	name, ws := dir+"/xds/cds.yaml", openWith(t, Config{})
	with := ws.WithClustersFor(name, UsesIn(ws.Around(t.Context(), []string{name}).Files))
	if got, err := with.Assignments(t.Context(), []string{name}); err != nil || len(got) != 1 || got[0].Bootstrap == nil {
		t.Errorf("got %+v, %v", got, err)
	}
}
