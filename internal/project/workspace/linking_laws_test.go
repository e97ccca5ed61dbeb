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

	"github.com/edsctl/edsctl/internal/dev/testsample"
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
func randomParts(r *rand.Rand, version string) fileSet {
	routes := "resources:\n" + cartRoutes("main", version)
	withSpare := routes + cartRoutes("old", "v9")
	layouts := []fileSet{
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
func answerFor(t *testing.T, p fileSet, rename func(string) string) []string {
	t.Helper()
	t.Chdir(t.TempDir())
	var paths, originals []string
	for _, name := range slices.Sorted(maps.Keys(p)) {
		renamed := rename(name)
		fileSet{renamed: p[name]}.write(t)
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

// randomRepository returns one or two proxies, and assignments in eds/.
func randomRepository(r *rand.Rand) fileSet {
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

func TestFileHasTheFindingsOfItsProject(t *testing.T) {
	isEmptySubset := func(f diag.Finding) bool { return f.Rule == "destination-without-hosts" && f.Severity == diag.Error }

	seeds := testsample.Count(25, 100)
	failed := 0
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Chdir(t.TempDir())
			p := randomRepository(rand.New(rand.NewPCG(seed, 0)))
			p.write(t)

			whole, isFoundAlone := validatePath(t, "."), false
			for name := range p {
				if strings.HasSuffix(name, ".tmpl") { // named, it gets a notice
					continue
				}
				alone := validatePath(t, name)
				isFoundAlone = isFoundAlone || strings.HasPrefix(name, "eds/") && slices.ContainsFunc(alone.Findings, isEmptySubset)
				if diff := cmp.Diff(listFindings(whole, name), listFindings(alone, name)); diff != "" {
					t.Errorf("%s (-project +alone):\n%s\nthe files are %q", name, diff, p)
				}
			}

			if isFoundAlone != slices.ContainsFunc(whole.Findings, isEmptySubset) {
				t.Errorf("an assignment alone has an empty subset: %t, unlike its project; the files are %q", isFoundAlone, p)
			}
			if isFoundAlone {
				failed++
			}
		})
	}
	if failed < seeds/5 || failed > seeds*4/5 {
		t.Errorf("%d of %d projects have an empty subset, so they do not vary", failed, seeds)
	}
}

// randomEnvironments returns two or three proxies that repeat their names. The paths have numbered words such as w0.
func randomEnvironments(r *rand.Rand) fileSet {
	pick := func(choices ...string) string { return choices[r.IntN(len(choices))] }
	layout := pick("ENV/KIND.yaml", "KIND/ENV.yaml", "ENV-KIND.yaml", "w9/ENV/KIND/w8.yaml")
	kinds := map[string]string{"envoy.yaml": "w3", "cds.yaml": "w4", "lds.yaml": "w5", "rds.yaml": "w6", "eds.yaml": "w7"}

	p := fileSet{}
	for i := range 2 + r.IntN(2) {
		parts := randomParts(r, pick("v1", "v2"))
		parts["eds.yaml"] = strings.ReplaceAll(cartHosts(), "v1", pick("v1", "v2"))
		for _, name := range slices.Sorted(maps.Keys(parts)) {
			if r.IntN(8) > 0 { // otherwise it has to share that of another
				p[strings.NewReplacer("ENV", fmt.Sprint("w", i), "KIND", kinds[name]).Replace(layout)] = parts[name]
			}
		}
	}
	return p
}

func TestRenamingAProjectChangesNoAnswer(t *testing.T) {
	answerFor := func(t *testing.T, p fileSet, words []string) (lines []string) {
		t.Chdir(t.TempDir())
		var pairs []string
		for i, word := range words {
			pairs = append(pairs, fmt.Sprint("w", i), word)
		}
		rename := strings.NewReplacer(pairs...).Replace
		for name, text := range p {
			fileSet{rename(name): text}.write(t)
		}

		for _, name := range slices.Sorted(maps.Keys(p)) {
			for _, f := range validatePath(t, rename(name)).Findings {
				if f.Rule == "destination-without-hosts" {
					lines = append(lines, fmt.Sprint(name, " ", f.Severity))
				}
			}
		}
		return slices.Compact(slices.Sorted(slices.Values(lines)))
	}

	seeds := testsample.Count(10, 40)
	failed := 0
	for seed := range uint64(seeds) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			p := randomEnvironments(r)
			want := answerFor(t, p, strings.Fields("prod staging dev envoy clusters listeners routes endpoints main envs"))
			failed += min(len(want), 1)

			words := strings.Fields("testdata examples base old heron otter eds cds overlays local")
			r.Shuffle(len(words), func(i, j int) { words[i], words[j] = words[j], words[i] })
			if diff := cmp.Diff(want, answerFor(t, p, words)); diff != "" {
				t.Errorf("the words %q change the answer (-want +got):\n%s\nthe files are %q", words, diff, p)
			}
		})
	}
	if failed == 0 || failed == seeds {
		t.Errorf("%d of %d projects have an empty subset, so they do not vary", failed, seeds)
	}
}

func TestRoutesOfOneEnvironmentDoNotBlameAnother(t *testing.T) {
	v1, v2 := cartHosts(), strings.Replace(cartHosts(), "192.0.2.2, port_value: 80}}}", "192.0.2.2, port_value: 80}}}, metadata: {filter_metadata: {envoy.lb: {version: v2}}}", 1)
	prod := "resources:\n" + cartRoutes("main", "v1")
	staging := prod + cartRoute("v2")
	folders := func(prodHosts, stagingHosts string) fileSet {
		return fileSet{"rds/prod.yaml": prod, "rds/staging.yaml": staging, "eds/prod.yaml": prodHosts, "eds/staging.yaml": stagingHosts}
	}
	unrelated := func(hosts string) fileSet {
		return fileSet{"rds/a.yaml": prod, "rds/b.yaml": staging, "eds/north.yaml": hosts, "eds/south.yaml": v2}
	}

	for name, tt := range map[string]struct {
		files   fileSet
		paths   string
		emptyIn string
	}{
		"folders":         {folders(v1, v2), ".", ""},
		"own routes":      {folders(v1, v1), ".", "eds/staging.yaml"},
		"one folder":      {fileSet{"routes-prod.yaml": prod, "routes-staging.yaml": staging, "eds-prod.yaml": v1, "eds-staging.yaml": v2}, ".", ""},
		"one label":       {fileSet{"routes.yaml": prod, "routes-staging.yaml": staging, "eds.yaml": v1, "eds-staging.yaml": v2}, ".", ""},
		"unrelated names": {unrelated(v1), ".", "eds/north.yaml"},
		"advice":          {folders(v1, v1), "eds/staging.yaml cds.yaml rds/staging.yaml", "eds/staging.yaml"},
		"one assignment":  {fileSet{"rds/prod.yaml": prod, "rds/staging.yaml": staging, "eds/cart.yaml": v1}, ".", "eds/cart.yaml"},
		"one route table": {fileSet{"rds.yaml": staging, "eds/north.yaml": v1, "eds/south.yaml": v2}, ".", "eds/north.yaml"},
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
			if !slices.Equal(emptyIn, strings.Fields(tt.emptyIn)) {
				t.Errorf("got %v and the notes %q, want a finding in %q", summarize(v), v.Notes.Format(nil), tt.emptyIn)
			}
		})
	}
}
