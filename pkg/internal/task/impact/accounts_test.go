package impact

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/eds"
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
	for want, text := range map[string]string{
		"Listener in":               response("listener.v3.Listener", "{name: in, stat_prefix: old}"),
		"Listener static":           "static_resources: {listeners: [{name: static, stat_prefix: old}]}",
		"RouteConfiguration main":   response("route.v3.RouteConfiguration", "{name: main, virtual_hosts: [{name: all, domains: [old]}]}"),
		"Cluster web":               response("cluster.v3.Cluster", "{name: web, alt_stat_name: old}"),
		"ClusterLoadAssignment web": edsFile(assignmentOf("web", group("locality: {zone: old}", "1")))["eds.yaml"],
	} {
		content := files{"xds.yaml": text}
		before, after := directoryWith(t, profileFor(), content), directoryWith(t, profileFor(), content.edited("old", "new"))
		c := &comparison{was: newSide(before, &simulate.Options{}), now: newSide(after, &simulate.Options{}), files: pairFiles(before, after, nil)}
		c.report.lastLines = map[fileLine]int{}
		c.finders = map[*eds.Resource]*eds.Finder{}
		c.reviewUnaccounted(c.files.roots[0])
		if r := reasonOf(t, &c.report, reasonUncompared); !strings.HasSuffix(r.Message, "cannot compare "+want) {
			t.Errorf("got %q, want it to name %s", r.Message, want)
		}
	}
}
