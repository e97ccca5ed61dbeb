package cli

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

const conditionHosts = `
cluster_name: web
endpoints:
- locality: {region: eu, zone: a}
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}
    load_balancing_weight: 10
  - endpoint: {address: {socket_address: {address: "2001:db8::2", port_value: 80}}, hostname: Two}
    load_balancing_weight: 9
- locality: {region: eu, zone: b}
  lb_endpoints:
  - endpoint: {address: {socket_address: {address: 192.0.2.3, port_value: 80}}}
    metadata: {filter_metadata: {envoy.lb: {version: v2}}}
`

// expectCondition checks the exit code of an assertion, and that it gets a warning with the given text, or none.
func expectCondition(t *testing.T, assignment, whatIf, condition string, code int, warning string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "eds.yaml")
	if err := os.WriteFile(file, []byte(assignment), 0o600); err != nil {
		t.Fatal(err)
	}

	_, stderr, got := runMain(t, append([]string{"simulate", file, "--assert", condition}, strings.Fields(whatIf)...)...)
	_, warned, hasWarning := strings.Cut(stderr, "warning: --assert")
	if got != code || hasWarning != (warning != "") || !strings.Contains(warned, warning) {
		t.Errorf("%s %s: exit code %d, want %d and the warning %q:\n%s", condition, whatIf, got, code, warning, stderr)
	}
}

func TestConditionRecipes(t *testing.T) {
	t.Parallel()
	const drain = "--set-health 192.0.2.1=DRAINING"
	states := []struct{ title, holds, fails string }{
		{"A host is healthy", "", "--fail 192.0.2.1"},
		{"A host is drained or gone", drain, ""},
		{"A host is drained or gone", drain, drain + " --fail address!=192.0.2.1"}, // panic
		{"A zone is idle", "--fail zone=b", ""},
		{"Three hosts are healthy", "", drain},
		{"A canary has 5%", "", drain},
		{"Nothing is lost", "", "--fail zone=a"},
		{"Nothing is lost", drain, "--set-drop lb=1%"},
	}
	help, _, _ := runMain(t, "help", "assertions")
	recipe := func(title, host string) string {
		match := regexp.MustCompile(title + `.*\n +(.*)`).FindStringSubmatch(help)
		if match == nil {
			t.Fatalf("the help lacks %q", title)
		}
		return strings.ReplaceAll(match[1], "X", `"`+host+`"`)
	}

	for _, state := range states {
		expectCondition(t, conditionHosts, state.holds, recipe(state.title, "192.0.2.1"), 0, "")
		expectCondition(t, conditionHosts, state.fails, recipe(state.title, "192.0.2.1"), 1, "")
	}
	expectCondition(t, conditionHosts, "", recipe("A host is drained or gone", "192.0.2.9"), 0, `"192.0.2.1:80"`)
	expectCondition(t, conditionHosts, "", recipe("A host is healthy", "192.0.2.9"), 1, "")
}

func TestConditionsThatHold(t *testing.T) {
	t.Parallel()
	for _, condition := range []string{
		`count("all") == 3 && healthy("all") == 2.0 && count("all") == size(endpoints)`,
		`count("192.0.2.1,192.0.2.3") == 2 && count("cluster=web,eu/a") == 2`,
		`count("version!=v3") == 3 && count("region!=eu") == 0`,
		`count("health=DRAINING") == 0 && count("zone=a,version=v2") == 0`,
		`healthy("all") / count("all") > 0.6 && healthy("all") == count("all") - 1 && count("all") * 0.5 == 1.5`,
		`size(endpoints) / 2 == 1`,
		`endpoints[0].address == "192.0.2.1" && "192.0.2.1" == endpoints[0]["address"]`,
		`endpoints.all(e, e.address != "192.0.2.1:81" && e.address != "192.0.2.10")`,
		`["2001:DB8:0::2", "[2001:db8::2]", "[2001:db8:0::2]:80"].all(ip, endpoints[1].address == ip)`,
		`"192.0.2.1" in endpoints.filter(e, e.share > 0).map(e, e.address)`,
		`endpoints.exists(e, e.address in ["192.0.2.1", "192.0.2.9"] && e.address in {"192.0.2.1": true})`,
		`endpoints.map(e, e.class) == ["HEALTHY", "Healthy", "unhealthy"] && endpoints[2].health_status == "unhealthy"`,
		`endpoints[2].locality == "eu/b" && endpoints[2].locality == "zone=b" && endpoints[2].locality != "/b"`,
		`endpoints.all(e, e.locality == "region=eu" && e.locality != "region=us" && e.locality != "region=eu,zone=c")`,
		`"eu/a" in priorities[0].localities && endpoints[0].locality == endpoints[1].locality`,
		`name != "WEB" && endpoints[1].hostname != "two" && "192.0.2.1" != "192.0.2.1:80"`,
	} {
		expectCondition(t, conditionHosts, "--fail zone=b", condition, 0, "")
	}
}

