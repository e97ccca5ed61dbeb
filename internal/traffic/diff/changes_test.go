package diff_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// parse returns the first resource of a YAML text.
func parse(t *testing.T, text string) *eds.Resource {
	t.Helper()
	f := eds.NewLoader(eds.Options{}).Load("a.yaml", []byte(text), true)
	if len(f.Resources) == 0 {
		t.Fatalf("no resource in %s", text)
	}
	return f.Resources[0]
}

// endpointAt returns an LbEndpoint with further fields of its own and of its Endpoint.
func endpointAt(address, fields, endpointFields string) string {
	return fmt.Sprintf("{endpoint: {address: {socket_address: {address: %s, port_value: 80}}, %s}, %s}", address, endpointFields, fields)
}

func host(n int, fields string) string { return endpointAt(fmt.Sprint("192.0.2.", n), fields, "") }

// zone returns a locality. Further fields may follow its name.
func zone(name string, hosts ...string) string {
	name, fields, _ := strings.Cut(name, ",")
	return fmt.Sprintf("{locality: {zone: %s}, lb_endpoints: [%s], %s}", name, strings.Join(hosts, ", "), fields)
}

func web(zones ...string) string {
	return "cluster_name: web\nendpoints: [" + strings.Join(zones, ", ") + "]\n"
}

func withFields(fields string) string { return web(zone("a", host(1, fields))) }

func withEndpointFields(fields string) string {
	return web(zone("a", endpointAt("192.0.2.1", "", fields)))
}

func withPolicy(fields string) string { return withFields("") + "policy: {" + fields + "}" }

