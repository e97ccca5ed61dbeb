package cli

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/live/xds"
)

const twinCluster = `
  - name: %s
    type: EDS
    eds_cluster_config: {service_name: web, eds_config: {path_config_source: {path: ./eds.yaml}}}
`

// withTwin adds a cluster without subsets that shares the assignment of "web". The clusters are in the order of their names.
func withTwin(bootstrap, name string) string {
	twin := fmt.Sprintf(twinCluster, name)
	if name < "web" {
		return strings.Replace(bootstrap, "\n  clusters:\n", "\n  clusters:"+twin, 1)
	}
	return bootstrap + twin
}

func TestGateJudgesEachTwin(t *testing.T) {
	const harmed = `^FAIL.* web \(cluster web\) fail: 0% -> 100%.* --accept failures:web `
	for _, twin := range []string{"api", "www"} {
		site := subsetSite{route: toV2, cluster: noFallback, twin: twin}
		lost := site.withHosts("v1")
		alone := subsetSite{route: toV2, cluster: noFallback}

		for name, tt := range map[string]struct {
			after repository
			args  string
			code  int
			want  string
		}{
			"lone file":           {lost, "old lone/eds.yaml", exit.Findings, harmed},
			"old neighbours":      {lost, "old/eds.yaml lone/eds.yaml", exit.Findings, harmed},
			"new neighbours":      {lost, "old/envoy.yaml new/eds.yaml", exit.Findings, harmed},
			"approved":            {lost, "old lone/eds.yaml --accept failures:web", exit.OK, "1 approved"},
			"unharmed twin":       {lost, "old/eds.yaml lone/eds.yaml --max-load 2 --name " + twin, exit.OK, "^PASS"},
			"same":                {site.withHosts("v1 v2"), "old lone/eds.yaml", exit.OK, "^PASS: no change"},
			"same with --cluster": {site.withHosts("v1 v2"), "old lone/eds.yaml --cluster old", exit.OK, "^PASS: no change"},
			"counted once":        {site.withHosts("v1 v2" + strings.Repeat(" v2", 30)), "old lone/eds.yaml", exit.OK, "web: 30 hosts added"},
			"removed twin":        {alone.withHosts("v1 v2"), "old new", exit.OK, "assignment removed"},
			"only the file":       {alone.withHosts("v1 v2"), "old new/eds.yaml", exit.OK, "^PASS: no change"},
			"twin of one side":    {alone.withHosts(""), "old new/eds.yaml --name " + twin, exit.Findings, "^FAIL.* fail: 0% -> 100%"},
		} {
			t.Run(twin+"/"+name, func(t *testing.T) {
				enterSides(t, site.withHosts("v1 v2"), tt.after)
				expectRun(t, tt.code, tt.want, strings.Fields("diff --gate harm "+tt.args)...)
			})
		}
	}
}

func TestDiffCountsTheHostsOfTwinsOnce(t *testing.T) {
	site := subsetSite{route: toWeb, twin: "api"}
	enterSides(t, site.withHosts("v1"), site.withHosts("v1 v1"))
	expectRun(t, exit.Findings, "1 change whose effect", "diff", "old", "lone/eds.yaml", "-o", "markdown")
}

func TestDiffNamesTheClusterOfEachTwin(t *testing.T) {
	site := subsetSite{route: toWeb, twin: "api"}
	enterSides(t, site.withHosts("v1"), site.withHosts("v1 v1"))
	for _, format := range []string{"text", "markdown", "html", "github"} {
		expectRun(t, exit.Findings, `cluster api.*cluster web`, "diff", "old", "lone/eds.yaml", "-o", format)
	}
}

func TestGateBlamesNoTwinForAWarning(t *testing.T) {
	site := subsetSite{route: toWeb, twin: "api"}
	enterSides(t, site.withHosts("v1"), site.withHosts(""))
	expectRun(t, exit.Findings, "in web, the assignment has no endpoints", "diff", "old", "new", "--gate", "harm")
}

