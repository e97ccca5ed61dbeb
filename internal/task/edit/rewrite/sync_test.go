package rewrite

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

const (
	plainCluster   = "---\nname: a\ntype: EDS\neds_cluster_config: {eds_config: {ads: {}}}\n"
	checkedCluster = plainCluster + "health_checks: [{timeout: 1s, interval: 1s, healthy_threshold: 1, unhealthy_threshold: 1, tcp_health_check: {}}]\n"
	forgetful      = checkedCluster + "ignore_health_on_host_removal: true\n"
	subsetCluster  = plainCluster + "lb_subset_config: {fallback_policy: ANY_ENDPOINT, subset_selectors: [{keys: [v]}]}\n"
)

// fileOf writes hosts such as "1 2,zone=a", which are 10.0.0.1:80 and 10.0.0.2:80, followed by a cluster.
func fileOf(t *testing.T, hosts, cluster string) string {
	t.Helper()
	c := author.Creation{Name: "a"}
	for host := range strings.FieldsSeq(hosts) {
		number, keys, _ := strings.Cut(host, ",")
		c.Endpoints = append(c.Endpoints, parseEndpoint(t, strings.TrimSuffix("10.0.0."+number+":80,"+keys, ",")))
	}
	cla, err := author.Create(&c)
	if err != nil {
		t.Fatal(err)
	}
	text, err := convert.EncodeMessages(eds.YAML, cla)
	if err != nil {
		t.Fatal(err)
	}
	return string(text) + cluster
}

// syncText applies a list whose lines are separated by spaces, and in which "@" stands for "10.0.0.".
func syncText(t *testing.T, text, lines string, limit float64) (*Sync, *author.Edited, error) {
	t.Helper()
	list, _, err := author.ReadList("list", []byte(strings.NewReplacer(" ", "\n", "@", "10.0.0.").Replace(lines)), author.SliceOptions{})
	if err != nil {
		t.Fatal(err)
	}
	f := open(t, text, validate.Options{Clients: []diag.Client{diag.Envoy}})
	settings := func(a *workspace.Assignment) *simulate.Options { return a.SimulationOptions(&simulate.Options{}) }
	s := &Sync{List: list, ListName: "list", MaxLoad: limit, Settings: settings}
	edited, err := f.Edit(f.Resources, f.SyncVerb(s))
	if err == nil {
		report := &Report{}
		f.Judge(report, Proposal{After: edited.File, Settings: settings, MaxLoad: limit})
		s.Remarks = append(report.Remarks, s.Remarks...)
	}
	return s, edited, err
}

func runSync(t *testing.T, text, lines string, limit float64) (string, *endpointv3.ClusterLoadAssignment, error) {
	t.Helper()
	_, edited, err := syncText(t, text, lines, limit)
	if err != nil {
		return text, nil, err
	}
	return string(edited.Data), edited.File.Resources[0].Assignment, nil
}

// hostsOf describes each endpoint as NUMBER[@ZONE][*WEIGHT][=HEALTH], with "~" if it is marked as leaving.
func hostsOf(cla *endpointv3.ClusterLoadAssignment) (hosts []string) {
	for _, g := range cla.GetEndpoints() {
		for _, e := range g.GetLbEndpoints() {
			text := strings.TrimSuffix(strings.TrimPrefix(addressOf(e), "10.0.0."), ":80")
			if zone := g.GetLocality().GetZone(); zone != "" {
				text += "@" + zone
			}
			if weightOf(e) > 1 {
				text += fmt.Sprint("*", weightOf(e))
			}
			if e.GetHealthStatus() != 0 {
				text += "=" + e.GetHealthStatus().String()
			}
			if isLeaving(e) {
				text += "~"
			}
			hosts = append(hosts, text)
		}
	}
	return hosts
}

