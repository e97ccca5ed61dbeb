package impact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

// judged summarizes the verdict at a limit of 10%. Related reasons follow a plus sign.
func judged(report *result.Report) string { return summarized(gate.Judge(report, limitedTo(0.1))) }

func summarized(v *gate.Verdict) string {
	words := []string{string(v.Level)}
	for _, r := range v.Reasons {
		kinds := r.Kind
		for _, other := range r.Related {
			kinds += "+" + other.Kind
		}
		words = append(words, kinds)
	}
	if v.LargestShift > 0 {
		words = append(words, phrase.Percent(v.LargestShift))
	}
	return strings.Join(words, " ")
}

// group writes a locality. A host is "LAST_BYTE_OR_NAME[:PORT][ SETTINGS]".
func group(settings string, hosts ...string) string {
	var endpoints []string
	for _, h := range hosts {
		socket, more, _ := strings.Cut(h, " ")
		address, port, hasPort := strings.Cut(socket, ":")
		if !hasPort {
			port = "80"
		}
		if !strings.Contains(address, ".") {
			address = "192.0.2." + address
		}
		endpoint := fmt.Sprintf("address: {socket_address: {address: %s, port_value: %s}}", address, port)
		if strings.HasPrefix(more, "health_check_config") {
			endpoint += ", " + more
			more = ""
		}
		endpoints = append(endpoints, fmt.Sprintf("{endpoint: {%s}, %s}", endpoint, more))
	}
	return fmt.Sprintf("{lb_endpoints: [%s], %s}", strings.Join(endpoints, ", "), settings)
}

func cluster(name, settings string, groups ...string) string {
	return fmt.Sprintf("{name: %s, load_assignment: {cluster_name: %[1]s, endpoints: [%s]}, %s}", name, strings.Join(groups, ", "), settings)
}

// proxyWith writes a bootstrap with one virtual host.
func proxyWith(routes string, clusters ...string) fileSet {
	return fileSet{"e.yaml": `static_resources:
  listeners:
  - name: in
    address: {socket_address: {address: 0.0.0.0, port_value: 80}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
          route_config: {validate_clusters: false, virtual_hosts: [{name: all, domains: ["*"], routes: [` + routes + `]}]}
  clusters: [` + strings.Join(clusters, ", ") + "]\n"}
}

func to(prefix, action string) string {
	return fmt.Sprintf("{match: {prefix: %s}, route: {%s}}, ", prefix, action)
}

const (
	zoneA    = "locality: {zone: a}"
	zoneB    = "locality: {zone: b}"
	hashKey  = ", hash_policy: [{header: {header_name: x-user}}]"
	ringHash = "lb_policy: RING_HASH"
	withTLS  = `transport_socket: {name: tls, typed_config: {"@type": type.googleapis.com/envoy.extensions.transport_sockets.tls.v3.UpstreamTlsContext}}`
)

type verdictCase struct {
	name          string
	before, after fileSet
	want          string
}