// describe returns "KIND FIELD .HOST OLD>NEW" for each change, without the parts that are empty.
func describe(r *diff.Result) string {
	var changes []string
	for _, c := range r.Changes {
		words := []string{string(c.Kind), c.Field, strings.TrimSuffix(strings.TrimPrefix(c.Address, "192.0.2"), ":80")}
		if c.Old+c.New != "" {
			words = append(words, c.Old+">"+c.New)
		}
		changes = append(changes, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
	}
	return strings.Join(changes, "; ")
}

func TestChanges(t *testing.T) {
	t.Parallel()
	const cluster = "name: web\ntype: EDS\neds_cluster_config: {eds_config: {ads: {}}}\n"
	plain := withFields("")
	additional := func(ports ...int) string {
		var list string
		for _, port := range ports {
			list += fmt.Sprintf("{address: {socket_address: {address: 192.0.2.9, port_value: %d}}}, ", port)
		}
		return withEndpointFields("additional_addresses: [" + list + "]")
	}
	checkPort := func(port int) string {
		return withEndpointFields(fmt.Sprintf("health_check_config: {port_value: %d}", port))
	}
	for _, tt := range []struct{ old, new, want string }{
		{plain, strings.Replace(plain, "web", "api", 1), "name web>api"},
		{plain, withFields("load_balancing_weight: 1"), "weight .1 >1"},
		{plain, withFields("health_status: HEALTHY"), "health .1 UNKNOWN>HEALTHY"},
		{plain, withFields("metadata: {filter_metadata: {m: {a: b}}}"), `metadata .1 >{"filter_metadata":{"m":{"a":"b"}}}`},
		{plain, withEndpointFields("hostname: h"), "hostname .1 >h"},
		{plain, strings.Replace(plain, "port_value", "protocol: UDP, port_value", 1), "endpoint protocol .1 >UDP"},
		{plain, checkPort(81), "endpoint health_check_config .1"},
		{checkPort(81), checkPort(82), "endpoint health_check_config .1"},
		{plain, withEndpointFields("health_check_config: {}"), ""},
		{additional(1), additional(2), "endpoint additional_addresses .1 192.0.2.9:1>192.0.2.9:2"},
		{plain, additional(1, 2), "endpoint additional_addresses .1 >192.0.2.9:1, 192.0.2.9:2"},
		{web(zone("a", "{endpoint_name: e}")), web(zone("a", "{endpoint_name: e}", "{endpoint_name: f}")), "added f"},
		{plain, web(zone("a, priority: 1", host(1, ""))), "moved .1 priority 0, locality /a>priority 1, locality /a"},
		{plain, web(zone("a, load_balancing_weight: 2", host(1, ""))), "locality_weight >2"},
		{plain, web(zone("a, proximity: 2", host(1, ""))), "locality proximity 0>2"},
		{plain, withPolicy("overprovisioning_factor: 140"), "policy overprovisioning_factor >140"},
		{plain, withPolicy("endpoint_stale_after: 90s"), "policy endpoint_stale_after >1m30s"},
		{plain, withPolicy("drop_overloads: [{category: lb, drop_percentage: {numerator: 5}}]"), "policy drop_overloads >lb 5%"},
		{cluster, cluster + "lb_policy: RANDOM\nconnect_timeout: 1s", "cluster connect_timeout; cluster lb_policy ROUND_ROBIN>RANDOM"},
		{cluster, cluster + "common_lb_config: {ignore_new_hosts_until_first_hc: true}", `cluster common_lb_config >{"ignore_new_hosts_until_first_hc":true}`},
		{cluster, cluster + "ignore_health_on_host_removal: true", "cluster ignore_health_on_host_removal false>true"},
		{withFields("load_balancing_weight: 2"), withFields("load_balancing_weight: many"), "weight .1 2>(invalid)"},
		{withFields("health_status: {}"), withFields("health_status: HEALTHY"), "health .1 (invalid)>HEALTHY"},
	} {
		if got := describe(diff.Compare(diff.Pair{Old: parse(t, tt.old), New: parse(t, tt.new)})); got != tt.want {
			t.Errorf("%s\nto\n%s\ngot  %s\nwant %s", tt.old, tt.new, got, tt.want)
		}
	}
}

func TestOrderDoesNotMatter(t *testing.T) {
	t.Parallel()
	one, two, three, heavy := host(1, ""), host(2, ""), host(3, ""), host(1, "load_balancing_weight: 2")
	for _, tt := range []struct{ old, new, want string }{
		{web(zone("a", one, two, three)), web(zone("a", two, one, three)), ""},
		{web(zone("a", one, two, three)), web(zone("a", one, three)), "removed .2"},
		{web(zone("a", one, two)), web(zone("a", two, three, one)), "added .3"},
		{web(zone("a", one), zone("b", heavy)), web(zone("b", heavy), zone("a", one)), ""},
		{web(zone("a", one), zone("b", heavy)), web(zone("b", heavy)), "removed .1"},
		{web(zone("a", one, one)), web(zone("a", one)), "removed .1"},
	} {
		if got := describe(diff.Compare(diff.Pair{Old: parse(t, tt.old), New: parse(t, tt.new)})); got != tt.want {
			t.Errorf("%s\nto\n%s\ngot  %s\nwant %s", tt.old, tt.new, got, tt.want)
		}
	}
}

func TestOneSideOnly(t *testing.T) {
	t.Parallel()
	r := parse(t, withFields(""))
	if got := diff.Compare(diff.Pair{New: r}); describe(got) != "assignment_added >web" || got.Name != "web" || got.OldFile != "" || got.NewFile != "a.yaml" {
		t.Errorf("got %+v", got)
	}
	if got := diff.Compare(diff.Pair{Old: r}); describe(got) != "assignment_removed web>" || got.Name != "web" || got.OldFile != "a.yaml" || got.NewFile != "" {
		t.Errorf("got %+v", got)
	}
}

func TestUndecodableValuesAreNotedOnce(t *testing.T) {
	t.Parallel()
	broken := parse(t, withFields("load_balancing_weight: many, health_status: {}"))
	r := diff.Compare(diff.Pair{Old: broken, New: parse(t, withFields("load_balancing_weight: 2"))})
	if len(r.Notes) != 1 || !strings.Contains(r.Notes[0].Text, "load_balancing_weight cannot be decoded") {
		t.Errorf("got the notes %q", r.Notes.Format(nil))
	}
}

func TestMatchPrefersTheSameCluster(t *testing.T) {
	t.Parallel()
	cluster := func(name string) *eds.Resource {
		return parse(t, "name: "+name+"\nload_assignment: {cluster_name: web}")
	}
	pairs := diff.Match([]*eds.Resource{cluster("a"), cluster("b")}, []*eds.Resource{cluster("b"), cluster("a")})
	if len(pairs) != 2 || !diff.Compare(pairs[0]).Same() || !diff.Compare(pairs[1]).Same() {
		t.Errorf("got %+v", pairs)
	}
}
