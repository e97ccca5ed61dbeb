package impact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

const sharingListener = `
  - name: %[1]s
    address: {pipe: {path: /%[1]s}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: %[1]s
          rds: {route_config_name: all, config_source: {path_config_source: {path: ./rds.yaml}}}
          http_filters:
          - name: fault
            typed_config:
              "@type": type.googleapis.com/envoy.extensions.filters.http.fault.v3.HTTPFault
              abort: {http_status: 503, percentage: {numerator: %[2]d}}
          - {name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}`

const sharedRDS = `resources:
- "@type": type.googleapis.com/envoy.config.route.v3.RouteConfiguration
  name: all
  virtual_hosts:
  - {name: shop, domains: [shop.example], routes: [{name: r, match: {prefix: /}, route: {cluster: web}}]}
  - {name: blog, domains: [blog.example], routes: [{name: r, match: {prefix: /}, route: {cluster: web, timeout: 9s}}]}
`

// listenersAborting returns the listeners a, b and so on, which share their routes and abort these percentages.
func listenersAborting(percentages ...int) fileSet {
	clusters := cluster("web", "", group("", "1")) + ", " + cluster("next", "", group("", "2"))
	bootstrap := "node: {id: edge, cluster: edge}\nstatic_resources:\n  clusters: [" + clusters + "]\n  listeners:"
	for i, percent := range percentages {
		bootstrap += fmt.Sprintf(sharingListener, string(rune('a'+i)), percent)
	}
	return fileSet{"envoy.yaml": bootstrap + "\n", "rds.yaml": sharedRDS}
}

func TestGateOnListenersThatShareRoutes(t *testing.T) {
	t.Parallel()
	plain := listenersAborting(0, 0, 0)
	for _, c := range []struct {
		name          string
		before, after fileSet
		failures      string
	}{
		{"only the last gains an abort", plain, listenersAborting(0, 0, 50), "failures:c/shop/r"},
		{"the last two gain an abort", listenersAborting(0, 0, 0, 0), listenersAborting(0, 0, 50, 50), "failures:c/shop/r failures:d/shop/r"},
		{"the last two gain the abort of the others", listenersAborting(50, 50, 0, 0), listenersAborting(50, 50, 50, 50), "failures:c/shop/r failures:d/shop/r"},
		{"a route changes", plain, plain.edited("web, timeout", "next, timeout"), "shift:a/blog/r shift:b/blog/r shift:c/blog/r"},
		{"a virtual host is removed", plain, plain.edited("- {name: shop", "# {name: shop"), "failures:a failures:b failures:c"},
	} {
		verdict := gate.Judge(compareFiles(t, c.before, c.after), limitedTo(0.1))
		var failures []string
		for _, r := range verdict.Reasons {
			if r.Level == result.Fail {
				failures = append(failures, r.Accept)
			}
		}
		if got := strings.Join(failures, " "); verdict.Level != result.Fail || got != c.failures {
			t.Errorf("%s: got %s with %q, want a failure with %q", c.name, verdict.Level, got, c.failures)
		}
	}
}

func TestEachListenerCountsTheSharedRoutesOfARemovedCluster(t *testing.T) {
	t.Parallel()
	before := listenersAborting(0, 0)
	after := before.edited("name: web", "name: other")

	var got []string
	for _, r := range compareFiles(t, before, after).Results {
		if !r.Same() && r.Changes[0].Field == "clusters" {
			got = append(got, r.Name+": "+r.Changes[0].Text)
		}
	}
	const want = `a > shop > r: its clusters changed; the same applies to 1 more
b > shop > r: its clusters changed; the same applies to 1 more`
	if strings.Join(got, "\n") != want {
		t.Errorf("got %q, want:\n%s", got, want)
	}
}

func TestSharedRoutesAreSimulatedForEachListener(t *testing.T) {
	t.Parallel()
	bootstrap, listeners, _ := strings.Cut(listenersAborting(0, 0)["envoy.yaml"], "  listeners:")
	const listenerType = `"@type": type.googleapis.com/envoy.config.listener.v3.Listener`
	before := fileSet{
		"envoy.yaml": bootstrap + "dynamic_resources: {lds_config: {path_config_source: {path: ./lds.yaml}}}\n",
		"lds.yaml":   "resources:" + strings.ReplaceAll(listeners, "address:", listenerType+"\n    address:"),
		"rds.yaml":   strings.Replace(sharedRDS, "timeout: 9s", "metadata_match: {filter_metadata: {envoy.lb: {version: v1}}}", 1),
	}
	// The route to the subset is simulated because a cluster changes. Its traffic differs only in the rejected listener.
	after := before.edited(group("", "2"), group("", "3"), "stat_prefix: b", `stat_prefix: ""`)

	var got []string
	for _, r := range compareFiles(t, before, after).Results {
		if !r.Same() && r.Changes[0].Field == "clusters" {
			got = append(got, r.Name)
		}
	}
	if want := "b > blog > r"; strings.Join(got, ", ") != want {
		t.Errorf("got the routes %q, want %q", got, want)
	}
}
