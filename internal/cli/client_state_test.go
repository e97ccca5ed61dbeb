package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/dev/testcache"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

var ruleInBrackets = regexp.MustCompile(`\[([a-z-]+)\]`)

// stateRulesIn returns the rules about a client's state that a screen names, sorted.
func stateRulesIn(screen string) (rules []string) {
	for _, m := range ruleInBrackets.FindAllStringSubmatch(screen, -1) {
		if admindump.IsStateRule(m[1]) {
			rules = append(rules, m[1])
		}
	}
	slices.Sort(rules)
	return rules
}

// screenOf returns both streams of a run, and its exit code.
func screenOf(t *testing.T, args ...string) (string, int) {
	t.Helper()
	stdout, stderr, code := runMain(t, args...)
	return stdout + stderr, code
}

// checkLiveEnvoys compares fetch and watch with validate.
func checkLiveEnvoys(t *testing.T) {
	// Notes and the events with codes of their own name no rule.
	otherWords := map[string]string{
		admindump.RejectionsCounted: "edsctl why admin://", admindump.UpdateRejected: "error: the proxy rejected",
		admindump.ControlPlaneDisconnected: "its control plane", admindump.AssignmentNotHeld: "stalled",
	}
	dir := testcache.Copy(t, "../../testdata/proxies")
	for name, planted := range plantedFacts {
		base := filepath.Join(dir, name)
		admin := "admin://" + servePages(t, base+".dump.json", base+".clusters.txt", base+".stats.txt")
		validated, _ := screenOf(t, "validate", admin)
		want := stateRulesIn(validated)

		fetched, code := screenOf(t, "fetch", admin, "-o", "table")
		if code != exit.OK || strings.Contains(fetched, "Envoy accepts") != (planted == nil) {
			t.Errorf("%s: fetch exits %d:\n%s", name, code, fetched)
		}

		for _, screen := range []string{fetched, firstPollOf(t, admin)} {
			for _, rule := range slices.Concat(want, stateRulesIn(screen)) {
				isShown := strings.Contains(screen, rule) || strings.Contains(screen, cmp.Or(otherWords[rule], rule))
				if isShown != slices.Contains(want, rule) {
					t.Errorf("%s: validate has %q, which disagrees about %s with:\n%s", name, want, rule, screen)
				}
			}
		}
	}
}

// firstPollOf returns the screen of a wait that ends at once, unless the client lacks its assignments.
func firstPollOf(t *testing.T, client string) string {
	screen, _ := screenOf(t, "watch", client, "--until", "true", "--max-updates", "1", "--for", "3s")
	return screen
}

const (
	statusListener = `
- type_url: &l type.googleapis.com/envoy.config.listener.v3.Listener
  name: shop
  client_status: ACKED
  xds_config:
    "@type": *l
    name: shop
    api_listener:
      api_listener:
        "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
        http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
        route_config:
          virtual_hosts:
          - name: shop
            domains: [shop]
            routes: [{match: {prefix: /}, route: {weighted_clusters: {clusters: [{name: web, weight: 7}, {name: next, weight: 3}]}}}]`
	askedCluster = `
- type_url: &c type.googleapis.com/envoy.config.cluster.v3.Cluster
  name: NAME
  client_status: STATUS`
	heldCluster = askedCluster + `
  xds_config: {"@type": *c, name: NAME, type: EDS, eds_cluster_config: {service_name: NAME-pods, eds_config: {ads: {}}}}`
	askedAssignment = `
- type_url: &a type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment
  name: NAME-pods
  client_status: STATUS`
	heldAssignment = askedAssignment + `
  xds_config:
    "@type": *a
    cluster_name: NAME-pods
    endpoints:
    - locality: {zone: a}
      load_balancing_weight: 1
      lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]`
)

func statusEntry(template, name, status string) string {
	if status == "NACKED" {
		status += "\n  error_state: {details: bad value}"
	}
	return strings.NewReplacer("NAME", name, "STATUS", status).Replace(template)
}

