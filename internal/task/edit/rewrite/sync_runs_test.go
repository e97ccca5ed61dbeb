package rewrite

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

const (
	noPanic     = "common_lb_config: {healthy_panic_threshold: {value: 0}}\n"
	withSubsets = "lb_subset_config: {subset_selectors: [{keys: [v]}]}\n"
	orAnyHost   = "lb_subset_config: {fallback_policy: ANY_ENDPOINT, subset_selectors: [{keys: [v]}]}\n"
	slowStart   = "round_robin_lb_config: {slow_start_config: {slow_start_window: 20s}}\n"
	routeToX    = "---\nname: r\nvirtual_hosts: [{name: a, domains: ['*'], routes: " +
		"[{match: {prefix: /}, route: {cluster: a, metadata_match: {filter_metadata: {envoy.lb: {v: x}}}}}]}]\n"
)

// repeatedSync applies one list until nothing changes. In hosts and list, "V" stands for the label v.
type repeatedSync struct {
	name, hosts, cluster, list string
	want                       string // the hosts after each run as in hostsOf, but with "-" for one that sync has drained
	says                       string // a pattern for the messages of all runs
}

func checkRuns(t *testing.T, limit float64, cases []repeatedSync) {
	t.Helper()
	expand := strings.NewReplacer("V", "metadata.envoy.lb.v").Replace
	for _, c := range cases {
		text := fileOf(t, expand(c.hosts), c.cluster)
		var states, said []string
		for range 10 {
			s, edited, err := syncText(t, text, expand(c.list), limit)
			if err != nil {
				states = append(states, "refused")
				said = append(said, err.Error())
				break
			}
			if string(edited.Data) == text {
				break
			}
			text = string(edited.Data)
			states = append(states, strings.Join(hostsOf(edited.File.Resources[0].Assignment), " "))
			said = append(said, edited.Changes[0].Notes.Format(nil)...)
			for _, r := range s.Remarks {
				said = append(said, r.Format(nil))
				if r.IsWarning && !regexp.MustCompile(cmp.Or(c.says, "^$")).MatchString(r.Format(nil)) {
					t.Errorf("%s: unexpected warning %q", c.name, r.Format(nil))
				}
			}
			if s.Refused != nil {
				states = append(states, "refused")
				said = append(said, fmt.Sprintf("%v; lacks %d of %d", s.Refused, s.Refused.Unlisted, s.Refused.Hosts))
				break
			}
		}
		got, messages := strings.Join(states, " | "), strings.Join(said, "\n")
		if got = strings.ReplaceAll(got, "=DRAINING~", "-"); got != c.want || !regexp.MustCompile(c.says).MatchString(messages) {
			t.Errorf("%s:\ngot  %s\nwant %s, and %q in\n%s", c.name, got, c.want, c.says, messages)
		}
	}
}