func TestDiffPairsTheTwinsOfANamedServer(t *testing.T) {
	t.Parallel()
	const twin = "cds name: %s, type: EDS, eds_cluster_config: {service_name: web, eds_config: {ads: {}}}"
	const weighted = ", common_lb_config: {locality_weighted_lb_config: {}}"
	api, www := fmt.Sprintf(twin, "api"), fmt.Sprintf(twin, "www")
	assignment := resourceSet("eds cluster_name: web, endpoints: [" + localityOf("a", 9, "192.0.2.1") + ", " + localityOf("b", 1, "192.0.2.2") + "]")
	both := assignment.plus(api, www+weighted)
	proxy := "admin://" + serveHandler(t, both.plus(string(assignment)).asAdmin(t)) // Envoy dumps it for each cluster

	for name, tt := range map[string]struct {
		served resourceSet
		code   int
		want   string
	}{
		"same":           {both, exit.OK, "^PASS: no change"},
		"first removed":  {assignment.plus(www + weighted), exit.Findings, "web is removed"},
		"second removed": {assignment.plus(api), exit.Findings, "web is removed"},
		"other names":    {assignment.plus(fmt.Sprintf(twin, "h1"), fmt.Sprintf(twin, "h2")+weighted), exit.OK, "^PASS: no change"},
		"like its twin":  {assignment.plus(api, www), exit.Findings, `40% of the traffic of web \(cluster www\) moves`},
	} {
		t.Run(name, func(t *testing.T) {
			args := "diff --plaintext --gate strict " + proxy + " " + tt.served.asServer(t, ordinaryADS) + "/web"
			expectRun(t, tt.code, tt.want, strings.Fields(args)...)
		})
	}
}

func TestRoutesOfEachProxyCount(t *testing.T) {
	for _, second := range []string{"batch.yaml", "front.yaml"} {
		t.Run(second, func(t *testing.T) {
			proxies := func(hosts string) repository {
				files := subsetSite{route: toV1, cluster: noFallback}.withHosts(hosts)
				files[second] = subsetSite{route: toV2, cluster: noFallback}.withHosts(hosts)["envoy.yaml"]
				return files
			}
			enterSides(t, proxies("v1 v2"), proxies("v1"))

			for _, sides := range []string{"old/eds.yaml new/eds.yaml", "old lone/eds.yaml", "old/eds.yaml lone/eds.yaml --cluster old", "old/" + second + " new --name web"} {
				expectRun(t, exit.Findings, "^FAIL.* of web fail: 0% -> 100%", strings.Fields("diff --gate harm "+sides)...)
			}
			expectRun(t, exit.Findings, "version=v2", "simulate", "lone/eds.yaml", "--cluster", "old", "--max-failed", "1%")
		})
	}
}

func TestEnvironmentsKeepTheirOwnRoutes(t *testing.T) {
	t.Chdir(t.TempDir())
	subsetSite{route: toV2, cluster: noFallback}.withHosts("v2").write(t, "envs/prod")
	subsetSite{route: toV1, cluster: noFallback}.withHosts("v1").write(t, "envs/staging")

	expectRun(t, exit.OK, "version=v2", "simulate", "envs/prod/eds.yaml", "--cluster", "envs", "--max-failed", "1%")
	expectRun(t, exit.OK, "version=v1", "simulate", "envs/staging/eds.yaml", "--cluster", "envs", "--max-failed", "1%")
}

func TestCopyHasTheRoutesOfItsEnvironment(t *testing.T) {
	t.Chdir(t.TempDir())
	prod, staging := subsetSite{route: toV2, cluster: noFallback}, subsetSite{route: toV1, cluster: noFallback}
	prod.withHosts("v1 v2").write(t, "envs/prod")
	staging.withHosts("v1 v2").write(t, "envs/staging")
	repository{"v1.yaml": prod.withHosts("v1")["eds.yaml"], "v2.yaml": prod.withHosts("v2")["eds.yaml"]}.write(t, "next")

	const removed = "^PASS.* 192.0.2.2:80 removed"
	expectRun(t, exit.Findings, "^FAIL", "diff", "envs/staging/eds.yaml", "next/v2.yaml", "--cluster=envs", "--gate=harm")
	expectRun(t, exit.OK, removed, "diff", "envs/staging/eds.yaml", "next/v1.yaml", "--cluster=envs", "--gate=harm")
}

