package simulate

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

func parsed[M proto.Message](t *testing.T, text string, m M) M {
	t.Helper()
	if err := protojson.Unmarshal([]byte(text), m); err != nil {
		t.Fatal(err)
	}
	return m
}

// chain is the policies "outer > inner", each a name, or "subset(FIELDS)" with the fields of a subset.
func chain(text string) string {
	names := map[string]string{"subset": "Subset", "load_aware_locality": "LoadAwareLocality", "override_host": "OverrideHost",
		"round_robin": "RoundRobin", "ring_hash": "RingHash", "maglev": "Maglev", "random": "Random"}
	child := map[string]string{"subset": "subset_lb_policy", "load_aware_locality": "endpoint_picking_policy", "override_host": "fallback_policy"}
	head, rest, nested := strings.Cut(text, " > ")
	name, fields, _ := strings.Cut(strings.TrimSuffix(head, ")"), "(")
	if name == "override_host" {
		fields = `"override_host_sources": [{"header": "x-host"}]`
	}
	if fields != "" {
		fields = ", " + fields
	}
	if nested {
		fields += fmt.Sprintf(`, %q: %s`, child[name], chain(rest))
	}
	return fmt.Sprintf(`{"policies": [{"typed_extension_config": {"name": %q, "typed_config": {"@type": "type.googleapis.com/envoy.extensions.load_balancing_policies.%s.v3.%s"%s}}}]}`,
		name, name, names[name], fields)
}

// nested is an assignment of "zone[@priority]: endpoints", an endpoint being its health (H, U or G for DEGRADED) and the
// value of its label v, and another one of w; addresses are zone and number.
func nested(t *testing.T, localities ...string) *endpointv3.ClusterLoadAssignment {
	var groups []string
	for _, l := range localities {
		place, list, _ := strings.Cut(l, ": ")
		zone, priority, _ := strings.Cut(place, "@")
		var ends []string
		for i, e := range strings.Fields(list) {
			labels := []string{fmt.Sprintf(`"v": %q`, e[1:2])}
			if len(e) > 2 {
				labels = append(labels, fmt.Sprintf(`"w": %q`, e[2:]))
			}
			ends = append(ends, fmt.Sprintf(`{"endpoint": {"address": {"pipe": {"path": "%s%d"}}}, "health_status": %q, "metadata": {"filter_metadata": {"envoy.lb": {%s}}}}`,
				zone, i+1, map[byte]string{'H': "HEALTHY", 'U': "UNHEALTHY", 'G': "DEGRADED"}[e[0]], strings.Join(labels, ", ")))
		}
		if priority == "" {
			priority = "0"
		}
		groups = append(groups, fmt.Sprintf(`{"locality": {"zone": %q}, "priority": %s, "lb_endpoints": [%s]}`, zone, priority, strings.Join(ends, ", ")))
	}
	return parsed(t, fmt.Sprintf(`{"cluster_name": "c", "endpoints": [%s]}`, strings.Join(groups, ", ")), &endpointv3.ClusterLoadAssignment{})
}

