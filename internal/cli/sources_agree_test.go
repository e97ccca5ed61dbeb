package cli

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/edscheck"
)

// forcedDifference is a way in which some sources must answer differently from files.
type forcedDifference struct {
	reason      string
	sources     []string
	adds, lacks string // lines of the answer, and a text in the lines that are left out
}

func notServed(name string, more ...string) forcedDifference {
	return forcedDifference{
		reason:  "files may be only a part of the configuration, but a server or snapshot is known to lack the resource",
		sources: append(more, "partial", "sotw", "delta", "snapshot"), adds: "error resource-not-received in " + name,
	}
}

func notReached(name string) forcedDifference {
	return forcedDifference{
		reason:  "gRPC does not ask a server for what no API listener reaches, but the user asked about every file",
		sources: []string{"sotw", "delta", "snapshot", "dump"}, lacks: " " + name,
	}
}

type agreementCase struct {
	name      string
	resources resourceSet
	rule      string // of an error or warning; empty if the files have no error
	differs   forcedDifference
	absent    []string // the clusters that a gRPC client asks for in vain
}

const splitRoute = "weighted_clusters: {clusters: [{name: web, weight: 9}, {name: next, weight: 1}]}"

// commonCases have the same outcome for both clients.
func commonCases(base resourceSet) []agreementCase {
	aggregate := `cds name: both, lb_policy: CLUSTER_PROVIDED, cluster_type: {name: envoy.clusters.aggregate, typed_config: {` +
		extensions + `clusters.aggregate.v3.ClusterConfig, clusters: [web, next]}}`
	if strings.Contains(string(base), apiListener) {
		aggregate = strings.Replace(aggregate, "CLUSTER_PROVIDED", "ROUND_ROBIN", 1)
	}
	return []agreementCase{
		{name: "correct", resources: base},
		{name: "inline routes", resources: base.without("rds").with(rdsSource, "route_config: {"+virtualHosts+"}")},
		{name: "canary", resources: base.with("cluster: web", splitRoute).plus(edsCluster("next", "192.0.2.9"))},
		{name: "service name", resources: base.with("eds_config", "service_name: pods, eds_config").with("cluster_name: web", "cluster_name: pods")},
		{name: "shared assignment", resources: base.with("cluster: web", splitRoute).plus("cds name: next, " + strings.Replace(edsOverADS, "eds_config", "service_name: web, eds_config", 1))},
		{name: "aggregate", resources: base.with("cluster: web", "cluster: both").plus(aggregate, edsCluster("next", "192.0.2.9"))},
		{name: "aggregate of itself", resources: base.with("cluster: web", splitRoute).with("name: next", "name: both").plus(strings.Replace(aggregate, "web, next", "both", 1)), rule: "aggregate-member-missing"},
		{name: "logical DNS", resources: base.without("cds", "eds").plus(inlineCluster("web", "LOGICAL_DNS", "web.example.com"))},
		{name: "unhealthy zone", resources: base.with("[{endpoint", "[{health_status: UNHEALTHY, endpoint")},
		{name: "second priority", resources: base.with("{zone: b}", "{zone: b}, priority: 1")},
		{name: "drops", resources: base.with("cluster_name: web", "cluster_name: web, policy: {drop_overloads: [{category: a, drop_percentage: {numerator: 10}}]}")},
		{name: "repeated endpoint", resources: base.with("192.0.2.2", "192.0.2.1"), rule: "duplicate-endpoint"},
		{name: "no endpoints", resources: base.without("eds").plus("eds cluster_name: web"), rule: "eds-no-endpoints"},
		{name: "zero weight", resources: base.with("[{endpoint", "[{load_balancing_weight: 0, endpoint"), rule: "endpoint-weight-zero"},
	}
}