func TestSyncTakesSafeSteps(t *testing.T) {
	t.Parallel()
	checkRuns(t, 2, []repeatedSync{
		{"no panic", "1 2 3 4", checkedCluster, "@1 @2 @5 @6 @7", "1 2 3- 4~ 5 6 7 | 1 2 4- 5 6 7 | 1 2 5 6 7",
			`(?s)3:80: leaving; health_status UNKNOWN -> DRAINING.*4:80: leaving, but still.*will remove 10.0.0.3:80;.*will drain 10.0.0.4:80,`},
		{"new hosts count once a check fails", "1 2 3 4", checkedCluster + "common_lb_config: {ignore_new_hosts_until_first_hc: true}\n",
			"@1 @5 @6 @7", "1 2- 3~ 4~ 5 6 7 | 1 3- 4- 5 6 7 | 1 5 6 7", ""},
		{"no overload", "1 2 3 4", forgetful + noPanic, "@5 @6 @7", "3~ 4~ 5 6 7 | 5 6 7", "later run will remove 10.0.0.3:80"},
		{"no failover", "1 2 3 9,priority=1", forgetful, "ip,priority @1,0 @2,0 @4,0 @9,1", "1 2 3~ 4 9 | 1 2 4 9", ""},
		{"adding causes failover", "1 9,priority=1", forgetful, "ip,priority @1,0 @2,0 @9,1", "1 2 9", "some requests fail over"},
		{"to the standby", "1 9,priority=1", forgetful, "@9", "9", "standby: only priority 1"},
		{"no empty subset", "1,V=y 2,V=x 3,V=x", forgetful + noPanic + withSubsets, "ip,V @3,x @4,x @5,y", "1~ 3 4 5 | 3 4 5", ""},
		{"a new label waits", "1,V=y 2,V=x", forgetful + withSubsets, "ip,V @1,x @2,x @3,y", "1 2 3 | 1 2 3",
			`(?s)will add or change 10.0.0.1:80;.*1:80: metadata\.envoy\.lb\.\w+ ".*" -> ".+"`},
		{"a new zone does not", "1,zone=a 2,zone=a", checkedCluster, "ip,zone @1,b @2,b", "1@b 2@b", `moved \(.*zone=b, priority 0\)$`},
		{"zones shrink evenly", "1,zone=a 2,zone=a 3,zone=b 4,zone=b", forgetful + noPanic, "ip,zone @5,a @6,b", "2@a~ 5@a 4@b~ 6@b | 5@a 6@b", ""},
		{"adding causes panic", "1", forgetful, "@2 @3 @4", "1~ 2 3 4 | 2 3 4", "a: Envoy is in panic .* 75%"},
		{"panic in a subset", "1,V=x", forgetful + withSubsets, "ip,V @1,x @2,x @3,x", "1 2 3", "in subset v=x, which may be in use, Envoy is in panic"},
		{"panic would reach a drained host", "1 2,health=draining", checkedCluster, "@1 @2 @3 @4 @5", "1 2=DRAINING 3 | 1 2=DRAINING 3 4 5", "will add or change 10.0.0.4:80"},
		{"even one host causes panic", "1 2,health=unhealthy", forgetful, "@2 @3", "1~ 2=UNHEALTHY 3 | 2=UNHEALTHY 3", "in panic|33.33% of the requests fail until"},
		{"slow start", "1 2 3", plainCluster + slowStart, "@1 @4 @5", "1 3~ 4 5 | 1 4 5", ""},
		{"a heavy host", "1,zone=a,weight=3", forgetful, "ip,zone,weight @2,b,1 ", "1@a*3~ 2@b | 1@a*2~ 2@b | 1@a~ 2@b | 2@b", "leaving; load_balancing_weight 3 -> 2"},
		{"no subset falls back from a kept host", "1,V=x 2,V=y", checkedCluster + orAnyHost, "@1", "refused", "in subset v=y"},
		{"a subset may be in use", "1,V=x 2,V=y", plainCluster + withSubsets, "@1", "refused", "in subset v=y"},
		{"a subset is in use", "1,V=x 2,V=y", plainCluster + withSubsets + routeToX, "@2", "refused", "in subset v=x"},
		{"a subset is retired", "1,V=x 2,V=y", checkedCluster + withSubsets + routeToX, "@1", "1 2- | 1", ""},
	})
	checkRuns(t, 1.5, []repeatedSync{
		{"a lower limit", "1 2 3", forgetful + noPanic, "@4 @5", "2~ 3~ 4 5 | 3~ 4 5 | 4 5", ""},
		{"no step is small enough", "1", forgetful, "@2", "1~ 2 | 2", "10.0.0.2 gets 2.0 times"},
	})
}