func nestedResult(t *testing.T, cla *endpointv3.ClusterLoadAssignment, policies string, o Options) *Result {
	t.Helper()
	cluster := parsed(t, fmt.Sprintf(`{"name": "c", "type": "EDS", "load_balancing_policy": %s}`, chain(policies)), &clusterv3.Cluster{})
	r := &eds.Resource{Name: "c", Source: eds.FromSotW, Assignment: cla, Original: cla, Cluster: &eds.Cluster{Message: cluster}}
	result, err := FromResource(r, diag.Envoy, &o)
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// sharesText is "a1=0.5 503=0.5" of what gets requests.
func sharesText(r *Result) string {
	var out []string
	for _, e := range r.Endpoints {
		if e.Share > 0 {
			out = append(out, fmt.Sprintf("%s=%.4f", e.Address, e.Share))
		}
	}
	if r.Unavailable > 0 {
		out = append(out, fmt.Sprintf("503=%.4f", r.Unavailable))
	}
	return strings.Join(out, " ")
}

const (
	anyV  = `subset("fallback_policy": "ANY_ENDPOINT", "subset_selectors": [{"keys": ["v"]}])`
	noneV = `subset("subset_selectors": [{"keys": ["v"]}])`
	noneW = `subset("subset_selectors": [{"keys": ["w"]}])`
)

// TestNestedPolicies: each chain was put to Envoy 1.40 with 3,000 to 8,000 requests over localities of this form.
func TestNestedPolicies(t *testing.T) {
	t.Parallel()
	wide := []string{"a: Hx Hx Ux Hy Gx", "b: Hx Hy Hx", "c: Hx Hy"}
	tests := []struct {
		name, policies string
		localities     []string
		match          map[string]any
		want           string
	}{
		// Observed 3014/3075/1911 of 8,000 in a, b and c: all their healthy hosts count, not only those of the subset.
		{"a subset in a locality", "load_aware_locality > " + anyV + " > round_robin", wide, map[string]any{"v": "x"},
			"a1=0.1875 a2=0.1875 b1=0.1875 b3=0.1875 c1=0.2500"},
		{"locality and fallback by locality", "load_aware_locality > " + anyV + " > round_robin", []string{"a: Hx Hy", "b: Hy Hy"}, map[string]any{"v": "x"},
			"a1=0.5000 b1=0.2500 b2=0.2500"},
		{"a locality without the subset", "load_aware_locality > " + noneV + " > round_robin", []string{"a: Hx Hy", "b: Hy Hy"}, map[string]any{"v": "x"},
			"a1=0.5000 503=0.5000"},
		{"a locality in a subset", anyV + " > load_aware_locality > round_robin", wide, map[string]any{"v": "x"},
			"a1=0.2000 a2=0.2000 b1=0.2000 b3=0.2000 c1=0.2000"},
		{"a subset in a locality in a subset", anyV + " > load_aware_locality > " + noneV + " > round_robin", wide, map[string]any{"v": "x"},
			"a1=0.2000 a2=0.2000 b1=0.2000 b3=0.2000 c1=0.2000"},
		{"two subsets in a locality", "load_aware_locality > " + anyV + " > " + noneV + " > round_robin", wide, map[string]any{"v": "x"},
			"a1=0.1875 a2=0.1875 b1=0.1875 b3=0.1875 c1=0.2500"},
		// Healthy hosts of the locality in panic: all, and the subset is taken of them.
		{"panic", "load_aware_locality > " + anyV + " > round_robin", []string{"a: Ux Uy Ux Hx", "b: Ux Uy"}, map[string]any{"v": "x"},
			"a1=0.2222 a3=0.2222 a4=0.2222 b1=0.3333"},
		{"a locality with a ring in a subset", anyV + " > load_aware_locality > ring_hash", wide, map[string]any{"v": "x"}, "503=1.0000"},
		{"with a table, and the fallback", anyV + " > load_aware_locality > maglev", wide, nil, "503=1.0000"},
		{"a subset in a subset", anyV + " > " + noneW + " > round_robin", wide, nil, "503=1.0000"},
		{"of other keys", anyV + " > " + noneW + " > round_robin", wide, map[string]any{"v": "x"}, "503=1.0000"},
		{"of the same keys", anyV + " > " + noneV + " > round_robin", []string{"a: Hx Hy"}, map[string]any{"v": "x"}, "a1=1.0000"},
		// The criteria that the outer one does not need do not reach the inner one.
		{"redundant criteria", strings.Replace(anyV, "subset(", `subset("allow_redundant_keys": true, `, 1) + " > " + strings.Replace(noneW, `["w"]`, `["v", "w"]`, 1) + " > round_robin",
			[]string{"a: Hxp Hxq"}, map[string]any{"v": "x", "w": "p"}, "503=1.0000"},
		{"the outer one falls back and the inner one has a host", anyV + " > " + strings.Replace(noneW, `["w"]`, `["v", "w"]`, 1) + " > round_robin",
			[]string{"a: Hxp Hxq"}, map[string]any{"v": "x", "w": "p"}, "a1=1.0000"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := nestedResult(t, nested(t, tt.localities...), tt.policies, Options{MetadataMatch: tt.match, Requests: 4000, Seed: 1})
			if got := sharesText(r); got != tt.want {
				t.Errorf("shares %q, want %q", got, tt.want)
			}
			for _, e := range r.Endpoints {
				if math.Abs(e.SampledShare-e.Share) > 5*e.StandardError+0.001 {
					t.Errorf("%s: sampled %v, share %v", e.Address, e.SampledShare, e.Share)
				}
			}
		})
	}
}

