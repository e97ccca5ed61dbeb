package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
)

// dumpWithGaps is a config dump whose simulation lacks a local cluster, addresses, ages and a metadata match.
const dumpWithGaps = `{"configs": [
{"@type": "type.googleapis.com/envoy.admin.v3.BootstrapConfigDump", "bootstrap": {"node": {"id": "a", "cluster": "a"}, "cluster_manager": {"local_cluster_name": "local"}}},
{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "dynamic_active_clusters": [{"cluster": %[1]s}]},
{"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs": [{"endpoint_config": %[2]s}]}]}`

const clusterWithGaps = `{"@type": "type.googleapis.com/envoy.config.cluster.v3.Cluster", "name": "web", "type": "EDS",
"eds_cluster_config": {"eds_config": {"ads": {}}}, "round_robin_lb_config": {"slow_start_config": {"slow_start_window": "60s"}},
"lb_subset_config": {"fallback_policy": "ANY_ENDPOINT", "subset_selectors": [{"keys": ["v"]}]}}`

func twoEndpoints(second string) string {
	const endpoint = `{"endpoint": {"address": {"socket_address": {"address": %q, "port_value": 80}}}}`
	return fmt.Sprintf(`{"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "web",
"endpoints": [{"lb_endpoints": [`+endpoint+", "+endpoint+`]}]}`, "10.0.0.1", second)
}

func TestNotesRecommendOnlyFlagsOfTheCommand(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	dump := write("dump.json", fmt.Sprintf(dumpWithGaps, clusterWithGaps, twoEndpoints("10.0.0.2")))
	next := write("next.json", fmt.Sprintf(dumpWithGaps, clusterWithGaps, twoEndpoints("10.0.0.3")))
	cluster, plain := write("cluster.json", clusterWithGaps), write("plain.json", twoEndpoints("10.0.0.3"))
	for _, c := range []struct {
		args []string
		want string // a flag that must be recommended
	}{
		{[]string{"simulate", dump}, "--age"},
		{[]string{"diff", dump, next}, "--local-cluster"},
		{[]string{"edit", plain, "shift", "address=10.0.0.1", "25%", "--cluster", cluster, "--dry-run"}, "--metadata-match"},
		{[]string{"status", dump, "--against", plain}, ""},
	} {
		var out strings.Builder
		env := console.Env{Stdout: &out, Stderr: &out, Getenv: func(string) string { return "" }, UserConfigDir: func() (string, error) { return dir, nil }}
		Main(t.Context(), env, c.args)
		if text := out.String(); !strings.Contains(text, "slow start") || !strings.Contains(text, c.want) {
			t.Errorf("%s: want a note about slow start, and %q:\n%s", c.args[0], c.want, text)
		}
		cmd, _, err := NewRoot(&env).Find(c.args)
		if err != nil {
			t.Fatal(err)
		}
		for _, flag := range regexp.MustCompile(`[\s(]--([a-z][a-z-]+)`).FindAllStringSubmatch(out.String(), -1) {
			if cmd.Flags().Lookup(flag[1]) == nil {
				t.Errorf("%s recommends --%s, which it does not have:\n%s", c.args[0], flag[1], &out)
			}
		}
	}
}
