package files

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/simulate"
)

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
		c := match.PairSides(before, after, match.Options{Routing: &simulate.Options{}})
		clear(c.Compared) // pairing has recorded the assignment
		New(c, match.ClusterEffects{}).reviewUnaccounted(c.Files.Roots[0])

		reasons := gate.Judge(&c.Report, gate.Policy{}).Reasons
		if len(reasons) != 1 || reasons[0].Kind != result.ReasonNotCompared || !strings.HasSuffix(reasons[0].Message, "cannot compare "+want) {
			t.Errorf("got %+v, want one reason that names %s", reasons, want)
		}
	}
}

// directoryHolding reads a new directory with one file.
func directoryHolding(t *testing.T, text string) side.Side {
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
	return side.Side{Inventory: inventory, Workspace: ws, Tree: input.Disk(nil), Whole: true}
}