func envoyCases() []agreementCase {
	base := shopResources(socketListener).with("name: web, ", "name: web, common_lb_config: {locality_weighted_lb_config: {}}, ")
	judgedSingly := forcedDifference{
		reason:  "a dump does not show which resources came in one response",
		sources: []string{"dump"},
		lacks:   "unknown web: ",
		adds: `192.0.2.1:8080 gets 0.7500 of web
192.0.2.2:8080 gets 0.2500 of web
request: 192.0.2.1:8080 gets 0.7500 of shop/
request: 192.0.2.2:8080 gets 0.2500 of shop/`,
	}
	spareRejected := forcedDifference{
		reason:  "the cluster of the withheld assignment is in the rejected response too",
		sources: []string{"partial"},
		adds:    `reject spare: cluster "web" in the same response is invalid: connect_timeout: value must be greater than 0s`,
	}
	return append(commonCases(base), []agreementCase{
		{name: "static cluster", resources: base.plus(inlineCluster("db", "STATIC", "192.0.2.7"))},
		{name: "header with a secret", resources: base.with("domains", "request_headers_to_add: [{header: {key: authorization, value: s3cret}}], domains")},
		{name: "host name in a static cluster", resources: base.plus(inlineCluster("db", "STATIC", "db.example.com")), rule: "endpoint-not-ip"},
		{name: "host name in EDS", resources: base.with("192.0.2.1", "web.example.com"), rule: "endpoint-not-ip"},
		{name: "one mistake in two assignments", resources: base.plus(edsCluster("a", "localhost"), edsCluster("b", "localhost")), rule: "endpoint-not-ip", differs: judgedSingly},
		{name: "one mistake in two listeners", resources: base.plus("lds name: a", "lds name: b"), rule: "listener-invalid"},
		{name: "two empty assignments", resources: base.without("eds").plus("eds cluster_name: web", "cds name: a, "+edsOverADS, "eds cluster_name: a"), rule: "eds-no-endpoints"},
		{name: "deprecated field in a cluster", resources: base.with("type: EDS", "http2_protocol_options: {}, type: EDS"), rule: "deprecated-field"},
		{name: "two listeners on one port", resources: base.plus("lds name: twin, " + socketListener), rule: "listener-invalid"},
		{name: "port out of range", resources: base.with("8080", "80800"), rule: "socket-address-port-range"},
		{name: "no eds_config", resources: base.plus("cds name: db, type: EDS"), rule: "eds-cluster-without-config"},
		{name: "zero timeout", resources: base.with("type: EDS", "connect_timeout: 0s, type: EDS"), rule: "cluster-constraint", differs: spareRejected},
		{name: "Maglev table", resources: base.with("type: EDS", "lb_policy: MAGLEV, maglev_lb_config: {table_size: 100}, type: EDS"), rule: "maglev-table-size-not-prime"},
		{name: "filter after the router", resources: base.with(routerFilter, routerFilter+", "+faultFilter), rule: "filter-order"},
		{name: "filter without a type", resources: base.with(routerFilter, "{name: envoy.filters.http.router}"), rule: "typed-config-missing"},
		{name: "no stat_prefix", resources: base.with("stat_prefix: in, ", ""), rule: "config-constraint"},
		{name: "deprecated field in a filter", resources: base.with("stat_prefix: in", "stat_prefix: in, access_log_flush_interval: 1s"), rule: "deprecated-field"},
		{name: "repeated domain", resources: base.with("[shop]", "[shop, shop]"), rule: "route-invalid"},
		{name: "invalid regex", resources: base.with("prefix: /}", `safe_regex: {regex: "(a"}}`), rule: "regex-invalid"},
		{name: "shadowed route", resources: base.with("web}}]", "web}}, {match: {prefix: /a}, direct_response: {status: 403}}]"), rule: "route-shadowed"},
		{name: "renamed cluster", resources: base.with("cluster: web", "cluster: old"), rule: "route-cluster-unknown"},
		{name: "renamed routes", resources: base.plus("lds name: other, " + strings.NewReplacer("main", "old", "80", "81").Replace(socketListener)), differs: notServed("old", "dump")},
	}...)
}