func checkVerdicts(t *testing.T, cases []verdictCase) {
	t.Helper()
	for _, c := range cases {
		if got := judged(compareFiles(t, c.before, c.after)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestVerdictsOnHosts(t *testing.T) {
	t.Parallel()
	with := func(settings string, groups ...string) fileSet {
		return proxyWith(to("/", "cluster: web"), cluster("web", settings, groups...), cluster("other", "", group("", "99")))
	}
	web := func(hosts ...string) fileSet { return with("", group(zoneA, hosts...)) }
	zones := func(a, b int, hosts ...string) fileSet {
		const weight = ", load_balancing_weight: "
		return with("common_lb_config: {locality_weighted_lb_config: {}}",
			group(fmt.Sprint(zoneA, weight, a), "1", "2"), group(fmt.Sprint(zoneB, weight, b), hosts...))
	}
	dns := func(hosts ...string) fileSet { return with("type: STRICT_DNS", group("", hosts...)) }
	const (
		label    = " metadata: {filter_metadata: {envoy.transport_socket_match: {tls: true}}}"
		draining = " health_status: DRAINING"
	)
	four := web("1", "2", "3", "4")
	standby := with("", group(zoneA, "1"), group("priority: 1", "2"))
	checkLoadVerdicts(t, []verdictCase{
		{"scale up", four, web("1", "2", "3", "4", "5", "6"), "pass x0.67"},
		{"replace and scale up", web("1"), web("5", "6", "7"), "pass x0.33"},
		{"new zone", web("1"), with("", group(zoneA, "1"), group(zoneB, "2")), "pass x0.5"},
		{"new region", web("1"), with("", group(zoneA, "1"), group("locality: {region: far}", "2")), "review shift x0.5"},
		{"heavy new host", web("1"), web("1", "2 load_balancing_weight: 9"), "pass x0.9"},
		{"scale up a weighted zone", zones(1, 1, "3", "4"), zones(1, 1, "3", "4", "5", "6"), "pass x1"},
		{"weights that count hosts", zones(2, 2, "3", "4"), zones(2, 4, "3", "4", "5", "6"), "pass x0.67"},
		{"new hosts with a higher weight", zones(1, 1, "3", "4"), zones(1, 6, "3", "4", "5", "6"), "pass x0.86"},
		{"a new host in place of a drained one", four, web("1"+draining, "2", "3", "4", "5"), "pass x1"},
		{"one new host for two drained ones", four, web("1"+draining, "2"+draining, "3", "4", "5"), "pass x1.3"},
		{"four to one", four, web("1"), "fail load x4"},
		{"four to a new one", four, web("5"), "fail load x4"},
		{"another zone", web("1"), with("", group(zoneB, "2")), "pass x1"},
		{"another region", web("1"), with("", group("locality: {region: far}", "2")), "review shift x1"},
		{"dead host replaced", web("1", "2 health_status: UNHEALTHY", "3", "4"), web("1", "5", "3", "4"), "pass x0.75"},
		{"one port", four, web("1", "2", "3", "4:81"), "review new-host x1"},
		{"loopback host", four, web("1", "2", "3", "4", "127.0.0.1"), "review new-host x0.8"},
		{"default type spelled out", web("1"), with("type: STATIC", group(zoneA, "1")), "pass"},
		{"all ports", web("1", "2"), web("1:81", "2:81"), "fail port_value+new-host x1"},
		{"one of the usual ports", web("1", "2:81"), web("1", "2:81", "3:81"), "pass x0.67"},
		{"health-check port", web("1"), web("2 health_check_config: {port_value: 90}"), "review new-host+health-check-config-unused x1"},
		{"label kept", web("1"+label, "2"), web("3"+label, "2"), "pass x1"},
		{"label lost among mixed hosts", web("1"+label, "2"), web("3", "2"), "review new-host x1"},
		{"DNS name changed", dns("a.example"), dns("b.example"), "review dns-name"},
		{"DNS name added", dns("a.example"), dns("a.example", "b.example"), "pass"},
		{"host of another cluster", web("1"), web("99"), "review taken-host x1"},
		{"standby added", web("1"), standby, "pass x1"},
		{"standby removed", standby, web("1"), "review standby x1"},
		{"standby drained", standby, with("", group(zoneA, "1"), group("priority: 1", "2"+draining)), "review standby x1"},
	})
}

func TestVerdictsOnAffinity(t *testing.T) {
	t.Parallel()
	with := func(key, policy string, hosts ...string) fileSet {
		return proxyWith(to("/", "cluster: web"+key), cluster("web", policy, group("", hosts...)))
	}
	remote := func(policy string) fileSet {
		web := "{name: web, type: EDS, eds_cluster_config: {eds_config: {ads: {}}}, " + policy + "}"
		f := proxyWith(to("/", "cluster: web"+hashKey), web, cluster("xds", "", group("", "9")))
		f["e.yaml"] += "node: {id: a, cluster: b}\n" +
			"dynamic_resources: {ads_config: {api_type: GRPC, grpc_services: [{envoy_grpc: {cluster_name: xds}}]}}\n"
		return f
	}
	alone := func(policy string) fileSet {
		return fileSet{"e.yaml": "static_resources: {clusters: [" + cluster("web", policy, group("", "1")) + "]}"}
	}
	const maglev = "lb_policy: MAGLEV"
	subset := func(hosts ...string) fileSet {
		const label = "{filter_metadata: {envoy.lb: {v: a}}}"
		for i := range hosts {
			hosts[i] += " metadata: " + label
		}
		return with(hashKey+", metadata_match: "+label, maglev+", lb_subset_config: {subset_selectors: [{keys: [v]}]}", hosts...)
	}
	checkVerdicts(t, []verdictCase{
		{"policy", with(hashKey, ringHash, "1"), with(hashKey, "", "1"), "fail lb_policy"},
		{"policy without endpoints", remote(ringHash), remote(""), "fail lb_policy"},
		{"key", with(hashKey, ringHash, "1"), with("", ringHash, "1"), "fail hash_policy"},
		{"both", with(hashKey, ringHash, "1"), with("", "", "1"), "fail lb_policy+hash_policy"},
		{"policy that had no key", with("", ringHash, "1"), with("", "", "1"), "pass"},
		{"key that had no policy", with(hashKey, "", "1"), with("", "", "1"), "review hash_policy"},
		{"unknown routes", alone(ringHash), alone(""), "review lb_policy"},
		{"new host takes keys", with(hashKey, maglev, "1"), with(hashKey, maglev, "1", "2"), "fail shift 50.06%"},
		{"new host takes keys of a subset", subset("1"), subset("1", "2"), "fail shift 50%"},
		{"new host without keys", with("", maglev, "1"), with("", maglev, "1", "2"), "fail shift 50%"},
	})
}

func TestVerdictsOnRoutes(t *testing.T) {
	t.Parallel()
	web, next := cluster("web", "", group("", "1")), cluster("next", "", group("", "2"))
	secure := cluster("secure", withTLS, group("", "3"))
	with := func(routes string) fileSet { return proxyWith(routes, web, next, secure) }
	answer := func(prefix string, status int) string {
		return fmt.Sprintf("{match: {prefix: %s}, direct_response: {status: %d}}, ", prefix, status)
	}
	split := func(canary string, weight int) string {
		return to("/", fmt.Sprintf("weighted_clusters: {clusters: [{name: web, weight: %d}, {name: %s, weight: %d}]}", 100-weight, canary, weight))
	}
	rest := to("/", "cluster: web")
	renamed := func(settings string) fileSet {
		return proxyWith(to("/", "cluster: main"), cluster("main", settings, group("", "1")), next, secure)
	}
	matching := func(expr string) string {
		return fmt.Sprintf("{match: {safe_regex: {regex: %q}}, route: {cluster: web}}", expr)
	}
	mirror := to("/", "cluster: web, request_mirror_policies: [{cluster: next}]")
	checkVerdicts(t, []verdictCase{
		{"narrower route", with(rest), with(to("/a", "cluster: next") + rest), "review shift 100%"},
		{"with the same action", with(rest), with(to("/a", "cluster: web") + rest), "pass"},
		{"with a longer timeout", with(rest), with(to("/a", "cluster: web, timeout: 60s") + rest), "pass"},
		{"with other settings", with(rest), with(to("/a", "cluster: secure, timeout: 1s") + rest), "review shift+upstream-settings+route.timeout 100%"},
		{"with a small shift", with(split("next", 5)), with(to("/a", "cluster: web") + split("next", 5)), "review shift 5%"},
		{"wider route", with(to("/ab", "cluster: web")), with(to("/a", "cluster: next") + to("/ab", "cluster: web")), "fail shift+route-shadowed 100%"},
		{"canary", with(rest), with(split("next", 5)), "pass 5%"},
		{"canary with TLS", with(split("secure", 0)), with(split("secure", 5)), "review upstream-settings 5%"},
		{"canary with TLS grows", with(split("secure", 5)), with(split("secure", 10)), "pass 5%"},
		{
			"new hosts do not hide a cutover", with(split("next", 25)),
			proxyWith(split("next", 75), web, cluster("next", "", group("", "2", "4", "5")), secure), "fail shift shift 66.67%",
		},
		{"refusal removed", with(answer("/a", 403) + rest), with(rest), "review unblocked"},
		{"refusal replaced", with(answer("/", 503)), with(rest), "review shift+direct_response 100%"},
		{"exception to a refusal", with(answer("/", 403)), with(to("/a", "cluster: web") + answer("/", 403)), "review unblocked"},
		{"route before a not-found page", with(answer("/", 404)), with(to("/a", "cluster: web") + answer("/", 404)), "pass"},
		{"unknown cluster", with(to("/a", "cluster: web")), with(to("/a", "cluster: web") + to("/b", "cluster: typo")), "review unknown-cluster"},
		{"rename with a raised limit", with(rest), renamed("connect_timeout: 9s"), "pass"},
		{"only cluster renamed", proxyWith(rest, web), proxyWith(to("/", "cluster: main"), cluster("main", "", group("", "1"))), "pass"},
		{"rename with a new host", with(rest), proxyWith(to("/", "cluster: main"), cluster("main", "", group("", "1", "4")), next, secure), "fail shift 100%"},
		{"rename with other hosts", with(rest), proxyWith(to("/", "cluster: main"), cluster("main", "", group("", "4")), next, secure), "fail shift 100%"},
		{"rename with TLS", with(rest), renamed(withTLS), "review shift+upstream-settings 100%"},
		{"cluster in use removed", with(rest), proxyWith(rest, next, secure), "fail removed+failures 100%"},
		{"expression widened", with(matching("/(a|b)/.*")), with(matching("/(a|b|c)/.*")), "pass"},
		{"expression narrowed", with(matching("/(a|b|c)/.*")), with(matching("/(a|b)/.*")), "fail failures 100%"},
		{"mirror removed", with(mirror), proxyWith(mirror, web, secure), "fail removed"},
	})
}

func TestVerdictsOnSettings(t *testing.T) {
	t.Parallel()
	web := cluster("web", "", group("", "1"))
	with := func(settings, collector string) fileSet {
		f := proxyWith(to("/", "cluster: web"), web, strings.Replace(cluster("stats", "", group("", "2")), "stats", collector, 1))
		f["e.yaml"] += settings
		return f
	}
	sink := func(name string) string {
		return `stats_sinks: [{name: s, typed_config: {"@type": type.googleapis.com/envoy.config.metrics.v3.StatsdSink, ` +
			"tcp_cluster_name: " + name + "}}]\n"
	}
	const adminPort = "admin.address.socket_address.port_value"
	admin := func(address string, port int) fileSet {
		return with(fmt.Sprintf("admin: {address: {socket_address: {address: %q, port_value: %d}}}\n", address, port), "stats")
	}
	retries := func(predicates string) fileSet {
		return proxyWith(to("/", "cluster: web, retry_policy: {retry_host_predicate: ["+predicates+"]}"), web)
	}
	checkVerdicts(t, []verdictCase{
		{"sink added", with("", "stats"), with(sink("stats"), "stats"), "pass"},
		{"sink with an unknown cluster", with("", "stats"), with(sink("typo"), "stats"), "fail rejected"},
		{"unknown before too", with(sink("typo"), "stats"), with(sink("typo")+"node: {}", "stats"), "pass"},
		{"cluster of a sink renamed", with(sink("stats"), "stats"), with(sink("stats"), "metrics"), "fail rejected removed"},
		{"admin port moves", admin("127.0.0.1", 9901), admin("127.0.0.1", 9902), "review " + adminPort},
		{"admin port of a listener", admin("127.0.0.1", 9901), admin("127.0.0.1", 80), "fail rejected " + adminPort},
		{"admin port in another family", admin("127.0.0.1", 9901), admin("::1", 80), "review admin.address.socket_address.address+" + adminPort},
		{
			"predicate without a type", retries(""), retries("{name: envoy.retry_host_predicates.previous_hosts}"),
			"fail rejected+route.retry_policy.retry_host_predicate",
		},
	})
}

func TestVerdictsOnRejections(t *testing.T) {
	t.Parallel()
	with := func(a, b string) fileSet {
		return proxyWith(to("/", "cluster: a"), cluster("a", "", group("", a)), cluster("b", "", group("", b)))
	}
	for _, c := range []struct {
		name          string
		before, after fileSet
		want          result.Level
	}{
		{"new", with("1", "2"), with("1", "b.example"), result.Fail},
		{"as before", with("1", "b.example"), with("1", "c.example"), result.Review},
		{"another cause", with("1", "b.example"), with("1 load_balancing_weight: 0", "b.example"), result.Fail},
	} {
		if got := gate.Judge(compareFiles(t, c.before, c.after), gate.Policy{Mode: gate.Harm}); got.Level != c.want {
			t.Errorf("%s: got %s, want %s: %+v", c.name, got.Level, c.want, got.Reasons)
		}
	}
}

func TestShiftNamesTheRouteThatLosesRequests(t *testing.T) {
	t.Parallel()
	clusters := []string{cluster("web", "", group("", "1")), cluster("next", "", group("", "2"))}
	rest := to("/", "cluster: web")
	report := compareFiles(t, proxyWith(to("/a", "cluster: next")+rest, clusters...), proxyWith(rest, clusters...))
	const want = "takes requests from route (prefix /a), and 100% of that traffic moves: cluster next -> cluster web"
	if got := gate.Judge(report, gate.Policy{Mode: gate.Harm}).Reasons; len(got) != 1 || !strings.HasSuffix(got[0].Message, want) {
		t.Errorf("got %+v, want one reason that ends in %q", got, want)
	}
}

func TestApprovalOfFoldedReasons(t *testing.T) {
	t.Parallel()
	clusters := []string{cluster("web", "", group("", "1")), cluster("next", "", group("", "2"))}
	rest := to("/", "cluster: web")
	report := compareFiles(t, proxyWith(rest, clusters...), proxyWith(to("/a", "cluster: next, timeout: 1s")+rest, clusters...))
	for text, want := range map[string]string{
		"shift:in/all/prefix:/a":    "",
		"shift:in/all/routes.0":     "route.timeout:in/all/prefix:/a",
		"shift":                     "route.timeout:in/all/prefix:/a",
		"timeout:in/all/prefix:/a":  "shift:in/all/prefix:/a",
		"shift:in/all/prefix:/else": "shift:in/all/prefix:/a",
	} {
		a, err := gate.ParseAcceptance(text)
		must(t, err)
		got := ""
		for _, r := range gate.Judge(report, gate.Policy{Mode: gate.Strict, Accepted: []gate.Acceptance{a}}).Reasons {
			got += r.Accept
		}
		if got != want {
			t.Errorf("--accept %s leaves %q, want %q", text, got, want)
		}
	}
}
