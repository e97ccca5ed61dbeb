package cli

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/cmdutil/exit"
)

// weightedVersions is a site that sends a percentage of its requests to v2, and the others to v1.
func weightedVersions(percent, v1Hosts, v2Hosts int) repository {
	const action = "weighted_clusters: {clusters: [{name: web, weight: %d, " + matchV1 + "}, {name: web, weight: %d, " + matchV2 + "}]}"
	site := subsetSite{route: fmt.Sprintf(action, 100-percent, percent), cluster: noFallback}
	return site.withHosts(strings.Repeat("v1 ", v1Hosts) + strings.Repeat("v2 ", v2Hosts))
}

func withInsertion(files repository, after, text string) repository {
	files = maps.Clone(files)
	files["envoy.yaml"] = strings.Replace(files["envoy.yaml"], after, after+text, 1)
	return files
}

func TestLoadsFollowTheRequests(t *testing.T) {
	const limit = "--gate harm --max-load 2"
	const checked, estimated = `^REVIEW[^;]*\(not blocking\)[^;]`, " times .*counting only these requests"

	stable, canary, swapped := weightedVersions(0, 6, 1), weightedVersions(5, 6, 1), weightedVersions(95, 6, 1)
	even, shrunk := weightedVersions(50, 3, 3), weightedVersions(83, 1, 5)

	withRoute := func(files repository, action string) repository {
		return withInsertion(files, "routes: [", "{match: {prefix: /a}, route: {"+action+"}}, ")
	}
	withFraction := func(percent int, action string) repository {
		const text = "{match: {prefix: /, runtime_fraction: {default_value: {numerator: %d}}}, route: {%s}}, "
		return withInsertion(stable, "routes: [", fmt.Sprintf(text, percent, action))
	}
	withLua := func(files repository) repository { return withInsertion(files, "http_filters: [", luaFilter) }
	withProxy := func(files, other repository) repository {
		return repository{"envoy.yaml": files["envoy.yaml"], "eds.yaml": files["eds.yaml"], "other.yaml": other["envoy.yaml"]}
	}
	withUnreadProxy := func(files repository, name string) repository {
		_, clusters, _ := strings.Cut(files["envoy.yaml"], "  clusters:\n")
		files = maps.Clone(files)
		files[name] = "dynamic_resources: {lds_config: {ads: {}}}\nstatic_resources:\n  clusters:\n" + clusters
		return files
	}
	asService := func(files repository) repository {
		files = withInsertion(files, "eds_cluster_config: {", "service_name: shop, ")
		files["eds.yaml"] = strings.Replace(files["eds.yaml"], "cluster_name: web", "cluster_name: shop", 1)
		return files
	}
	asTemplate := func(files repository) repository {
		return repository{"envoy.yaml.tmpl": strings.Replace(files["envoy.yaml"], "weight: 83", `weight: "${WEIGHT}"`, 1), "eds.yaml": files["eds.yaml"]}
	}
	aggregate := func(site subsetSite, members, hosts string) repository {
		files := site.withHosts(hosts)
		files["envoy.yaml"] += spareCluster + fmt.Sprintf(aggregateCluster, members)
		return files
	}
	plain, labelled := subsetSite{route: "cluster: front"}, subsetSite{route: "cluster: front, " + matchV1, cluster: anyEndpoint}
	primary, failedOver := aggregate(plain, "web, spare", "v1 v1 v1"), aggregate(plain, "web, spare", "")
	withBusyStandby := func(files repository) repository {
		files = withInsertion(files, "prefix: /", "reports")
		return withInsertion(files, "{cluster: front}}", ", {match: {prefix: /}, route: {cluster: spare}}")
	}
	direct := func(cluster string) repository { return subsetSite{route: "cluster: " + cluster}.withHosts("v1 v1 v1") }

	for name, tt := range map[string]struct {
		before, after repository
		args          string
		code          int
		want          string
	}{
		"swapped weights":         {canary, swapped, limit, exit.Findings, `192.0.2.7 gets 6.2 times.*--accept load:web`},
		"no limit":                {canary, swapped, "--gate strict --max-shift 90%", exit.OK, `^PASS.*\(limit 90%\)[^;]`},
		"only assignments":        {canary, swapped, limit + " --scope assignments", exit.Findings, "6.2 times"},
		"service name":            {asService(canary), asService(swapped), limit + " --accept load:shop", exit.OK, "1 approved"},
		"shift is unapproved":     {canary, swapped, limit + " --max-shift 10% --accept load:web", exit.Findings, "--accept shift:"},
		"rollback":                {weightedVersions(90, 6, 7), weightedVersions(0, 6, 7), limit, exit.OK, checked + ".*1.4 times"},
		"hosts follow weights":    {even, shrunk, limit, exit.Findings, "subset version=v1.*3.0 times.*--accept load:web"},
		"approved cut":            {even, shrunk, limit + " --accept load:web", exit.OK, "1 edit approved"},
		"cut beside a canary":     {weightedVersions(50, 12, 1), weightedVersions(49, 3, 1), limit, exit.Findings, "subset version=v1.*4.0 times"},
		"subsets without a limit": {even, shrunk, "--gate strict --max-shift 100%", exit.Findings, "subset version=v1.*3.0 times"},
		"repair":                  {weightedVersions(50, 6, 0), weightedVersions(50, 6, 1), limit, exit.OK, "^PASS"},
		"new fraction":            {stable, withFraction(50, toV2), limit, exit.Findings, "3.0 times"},
		"raised fraction":         {withFraction(5, toV2), withFraction(95, toV2), limit, exit.Findings, "6.2 times"},
		"label of a fraction":     {withFraction(5, toV1), withFraction(5, toV2), limit, exit.OK, "6.0" + estimated},
		"another route":           {withRoute(canary, toV1), withRoute(swapped, toV1), limit, exit.OK, "6.2" + estimated},
		"unknown route":           {withRoute(canary, "cluster_header: c"), withRoute(swapped, "cluster_header: c"), limit, exit.OK, "6.2" + estimated},
		"filter":                  {withLua(canary), withLua(swapped), limit, exit.OK, "6.2" + estimated},
		"unknown weight":          {asTemplate(even), asTemplate(shrunk), limit, exit.Findings, "subset version=v1.*3.0 times"},
		"one of two proxies":      {withProxy(canary, canary), withProxy(swapped, canary), limit, exit.OK, "6.2" + estimated},
		"proxy left behind":       {withProxy(even, even), withProxy(shrunk, even), limit, exit.Findings, "3.0 times"},
		"both proxies":            {withProxy(even, even), withProxy(shrunk, shrunk), limit, exit.Findings, "3.0 times"},
		"another cluster":         {direct("web"), direct("spare"), limit, exit.OK, "3.0" + estimated},
		"failover":                {primary, failedOver, limit, exit.Findings, "in front, .*3.0 times.*--accept load:spare"},
		"failover behind Lua":     {withLua(primary), withLua(failedOver), limit, exit.Findings, "3.0 times"},
		"shared standby":          {withBusyStandby(primary), withBusyStandby(failedOver), limit, exit.OK, "3.0" + estimated},
		"unread proxy first": {
			withUnreadProxy(even, "a.yaml"), withUnreadProxy(shrunk, "a.yaml"), limit, exit.Findings, "^FAIL.*3.0 times",
		},
		"unread proxy last": {
			withUnreadProxy(even, "z.yaml"), withUnreadProxy(shrunk, "z.yaml"), limit, exit.Findings, "^FAIL.*3.0 times",
		},
		"subset of a member": {
			aggregate(labelled, "web, spare", "v1 v2 v2"), aggregate(labelled, "spare, web", "v1 v2 v2"), limit, exit.OK, checked,
		},
	} {
		t.Run(name, func(t *testing.T) {
			enterSides(t, tt.before, tt.after)
			expectRun(t, tt.code, tt.want, strings.Fields("diff old new "+tt.args)...)
		})
	}
}
