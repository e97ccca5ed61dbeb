package cli

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// cartBesideDocs is a proxy that gives the cluster cart a weight, and the other requests to docs.
func cartBesideDocs(weight int) string {
	action := fmt.Sprintf("route: {weighted_clusters: {clusters: [{name: docs, weight: 1}, {name: cart, weight: %d}]}}", weight)
	proxy := fmt.Sprintf(sharingBootstrap, action, "ANY_ENDPOINT")
	proxy, _, _ = strings.Cut(proxy, "    lb_subset_config")
	return proxy + "  - {name: docs, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}\n"
}

func TestClusterIsIdleOnlyIfThePathsShowIt(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	oneHost, _, _ := strings.Cut(sharedCartHosts, "  - endpoint: {address: {socket_address: {address: 192.0.2.2")
	idle, busy := cartBesideDocs(0), cartBesideDocs(100)

	for name, tt := range map[string]struct {
		before repository
		args   string
		want   int
	}{
		"whole repository":         {args: ".", want: exit.OK},
		"folder of the proxy":      {args: "site", want: exit.OK},
		"routes outside the paths": {args: "site/eds", want: exit.Findings},
		"borrowed cluster":         {args: "site/eds --cluster site/envoy.yaml", want: exit.Findings},
		"switched away":            {before: repository{"site/envoy.yaml": busy}, args: ".", want: exit.Findings},
		"switched outside":         {before: repository{"site/envoy.yaml": busy}, args: "site/eds", want: exit.Findings},
		"proxy without hosts":      {before: repository{"far/envoy.yaml": busy}, args: ".", want: exit.Findings},
		"proxy with its own hosts": {before: repository{"far/envoy.yaml": busy, "far/eds.yaml": sharedCartHosts}, args: ".", want: exit.OK},
	} {
		t.Run(name, func(t *testing.T) {
			before := repository{"site/envoy.yaml": idle, "site/eds/cart.yaml": sharedCartHosts}
			maps.Copy(before, tt.before)
			before.commit(t)
			for file, text := range map[string]string{"site/envoy.yaml": idle, "site/eds/cart.yaml": oneHost} {
				if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}

			stdout, _, code := runMain(t, strings.Fields("diff --base HEAD --gate harm --max-load 2 "+tt.args)...)
			if code != tt.want {
				t.Errorf("the gate exits %d, want %d:\n%s", code, tt.want, stdout)
			}
		})
	}
}

func TestSubsetsBesideUnknownRoutes(t *testing.T) {
	routed := fmt.Sprintf(sharingBootstrap, "route: {cluster: cart, "+matchV1+"}", "NO_FALLBACK")
	unrouted := fmt.Sprintf(sharingBootstrap, "direct_response: {status: 200}", "NO_FALLBACK")
	unread := regexp.MustCompile(`(?s)static_resources:.*\n  clusters:`).ReplaceAllString(routed, "  lds_config: {ads: {}}\nstatic_resources:\n  clusters:")

	for _, names := range [][2]string{{"edge.yaml", "mesh.yaml"}, {"mesh.yaml", "edge.yaml"}} {
		site := func(known, hosts string) repository {
			return repository{names[0]: unread, names[1]: known, "eds/cart.yaml": hosts}
		}

		t.Run("gate with unread "+names[0], func(t *testing.T) {
			enterSides(t, site(routed, sharedCartHosts), site(routed, sharedCartHosts+"    health_status: DRAINING\n"))
			expectRun(t, exit.Findings, "^REVIEW.*counting only these requests", "diff", "old", "new", "--max-load", "1")
		})
		t.Run("simulate with unread "+names[0], func(t *testing.T) {
			enterSides(t, site(unrouted, sharedCartHosts), site(unrouted, sharedCartHosts))
			expectRun(t, exit.OK, "cart", "simulate", "--max-failed", "0%", "new/eds")
		})
	}
}

func TestProxyInAnotherFolderHidesNoOutage(t *testing.T) {
	site := func(hosts string) repository {
		return repository{
			"deploy/envoy.yaml":   fmt.Sprintf(sharingBootstrap, "route: {cluster: cart, "+matchV1+"}", "NO_FALLBACK"),
			"examples/envoy.yaml": cartBesideDocs(1),
			"deploy/eds.yaml":     hosts,
		}
	}
	enterSides(t, site(sharedCartHosts), site(strings.ReplaceAll(sharedCartHosts, "v1", "v3")))
	expectRun(t, exit.Findings, "0% -> 100%", "diff", "old", "new", "--gate", "harm")
	expectRun(t, exit.Findings, "0% -> 100%", "diff", "old", "new", "--gate", "harm", "--exclude", "**/examples/**")
}