func TestSync(t *testing.T) {
	type run struct{ list, want string } // want is the hosts, or a part of the error
	for _, tt := range []struct {
		name, hosts, cluster string
		runs                 []run
	}{
		{"shared weight", "1,weight=27 2,weight=27", "", []run{{"@3 @1", "1*27 3*27"}}},
		{"most common weight", "1,weight=3 2,weight=2 3,weight=2", "", []run{{"@1 @4", "1*3 4*2"}}},
		{"no common weight", "1,weight=3 2", "", []run{{"@1 @4", "1*3 4"}}},
		{"cut short", "1 2 34", "", []run{
			{"@1 @2 @3", "looks like the beginning of 10.0.0.34:80"}, {"@1 @2 @34:8", "the beginning of"}, {"@1 @2 @3 ", "1 2 3"},
		}},
		{"weight of those that go", "1,weight=5", "", []run{{"@2", "2*5"}}},
		{"columns win", "1,weight=2,health=draining 2,weight=2", "", []run{{"ip,weight,status @1,3,passing @2,,passing", "1*3=HEALTHY 2*2"}}},
		{"zones", "1,zone=a 2,zone=a 3,zone=b", "", []run{
			{"@1 @2 @3 @4", "the locality of 10.0.0.4:80 is ambiguous"},
			{"ip,az @1,a @2,c @3,a @4,c", "1@a 3@a 4@c 2@c"},
		}},
		{"new port of a known machine", "1,zone=a 2,zone=b", "", []run{{"@1:81 @2:81", "1:81@a 2:81@b"}}},
		{"ambiguous priority", "1 2,priority=1", "", []run{{"@1 @2 @3", "is ambiguous"}}},
		{"ambiguous region", "1,region=x,zone=a 2,region=y,zone=b", "", []run{{"ip,zone @1,a @2,b @3,c", "is ambiguous"}}},
		{"ambiguous locality weight", "1,zone=a,locality_weight=1 2,zone=b,locality_weight=2", "", []run{
			{"ip,zone @1,a @2,b @3,c", "whose weight is ambiguous"},
			{"ip,zone,locality_weight @1,a, @2,b, @3,c,1", "1@a 2@b 3@c"},
		}},
		{"several ports", "1", "", []run{{"@1:80 @1:81", "1 1:81"}, {"@1", "uses several: 80, 81"}}},
		{"repeated host", "1", "", []run{{"@1 @1:80", "1"}, {"ip,weight @1,1 @1,2", "also on line 2"}}},
		{"exactly double", "1 2 3 4", "", []run{{"@1", "4.0 times its load"}, {"@1 @2", "1 2"}}},
		{"failures", "1 2", "", []run{{"ip,status @1,critical @2,critical", "every host in list is stopped or down"}}},
		{"either locality mode", "1,zone=a,locality_weight=1 2,zone=a 3,zone=a 4,zone=b,locality_weight=1 5,zone=b", "", []run{
			{"@1 @4 @5", "if the cluster uses locality weights"},
		}},
		{"subsets", "1,metadata.envoy.lb.v=x 2,metadata.envoy.lb.v=x 3,metadata.envoy.lb.v=x 4 5", subsetCluster, []run{
			{"@1 @4 @5", "3.0 times its load (33.33% -> 100%) in subset v=x"},
		}},
		{"drain, then remove", "1 2 3", checkedCluster, []run{{"@1 @2 @4", "1 2 3=DRAINING~ 4"}, {"@1 @2 @4", "1 2 4"}}},
		{"half may stay", "1 2", checkedCluster, []run{{"@1 @3", "1 2=DRAINING~ 3"}}},
		{"replace all", "1 2", checkedCluster, []run{{"@3 @4", "1~ 2~ 3 4"}, {"@3 @4", "1=DRAINING~ 2=DRAINING~ 3 4"}, {"@3 @4", "3 4"}}},
		{"replace all on every run", "1", checkedCluster, []run{{"@2", "1~ 2"}, {"@3", "1=DRAINING~ 2~ 3"}, {"@4", "2=DRAINING~ 3~ 4"}}},
		{"removal ignores health", "1 2", forgetful, []run{{"@3 @4", "1~ 2~ 3 4"}, {"@3 @4", "3 4"}}},
		{"hosts that are down", "1 2,health=draining 3,health=unhealthy", checkedCluster, []run{
			{"@1", "1 2=DRAINING~"}, {"@1 @2", "1 2=DRAINING"}, {"@1", "1 2=DRAINING~"}, {"@1", "1"},
		}},
		{"running machines", "1,health=draining 2,health=unhealthy 3 4", "", []run{
			{"ip,state @1,running @2,running @3,stopped @4,running", "1=DRAINING 2 4"},
		}},
		{"restart", "1,weight=9 2,weight=2", "", []run{
			{"ip,state @1,running @2,stopped", "1*9 2*2=DRAINING~"}, {"ip,state @1,running @2,running", "1*9 2*2"},
			{"ip,state @1,running @2,stopped", "1*9 2*2=DRAINING~"}, {"@1", "1*9"},
		}},
		{"listed again", "1 2 3,health=degraded 4,health=draining 5", checkedCluster, []run{
			{"@1 @4 @5", "1 2=DRAINING~ 3=DRAINING~ 4=DRAINING 5"},
			{"@1 @2 @3 @4 @5", "1 2 3=DEGRADED 4=DRAINING 5"},
		}},
		{"judged by the final result", "1 2 3", checkedCluster, []run{{"@4", "3.0 times"}}},
	} {
		text := fileOf(t, tt.hosts, tt.cluster)
		for i, r := range tt.runs {
			after, cla, err := runSync(t, text, r.list, 2)
			if got := strings.Join(hostsOf(cla), " "); err == nil && got != r.want || err != nil && !strings.Contains(err.Error(), r.want) {
				t.Errorf("%s, run %d: got %q and error %v, want %q", tt.name, i+1, got, err, r.want)
			}
			text = after
		}
	}
}

