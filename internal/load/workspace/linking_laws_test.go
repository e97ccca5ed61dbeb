package workspace

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	adsNode = `node: {id: a, cluster: a}
dynamic_resources:
  ads_config: {api_type: GRPC, grpc_services: [{google_grpc: {target_uri: "192.0.2.9:18000", stat_prefix: xds}}]}
`
	fromLDS = "  lds_config: {ads: {}}\n"
	fromCDS = "  cds_config: {ads: {}}\n"
)

// cartHosts has one host of version v1, and one without a version.
func cartHosts() string { return strings.ReplaceAll(servedHosts, "NAME", "cart") }

func cartCluster() string {
	return strings.NewReplacer("NAME", "cart", "FALLBACK", "NO_FALLBACK").Replace(dividedCluster)
}

func cartRoute(version string) string {
	return strings.NewReplacer("NAME", "cart", "VERSION", version).Replace(servedRoute)
}

func cartListener(version string) string { return servedListener + cartRoute(version) }

// requestingListener gets the routes "main" from a server.
func requestingListener() string {
	head, _, _ := strings.Cut(servedListener, "      route_config:")
	return head + "      rds: {route_config_name: main, config_source: {ads: {}}}\n"
}

func cartRoutes(name, version string) string {
	const head = "- '@type': type.googleapis.com/envoy.config.route.v3.RouteConfiguration\n  name: %s\n  virtual_hosts:\n  - name: all\n    domains: ['*']\n    routes:\n"
	return fmt.Sprintf(head, name) + cartRoute(version)
}

// staticProxy returns a bootstrap with a cluster, and with a listener unless that is "".
func staticProxy(sources, cluster, listener string) string {
	text := adsNode + sources + "static_resources:\n  clusters:\n  " + strings.ReplaceAll(strings.TrimSpace(cluster), "\n", "\n  ") + "\n"
	if _, untyped, found := strings.Cut(listener, "\n"); found {
		text += "  listeners:\n  - " + strings.ReplaceAll(strings.TrimSpace(untyped), "\n", "\n    ") + "\n"
	}
	return text
}

// randomParts returns the files of one proxy under their usual names. Its route selects a version.
func randomParts(r *rand.Rand, version string) project {
	routes := "resources:\n" + cartRoutes("main", version)
	withSpare := routes + cartRoutes("old", "v9")
	layouts := []project{
		{"cds.yaml": cartCluster(), "lds.yaml": cartListener(version)},
		{"cds.yaml": cartCluster(), "rds.yaml": routes},
		{"cds.yaml": cartCluster(), "lds.yaml": requestingListener(), "rds.yaml": routes},
		{"cds.yaml": cartCluster(), "lds.yaml": requestingListener(), "rds.yaml": withSpare},
		{"envoy.yaml": staticProxy("", cartCluster(), cartListener(version))},
		{"envoy.yaml": staticProxy("", cartCluster(), requestingListener()), "rds.yaml": routes},
		{"envoy.yaml": staticProxy("", cartCluster(), requestingListener()), "rds.yaml": withSpare},
		{"envoy.yaml": staticProxy(fromLDS, cartCluster(), ""), "lds.yaml": cartListener(version)},
		{"envoy.yaml": staticProxy(fromLDS, cartCluster(), ""), "lds.yaml": requestingListener(), "rds.yaml": routes},
	}
	return layouts[r.IntN(len(layouts))]
}

// answerFor writes the files of a project under other names, and names them all. The answer has their original names.
func answerFor(t *testing.T, p project, rename func(string) string) []string {
	t.Helper()
	t.Chdir(t.TempDir())
	var paths, originals []string
	for _, name := range slices.Sorted(maps.Keys(p)) {
		renamed := rename(name)
		project{renamed: p[name]}.write(t)
		paths, originals = append(paths, renamed), append(originals, renamed+" ", name+" ")
	}

	lines := findingsAndShares(t, paths...)
	for i := range lines {
		lines[i] = strings.NewReplacer(originals...).Replace(lines[i])
	}
	return slices.Sorted(slices.Values(lines))
}

func hasEmptySubset(line string) bool { return strings.Contains(line, "destination-without-hosts") }

func TestNamesOfNamedFilesChangeNoAnswer(t *testing.T) {
	for seed := range uint64(60) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
			version := pick("v1", "v2")
			p := randomParts(r, version)
			p["eds.yaml"] = cartHosts()

			want := answerFor(t, p, func(name string) string { return name })
			if isFound := slices.ContainsFunc(want, hasEmptySubset); isFound != (version == "v2") {
				t.Fatalf("the route selects %s, but the answer is %q; the files are %q", version, want, p)
			}

			labels := []string{"canary", "blue", "green", "staging", "prod", "dev", "main", "one"}
			r.Shuffle(len(labels), func(i, j int) { labels[i], labels[j] = labels[j], labels[i] })
			var names []string
			got := answerFor(t, p, func(name string) string {
				stem := fmt.Sprintf(pick("%s", "%s-"+stemOf(name), stemOf(name)+"-%s", "%s.clusters"), labels[len(names)])
				names = append(names, path.Join(pick(".", "hosts", "proxy/edge", "listeners", "qa"), stem+".yaml"))
				return names[len(names)-1]
			})
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("the names %q change the answer (-want +got):\n%s\nthe files are %q", names, diff, p)
			}
		})
	}
}