func grpcCases() []agreementCase {
	base := shopResources(apiListener)
	return append(commonCases(base), []agreementCase{
		{name: "self as eds_config", resources: base.with("eds_config: {ads", "eds_config: {self")},
		{name: "no virtual host", resources: base.with("[shop]", "[cart]"), rule: "grpc-target-unmatched"},
		{name: "no router", resources: base.with(routerFilter, ""), rule: "grpc-listener-filters"},
		{name: "filter after the router", resources: base.with(routerFilter, routerFilter+", "+faultFilter), rule: "grpc-listener-filters"},
		{name: "trusted hops", resources: base.with(rdsSource, "xff_num_trusted_hops: 1, "+rdsSource), rule: "grpc-routing-invalid"},
		{name: "zero retries", resources: base.with("cluster: web", "cluster: web, retry_policy: {num_retries: 0}"), rule: "grpc-routing-invalid"},
		{name: "no locality weight", resources: base.with("load_balancing_weight: 3, ", ""), rule: "locality-weight-missing"},
		{name: "priority gap", resources: base.with("{zone: b}", "{zone: b}, priority: 2"), rule: "priority-gap"},
		{name: "Maglev", resources: base.with("type: EDS", "lb_policy: MAGLEV, type: EDS"), rule: "grpc-lb-policy-unsupported"},
		{name: "strict DNS", resources: base.without("cds", "eds").plus(inlineCluster("web", "STRICT_DNS", "web.example.com")), rule: "grpc-cluster-type-unsupported"},
		{name: "shared with Envoy", resources: base.plus(inlineCluster("db", "STRICT_DNS", "db.example.com")), rule: "grpc-cluster-type-unsupported", differs: notReached("db")},
		{name: "missing cluster", resources: base.with("cluster: web", splitRoute), differs: notServed("next", "csds"), absent: []string{"next"}},
	}...)
}

// sourceAnswer has one line for each finding, each verdict other than acceptance, and each share.
type sourceAnswer []string

const routedShare = "request: "

func (a *sourceAnswer) addFinding(severity any, rule, resource string) {
	// A dump repeats a shared assignment for each cluster, and with it the findings.
	if line := fmt.Sprintf("%s %s in %s", severity, rule, resource); !slices.Contains(*a, line) {
		*a = append(*a, line)
	}
}

func (a *sourceAnswer) addVerdict(kind diag.VerdictKind, message, resource string) {
	if kind != diag.Accept && kind != diag.NotApplicable {
		*a = append(*a, fmt.Sprintf("%s %s: %s", kind, resource, message))
	}
}

func (a *sourceAnswer) addShare(prefix, resource, address string, share float64) {
	*a = append(*a, fmt.Sprintf("%s%s gets %.4f of %s", prefix, address, share, resource))
}

func (a sourceAnswer) String() string { return strings.Join(slices.Sorted(slices.Values(a)), "\n") }

func answerOfCommands(t *testing.T, client diag.Client, source ...string) (a sourceAnswer) {
	t.Helper()
	for _, command := range [][]string{{"validate"}, {"simulate"}, {"simulate", "--route=shop/", "--listener=shop"}} {
		var out struct {
			Findings  []struct{ Severity, Rule, Resource string }
			Resources []struct {
				Name     string
				Verdicts map[string]struct{ Verdict, Message string }
			}
			Results []struct {
				Name      string
				Route     any
				Endpoints []struct {
					Address string
					Share   float64
				}
			}
		}
		args := slices.Concat(command, source, []string{"--client", client.String(), "-o", "json"})
		stdout, stderr, _ := runMain(t, args...)
		if err := json.Unmarshal([]byte(stdout), &out); err != nil {
			t.Fatalf("%q: %v: %s", args, err, stderr)
		}
		for _, f := range out.Findings {
			a.addFinding(f.Severity, f.Rule, f.Resource)
		}
		for _, r := range out.Resources {
			v := r.Verdicts[client.String()]
			a.addVerdict(diag.VerdictKind(v.Verdict), v.Message, r.Name)
		}
		for _, r := range out.Results {
			prefix := ""
			if r.Route != nil {
				prefix = routedShare
			}
			for _, e := range r.Endpoints {
				a.addShare(prefix, r.Name, e.Address, e.Share)
			}
		}
	}
	return a
}

