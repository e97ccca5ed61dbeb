package impact

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// The comparison pairs one cluster of each name, so only the ledger finds a change in a second one.
func TestUncomparedResourceNeedsReview(t *testing.T) {
	t.Parallel()
	before := files{"envoy.yaml": "static_resources: {clusters: [{name: web}, {name: web, connect_timeout: 2s}]}\n"}
	changed := before.edited("2s", "3s")
	checkVerdicts(t, []verdictCase{
		{"changed", before, changed, "review not-compared"},
		{"equal in other words", before, before.edited("2s", "2.0s"), "pass"},
	})
	if r := reasonOf(t, compareFiles(t, before, changed), reasonUncompared); !strings.HasSuffix(r.Message, "Cluster web") || r.Line != 1 {
		t.Errorf("got %+v, want the name and the line of the cluster", r)
	}
}

// Whichever step leaves a resource out, the ledger names it.
func TestLedgerNamesEachKindOfResource(t *testing.T) {
	t.Parallel()
	response := func(typeName, fields string) string {
		return `resources: [{"@type": type.googleapis.com/envoy.config.` + typeName + ", " + fields + "}]"
	}
	const endpoints = "endpoints: [{locality: {zone: old}, lb_endpoints: [{endpoint: {address: {socket_address: {address: 10.0.0.1, port_value: 80}}}}]}]"
	for want, text := range map[string]string{
		"Listener in":               response("listener.v3.Listener", "name: in, stat_prefix: old"),
		"Listener static":           "static_resources: {listeners: [{name: static, stat_prefix: old}]}",
		"RouteConfiguration main":   response("route.v3.RouteConfiguration", "name: main, virtual_hosts: [{name: all, domains: [old]}]"),
		"Cluster web":               response("cluster.v3.Cluster", "name: web, alt_stat_name: old"),
		"ClusterLoadAssignment web": response("endpoint.v3.ClusterLoadAssignment", "cluster_name: web, "+endpoints),
	} {
		before, after := directoryHolding(t, text), directoryHolding(t, strings.ReplaceAll(text, "old", "new"))
		c := newComparison(before, after, Options{Routing: &simulate.Options{}})
		clear(c.compared) // pairing has recorded the assignment
		newFileComparer(c).reviewUnaccounted(c.files.roots[0])

		reasons := c.report.Gate(Policy{}).Reasons
		if len(reasons) != 1 || reasons[0].Kind != reasonUncompared || !strings.HasSuffix(reasons[0].Message, "cannot compare "+want) {
			t.Errorf("got %+v, want one reason that names %s", reasons, want)
		}
	}
}

// directoryHolding reads a new directory with one file.
func directoryHolding(t *testing.T, text string) Side {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "xds.yaml"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	ws, err := workspace.Open(t.Context(), workspace.Config{Root: dir, Compared: true})
	if err != nil {
		t.Fatal(err)
	}
	inventory, _ := ws.Inventory(t.Context(), []string{dir}) // it is an error that some have no assignment
	return Side{Inventory: inventory, Workspace: ws, Tree: input.Disk(nil), Whole: true}
}
