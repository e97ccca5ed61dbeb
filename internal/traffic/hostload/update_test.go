package hostload

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const (
	withChecks    = "type: EDS, health_checks: [{timeout: 1s, interval: 1s, healthy_threshold: 1, unhealthy_threshold: 1, tcp_health_check: {}}]"
	withoutKeep   = withChecks + ", ignore_health_on_host_removal: true"
	withoutPanic  = ", common_lb_config: {healthy_panic_threshold: {value: 0}}"
	withSlowStart = "type: EDS, round_robin_lb_config: {slow_start_config: {slow_start_window: 20s}}"
)

// loadVersion reads hosts of the form NUMBER[=HEALTH], where "NUMBER!" is exempt from health checks.
func loadVersion(cluster, hosts string) *eds.Resource {
	var endpoints []string
	for text := range strings.FieldsSeq(hosts) {
		text, isExempt := strings.CutSuffix(text, "!")
		number, health, _ := strings.Cut(text, "=")
		endpoints = append(endpoints, fmt.Sprintf("{health_status: %s, endpoint: {health_check_config: {disable_active_health_check: %t}, "+
			"address: {socket_address: {address: 192.0.2.%s, port_value: 80}}}}", cmp.Or(health, "UNKNOWN"), isExempt, number))
	}
	load := func(text string) *eds.Resource {
		return eds.NewLoader(eds.Options{}).Load("a.yaml", []byte(text), true).Resources[0]
	}
	r := load("{cluster_name: a, endpoints: [{lb_endpoints: [" + strings.Join(endpoints, ", ") + "]}]}")
	if cluster != "" {
		r.Cluster = load("{name: a, connect_timeout: 1s, " + cluster + "}").Cluster
	}
	return r
}

func TestNewUpdate(t *testing.T) {
	t.Parallel()
	const before, after = "1 2 2 3=DRAINING 4=UNHEALTHY 5=TIMEOUT 6! 7=DEGRADED", "1 8 9! 10=DRAINING"
	for cluster, want := range map[string]string{
		withChecks:    "kept [2 7], unchecked [8], 3 groups",
		withoutKeep:   "kept [], unchecked [8], 1 groups",
		withSlowStart: "kept [], unchecked [], 1 groups",
		"":            "kept [], unchecked [], 1 groups",
		strings.Replace(withChecks, "EDS", "STATIC", 1): "kept [], unchecked [], 1 groups",
	} {
		next := loadVersion(cluster, after)
		u := NewUpdate(loadVersion(cluster, before), next, 0)
		got := fmt.Sprintf("kept %v, unchecked %v, %d groups", u.Kept, slices.Sorted(maps.Keys(u.Unchecked)), len(u.Running.Assignment.GetEndpoints()))
		if got = strings.NewReplacer("192.0.2.", "", ":80", "").Replace(got); got != want || len(next.Assignment.GetEndpoints()) != 1 {
			t.Errorf("%s: got %q, want %q and an unchanged argument", cluster, got, want)
		}
	}
	if WarmsUp(loadVersion("type: EDS", "1"), 0) {
		t.Error("a cluster without health checks or slow start holds back new hosts")
	}
}

func compareVersions(t *testing.T, cluster, before, after string) (*Update, diff.Pair, *diff.Result) {
	t.Helper()
	pair := diff.Pair{Old: loadVersion(cluster, before), New: loadVersion(cluster, after)}
	r := diff.Compare(pair)
	if err := r.Impact(pair, diag.Envoy, &simulate.Options{}, &simulate.Options{}); err != nil {
		t.Fatal(err)
	}
	return NewUpdate(pair.Old, pair.New, 0), pair, r
}

func TestWarmUps(t *testing.T) {
	t.Parallel()
	const excluding = withoutKeep + ", common_lb_config: {ignore_new_hosts_until_first_hc: true}"
	for _, c := range []struct{ name, cluster, before, after, harm, note string }{
		{"one more", withChecks, "1 2", "1 2 3", "^$", "^$"},
		{"panic", withChecks, "1", "1 2 3 4", "^$", "sends them 75% .* not ready$"},
		{"panic with a drain", withChecks, "1 2", "1 2=DRAINING 3 4", "^$", "sends them 50% .* still get 25%"},
		{"panic with an earlier drain", withChecks, "1 2=DRAINING", "1 2=DRAINING 3 4", "^25% of the requests go to draining endpoints until", "not ready$"},
		{"kept hosts serve", withChecks + withoutPanic, "1 2 3", "1 4 5", "^$", "^$"},
		{"overload", withoutKeep + withoutPanic, "1 2 3", "1 4 5", "3.0 times its load .* health check$", "^$"},
		{"twice the load", withoutKeep + withoutPanic, "1 2", "1 3", "^$", "^$"},
		{"new hosts count once a check has failed", excluding, "1 2 3", "1 4 5", "3.0 times .* have had", "sends them 66.67%"},
		{"slow start", withSlowStart, "1 2 3", "1 4 5", "2.5 times its load .* begins$", "^$"},
	} {
		u, _, r := compareVersions(t, c.cluster, c.before, c.after)
		states, err := u.WarmUps(r.Traffic[0].Before, r.Traffic[0].After, &simulate.Options{})
		if err != nil || len(states) == 0 {
			t.Fatalf("%s: got %d states, %v", c.name, len(states), err)
		}
		harm, note := states[len(states)-1].Harm(true), states[0].PanicNote()
		if !regexp.MustCompile(c.harm).MatchString(harm) || !regexp.MustCompile(c.note).MatchString(note) {
			t.Errorf("%s: got %q and %q, want %q and %q", c.name, harm, note, c.harm, c.note)
		}
		if harm := states[0].Harm(false); strings.Contains(harm, "times") {
			t.Errorf("%s: got %q for an unknown number of hosts", c.name, harm)
		}
	}
}

func TestShowKept(t *testing.T) {
	t.Parallel()
	for cluster, want := range map[string]string{
		withChecks:  "3: 0.33 +0.33, 2: 0.33 -0.17, 1: 0.33 -0.17",
		withoutKeep: "2: 0.00 -0.50, 3: 0.50 +0.50",
	} {
		u, pair, r := compareVersions(t, cluster, "1 2", "1 3")
		settled, err := u.ShowKept(r, pair.Old, &simulate.Options{}, &simulate.Options{})
		var rows []string
		for _, e := range r.Traffic[0].Endpoints {
			rows = append(rows, fmt.Sprintf("%s %.2f %+.2f", e.Address[len("192.0.2."):][:2], e.After, e.Delta))
		}
		if got := strings.Join(rows, ", "); err != nil || got != want || r.Traffic[0].Others.Delta != 0 {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
		if keeps := cluster == withChecks; (settled != nil) != keeps || slices.Contains(r.Traffic[0].Notes, KeptNote) != keeps {
			t.Errorf("%s: got the settled traffic %v and the notes %q", cluster, settled, r.Traffic[0].Notes.Format(nil))
		}
	}
}

func TestUsesDNSNames(t *testing.T) {
	t.Parallel()
	for endpoints, want := range map[string]bool{"1=1": false, "1=1 a.example:80=0": false, "1=.5 a.example:80=.5": true} {
		if got := UsesDNSNames(result(t, endpoints)); got != want {
			t.Errorf("%s: got %t", endpoints, got)
		}
	}
}
