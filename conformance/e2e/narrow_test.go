//go:build e2e

package e2e

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A question about one cluster requests no page with all hosts, and has the answer that the whole pages give.
func TestNarrowPages(t *testing.T) {
	const istioName = "outbound|80||a b.example"
	const aggregate = `name: both
lb_policy: CLUSTER_PROVIDED
cluster_type:
  name: envoy.clusters.aggregate
  typed_config: {"@type": type.googleapis.com/envoy.extensions.clusters.aggregate.v3.ClusterConfig, clusters: [lost, web]}
`
	cluster := func(name, service string) string {
		return strings.NewReplacer("web", name, "{eds_config", "{service_name: '"+service+"', eds_config").Replace(rigCluster)
	}
	for label, stats := range map[string]string{"all statistics": "", "Istio's statistics": istioStatsMatcher} {
		t.Run(label, func(t *testing.T) {
			r := newRig(t).configure(stats)
			r.serve(cds, rigCluster, aggregate, cluster(istioName, ""), cluster("one", "shop/api"), cluster("lost", ""))
			r.serve(eds, rigAssignment, replace(rigAssignment, "web", istioName), replace(rigAssignment, "web", "shop/api"))
			r.start()
			var refuses, askedForAll atomic.Bool
			envoy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: r.admin()})
			front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
				if page := req.URL.RequestURI(); page == "/config_dump?include_eds" || page == "/clusters?format=json" {
					askedForAll.Store(true)
				}
				if refuses.Load() && req.URL.Query().Has("name_regex") {
					http.NotFound(w, req)
					return
				}
				envoy.ServeHTTP(w, req)
			}))
			defer front.Close()
			admin := "admin://" + front.Listener.Addr().String()
			for _, name := range []string{"web", istioName, "one", "shop/api", "both", "lost", "misspelt"} {
				for _, args := range [][]string{
					{"fetch", admin, name},
					{"validate", admin, "--name", name},
					{"simulate", admin, "--name", name},
					{"why", admin, "--name", name, "--observe", "0"},
					{"status", admin, "--name", name},
					{"status", admin, "--name", name, "--against", r.expand("xds://127.0.0.1:$XDS"), "--plaintext", "--timeout", "2s"},
				} {
					refuses.Store(true)
					whole := edsctl(t, args...)
					refuses.Store(false)
					askedForAll.Store(false)
					if diff := cmp.Diff(whole, edsctl(t, args...), cmp.AllowUnexported(result{})); diff != "" {
						t.Errorf("%q (-whole +narrow):\n%s", args, diff)
					}
					if askedForAll.Load() != (name == "misspelt") {
						t.Errorf("%q: requested all hosts: %v", args, askedForAll.Load())
					}
				}
			}
		})
	}
}