func TestSyncWithHostsThatAreDown(t *testing.T) {
	t.Parallel()
	checkRuns(t, 2, []repeatedSync{
		{"all replaced", "1 2 3", "", "ip,state @1,stopped @2,stopped @3,terminated @4,running", "4", `3.0 times the former average load in its locality.*$`},
		{"all replaced, with checks", "1 2", checkedCluster, "ip,state @1,stopped @2,stopped @4,running @5,running", "1- 2- 4 5 | 4 5", "in panic"},
		{"one survives", "1 2 3", "", "ip,state @1,stopped @2,stopped @3,running", "3", "3.0 times its load"},
		{"most are critical", "1 2 3", "", "ip,status @1,critical @2,critical @3,passing", "1=UNHEALTHY 2=UNHEALTHY 3", "requests that fail .* 66.67%"},
		{"the end of panic", "1,health=unhealthy 2,health=unhealthy 3", "", "@3", "3", ""},
		{"spares", "1", "", "ip,state @1,running @2,stopped @3,pending null,terminated", "", ""},
		{"a reused address", "1", "", "ip,state @1,terminated @1,running", "", ""},
		{"another port is stopped", "1 2 3", "", "ip,state @1:81,exited @2:81,exited @3,running", "refused", "3.0 times"},
		{"the user's drain", "1,health=draining 2", checkedCluster, "ip,state @1,stopped @2,running", "", ""},
		{"a short list", "1 2 3 4 5 6", "", "ip,state @1,stopped @2,running @7,running", "2 3 4 5 6 7 | refused", "2.5 times.* lacks 4 of 6"},
		{"a harmful new host", "1 2 3 4", "", "ip,zone,weight,state @1,,,down @2,,,up @3,,2,up @4,,,up @7,b,99,up", "1=UNHEALTHY 2 3 4 | refused", "10.0.0.7 gets"},
		{"a new host that is down", "1", "", "ip,state @1,up @2,down", "1 2=UNHEALTHY", ""},
		{"it causes failover", "1 9,priority=1", "", "ip,priority,state @1,0,up @2,0,down @9,1,up", "1 2=UNHEALTHY 9", "fail over for as long as"},
		{"it is within the margin", "1 2 3 9,priority=1", "", "ip,priority,state @1,0,up @2,0,up @3,0,up @4,0,down @9,1,up", "1 2 3 4=UNHEALTHY 9", ""},
		{"too many of them", "1 4", "", "ip,state @1,up @2,down @3,down", "1", "left out until they are up"},
		{"a weight of its own", "1,weight=9 2", checkedCluster, "ip,state @1,running @2,stopped", "1*9 2-", "some of its settings$"},
		{"a label of its own", "1,V=x 2,V=y", "", "ip,state @1,running @2,stopped", "1 2-", ""},
		{"a standby", "1 2,priority=1", "", "ip,state @1,running @2,stopped", "1 2-", "standby: only priority 0"},
		{"a complete row", "1,weight=9 2,V=y", "", "ip,weight,V,state @1,9,,running @2,1,y,stopped", "1*9", ""},
		{"a subset falls back", "1,V=x 2,V=y", plainCluster + orAnyHost, "ip,state @1,running @2,stopped", "1", "cannot restore"},
	})
}

