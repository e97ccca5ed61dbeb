package drift

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/admin/admindump"
)

func TestSummaryCountsStates(t *testing.T) {
	t.Parallel()
	one, two := web(hosts(1)...), web(hosts(2)...)
	r := run(t, startFleet(t, one, one, two), Options{})
	if got := fmt.Sprint(r.Summary, r.Proxies[2].Compared, r.Proxies[2].Stale, r.Observations); got != "map[in_sync:2 stale:1] 1 1 []" {
		t.Errorf("got %s", got)
	}
	if alone := run(t, startFleet(t, one), Options{}).Proxies[0]; alone.Compared != 0 || !strings.HasPrefix(alone.Reason, "compared with nothing") {
		t.Errorf("a single proxy: got %+v", alone)
	}
}

func TestPeersShowTheTypeOfACluster(t *testing.T) {
	t.Parallel()
	pages := web(hosts(1)...).pages("a")
	hostsOnly := envoyPages{clusters: pages["/clusters"]}
	withType := envoyPages{pages["/config_dump"], pages["/clusters"], ""}
	for _, tt := range []struct {
		name       string
		own, other envoyPages
		compared   bool
		notes      []string
	}{
		{"EDS", hostsOnly, withType, true, nil},
		{"DNS", hostsOnly, withType.edit(`"EDS"`, `"STRICT_DNS"`), false, nil},
		{"unknown, from CDS", hostsOnly, hostsOnly, true, []string{assumedEDS}},
		{"unknown, from the bootstrap", hostsOnly.edit(`"added_via_api": true`, `"added_via_api": false`), hostsOnly, false, []string{assumedStatic}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := tt.own.snapshot(t)
			if expectConsensus([]*snapshot{s, tt.other.snapshot(t)}); (s.expected["web"] != nil) != tt.compared {
				t.Errorf("compared = %t", !tt.compared)
			}
			checkNotes(t, &Report{Notes: groupNotes([]*snapshot{s})}, tt.notes...)
		})
	}
}

func TestInvalidEntriesOfADump(t *testing.T) {
	t.Parallel()
	for want, text := range map[string]string{
		"cluster 2 of the config dump is not valid":         strings.Replace(healthyDump, `"name": "web"`, `"name": ""`, 1),
		"endpoint_config 1 of the config dump is not valid": strings.Replace(healthyDump, `"cluster_name": "web"`, `"cluster_name": "web", "endpoints": [{"priority": "x"}]`, 1),
		"no endpoints found":                                strings.Replace(healthyDump, "dynamic_endpoint_configs", "x", 1),
	} {
		dump, err := admindump.Split([]byte(text))
		if err == nil {
			err = newDecoder(false).decode(newSnapshot("a", nil), &admindump.Pages{Dump: dump})
		}
		if !strings.HasPrefix(fmt.Sprint(err), want) {
			t.Errorf("got the error %v, want %s", err, want)
		}
	}
}

func TestPredictionForObservedRequests(t *testing.T) {
	t.Parallel()
	held := webAssignment(`"drop_overloads": [{"category": "c", "drop_percentage": {"numerator": 20}}]`,
		zoneWith("a", "", lbEndpoint(1, `"load_balancing_weight": 3,`), lbEndpoint(2, ""), lbEndpoint(3, `"health_status": "UNHEALTHY",`)))
	for policy, noted := range map[string]bool{"ROUND_ROBIN": false, "LEAST_REQUEST": true} {
		before := dumpWith(`"lb_policy": "`+policy+`",`, held).snapshot(t)
		after := *before
		after.requests = map[string]map[string]uint64{"web": {"192.0.2.1:80": 60, "192.0.2.2:80": 40}}
		var got []string
		for _, e := range observeCluster(before, &after, after.clusters["web"]).Endpoints {
			got = append(got, fmt.Sprintf("%d %.2f %.2f", e.Requests, e.Observed, e.Predicted))
		}
		// Dropped requests reach no host, so they do not lower the predictions.
		if want := []string{"60 0.60 0.75", "40 0.40 0.25", "0 0.00 0.00"}; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", policy, got, want)
		}
		if messages := notesOf(before); strings.Contains(messages, "equally fast") != noted {
			t.Errorf("%s: got the notes %s", policy, messages)
		}
	}
}

func TestIdleProxyIsNotObserved(t *testing.T) {
	t.Parallel()
	idle := web(fakeHost{n: 1, requests: 5})
	r := run(t, []Source{startEnvoy(t, "a", idle, idle)}, Options{Observe: time.Millisecond})
	if len(r.Observations) > 0 {
		t.Errorf("got %+v", r.Observations[0])
	}
	checkNotes(t, r, "no requests were observed; a TCP proxy counts only new connections")
}

func TestRebuiltClusterCountsFromZero(t *testing.T) {
	t.Parallel()
	sample := func(created string, requests map[string]uint64) *snapshot {
		s := newSnapshot("a", nil)
		s.created["web"], s.requests["web"] = created, requests
		return s
	}
	c := &cluster{clusterConfig{name: "web"}, &endpointSet{endpoints: []endpoint{{address: "a"}}}}
	for _, tt := range []struct {
		before *snapshot
		want   string
	}{
		{sample("noon", map[string]uint64{"a": 3}), "map[a:7] false"},
		{sample("morning", map[string]uint64{"a": 3}), "map[a:10] true"},
		{sample("morning", nil), "map[a:10] false"},
	} {
		if got := fmt.Sprint(requestsBetween(tt.before, sample("noon", map[string]uint64{"a": 10}), c)); got != tt.want {
			t.Errorf("got %s, want %s", got, tt.want)
		}
	}
}

func TestAffectedTrafficKeepsLocalHealth(t *testing.T) {
	t.Parallel()
	failing := fakeHost{n: 2, flag: "failed_active_health_check"}
	fleet := startFleet(t, web(fakeHost{n: 1}, failing, fakeHost{n: 3}), web(hosts(1, 2, 3)...))
	r := run(t, fleet, against(t, webAssignment("", zoneWith("", "", lbEndpoint(1, ""), lbEndpoint(2, ""), lbEndpoint(3, ""), lbEndpoint(4, "")))))
	// The missing host would be one of three in the first proxy, and one of four in the second.
	if got := fmt.Sprintf("%.2f", *r.Problems[0].Traffic); len(r.Problems) != 1 || got != "{0.25 0.33}" {
		t.Errorf("got the range %s in %d problems", got, len(r.Problems))
	}
}

func TestUpdateDoesNotCureAFailedHealthCheck(t *testing.T) {
	t.Parallel()
	fleet := startFleet(t, web(fakeHost{n: 1, flag: "failed_active_health_check"}, fakeHost{n: 2, health: "UNHEALTHY"}))
	r := run(t, fleet, against(t, webAssignment("", zoneWith("", "", lbEndpoint(1, `"health_status": "DEGRADED",`), lbEndpoint(2, `"health_status": "UNHEALTHY",`)))))
	checkReport(t, r, "stale | web [a] 0% changed .1 health HEALTHY")
}

func TestChangesAreSortedByKind(t *testing.T) {
	t.Parallel()
	fleet := startFleet(t, web(fakeHost{n: 1, weight: 2}, fakeHost{n: 2, flag: "pending_dynamic_removal"}, fakeHost{n: 3}))
	var got []ChangeKind
	for _, c := range run(t, fleet, against(t, assignmentYAML("192.0.2.1", "192.0.2.4"))).Problems[0].Changes {
		got = append(got, c.Kind)
	}
	if want := []ChangeKind{Missing, Extra, PendingRemoval, Changed}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