func TestDumpsWithTheSameHostsShareALoneFile(t *testing.T) {
	dumpOf := func(route, hosts string) string {
		dial := xds.Dial{Target: serveSite(t, subsetSite{route: route, cluster: noFallback}.withHosts(hosts)), Plaintext: true}
		dump, err := xds.GetAdmin(t.Context(), dial, "/config_dump")
		if err != nil {
			t.Fatal(err)
		}
		return string(dump)
	}

	for _, harmed := range []string{"a.json", "z.json"} {
		enterSides(t, repository{"m.json": dumpOf(toV1, "v1 v2"), harmed: dumpOf(toV2, "v1 v2")}, subsetSite{route: toV1}.withHosts("v1"))
		expectRun(t, exit.Findings, "^FAIL.* fail: 0% -> 100%", "diff", "old", "lone/eds.yaml", "--gate=harm")
	}
}

const dropsOnlyReviewed = "^REVIEW: 1 edit .* only drop_overloads changes .* does not apply to a TCP proxy"

func TestLoneFileStaysBehindATCPProxy(t *testing.T) {
	site := subsetSite{route: toWeb}
	dropping := site.withHosts("v1 v2")
	dropping["eds.yaml"] += "\n  policy: {drop_overloads: [{category: shed, drop_percentage: {numerator: 10}}]}"

	enterSides(t, overTCP(site.withHosts("v1 v2")), dropping)
	expectRun(t, exit.OK, dropsOnlyReviewed, "diff", "old", "lone/eds.yaml", "--gate=harm")
	expectRun(t, exit.Findings, "^FAIL.* dropped", "diff", "old", "new/eds.yaml", "--gate=harm") // its neighbour has HTTP routes
}

func TestTCPProxyDoesNotHideTheDropsOfAnHTTPProxy(t *testing.T) {
	site := subsetSite{route: toWeb}.withHosts("v1 v2")
	tcp := overTCP(site)
	dropping := site["eds.yaml"] + "\n  policy: {drop_overloads: [{category: shed, drop_percentage: {numerator: 10}}]}"
	rename := strings.NewReplacer(toWeb, "cluster: front", "name: web", "name: front", "{eds_config", "{service_name: web, eds_config")

	for name, tt := range map[string]struct {
		proxies repository
		code    int
		want    string
	}{
		"TCP first":    {repository{"a.yaml": tcp["envoy.yaml"], "b.yaml": site["envoy.yaml"]}, exit.Findings, "dropped.*: 0% -> 10%"},
		"TCP last":     {repository{"a.yaml": site["envoy.yaml"], "b.yaml": tcp["envoy.yaml"]}, exit.Findings, "dropped.*: 0% -> 10%"},
		"another name": {repository{"a.yaml": rename.Replace(site["envoy.yaml"])}, exit.Findings, "dropped.*: 0% -> 10%"},
		"only TCP":     {repository{"a.yaml": tcp["envoy.yaml"]}, exit.OK, dropsOnlyReviewed},
	} {
		t.Run(name, func(t *testing.T) {
			tt.proxies["eds.yaml"] = dropping
			enterSides(t, tcp, tt.proxies)
			expectRun(t, tt.code, tt.want, "diff", "old/envoy.yaml", "new/eds.yaml", "--gate=harm")
		})
	}
}

func TestGateShowsTheLargestHarmOfAnyProxy(t *testing.T) {
	for _, worst := range []string{"batch.yaml", "front.yaml"} {
		mild := subsetSite{route: toBoth, cluster: noFallback}
		before := mild.withHosts("v1 v2")
		before[worst] = subsetSite{route: toV2, cluster: noFallback}.withHosts("")["envoy.yaml"]
		enterSides(t, before, mild.withHosts("v1"))

		expectRun(t, exit.Findings, "^FAIL: 1 harmful edit - [^%]* fail: 0% -> 100%", "diff", "old", "lone/eds.yaml", "--gate=harm")
		expectRun(t, exit.OK, "approved", "diff", "old", "lone/eds.yaml", "--gate=harm", "--accept=failures:web")
	}
}