func workingCluster(name string) string {
	return statusEntry(heldCluster+heldAssignment, name, "ACKED")
}

// liveAndSaved returns a gRPC client with some entries, and a saved status in which two channels have them.
func liveAndSaved(t *testing.T, entries string) (live, saved string) {
	t.Helper()
	untyped, err := envoyjson.Untyped([]byte(entries))
	if err != nil {
		t.Fatal(err)
	}
	list, err := json.Marshal(untyped)
	if err != nil {
		t.Fatal(err)
	}

	text := fmt.Sprintf(`{"config": [{"generic_xds_configs": %s}, {"generic_xds_configs": %[1]s}]}`, list)
	return "csds://" + serveClientStatus(t, string(list[1:len(list)-1])), saveIn(t, t.TempDir(), "status.json", text)
}

// checkGRPCClients varies the state of the cluster "next", which gets 30% of the calls.
func checkGRPCClients(t *testing.T) {
	const fails, keeps, waits = admindump.ResourceNotReceived, admindump.RejectionsCounted, admindump.UpdateWarming
	cluster := statusEntry(heldCluster, "next", "ACKED")
	for name, tt := range map[string]struct{ entries, rule, cause string }{
		"healthy":              {workingCluster("next"), "", ""},
		"missing cluster":      {statusEntry(askedCluster, "next", "DOES_NOT_EXIST"), fails, "requests_fail not-received"},
		"rejected cluster":     {statusEntry(askedCluster, "next", "NACKED"), fails, "requests_fail rejected"},
		"requested cluster":    {statusEntry(askedCluster, "next", "REQUESTED"), waits, "not_applied not-received"},
		"missing assignment":   {cluster + statusEntry(askedAssignment, "next", "DOES_NOT_EXIST"), fails, "requests_fail not-received"},
		"rejected assignment":  {cluster + statusEntry(askedAssignment, "next", "NACKED"), fails, "requests_fail rejected"},
		"requested assignment": {cluster + statusEntry(askedAssignment, "next", "REQUESTED"), waits, "not_applied not-received"},
		"kept after a NACK":    {cluster + statusEntry(heldAssignment, "next", "NACKED"), keeps, "not_applied rejected"},
		"kept after a removal": {cluster + statusEntry(heldAssignment, "next", "DOES_NOT_EXIST"), waits, "not_applied not-received"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			check := func(rule string, isFailure bool, args ...string) {
				t.Helper()
				screen, code := screenOf(t, args...)
				if strings.Join(stateRulesIn(screen), " ") != rule || (code == exit.Findings) != isFailure || code > exit.Findings {
					t.Errorf("%q: want the rule %q, but it exits %d with:\n%s", args, rule, code, screen)
				}
				if tt.rule != "" && strings.Count(screen, "the gRPC client") > 1 {
					t.Errorf("%q repeats the fact:\n%s", args, screen)
				}
			}

			live, saved := liveAndSaved(t, statusListener+workingCluster("web")+tt.entries)
			for _, client := range []string{live, saved, filepath.Dir(saved)} {
				check(tt.rule, tt.rule == fails, "validate", client)
				check(tt.rule, tt.rule == fails, "validate", client, "--name", "next")
				check("", false, "validate", client, "--name", "web")
				check("", tt.rule == fails, "simulate", client, "--route", "/a.B/C", "--max-failed", "29%")
				if got := strings.Join(causesOf(t, client), ", "); got != tt.cause {
					t.Errorf("why %s: got %q, want %q", client, got, tt.cause)
				}
			}

			check(tt.rule, strings.Contains(tt.entries, "NACKED"), "fetch", live)
			check(tt.rule, tt.rule != "", "fetch", live, "-o", "yaml", "--fail-on", "warning")
			check("", false, "fetch", live, "web", "--fail-on", "warning")
			check("", tt.rule != "", "status", live)
			if screen := firstPollOf(t, live); strings.Contains(screen, `"next`) != (tt.rule != "") {
				t.Errorf("watch prints:\n%s", screen)
			}
		})
	}
}

