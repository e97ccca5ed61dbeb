package simulate

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func balancerYAML(message, fields string) string {
	return fmt.Sprintf(`{policies: [{typed_extension_config: {name: p, typed_config: {"@type": type.googleapis.com/envoy.extensions.load_balancing_policies.%s, %s}}}]}`, message, fields)
}

func TestUnmodelledSettingsAreNamed(t *testing.T) {
	t.Parallel()
	const policy, keepalive = "load_balancing_policy: ", "upstream_connection_options: {tcp_keepalive: "
	for fields, want := range map[string]string{
		"connect_timeout: 1s, alt_stat_name: x":                                                                 "",
		"filters: [{name: istio.metadata_exchange}]":                                                            "",
		"lb_policy: MAGLEV, common_lb_config: {consistent_hashing_lb_config: {use_hostname_for_hashing: true}}": "the 2 endpoints without a hostname",
		keepalive + "{keepalive_probes: 127, keepalive_time: 32767, keepalive_interval: 32767}}":                "",
		keepalive + "{keepalive_probes: 128}}":                                                                  "every connection fails, because keepalive_probes is 128",
		keepalive + "{keepalive_interval: 60000}}":                                                              "keepalive_interval is 60000 and the kernel allows at most 32767",
		"common_http_protocol_options: {max_headers_count: 10}":                                                 "",
		"common_http_protocol_options: {max_headers_count: 9}":                                                  "max_headers_count is 9",
		"filters: [{name: custom}]":                                                                             "not modelled: custom",
		"lb_policy: MAGLEV, common_lb_config: {consistent_hashing_lb_config: {hash_balance_factor: 150}}":       "not modelled: hash_balance_factor",
		policy + balancerYAML("client_side_weighted_round_robin.v3.ClientSideWeightedRoundRobin", ""):           "no load reports",
		policy + balancerYAML("override_host.v3.OverrideHost",
			"override_host_sources: [{header: x-to}, {metadata: {key: k, path: [{key: p}]}}], fallback_policy: "+balancerYAML("random.v3.Random", "")): "in the header x-to or the metadata k",
	} {
		r, err := FromResource(firstCluster(t, memberYAML("a", "HH", fields, "")), diag.Envoy, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(r.Notes.Format(nil), "\n"); !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got notes %q, want one with %q", fields, r.Notes.Format(nil), want)
		}
	}
}

func TestRuntimeOfACluster(t *testing.T) {
	t.Parallel()
	young, err := ParseAge("address=10.0.97.1=2s")
	if err != nil {
		t.Fatal(err)
	}
	slow := memberYAML("a", "HH", "round_robin_lb_config: {slow_start_config: {slow_start_window: 8s, aggression: {default_value: 2, runtime_key: ramp}}}", "")
	aggregate := aggregateYAML("all", "a") + memberYAML("a", "H", "", "")
	for _, c := range []struct{ clusters, key, value, want string }{
		{memberYAML("a", "H", "", dropHalf), "upstream.maintenance_mode.a", "30", "=35 dropped=65"},
		{memberYAML("a", "H", "", ""), "upstream.maintenance_mode.a", "150", "=0 dropped=100"},
		{aggregate, "upstream.maintenance_mode.all", "30", "a=70 dropped=30"},
		{aggregate, "upstream.maintenance_mode.a", "30", "a=100"},
		{slow, "other", "1", "=66.67 =33.33"},
		{slow, "ramp", "1", "=80 =20"},
	} {
		o := &Options{Runtime: map[string]string{c.key: c.value}, Changes: []Change{young}, Optional: true}
		if r, err := FromResource(firstCluster(t, c.clusters), diag.Envoy, o); err != nil || percentages(r) != c.want {
			t.Errorf("%s=%s: got %s and error %v, want %s", c.key, c.value, percentages(r), err, c.want)
		}
	}
}

func TestLookupFamily(t *testing.T) {
	t.Parallel()
	const both, v4, v6 = "192.0.2.1:80 2001:db8::1", "192.0.2.1", "[2001:db8::1]:80"
	family := func(name string) string { return `"type": "STRICT_DNS", "dns_lookup_family": "` + name + `"` }
	extension := func(name string) string {
		return `"cluster_type": {"name": "dns", "typed_config": {"@type": "type.googleapis.com/envoy.extensions.clusters.dns.v3.DnsCluster", "dns_lookup_family": "` + name + `"}}`
	}
	for _, c := range []struct{ cluster, addresses, want string }{
		{family("AUTO"), both, "6"}, {family("AUTO"), v4, "4"}, {family("ALL"), both, "46"},
		{family("V4_ONLY"), both, "4"}, {family("V4_ONLY"), v6, ""}, {family("V6_ONLY"), v4, ""},
		{family("V4_PREFERRED"), both, "4"}, {family("V4_PREFERRED"), v6, "6"},
		{extension("UNSPECIFIED"), both, "6"}, {extension("V4_ONLY"), both, "4"},
	} {
		addresses := strings.Fields(c.addresses)
		r, err := FromResource(inCluster(t, c.cluster, zones("a: dual.example")), diag.Envoy, &Options{Resolve: map[string][]string{"dual.example": addresses}})
		if err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, e := range r.Endpoints {
			got += map[bool]string{false: "4", true: "6"}[strings.HasPrefix(e.Address, "[")]
		}
		if noted := strings.Contains(fmt.Sprint(r.Notes.Format(nil)), "dns_lookup_family"); got != c.want || noted != (len(got) < len(addresses)) {
			t.Errorf("%s with %s: got families %q and notes %q, want %q", c.cluster, c.addresses, got, r.Notes.Format(nil), c.want)
		}
	}
}

func TestLogicalHostNeedsAnAddressOfItsFamily(t *testing.T) {
	t.Parallel()
	for addresses, want := range map[string]float64{"192.0.2.1 192.0.2.2 2001:db8::1": 0, "2001:db8::1": 1} {
		resource := inCluster(t, `"type": "LOGICAL_DNS", "dns_lookup_family": "V4_ONLY"`, zones("a: dual.example"))
		r, err := FromResource(resource, diag.Envoy, &Options{Resolve: map[string][]string{"dual.example": strings.Fields(addresses)}})
		if err != nil {
			t.Fatal(err)
		}
		if r.Unavailable != want || len(r.Endpoints) != 1-int(want) {
			t.Errorf("%s: got %d endpoints and %v unavailable", addresses, len(r.Endpoints), r.Unavailable)
		}
	}
}

func TestV4OnlyDoesNotResolveAnIPv6Address(t *testing.T) {
	t.Parallel()
	r, err := FromResource(inCluster(t, `"type": "STRICT_DNS", "dns_lookup_family": "V4_ONLY"`, zones("a: 2001:db8::1")), diag.Envoy, nil)
	if err != nil || r.Unavailable != 1 {
		t.Errorf("got %+v and error %v, want no endpoint", r, err)
	}
}
