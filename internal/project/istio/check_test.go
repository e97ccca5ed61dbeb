package istio

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const checkedHost = "cart.shop" + serviceSuffix

// networkingRule returns one of Istio's objects, given its NAMESPACE/NAME and the fields of its spec.
func networkingRule(kind, ref, spec string) string {
	namespace, name, _ := strings.Cut(ref, "/")
	return fmt.Sprintf("{apiVersion: %s/v1, kind: %s, metadata: {name: %s, namespace: %s}, spec: {%s}}",
		groupIstio, kind, name, namespace, spec)
}

// cartInScope returns the scope of a sidecar that sees cart, to which istiod applies some DestinationRules.
func cartInScope(rules ...string) scope {
	cart := meshService{Host: checkedHost, Namespace: "shop", Ports: []string{"80"}, Visible: true, Rules: rules}
	return scope{Services: []meshService{cart}}
}

// checkerOver returns the checker of a sidecar in zone east/a. It has no clusters or routes yet.
func checkerOver(t *testing.T, namespace string, chosen scope, objects ...string) *checker {
	t.Helper()
	options := Options{Workloads: []Workload{{Namespace: namespace}}, Localities: zones("east/a")}
	cart := strings.Replace(cartService, "name: cart", "name: cart, namespace: shop", 1)
	_, translation := translateFor(t, options, manifest(t, "a.yaml", append([]string{cart}, objects...)...))
	translation.rootNamespace = "istio-system"
	sidecar := translation.Sidecars[0]
	sidecar.scope = chosen
	return &checker{Translation: translation, sidecar: sidecar, clusters: map[string]upstream{}, used: map[*Object]bool{}}
}

// addCartCluster gives the sidecar the cluster of a subset of cart, and returns its name.
func (c *checker) addCartCluster(subset string) string {
	d := destination{"80", subset, checkedHost}
	c.clusters[d.name()] = upstream{destination: d, cluster: &clusterv3.Cluster{Name: d.name()}}
	return d.name()
}