func TestClientThatHoldsNothing(t *testing.T) {
	t.Parallel()
	_, good := liveAndSaved(t, statusListener+workingCluster("web")+workingCluster("next"))
	live, saved := liveAndSaved(t, "- {type_url: type.googleapis.com/envoy.config.listener.v3.Listener, name: shop, client_status: REQUESTED}")
	for _, client := range []string{live, saved} {
		if screen, code := screenOf(t, "diff", client, good, "--gate", "harm"); code != exit.Failure || !strings.Contains(screen, `"shop"`) {
			t.Errorf("diff %s exits %d:\n%s", client, code, screen)
		}
		if screen, code := screenOf(t, "validate", client, "--name", "web"); code != exit.Findings || !strings.Contains(screen, "server_uri") {
			t.Errorf("validate %s exits %d:\n%s", client, code, screen)
		}
		if screen, code := screenOf(t, "why", client); code != exit.Findings || !strings.Contains(screen, "server_uri") {
			t.Errorf("why %s exits %d:\n%s", client, code, screen)
		}
	}
}

func TestStatusTableTrustsTheClient(t *testing.T) {
	t.Parallel()
	live, _ := liveAndSaved(t, strings.Replace(workingCluster("web"), "locality: {zone: a}", "priority: 0", 1))
	if screen, code := screenOf(t, "fetch", live); code != exit.OK || !strings.Contains(screen, "[locality-missing]") {
		t.Errorf("exit code %d:\n%s", code, screen)
	}
}

func TestAPIListenerOfASnapshotIsValidated(t *testing.T) {
	t.Parallel()
	snapshot := "listeners:" + statusListener + "\nothers:" + workingCluster("web") + workingCluster("next")
	for domain, want := range map[string]int{"[shop]": exit.OK, "[www]": exit.Findings} {
		screen, code := screenOf(t, "validate", saveIn(t, t.TempDir(), "snapshot.yaml", strings.Replace(snapshot, "[shop]", domain, 1)))
		if code != want || strings.Contains(screen, "[grpc-target-unmatched]") != (want != exit.OK) {
			t.Errorf("%s: exit code %d:\n%s", domain, code, screen)
		}
	}
}

func TestEffectsOnEnvoyAreLeftOutForGRPC(t *testing.T) {
	t.Parallel()
	const policy = "\n    policy: {endpoint_stale_after: 5s, overprovisioning_factor: 50, weighted_priority_health: true}"
	_, saved := liveAndSaved(t, workingCluster("web")+policy)
	got := grouping.Map(validateRules(t, []string{saved}), func(r reported) string { return r.code })
	if want := slices.Repeat([]string{"grpc-field-ignored"}, 3); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// envoyWithStats returns an Envoy with the cluster "web", whose statistics come from a handler.
func envoyWithStats(t *testing.T, stats http.HandlerFunc) string {
	pages := shopResources(socketListener).asAdmin(t)
	return "admin://" + serveHandler(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/stats" {
			stats(w, r)
		} else {
			pages(w, r)
		}
	})
}

func TestNamedFetchHasItsOwnFacts(t *testing.T) {
	t.Parallel()
	var queries sync.Map
	admin := envoyWithStats(t, func(w http.ResponseWriter, r *http.Request) {
		queries.Store(r.URL.RawQuery, true)
		_, _ = fmt.Fprint(w, "control_plane.connected_state: 0\nhttp.in.rds.main.init_fetch_timeout: 1\n")
	})

	for _, command := range []string{"fetch", "validate"} {
		screen, code := screenOf(t, command, admin, "--name", "web", "--fail-on", "warning")
		if code != exit.Findings || !slices.Equal(stateRulesIn(screen), []string{admindump.ControlPlaneDisconnected}) {
			t.Errorf("%s exits %d:\n%s", command, code, screen)
		}
	}
	if _, isAsked := queries.Load("usedonly"); !isAsked {
		t.Error("fetch did not ask for the used statistics")
	}
}