func answerOfLibrary(snapshot edscheck.Snapshot, client diag.Client) (a sourceAnswer) {
	options := edscheck.Options{Client: client, Libraries: diag.AllLibraries}
	report := edscheck.ValidateSnapshot(snapshot, options)
	for _, f := range report.Findings {
		a.addFinding(f.Severity, f.Rule, f.Resource)
	}
	for _, r := range report.Resources {
		a.addVerdict(r.Verdicts[client].Kind, r.Verdicts[client].Message, r.Name)
	}
	results, _ := edscheck.SimulateSnapshot(snapshot, options) // a cluster with an error has no shares
	for _, r := range results {
		for _, e := range r.Endpoints {
			a.addShare("", r.Name, e.Address, e.Share)
		}
	}
	return a
}

// expectedFrom returns what a source must answer if files give the answer a.
func (a sourceAnswer) expectedFrom(source string, differences ...forcedDifference) (want sourceAnswer, reasons []string) {
	want = slices.Clone(a)
	for _, d := range differences {
		if !slices.Contains(d.sources, source) {
			continue
		}
		if d.adds != "" {
			want = append(want, strings.Split(d.adds, "\n")...)
		}
		if d.lacks != "" {
			want = slices.DeleteFunc(want, func(line string) bool { return strings.Contains(line, d.lacks) })
		}
		reasons = append(reasons, d.reason)
	}
	return want, reasons
}

func TestEverySourceGivesTheAnswerOfFiles(t *testing.T) {
	t.Parallel()
	noRequests := forcedDifference{reason: "the library simulates clusters, not requests", sources: []string{"snapshot"}, lacks: routedShare}
	ownWords := forcedDifference{reason: "a client says itself which clusters it lacks", sources: []string{"csds"}, lacks: "route-cluster-unknown"}
	withheld := forcedDifference{reason: "one unrelated assignment is withheld", sources: []string{"partial"}, adds: "error resource-not-received in spare"}
	for client, cases := range map[diag.Client][]agreementCase{diag.Envoy: envoyCases(), diag.GRPC: grpcCases()} {
		for _, c := range testsample.Of(cases, 5, 0, func(c agreementCase) string { return c.name }) {
			t.Run(client.String()+"/"+c.name, func(t *testing.T) {
				t.Parallel()
				files := answerOfCommands(t, client, c.resources.asFiles(t))
				checkOutcome(t, files, c.rule)
				server := []string{c.resources.asServer(t, ordinaryADS), "--plaintext"}
				dump, _, _ := runMain(t, append([]string{"fetch", "--with-listeners", "--client", client.String()}, server...)...)
				answers := map[string]sourceAnswer{
					"sotw":     answerOfCommands(t, client, server...),
					"delta":    answerOfCommands(t, client, append(server, "--transport=delta")...),
					"dump":     answerOfCommands(t, client, saveIn(t, t.TempDir(), "saved.yaml", dump)),
					"snapshot": answerOfLibrary(c.resources.asSnapshot(t), client),
				}
				if client == diag.GRPC {
					answers["csds"] = answerOfCommands(t, client, c.resources.asClient(t, c.absent...), "--plaintext")
				} else { // gRPC would not ask for an unrelated cluster
					partial := c.resources.plus("cds name: spare, "+edsOverADS, "eds cluster_name: other").asServer(t, withholdsSpare)
					answers["partial"] = answerOfCommands(t, client, partial, "--plaintext")
				}
				for source, got := range answers {
					if want, reasons := files.expectedFrom(source, noRequests, withheld, ownWords, c.differs); got.String() != want.String() {
						t.Errorf("%s answers:\n%s\nwant (allowing that %q):\n%s", source, got, reasons, want)
					}
				}
			})
		}
	}
}

// checkOutcome keeps the sources from agreeing on a wrong or empty answer.
func checkOutcome(t *testing.T, a sourceAnswer, rule string) {
	t.Helper()
	has := func(prefix string) bool {
		return slices.ContainsFunc(a, func(line string) bool { return strings.HasPrefix(line, prefix) })
	}
	isRight := has("error "+rule) || has("warning "+rule)
	if rule == "" {
		isRight = !has("error") && has(routedShare)
	}
	if !isRight {
		t.Errorf("want rule %q, but the files answer:\n%s", rule, a)
	}
}