// randomRepository returns one or two proxies, and assignments in eds/. It has none of the layouts that the manual lists as limits.
func randomRepository(r *rand.Rand) project {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	p := randomParts(r, pick("v1", "v1", "v2"))
	p[path.Join("eds", pick("cart.yaml", "endpoints.yaml", "north.yaml"))] = cartHosts()

	second := staticProxy("", cartCluster()+pick("", "  connect_timeout: 2s\n"), cartListener(pick("v1", "v2")))
	switch r.IntN(5) {
	case 0:
		p["eds/south.yaml"] = strings.ReplaceAll(cartHosts(), "v1", pick("v1", "v2"))
	case 1:
		p[pick("edge.yaml", "envoy-dev.yaml", "examples/envoy.yaml")] = second
	case 2:
		p["edge.yaml.tmpl"] = strings.Replace(second, "port_value: 80", `port_value: "${PORT}"`, 1)
	case 3:
		if p["envoy.yaml"] == "" {
			p["envoy.yaml"] = adsNode + fromCDS + fromLDS
		}
	}
	return p
}

func TestRepositoryHasTheFindingsOfItsAssignments(t *testing.T) {
	isEmptySubset := func(f diag.Finding) bool { return f.Rule == "destination-without-hosts" }
	isAmbiguous := func(f diag.Finding) bool { return f.Rule == "cluster-ambiguous" }
	namesProxy := func(n diag.Note) bool { return strings.Contains(n.Text, "left out") }

	var found, skipped int
	for seed := range uint64(150) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Chdir(t.TempDir())
			p := randomRepository(rand.New(rand.NewPCG(seed, 0)))
			p.write(t)
			if !slices.ContainsFunc(validatePath(t, "eds").Findings, isEmptySubset) {
				return
			}

			switch whole := validatePath(t, "."); {
			case slices.ContainsFunc(whole.Findings, isEmptySubset):
				found++
			case slices.ContainsFunc(whole.Notes, namesProxy), slices.ContainsFunc(whole.Findings, isAmbiguous):
				skipped++
			default:
				t.Errorf("only eds/ has the empty subset; the files are %q", p)
			}
		})
	}
	if found < 30 || skipped == 0 {
		t.Errorf("%d empty subsets were found and %d skipped, so the repositories do not vary", found, skipped)
	}
}

func TestRoutesOfOneEnvironmentDoNotBlameAnother(t *testing.T) {
	v1, v2 := cartHosts(), strings.Replace(cartHosts(), "192.0.2.2, port_value: 80}}}", "192.0.2.2, port_value: 80}}}, metadata: {filter_metadata: {envoy.lb: {version: v2}}}", 1)
	prod := "resources:\n" + cartRoutes("main", "v1")
	staging := prod + cartRoute("v2")
	folders := func(prodHosts, stagingHosts string) project {
		return project{"rds/prod.yaml": prod, "rds/staging.yaml": staging, "eds/prod.yaml": prodHosts, "eds/staging.yaml": stagingHosts}
	}
	unrelated := func(hosts string) project {
		return project{"rds/a.yaml": prod, "rds/b.yaml": staging, "eds/north.yaml": hosts, "eds/south.yaml": v2}
	}

	for name, tt := range map[string]struct {
		files   project
		paths   string
		emptyIn string
		isNoted bool
	}{
		"folders":         {folders(v1, v2), ".", "", false},
		"own routes":      {folders(v1, v1), ".", "eds/staging.yaml", false},
		"one folder":      {project{"routes-prod.yaml": prod, "routes-staging.yaml": staging, "eds-prod.yaml": v1, "eds-staging.yaml": v2}, ".", "", false},
		"one label":       {project{"routes.yaml": prod, "routes-staging.yaml": staging, "eds.yaml": v1, "eds-staging.yaml": v2}, ".", "", false},
		"unrelated names": {unrelated(v1), ".", "", true},
		"common subset":   {unrelated(strings.ReplaceAll(v1, "v1", "v3")), ".", "eds/north.yaml", true},
		"advice":          {folders(v1, v1), "eds/staging.yaml cds.yaml rds/staging.yaml", "eds/staging.yaml", false},
		"one assignment":  {project{"rds/prod.yaml": prod, "rds/staging.yaml": staging, "eds/cart.yaml": v1}, ".", "eds/cart.yaml", false},
		"one route table": {project{"rds.yaml": staging, "eds/north.yaml": v1, "eds/south.yaml": v2}, ".", "eds/north.yaml", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			tt.files["cds.yaml"] = cartCluster()
			tt.files.write(t)
			v, err := openWith(t, Config{}).Validate(t.Context(), strings.Fields(tt.paths))
			if err != nil {
				t.Fatal(err)
			}

			var emptyIn []string
			for _, f := range v.Findings {
				if f.Rule == "destination-without-hosts" {
					emptyIn = append(emptyIn, f.File)
				}
			}
			isNoted := slices.ContainsFunc(v.Notes, func(n diag.Note) bool { return strings.HasPrefix(n.Text, "some subsets of cart are not checked") })
			if !slices.Equal(emptyIn, strings.Fields(tt.emptyIn)) || isNoted != tt.isNoted {
				t.Errorf("got %v and the notes %q, want a finding in %q, and a note: %t", summarize(v), v.Notes.Format(nil), tt.emptyIn, tt.isNoted)
			}
		})
	}
}