// expectProblems compares problems, written as "SEVERITY RULE PATH: MESSAGE; HINT", with patterns. Each pattern matches
// the start of a problem, and "..." in it matches any text.
func expectProblems(t *testing.T, problems []Problem, want ...string) {
	t.Helper()
	var got []string
	for _, p := range problems {
		got = append(got, fmt.Sprintf("%s %s %s: %s; %s", p.Severity, p.Rule, p.Path, p.Message, p.Hint))
	}
	matches := func(text, pattern string) bool {
		return regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(pattern), `\.\.\.`, ".*")).MatchString(text)
	}
	if !slices.EqualFunc(got, want, matches) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestProblemsOfSeveralCallersAreMerged(t *testing.T) {
	type report struct {
		severity        diag.Severity
		message, caller string
	}
	for _, tt := range []struct {
		name, rule string
		reports    []report
		want       []string
	}{
		{"equal severities", ruleSubsetEmpty,
			[]report{{diag.Warning, "one", "a"}, {diag.Warning, "two", "b"}}, []string{"one (callers: a, b)"}},
		{"a higher severity replaces", ruleSubsetEmpty,
			[]report{{diag.Warning, "one", "a"}, {diag.Error, "two", "b"}}, []string{"two (callers: b)"}},
		{"a lower severity is dropped", ruleSubsetEmpty,
			[]report{{diag.Error, "one", "a"}, {diag.Warning, "two", "b"}}, []string{"one (callers: a)"}},
		{"information names no callers", ruleSubsetEmpty, []report{{diag.Info, "one", "a"}}, []string{"one"}},
		{"two conditions at one place", ruleGatewayCondition,
			[]report{{diag.Error, "one", ""}, {diag.Error, "two", ""}}, []string{"one", "two"}},
		{"two refusals at one place", ruleObjectInvalid,
			[]report{{diag.Error, "one", ""}, {diag.Error, "two", ""}}, []string{"one", "two"}},
	} {
		var found findings
		for _, r := range tt.reports {
			var callers []Workload
			if r.caller != "" {
				callers = []Workload{{Namespace: r.caller}}
			}
			found.add(Problem{Rule: tt.rule, Severity: r.severity, Message: r.message}, callers)
		}
		var got []string
		for _, p := range found.list(true) {
			got = append(got, p.Message)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

func TestSidecarIsInItsCallersNamespace(t *testing.T) {
	s := checkerOver(t, "shop", scope{}).sidecar
	if !s.isIn("shop") || s.isIn("web") {
		t.Errorf("in shop: %t, in web: %t", s.isIn("shop"), s.isIn("web"))
	}
}

func TestClustersThatGetRequests(t *testing.T) {
	to := func(subset string) []string { return []string{destination{"80", subset, checkedHost}.name()} }
	http := use{host: checkedHost, virtualService: "shop/cart", clusters: to("v1")}
	for _, tt := range []struct {
		name string
		uses []use
		want []string // subsets
	}{
		{"the default TCP proxy", []use{{clusters: to("")}}, []string{""}},
		{"HTTP routes take its requests", []use{http, {clusters: to("")}}, []string{"v1"}},
		{"a TCP route that was written", []use{http, {virtualService: "shop/cart", clusters: to("")}}, []string{"", "v1"}},
		{"the default route of another port", []use{http, {host: checkedHost, clusters: to("")}}, []string{"", "v1"}},
		{"a missing cluster", []use{{host: checkedHost, clusters: to("v2")}}, nil},
	} {
		c := checkerOver(t, "shop", cartInScope())
		c.addCartCluster("")
		c.addCartCluster("v1")
		c.uses = tt.uses
		var got []string
		for _, u := range c.routed() {
			got = append(got, u.subset)
		}
		slices.Sort(got)
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}

// A live object has no line, so the message must name it, and only once.
func TestProblemsOfLiveObjects(t *testing.T) {
	o := manifest(t, "k8s://shop?objects", networkingRule("DestinationRule", "shop/cart", "host: cart")).Objects[0]
	shadowed := o.problem(ruleShadowed, diag.Warning, o.spec(), "it is ignored")
	expectProblems(t, []Problem{shadowed, o.problem(ruleObjectInvalid, diag.Error, o.spec(), "%s is not valid", o)},
		"warning istio-rule-shadowed spec: DestinationRule shop/cart: it is ignored",
		"error istio-object-invalid spec: DestinationRule shop/cart is not valid")
	if f := shadowed.Finding(); f.ResourceIndex != -1 || f.Span.IsKnown() {
		t.Errorf("the finding points at resource %d and %v", f.ResourceIndex, f.Span)
	}
}

func TestFindingKnowsItsClusters(t *testing.T) {
	c := checkerOver(t, "shop", cartInScope("shop/cart"),
		networkingRule("DestinationRule", "shop/cart", "host: cart, subsets: [{name: v1}, {name: v2}]"))
	empty, unknown := "outbound|80|v1|"+checkedHost, "outbound|80|v2|"+checkedHost
	file := &eds.File{Resources: []*eds.Resource{
		{Cluster: &eds.Cluster{Message: &clusterv3.Cluster{Name: empty}}, Assignment: assignmentInZones()},
		{Cluster: &eds.Cluster{Message: &clusterv3.Cluster{Name: unknown}}, Assignment: assignmentInZones(), Absent: true},
	}}
	problems := c.Check([]*eds.File{file})
	expectProblems(t, problems, "info istio-subset-empty spec.subsets[0].name: subset v1 of cart.shop:80")
	for _, p := range problems {
		finding := p.Finding()
		if got := c.sidecar.ClustersOf(&finding); !slices.Equal(got, []string{empty}) {
			t.Errorf("the finding is about %q", got)
		}
	}
}