// Statistics that take too long are tested with a fake clock in package source.
func TestFetchDoesWithoutStatistics(t *testing.T) {
	t.Parallel()
	failing := func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }
	stdout, stderr, code := runMain(t, "fetch", envoyWithStats(t, failing))
	if code != exit.OK || !strings.Contains(stdout, "192.0.2.1") || !strings.Contains(stderr, "/stats") {
		t.Errorf("exit code %d:\n%s%s", code, stdout, stderr)
	}
}

func TestLackOfListenersIsSaidOnce(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	dump := saveIn(t, dir, "dump.json", `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump",
		"dynamic_endpoint_configs": [{"endpoint_config": `+liveAssignment+`}]}]}`)
	hosts := saveIn(t, dir, "clusters.txt", "a::192.0.2.1:80::health_flags::healthy\n")
	stats := saveIn(t, dir, "stats.txt", "listener_manager.lds.update_success: 2\nlistener_manager.total_listeners_active: 0\n")
	admin := "admin://" + servePages(t, dump, hosts, stats)

	for _, args := range [][]string{
		{"fetch", admin, "--fail-on", "warning"}, {"watch", admin, "--until", "true"}, {"diff", admin, admin},
		{"validate", admin}, {"validate", dir}, {"simulate", admin}, {"simulate", dir}, {"why", dir},
	} {
		screen, code := screenOf(t, args...)
		if strings.Count(screen, "without any listener") != 1 || (code != exit.OK) != (args[0] == "why") {
			t.Errorf("%q exits %d:\n%s", args, code, screen)
		}
	}
}

func TestListenerTemplateIsNotTheServersFault(t *testing.T) {
	t.Parallel()
	address := shopResources(apiListener).with("name: shop", "name: client/shop").atAddress(t, ordinaryADS)
	bootstrap := saveIn(t, t.TempDir(), "grpc.json", `{"node": {"id": "edsctl"}, "client_default_listener_resource_name_template": "client/%s",
		"xds_servers": [{"server_uri": "`+address+`", "channel_creds": [{"type": "insecure"}]}]}`)

	screen, code := screenOf(t, "fetch", "shop", "--bootstrap", bootstrap, "--timeout", "4s")
	if code != exit.Unanswered || !strings.Contains(screen, "name_template") || strings.Contains(screen, "the server has no") {
		t.Errorf("the target: exit code %d:\n%s", code, screen)
	}
	if screen, code = screenOf(t, "fetch", "client/shop", "--bootstrap", bootstrap); code != exit.OK || !strings.Contains(screen, "192.0.2.1") {
		t.Errorf("the listener's name: exit code %d:\n%s", code, screen)
	}
}

func TestDiffSaysOnceWhatAClientLacks(t *testing.T) {
	t.Parallel()
	_, good := liveAndSaved(t, statusListener+workingCluster("web")+workingCluster("next"))
	_, bad := liveAndSaved(t, statusListener+workingCluster("web")+statusEntry(askedCluster, "next", "DOES_NOT_EXIST"))
	if screen, _ := screenOf(t, "diff", good, bad); strings.Count(screen, "the gRPC client lacks") != 1 {
		t.Errorf("got:\n%s", screen)
	}
}

func TestCallWithAnotherAuthority(t *testing.T) {
	t.Parallel()
	_, saved := liveAndSaved(t, strings.Replace(statusListener, "[shop]", "[www]", 1)+workingCluster("web")+workingCluster("next"))
	for flag, want := range map[string]int{"--route=www/a.B/C": exit.OK, "--route=/a.B/C": exit.Findings, "--routes": exit.Findings} {
		if screen, code := screenOf(t, "simulate", saved, flag, "--max-failed", "1%"); code != want {
			t.Errorf("%s: exit code %d:\n%s", flag, code, screen)
		}
	}
}