// TestLocalityOverHash: load_aware_locality over a ring or table is that ring or table (8,000 keys on Envoy 1.40, all equal;
// also with override_host around or inside, with a local cluster, and where only degraded hosts are left in priority 0,
// which hash policies do not use: 3,676 of 8,000 requests failed).
func TestLocalityOverHash(t *testing.T) {
	t.Parallel()
	cla := nested(t, "a: Ux Ux Gx", "b@1: Ux Hx Ux Ux", "c@1: Gx")
	local := nested(t, "a: Hx Hx", "b: Hx Hx")
	for _, hash := range []string{"ring_hash", "maglev"} {
		o := Options{HashKeys: []string{"one", "two", "three", "four", "five", "six"}, NodeLocality: cla.Endpoints[1].Locality, LocalCluster: local}
		plain := nestedResult(t, cla, hash, o)
		for _, around := range []string{"load_aware_locality > ", "override_host > load_aware_locality > ", "load_aware_locality > override_host > "} {
			r := nestedResult(t, cla, around+hash, o)
			if got, want := sharesText(r), sharesText(plain); got != want || r.Unavailable == 0 {
				t.Errorf("%s%s: shares %q, want %q", around, hash, got, want)
			}
			if got, want := fmt.Sprint(r.Keys, r.Policy), fmt.Sprint(plain.Keys, plain.Policy); got != want || len(r.Notes) != len(plain.Notes)+strings.Count(around, ">") {
				t.Errorf("%s%s: keys and policy %s, want %s; notes %q", around, hash, got, want, r.Notes.Format(nil))
			}
		}
	}
}

// TestUnmodelledPolicies: Envoy 1.40 dies of these.
func TestUnmodelledPolicies(t *testing.T) {
	t.Parallel()
	cla := nested(t, "a: Hx Hx", "b: Hx")
	for _, policies := range []string{
		anyV + " > " + anyV + " > load_aware_locality > round_robin",
		"load_aware_locality > " + anyV + " > load_aware_locality > round_robin",
	} {
		r := nestedResult(t, cla, policies, Options{})
		if r.Verdict != diag.Unknown || !strings.HasPrefix(r.Message, "cannot simulate the policy chain") || len(r.Endpoints) > 0 {
			t.Errorf("%s: verdict %s, message %q, shares %q", policies, r.Verdict, r.Message, sharesText(r))
		}
	}
}