func TestSourcesWithTheSameHostsShareALoneFile(t *testing.T) {
	for harmed, unharmed := range map[string]string{"east": "west", "west": "east"} {
		t.Chdir(t.TempDir())
		site := subsetSite{route: toV2, cluster: noFallback}
		site.withHosts("v1 v2").write(t, "old/"+harmed)
		subsetSite{route: toV1, cluster: noFallback}.withHosts("v1 v2").write(t, "old/"+unharmed)
		lost := site.withHosts("v1")["eds.yaml"]
		repository{"lost.yaml": lost, "same.yaml": site.withHosts("v1 v2")["eds.yaml"]}.write(t, "next")
		repository{"eds.yaml": lost}.write(t, "next/"+unharmed)

		expectRun(t, exit.Findings, "^FAIL.* fail: 0% -> 100%", "diff", "old", "next/lost.yaml", "--gate=harm")
		expectRun(t, exit.OK, "^PASS: no change", "diff", "old", "next/same.yaml", "--gate=strict")
		expectRun(t, exit.OK, "web is removed.*old/"+harmed, "diff", "old", "next/"+unharmed+"/eds.yaml", "--gate=harm")

		repository{"east.yaml": lost, "west.yaml": lost}.write(t, "next")
		expectRun(t, exit.OK, "web is removed.*old/"+harmed, "diff", "old", "next/"+unharmed+".yaml", "--gate=harm")
		expectRun(t, exit.Findings, "^FAIL.* fail: 0% -> 100%", "diff", "old", "next/"+harmed+".yaml", "--gate=harm")
	}
}

func TestStatusHasNoFigureOfZeroForSubsets(t *testing.T) {
	t.Parallel()
	for site, hasFigure := range map[subsetSite]bool{{route: toWeb}: true, {route: toV2, cluster: noFallback}: false} {
		proxy := "admin://" + serveSite(t, site.withHosts("v1 v2"))
		file := saveIn(t, t.TempDir(), "eds.yaml", site.withHosts("v1")["eds.yaml"])

		report := expectRun(t, exit.Findings, "192.0.2.2", "status", proxy, "--against", file, "-o", "json")
		if strings.Contains(report, "traffic_affected") != hasFigure {
			t.Errorf("want a figure: %t, got:\n%s", hasFigure, report)
		}
		if strings.Contains(report, "these shares") {
			t.Errorf("a note describes shares that are not shown:\n%s", report)
		}
	}
}

func TestSimulateUsesTheRoutesOfANamedProxy(t *testing.T) {
	t.Parallel()
	site := subsetSite{route: toBoth, cluster: noFallback}
	expectRun(t, exit.OK, "75.00%", "simulate", "admin://"+serveSite(t, site.withHosts("v1 v2"))+"/web", "--max-failed", "1%")
	expectRun(t, exit.Findings, "25%", "simulate", "admin://"+serveSite(t, site.withHosts("v1"))+"/web", "--max-failed", "1%")
}

func TestFetchKeepsTheWorstSeverityOfTwins(t *testing.T) {
	t.Parallel()
	const twin = "cds name: %s, type: EDS, eds_cluster_config: {service_name: web, eds_config: {ads: {}}}"
	unweighted := strings.Replace(localityOf("b", 1, "192.0.2.2"), "load_balancing_weight: 1, ", "", 1)
	assignment := resourceSet("eds cluster_name: web, endpoints: [" + localityOf("a", 1, "192.0.2.1") + ", " + unweighted + "]")

	const weighted = ", common_lb_config: {locality_weighted_lb_config: {}}"
	first, second := fmt.Sprintf(twin, "api"), fmt.Sprintf(twin, "www")
	for _, resources := range []resourceSet{assignment.plus(first+weighted, second), assignment.plus(first, second+weighted)} {
		args := "fetch --plaintext --fail-on warning " + resources.asServer(t, ordinaryADS) + "/web"
		expectRun(t, exit.Findings, "locality-weight-missing", strings.Fields(args)...)
	}
}

func TestBareAssignmentBesideAClusterThatReadsAFile(t *testing.T) {
	t.Chdir(t.TempDir())
	subsetSite{route: toWeb}.withHosts("v1").write(t, ".")
	saveIn(t, ".", "next.yaml", expectRun(t, exit.OK, "web", "convert", "eds.yaml", "--to-shape", "assignment"))

	expectRun(t, exit.OK, "accepts it over xDS", "validate", "next.yaml")
	expectRun(t, exit.OK, "which loads ./eds.yaml.* needs a discovery response", "validate", "next.yaml")
	expectRun(t, exit.Findings, "file-eds-wrong-shape", "diff", "eds.yaml", "next.yaml", "--gate", "strict")

	saveIn(t, ".", "next.yaml", expectRun(t, exit.OK, "web", "convert", "next.yaml", "--to-shape", "response"))
	expectRun(t, exit.OK, `Envoy accepts it\.`, "validate", "next.yaml")
}