func TestSyncJudgesAChangeOnce(t *testing.T) {
	text := fileOf(t, "1 2 3 4", checkedCluster)
	var cla *endpointv3.ClusterLoadAssignment
	for _, limit := range []float64{4, 1, 1, 1, 1} { // no step of the later runs is within their limit
		var err error
		if text, cla, err = runSync(t, text, "@5", limit); err != nil {
			t.Fatal(err)
		}
	}
	if got := hostsOf(cla); !slices.Equal(got, []string{"5"}) {
		t.Errorf("got %v", got)
	}
}

func TestSyncRestoresTheText(t *testing.T) {
	original := fileOf(t, "1 2 3,health=healthy,metadata.envoy.lb.v=x 4", checkedCluster)
	leaving, _, err := runSync(t, original, "@1 @2", 2)
	restored, _, again := runSync(t, leaving, "@1 @2 @3 @4", 2)
	if err := errors.Join(err, again); err != nil || leaving == original || restored != original {
		t.Errorf("error %v; got\n%s", err, restored)
	}
}

func TestSyncKeepsTheUsersDrainOfAWaitingHost(t *testing.T) {
	text, _, err := runSync(t, fileOf(t, "1", checkedCluster), "@2", 2)
	text = strings.Replace(text, "    metadata:", "    health_status: DRAINING\n    metadata:", 1)
	_, cla, again := runSync(t, text, "@1 @2", 2)
	if got := strings.Join(hostsOf(cla), " "); errors.Join(err, again) != nil || got != "1=DRAINING 2" {
		t.Errorf("got %q with errors %v and %v", got, err, again)
	}
}

// TestSyncConverges changes the list at random, sometimes before the previous one is reached. Three runs must reach it,
// and a fourth must change nothing.
func TestSyncConverges(t *testing.T) {
	rnd := rand.New(rand.NewPCG(4, 2))
	for range 30 {
		text := fileOf(t, "1,zone=a 2,zone=a 3,zone=b", []string{"", checkedCluster, checkedCluster, forgetful}[rnd.IntN(4)])
		for range 5 {
			list, want := randomList(rnd)
			var cla *endpointv3.ClusterLoadAssignment
			runs := 1 + rnd.IntN(3)
			for range runs {
				var err error
				if text, cla, err = runSync(t, text, list, math.MaxFloat64); err != nil {
					t.Fatalf("list %s: %v in\n%s", list, err, text)
				}
			}
			if runs < 3 {
				continue
			}
			if got := slices.Sorted(slices.Values(hostsOf(cla))); !slices.Equal(got, want) {
				t.Fatalf("got %v, want %v", got, want)
			}
			if again, _, err := runSync(t, text, list, 1); err != nil || again != text {
				t.Fatalf("list %s: a further run gave error %v and\n%s", list, err, again)
			}
		}
	}
}

// randomList returns a list, and its hosts in the form of hostsOf.
func randomList(rnd *rand.Rand) (list string, want []string) {
	list = "ip,zone,weight,metadata.envoy.lb.v"
	for _, n := range rnd.Perm(9)[:1+rnd.IntN(6)] {
		zone, weight := "abc"[rnd.IntN(3)], 2+rnd.IntN(2)
		list += fmt.Sprintf(" @%d,%c,%d,v%d", n+1, zone, weight, rnd.IntN(2))
		want = append(want, fmt.Sprintf("%d@%c*%d", n+1, zone, weight))
	}
	slices.Sort(want)
	return list, want
}
