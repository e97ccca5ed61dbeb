package cli

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/internal/cmdutil/exit"
)

// cartBesideDocs is a proxy that gives the cluster cart a weight, and the other requests to docs.
func cartBesideDocs(weight int) string {
	action := fmt.Sprintf("route: {weighted_clusters: {clusters: [{name: docs, weight: 1}, {name: cart, weight: %d}]}}", weight)
	proxy := fmt.Sprintf(sharingBootstrap, action, "ANY_ENDPOINT")
	proxy, _, _ = strings.Cut(proxy, "    lb_subset_config")
	return proxy + "  - {name: docs, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}}\n"
}

// The old side has the new version of a file outside the paths, so a busy cluster can look idle on both sides.
func TestSwitchOutsideThePathsIsNotIdle(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	oneHost, _, _ := strings.Cut(sharedCartHosts, "  - endpoint: {address: {socket_address: {address: 192.0.2.2")

	for oldWeight, want := range map[int]int{0: exit.OK, 100: exit.Findings} {
		repository{"edge.yaml": cartBesideDocs(oldWeight), "eds/cart.yaml": sharedCartHosts}.commit(t)
		for name, text := range map[string]string{"edge.yaml": cartBesideDocs(0), "eds/cart.yaml": oneHost} {
			if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
		}

		for _, path := range []string{".", "eds"} {
			stdout, _, code := runMain(t, "diff", "--base", "HEAD", "--gate", "harm", "--max-load", "2", path)
			if code != want {
				t.Errorf("with an old weight of %d, the gate on %s exits %d, want %d:\n%s", oldWeight, path, code, want, stdout)
			}
		}
	}
}

func TestProxyOutsideThePathsMaySendRequests(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip(err)
	}
	oneHost, _, _ := strings.Cut(sharedCartHosts, "  - endpoint: {address: {socket_address: {address: 192.0.2.2")
	idle, busy := cartBesideDocs(0), cartBesideDocs(100)
	unrelated := strings.ReplaceAll(busy, "cart", "shop")

	for name, tt := range map[string]struct {
		others, changed repository
		flags           string
		want            int
	}{
		"in another folder":    {others: repository{"far/envoy.yaml": busy}, want: exit.Findings},
		"with its own hosts":   {others: repository{"far/envoy.yaml": busy, "far/eds.yaml": sharedCartHosts}, want: exit.OK},
		"gives up the cluster": {others: repository{"edge.yaml": busy}, changed: repository{"edge.yaml": unrelated}, want: exit.Findings},
		"never had it":         {others: repository{"edge.yaml": unrelated}, changed: repository{"edge.yaml": unrelated + "# x\n"}, want: exit.OK},
		"given by flag":        {others: repository{"envoy.yaml": busy}, flags: "--cluster envoy.yaml", want: exit.Findings},
	} {
		t.Run(name, func(t *testing.T) {
			before, after := repository{"envoy.yaml": idle, "eds/cart.yaml": sharedCartHosts}, repository{"eds/cart.yaml": oneHost}
			maps.Copy(before, tt.others)
			maps.Copy(after, tt.changed)
			before.commit(t)
			for file, text := range after {
				if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}

			stdout, _, code := runMain(t, strings.Fields("diff --base HEAD --gate harm --max-load 2 eds "+tt.flags)...)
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
			expectRun(t, exit.OK, "not checked: --max-load for cart", "diff", "old", "new", "--gate", "harm", "--max-load", "2")
		})
		t.Run("simulate with unread "+names[0], func(t *testing.T) {
			enterSides(t, site(unrouted, sharedCartHosts), site(unrouted, sharedCartHosts))
			expectRun(t, exit.OK, "cart", "simulate", "--max-failed", "0%", "new/eds")
		})
	}
}
