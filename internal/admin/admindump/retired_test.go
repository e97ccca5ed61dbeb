package admindump

import (
	"strings"
	"testing"
)

func inspectTexts(t *testing.T, dump, stats string, p Pages) *State {
	t.Helper()
	var err error
	if p.Dump, err = Split([]byte(dump)); err != nil {
		t.Fatal(err)
	}
	p.Stats = []byte(stats)
	return Inspect(&p)
}

func TestRoutesOfADrainingListenerAreNoFault(t *testing.T) {
	manager := typedConfig(
		`"@type": "type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager"`,
		`"rds": {"route_config_name": "shop:80", "config_source": {"ads": {}}}`)
	dump := dumpOf(bootstrap(), servingListener(manager))
	routes := lines("http.in.rds.shop_80.update_success: 0", "http.in.rds.typo.update_success: 0", "http.in.rds.vhds.shop.update_success: 0")

	for gauges, want := range map[string]string{
		lines(ListenersActive + ": 1"):                       "shop_80 vhds.shop",
		lines(ListenersActive + ": 2"):                       "shop_80 typo vhds.shop",
		lines(ListenersActive+": 1", listenersWarming+": 1"): "shop_80 typo vhds.shop",
		"": "shop_80 typo vhds.shop",
	} {
		var missing []string
		for _, f := range inspectTexts(t, dump, routes+gauges, Pages{}).Facts {
			if f.Code == NotReceived {
				missing = append(missing, f.Name)
			}
		}
		if got := strings.Join(missing, " "); got != want {
			t.Errorf("with %q: got %q, want %q", gauges, got, want)
		}
	}
}

func TestUsedStatisticsImplyZeros(t *testing.T) {
	started := lines(clustersWarming+": 0", workersStarted+": 1", "listener_manager.lds.update_attempt: 2")
	for stats, want := range map[string]Code{
		lines(clustersWarming + ": 0"):                             Initializing,
		started + lines("listener_manager.lds.update_success: 1"):  NoListeners,
		started + lines("listener_manager.lds.update_rejected: 1"): NotReceived,
	} {
		state := inspectTexts(t, dumpOf(bootstrap()), stats, Pages{UsedOnly: true, Filtered: true})
		if state.Find(wholeProxy, want) == nil && state.Find(allLDS, want) == nil {
			t.Errorf("%q does not show %s", stats, want.Names().Reason)
		}
	}
}

func TestMatcherHidesRejections(t *testing.T) {
	dump := dumpOf(bootstrap(hideStats), activeClusters(edsWeb), webWithHosts)
	for stats, want := range map[string]bool{
		lines("cluster.api.update_attempt: 2"):  true,
		lines("cluster.web.update_attempt: 2"):  false,
		lines("cluster.web.update_rejected: 1"): false,
	} {
		if got := inspectTexts(t, dump, stats, Pages{UsedOnly: true}).HidesRejections("web"); got != want {
			t.Errorf("%q: got %v, want %v", stats, got, want)
		}
	}
}

func TestOnlyKeptStatisticsImplyZeros(t *testing.T) {
	stats := lines(workersStarted+": 1", "listener_manager.lds.update_success: 1")
	for matcher, isKept := range map[string]bool{
		`"exclusion_list": {"patterns": [{"prefix": "vhost."}]}`:                                              true,
		`"exclusion_list": {"patterns": [{"suffix": "_ACTIVE", "ignore_case": true}]}`:                        false,
		`"exclusion_list": {"patterns": [{"custom": {}}]}`:                                                    false,
		`"inclusion_list": {"patterns": [{"contains": "manager"}]}`:                                           true,
		`"inclusion_list": {"patterns": [{"safe_regex": {"regex": "listener_.*"}}]}`:                          true,
		`"inclusion_list": {"patterns": [{"safe_regex": {"regex": "listener_"}}, {"exact": "server.state"}]}`: false,
	} {
		dump := dumpOf(bootstrap(`"stats_config": {"stats_matcher": `+object(matcher)+"}"), dynamicListeners())
		for _, isLive := range []bool{true, false} {
			if notes := inspectTexts(t, dump, stats, Pages{UsedOnly: isLive}).Notes(""); (len(notes) == 1) != isKept {
				t.Errorf("%s, live %v: got %v", matcher, isLive, notes)
			}
		}
	}
}