func TestConditionsThatFindNothing(t *testing.T) {
	t.Parallel()
	const empty = "cluster_name: web\nendpoints: []\n"
	for _, tt := range []struct {
		assignment, condition string
		code                  int
		warning               string
	}{
		{conditionHosts, `count("zone=c") == 0`, 0, `"a", "b"`},
		{conditionHosts, `healthy("zone=" + "c") == 0`, 0, `"a", "b"`},
		{conditionHosts, `count("zone=a,zone=c") == 2`, 0, `"a", "b"`},
		{conditionHosts, `count("health=DRAINING,version=v3") == 0`, 0, `"v2"`},
		{conditionHosts, `count("zone=c") == 1`, 1, ""},
		{conditionHosts, `true || count("") == 0`, 2, ""},
		{conditionHosts, `count("zone!=c") == 3 && share("zone!=c") == 0`, 2, ""},
		{empty, `endpoints.all(e, e.class == "healthy")`, 0, "no endpoints"},
		{empty, `!endpoints.map(e, e.share).exists(s, s > 0.5)`, 0, "no endpoints"},
		{empty, `endpoints.exists(e, e.share > 0)`, 1, ""},
		{empty, `size(endpoints.filter(e, e.share > 0)) == 0 && drops.all(d, d.share == 0)`, 0, ""},
	} {
		expectCondition(t, tt.assignment, "", tt.condition, tt.code, tt.warning)
	}
}

func TestFalseConditionNamesALocality(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "eds.yaml")
	if err := os.WriteFile(file, []byte(conditionHosts), 0o600); err != nil {
		t.Fatal(err)
	}
	expectRun(t, 1, `e = 192.0.2.3:80 e.locality = "eu/b"`, "simulate", file, "--assert", `endpoints.all(e, e.locality != "eu/b")`)
}

func TestConditionBlockedByAKeptHost(t *testing.T) {
	t.Parallel()
	const address = `"address": {"socket_address": {"address": "192.0.2.1", "port_value": 80}}`
	pages := map[string]string{
		"/config_dump": `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs": [
			{"endpoint_config": {"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment",
			 "cluster_name": "web", "endpoints": [{"lb_endpoints": [{"endpoint": {` + address + `}}]}]}}]}]}`,
		"/clusters": `{"cluster_statuses": [{"name": "web", "host_statuses": [
			{` + address + `, "health_status": {"eds_health_status": "DRAINING", "pending_dynamic_removal": true}}]}]}`,
	}
	admin := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { _, _ = fmt.Fprint(w, pages[r.URL.Path]) }))
	defer admin.Close()

	expectAtTimeout(t, 500*time.Millisecond, 4, `count\("192.0.2.1"\) = 1 Envoy keeps 192.0.2.1:80, .* health check`,
		"watch", "admin://"+admin.Listener.Addr().String(), "--until", `count("192.0.2.1") == 0`)
	expectAtTimeout(t, 500*time.Millisecond, 4, `= 0 selector "192.0.2.9" matches nothing: .* "192.0.2.1:80"`,
		"watch", "admin://"+admin.Listener.Addr().String(), "--until", `healthy("192.0.2.9") > 0`)
}
