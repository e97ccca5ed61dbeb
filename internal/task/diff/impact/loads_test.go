package impact

import (
	"fmt"
	"math"
	"strconv"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

const (
	drained     = " health_status: DRAINING"
	unhealthy   = " health_status: UNHEALTHY"
	healthCheck = "health_checks: [{timeout: 1s, interval: 1s, unhealthy_threshold: 1, healthy_threshold: 1, tcp_health_check: {}}], "
	noPanic     = "common_lb_config: {healthy_panic_threshold: {value: 0}}, "
	bySubset    = "lb_subset_config: {subset_selectors: [{keys: [v]}], fallback_policy: ANY_ENDPOINT}, "
)

// withEDS writes a proxy whose routes lead to the EDS cluster web.
func withEDS(routes, settings string, groups ...string) fileSet {
	f := proxyWith(routes, "{name: web, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}, "+settings+"}", cluster("xds", "", group("", "99")))
	f["e.yaml"] += "node: {id: a, cluster: a}\ndynamic_resources: {ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}}\n"
	f["eds.yaml"] = edsFile(assignmentOf("web", groups...))["eds.yaml"]
	return f
}

func webOf(settings string, hosts ...string) fileSet {
	return withEDS(to("/", "cluster: web"), settings, group(zoneA, hosts...))
}

func version(v string) string { return " metadata: {filter_metadata: {envoy.lb: {v: " + v + "}}}" }

// bySubsets sends 90% of the requests to the subset v=a and 10% to v=b.
func bySubsets(settings string, hosts ...string) fileSet {
	const target = "{name: web, weight: %d, metadata_match: {filter_metadata: {envoy.lb: {v: %s}}}}"
	action := fmt.Sprintf("weighted_clusters: {clusters: ["+target+", "+target+"]}", 90, "a", 10, "b")
	return withEDS(to("/", action), bySubset+settings, group(zoneA, hosts...))
}

// byLoad summarizes the verdict of --max-load 2, with the highest factor in place of the largest shift.
func byLoad(report *result.Report) string {
	v := gate.Judge(report, gate.Policy{Mode: gate.Harm, MaxLoad: new(2.0)})
	v.LargestShift = 0
	if v.HighestLoad == nil {
		return summarized(v)
	}
	return fmt.Sprintf("%s x%.2g", summarized(v), v.HighestLoad.Factor)
}

func checkLoadVerdicts(t *testing.T, cases []verdictCase) {
	t.Helper()
	for _, c := range cases {
		if got := byLoad(compareFiles(t, c.before, c.after)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestMaxLoad(t *testing.T) {
	t.Parallel()
	all := to("/", "cluster: web")
	web := func(hosts ...string) fileSet { return webOf("", hosts...) }
	regions := func(far ...string) fileSet {
		return withEDS(all, "", group(zoneA, "1", "2"), group("locality: {region: far}", far...))
	}
	standby := func(hosts ...string) fileSet {
		return withEDS(all, "", group(zoneA, hosts...), group("locality: {region: far}, priority: 1", "8", "9"))
	}
	hashed := func(hosts ...string) fileSet {
		return withEDS(to("/", "cluster: web"+hashKey), "lb_policy: MAGLEV", group(zoneA, hosts...))
	}
	dns := func(hosts ...string) fileSet {
		return proxyWith(all, cluster("web", "type: STRICT_DNS", group("", hosts...)))
	}
	a, b := version("a"), version("b")
	subsets := bySubsets("", "1"+a, "2"+a, "3"+a, "4"+b, "5"+b)
	checkLoadVerdicts(t, []verdictCase{
		{"drain", web("1", "2", "3"), web("1", "2", "3"+drained), "pass x1.5"},
		{"exactly the limit", web("1", "2"), web("1"), "pass x2"},
		{"above the limit", web("1", "2", "3"), web("1"), "fail load x3"},
		{"heavy new host", web("1", "2", "3"), web("1", "2", "3", "4 load_balancing_weight: 97"), "fail load x2.9"},
		{"return", web("1", "2"+drained), web("1", "2"), "pass x0.5"},
		{"return to another region", regions("3", "4"+drained), regions("3", "4"), "pass x0.75"},
		{"drain in another region", regions("3", "4"), regions("3", "4"+drained), "pass x1.3"},
		{"removal in another region", regions("3", "4"), regions("3"), "pass x1.3"},
		{"whole region drained", regions("3", "4"), regions("3"+drained, "4"+drained), "review shift x2"},
		{"drain with a higher weight", regions("3", "4"), regions("3 load_balancing_weight: 3", "4"+drained), "fail load+shift x2.4"},
		{"mark lost", web("1", "2", "3", "4"+unhealthy), web("1", "2", "3", "4"), "review unhealthy-mark x0.75"},
		{
			"priorities swapped",
			withEDS(all, "", group(zoneA, "1", "2", "3"), group(zoneB+", priority: 1", "4")),
			withEDS(all, "", group(zoneA+", priority: 1", "1", "2", "3"), group(zoneB, "4")),
			"fail load+shift x3",
		},
		{"hosts leave a hash table", hashed("1", "2", "3", "4"), hashed("1", "2"), "pass x2"},
		{"DNS names", dns("a.example", "b.example", "c.example"), dns("a.example"), "review load"},
		{"DNS name added", dns("a.example"), dns("a.example", "b.example"), "pass"},
		{"keys follow a weight", hashed("1", "2"), hashed("1", "2 load_balancing_weight: 2"), "review shift x1.3"},
		{"marked healthy", web("1", "2", "3", "4"+unhealthy), web("1", "2", "3", "4 health_status: HEALTHY"), "pass x0.75"},
		{"region restored", regions("3" + drained), regions("3"), "review shift x0.67"},
		{"rolling update across regions", regions("3", "4"), regions("5", "6", "7"), "pass x0.8"},
		{"failover", standby("1", "2"), standby("1"+unhealthy, "2"), "review shift x1.4"},
		{"return from the standby", standby("1"+drained, "2"+drained), standby("1", "2"), "pass x1"},
		{"subsets dissolved", subsets, subsets.edited(bySubset, ""), "review shift x0.6"},
		{"served nothing", web(), web("1"), "pass"},
		{"within a subset", subsets, bySubsets("", "1"+a, "2"+a, "3"+a, "4"+b), "pass x2"},
		{"a subset shrinks", subsets, bySubsets("", "1"+a, "4"+b, "5"+b), "fail load x3"},
		{"a subset falls back", subsets, bySubsets("", "1"+a, "2"+a, "3"+a), "review shift x1.1"},
		{"between subsets", subsets, subsets.edited("weight: 10,", "weight: 90,"), "review shift x0.91"},
	})
}

func TestLoadUnderOtherPolicies(t *testing.T) {
	t.Parallel()
	var hosts []string
	for i := range 60 {
		hosts = append(hosts, strconv.Itoa(i+1))
	}
	typo := compareFiles(t, webOf("", hosts...), webOf("", append(hosts[1:], "1 load_balancing_weight: 5")...))
	shrunk := compareFiles(t, webOf("", "1", "2", "3"), webOf("", "1"))
	drain := compareFiles(t, webOf("", "1", "2"), webOf("", "1", "2"+drained))
	acceptShift, err := gate.ParseAcceptance("shift")
	must(t, err)
	for _, c := range []struct {
		name   string
		report *result.Report
		policy gate.Policy
		want   string
	}{
		{"small shift", typo, limitedTo(0.1), "review load 6.146%"},
		{"higher limit", typo, gate.Policy{Mode: gate.Harm, MaxLoad: new(5.0)}, "pass 6.146%"},
		{"one edit", shrunk, gate.Policy{Mode: gate.Harm}, "review load+shift 66.67%"},
		{"approved shift", shrunk, gate.Policy{Mode: gate.Strict, Accepted: []gate.Acceptance{acceptShift}}, "review load 66.67%"},
		{"a shift is not the load", shrunk, gate.Policy{Mode: gate.Harm, MaxLoad: new(2.0), Accepted: []gate.Acceptance{acceptShift}}, "fail load 66.67%"},
		{"both limits", drain, gate.Policy{MaxLoad: new(2.0), MaxShift: new(0.1)}, "fail shift 50%"},
	} {
		if got := summarized(gate.Judge(c.report, c.policy)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
	const sentence = "192.0.2.1 gets 3.0 times its load (33.33% -> 100%)"
	if got := gate.Judge(shrunk, gate.Policy{Mode: gate.Harm}).Reasons[0].Message; !strings.HasSuffix(got, sentence) {
		t.Errorf("got %q, want %q at its end", got, sentence)
	}
}

func TestUpdateOfARunningEnvoy(t *testing.T) {
	t.Parallel()
	const (
		atOnce    = healthCheck + "ignore_health_on_host_removal: true, "
		excluding = atOnce + "common_lb_config: {ignore_new_hosts_until_first_hc: true}, "
		rejected  = healthCheck + "connect_timeout: 0s, "
		slowStart = "round_robin_lb_config: {slow_start_config: {slow_start_window: 20s}}, "
	)
	three := func(settings string) fileSet { return webOf(settings, "1", "2", "3") }
	dropping := three("").edited("cluster_name: web", "policy: {drop_overloads: [{category: a, drop_percentage: {numerator: 5}}]}, cluster_name: web")
	checkLoadVerdicts(t, []verdictCase{
		{"replaced", three(healthCheck), webOf(healthCheck, "1", "4", "5"), "review removed-host-kept x1"},
		{"too few remain", three(healthCheck), webOf(healthCheck, "1"), "fail load removed-host-kept x3"},
		{"replaced by draining", three(healthCheck), webOf(healthCheck, "1", "2", "3"+drained, "4"), "pass x1"},
		{"drained host removed", webOf(healthCheck, "1", "2"+drained), webOf(healthCheck, "1"), "pass x1"},
		{"the cluster is built anew", three(""), webOf(healthCheck, "1", "2", "4"), "review health_checks x1"},
		{"drop removed", dropping, three(""), "review shift drop-overload-alone-not-propagated x1"},
		{"down to draining", webOf("", "1", "2", "3"+unhealthy), webOf("", "1", "2", "3"+drained), "review in-place-update-blind-spots x1"},
		{"all replaced, no panic", three(atOnce + noPanic), webOf(atOnce+noPanic, "4", "5", "6"), "review warm-up x1"},
		{"most replaced, no panic", three(atOnce + noPanic), webOf(atOnce+noPanic, "1", "5", "6"), "review warm-up x1"},
		{"all replaced in panic", three(atOnce), webOf(atOnce, "4", "5", "6"), "review warm-up x1"},
		{"new hosts are excluded", three(excluding), webOf(excluding, "1", "5", "6"), "review warm-up x1"},
		{"panic reaches drained hosts", three(healthCheck), webOf(healthCheck, "1"+drained, "2"+drained, "3"+drained, "4", "5", "6"), "review warm-up x1"},
		{"panic reaches a dead host", webOf(healthCheck, "1", "2", "3"+unhealthy), webOf(healthCheck, "1", "2", "3"+unhealthy, "4", "5", "6"), "review warm-up x0.4"},
		{"another zone", three(atOnce + noPanic), three(atOnce+noPanic).edited("zone: a", "zone: b"), "pass x1"},
		{"rejected on both sides", three(rejected), webOf(rejected, "1", "2"), "review rejected removed-host-kept x1.5"},
		{"slow start of most", three(slowStart), webOf(slowStart, "1", "5", "6"), "review warm-up x1"},
		{"slow start of one", three(slowStart), webOf(slowStart, "1", "2", "6"), "pass x1"},
	})
	const note = "sends them 75% of the requests"
	checkNote(t, "scale-up", compareFiles(t, webOf(healthCheck, "1"), webOf(healthCheck, "1", "2", "3", "4")), note, true)
	blueGreen := compareFiles(t, webOf(healthCheck, "1", "2"), webOf(healthCheck, "1"+drained, "2", "3", "4"))
	checkNote(t, "the cluster's name", blueGreen, "in web, Envoy is in panic", true)
	checkNote(t, "one drained", blueGreen, "the drained hosts still get 25%", true)
	checkNote(t, "one more", compareFiles(t, three(healthCheck), webOf(healthCheck, "1", "2", "3", "4")), "health check", false)
}

func TestKeptHostKeepsItsShare(t *testing.T) {
	t.Parallel()
	a, b := version("a"), version("b")
	for name, c := range map[string]struct {
		before, after fileSet
		want          float64
	}{
		"cluster": {webOf(healthCheck, "1", "2", "3"), webOf(healthCheck, "1", "2", "4"), 0.25},
		"subset":  {bySubsets(healthCheck, "1"+a, "3"+b), bySubsets(healthCheck, "1"+a, "4"+b), 0.05},
	} {
		got := -1.0
		for _, r := range compareFiles(t, c.before, c.after).Results {
			for _, traffic := range r.Traffic {
				for _, e := range traffic.Endpoints {
					if e.Address == "192.0.2.3:80" {
						got = e.After
					}
				}
			}
		}
		if math.Abs(got-c.want) > result.Negligible {
			t.Errorf("%s: the removed host gets %v, want %v", name, got, c.want)
		}
	}
}

// apiAndWeb writes a proxy with two routes, each to a cluster with the given hosts.
func apiAndWeb(api, web []string) fileSet {
	routes := to("/api", "cluster: api") + to("/", "cluster: web")
	return proxyWith(routes, cluster("api", "", group("", api...)), cluster("web", "", group("", web...)))
}

func TestHighestLoadAmongClusters(t *testing.T) {
	t.Parallel()
	api := []string{"1", "2", "3"}
	web := []string{"4", "5", "6"}
	checkLoadVerdicts(t, []verdictCase{
		{"in the first", apiAndWeb(api, web), apiAndWeb(api[:1], web[:2]), "fail load x3"},
		{"in the last", apiAndWeb(api, web), apiAndWeb(api[:2], web[:1]), "fail load x3"},
	})
}