// TestLoadAwareWords: the policy is named, and the steps have the numbers of the choice.
func TestLoadAwareWords(t *testing.T) {
	t.Parallel()
	cla := nested(t, "a: Hx Hx Uy", "b: Hx")
	tests := []struct {
		policies, policy string
		steps            []string
	}{
		{"load_aware_locality > round_robin", "load_aware_locality > round_robin", []string{
			"locality: load_aware_locality: until load reports arrive, localities are weighted by their eligible endpoints; locality weights are ignored",
			"locality: priority 0, zone=a: 2 eligible endpoints, share 0.666666667 of the load of 100%",
			"locality: priority 0, zone=b: 1 eligible endpoints, share 0.333333333 of the load of 100%",
			"policy: round_robin: each candidate gets its weight / the sum of weights",
			"policy: priority 0, zone=a: 2 endpoints, sum of weights 2",
			"policy: priority 0, zone=b: 1 endpoint, sum of weights 1",
		}},
		{"load_aware_locality > random", "load_aware_locality > random", []string{
			"policy: random: every candidate is equally likely; weights are ignored",
			"policy: priority 0, zone=a: 2 endpoints",
		}},
		{"load_aware_locality > " + noneV + " > ring_hash", "load_aware_locality > ring_hash", []string{
			"policy: ring_hash: each locality has its own ring or table",
			"subset: priority 0, zone=b: no host: no match criteria, so the cluster falls back to NO_FALLBACK",
		}},
		{anyV + " > load_aware_locality > ring_hash", "load_aware_locality > ring_hash", []string{
			"policy: ring_hash under load_aware_locality finds no endpoint inside a subset: every request fails",
		}},
		{"load_aware_locality > ring_hash", "ring_hash", nil},
	}
	for _, tt := range tests {
		r := nestedResult(t, cla, tt.policies, Options{Explain: true})
		var lines []string
		for _, s := range r.Steps {
			lines = append(lines, s.Stage+": "+s.Text)
		}
		for _, want := range tt.steps {
			if !slices.Contains(lines, want) {
				t.Errorf("%s: no step %q in\n%s", tt.policies, want, strings.Join(lines, "\n"))
			}
		}
		if r.Policy != tt.policy {
			t.Errorf("%s: policy %q, want %q", tt.policies, r.Policy, tt.policy)
		}
	}
}

// TestPolicyThatGRPCLacks: it is not taken for round_robin.
func TestPolicyThatGRPCLacks(t *testing.T) {
	t.Parallel()
	cla := nested(t, "a: Hx")
	for _, policy := range []string{"MAGLEV", "RANDOM"} {
		cluster := parsed(t, fmt.Sprintf(`{"name": "c", "type": "EDS", "lb_policy": %q}`, policy), &clusterv3.Cluster{})
		r, err := FromResource(&eds.Resource{Name: "c", Source: eds.FromSotW, Assignment: cla, Original: cla, Cluster: &eds.Cluster{Message: cluster}}, diag.GRPC, &Options{})
		if err != nil || r.Policy != "" {
			t.Errorf("%s: policy %q, %v", policy, r.Policy, err)
		}
	}
}

// TestUnawareSubset: the localities have weights, the subset takes them away.
func TestUnawareSubset(t *testing.T) {
	t.Parallel()
	cla := nested(t, "a: Hx")
	cla.Endpoints[0].LoadBalancingWeight = wrapperspb.UInt32(3)
	r := nestedResult(t, cla, anyV+" > round_robin", Options{Explain: true, LocalityWeighted: new(true), MetadataMatch: map[string]any{"v": "x"}})
	want := "priority 0: locality weights are ignored because the subsets are not locality_weight_aware"
	if !slices.ContainsFunc(r.Steps, func(s Step) bool { return s.Text == want }) {
		t.Errorf("no step %q in %v", want, r.Steps)
	}
}

// TestReplacedPolicy: what is around a policy goes with it, whichever policy replaces it.
func TestReplacedPolicy(t *testing.T) {
	t.Parallel()
	cla := nested(t, "a: Hx Hx Ux", "b: Hx")
	for _, around := range []string{"load_aware_locality > ", "override_host > load_aware_locality > ", anyV + " > "} {
		for _, policy := range []string{"round_robin", "random"} {
			r := nestedResult(t, cla, around+"round_robin", Options{Policy: policy})
			if r.Policy != policy || r.Subset != nil || sharesText(r) != sharesText(nestedResult(t, cla, policy, Options{})) {
				t.Errorf("%s with %s: policy %q, subset %v, shares %q", around, policy, r.Policy, r.Subset, sharesText(r))
			}
		}
	}
}