func TestSyncReadsRows(t *testing.T) {
	t.Parallel()
	const canary = "1,weight=99,V=x 2,weight=99,V=x 3,weight=2,V=y"
	checkRuns(t, 2, []repeatedSync{
		{"same labels", canary, "", "ip,V,metadata.a.id @1,x, @2,x, @4,y,i4", "1*99 2*99 4*2", ""},
		{"a column named like a label", canary, "", "ip,v @1,x @2,x @3,y @4,y", "1*99 2*99 3*2 4*2", `weight 2\)$`},
		{"it means something else", "1,V=x", "", "ip,v @1,22.04 @2,22.04", "1 2", `new hosts lack`},
		{"it is cut short", "1,V=v1 2,V=v2", "", "ip,v @1,v1 @2,v", "refused", "beginning of v2"},
		{"new labels", canary, "", "ip,V @1,x @2,x @3,y @4,z", "1*99 2*99 3*2 4*99", "range from 2 to 99"},
		{"the next canary", canary, "", "ip,V @1,x @2,x @4,z", "1*99 2*99 4*2", ""},
		{"the canary is promoted", canary, "", "ip,V @2,x @3,y @4,y", "2*99 3*2 4*2", "10.0.0.4:80 gets 1.942% .* leaves with 49.5%"},
		{"no label", "1,weight=99 2,V=y", "", "ip,V @2,y @3,", "2 3*99", ""},
		{"same labels in another zone", "1,zone=a,weight=9,V=x 2,zone=b,weight=2,V=y", "", "ip,zone,V @1,a,x @3,a,y", "1@a*9 3@a*2", ""},
		{"same labels nearby", "1,zone=a,weight=3,V=x 2,zone=b,weight=2,V=x", "", "ip,zone,V @2,b,x @3,a,x", "3@a*3 2@b*2", ""},
		{"same machine", canary + ",health=draining", plainCluster + withSubsets, "@1:81 @2:81 @3:81", "1:81*99 2:81*99 3:81*2=DRAINING", "weight 2, DRAINING"},
		{"a canary beside a stable port", canary, "", "ip,V @1,x @2,x @2:81,y", "1*99 2*99 2:81*2 | refused", "uses several"},
		{"another service", "1", "", "ip,service @1,a @2,A @3,db", "1 2", "other services: db$"},
		{"another name", "1", "", "ip,service @1,web @2,web", "1 2", "although"},
		{"only another service", "1", "", "ip,service @2,db", "refused", "none is a host"},
		{"no such service", "1", "", "ip,service @1,web @3,db", "refused", `no row belongs to the service "a"`},
		{"a cut port", "1 2", "", "ip,port @1,80 @3,8", "refused", "beginning of 80"},
		{"a whole port", "1 2", "", "ip,port @1,8 @2,8", "1:8 2:8", ""},
		{"a cut address", "1 23", "", "port,ip 80,@1 80,@2", "refused", "beginning of 10.0.0.23"},
		{"a cut weight", "1,weight=10 2,weight=10", "", "ip,weight @1,10 @2,1", "refused", "beginning of 10"},
		{"a small new host", "1,weight=10", "", "ip,weight @1,10 @2,1", "1*10 2", ""},
		{"a cut zone", "1,zone=ab", "", "ip,zone @1,ab @2,a", "refused", "beginning of ab"},
		{"a whole zone", "1,zone=ab 2,zone=a", "", "ip,zone @1,ab @3,a", "1@ab 3@a", ""},
		{"a cut label", "1,V=v1", "", "ip,V @1,v", "refused", "beginning of v1"},
		{"other fields", "1,locality_weight=2", "", "ip,hostname,weight,locality_weight @1,h,2,3", "1*2", `weight none -> 2\n.*"" -> "h"\n.*weight 2 -> 3`},
	})
}

func TestSyncCopiesSettings(t *testing.T) {
	t.Parallel()
	const file = `cluster_name: a
endpoints:
- lb_endpoints:
  - endpoint:
      address: {socket_address: {address: 10.0.0.1, port_value: 80}}
      hostname: one
      health_check_config: {address: {socket_address: {address: 10.1.0.1, port_value: 90}}}
    metadata: {filter_metadata: {envoy.lb: {canary: true}, envoy.transport_socket_match: {tls: true}, own: {id: a}}}
`
	for list, want := range map[string]string{
		"@1:81":                                `"one" true [true true "a"]`,
		"ip,metadata.envoy.lb.canary @2,true":  `"" false [true true]`,
		"ip,metadata.envoy.lb.canary @1,false": `"one" true [false true "a"]`,
		"ip,metadata.envoy.lb.canary @2,beta":  `"" false ["beta" true]`,
	} {
		_, cla, err := runSync(t, file, list, 2)
		if err != nil {
			t.Fatal(err)
		}
		e := cla.GetEndpoints()[0].GetLbEndpoints()[0]
		values := grouping.Map(labelsOf(e), func(l label) string { return fmt.Sprintf("%#v", l.valueIn(e).AsInterface()) })
		if got := fmt.Sprintf("%q %t %v", e.GetEndpoint().GetHostname(), e.GetEndpoint().GetHealthCheckConfig() != nil, values); got != want {
			t.Errorf("%s: got %s, want %s", list, got, want)
		}
	}
}

func TestRestoredUndoesEveryStep(t *testing.T) {
	t.Parallel()
	original := &endpointv3.LbEndpoint{LoadBalancingWeight: wrapperspb.UInt32(9)}
	if got := restored(drained(halved(halved(original)))); !proto.Equal(got, original) {
		t.Errorf("got %v", got)
	}
}
