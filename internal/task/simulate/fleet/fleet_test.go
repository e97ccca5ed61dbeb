package fleet

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// group returns the hosts 192.0.2.N:80 in a locality. The fields apply to the group.
func group(locality, fields string, hosts ...int) string {
	l, list := ParseLocality(locality), ""
	for _, n := range hosts {
		list += fmt.Sprintf("{endpoint: {address: {socket_address: {address: 192.0.2.%d, port_value: 80}}}}, ", n)
	}
	return fmt.Sprintf("{locality: {region: %q, zone: %q, sub_zone: %q}, lb_endpoints: [%s], %s}", l.Region, l.Zone, l.SubZone, list, fields)
}

func cluster(name, fields string, groups ...string) string {
	return fmt.Sprintf("{name: %s, load_assignment: {cluster_name: %[1]s, endpoints: [%s]}, %s}", name, strings.Join(groups, ", "), fields)
}

// subject returns the first cluster of a file.
func subject(text string, o simulate.Options) scenario.Subject {
	return scenario.FromResource(eds.NewLoader(eds.Options{}).Load("web.yaml", []byte("---\n"+text), true).Resources[0], diag.Envoy, &o)
}

func callers(t *testing.T, text string) []Caller {
	t.Helper()
	var all []Caller
	for field := range strings.FieldsSeq(text) {
		c, err := ParseCaller(field)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, c)
	}
	return all
}

func simulated(t *testing.T, s scenario.Subject) *simulate.Result {
	t.Helper()
	r, err := s.Simulate(s.Options)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func shared(t *testing.T, s scenario.Subject, weights string) *simulate.Result {
	t.Helper()
	fleets, err := Shared([]scenario.Subject{s}, callers(t, weights))
	if err != nil {
		t.Fatal(err)
	}
	return simulated(t, fleets[0])
}

// summarize returns the percentages of the traffic between zones and of the cross-zone traffic, and the codes of the notes.
func summarize(r *simulate.Result) string {
	var words []string
	for _, f := range r.Fleet.Matrix {
		words = append(words, fmt.Sprintf("%s>%s=%.0f", f.From, f.To, 100*f.Share))
	}
	words = append(words, fmt.Sprintf("cross=%.0f", 100*r.Fleet.CrossZone))
	for _, n := range r.Notes {
		if !strings.HasPrefix(n.Text, "the node's locality has no effect") && !strings.HasPrefix(n.Text, "priorities differ") { // from simulate
			words = append(words, n.Code)
		}
	}
	return strings.Join(words, " ")
}

func TestShared(t *testing.T) {
	t.Parallel()
	const zoneAware, routed = "common_lb_config: {zone_aware_lb_config: {min_cluster_size: 1}}", "/a>/a=20 /a>/b=60 /b>/b=20 cross=60"
	a, b := group("/a", "", 1), group("/b", "", 2, 3, 4, 5)
	bootstrap := func(local string) string {
		return "cluster_manager: {local_cluster_name: local}\nstatic_resources: {clusters: [" + cluster("web", zoneAware, a, b) + ", " + local + "]}"
	}
	local := cluster("local", "", group("/a", "", 11, 12, 13, 14), group("/b", "", 15))
	for _, tt := range []struct{ name, text, callers, want string }{
		{"no zone-aware routing", cluster("web", "", a, b), "/a=3 /b=1", "/a>/a=15 /a>/b=60 /b>/a=5 /b>/b=20 cross=65"},
		{"callers from the local cluster", bootstrap(local), "", routed + " equal-callers"},
		{"busier callers do not change the routing", bootstrap(local), "/a=1 /b=1", "/a>/a=12 /a>/b=38 /b>/b=50 cross=38"},
		{"assumed local cluster", cluster("web", zoneAware, a, b), "/a=4 /b=1", routed + " no-local-cluster"},
		{"sub-zones do not count", cluster("web", "", group("eu/a/1", "", 1), group("eu/a/2", "", 2)), "eu/a/1=1 eu/a/3=1", "eu/a>eu/a=100 cross=0"},
		{"regions count", cluster("web", "", group("eu/a", "", 1)), "us/a=1", "us/a>eu/a=100 cross=100 cross-zone"},
		{"endpoints without a locality", cluster("web", "", group("", "", 1)), "/a=1", "/a>-=100 cross=0 cross-zone"},
		{"priorities of one caller", cluster("web", "", a, group("/b", "priority: 1", 2)), "/a=1", "/a>/a=100 cross=0"},
		{"priorities of several callers", cluster("web", "", a, group("/b", "priority: 1", 2)), "/a=1 /b=1", "/a>/a=50 /b>/a=50 cross=50 shared-priorities"},
	} {
		if got := summarize(shared(t, subject(tt.text, simulate.Options{}), tt.callers)); got != tt.want {
			t.Errorf("%s:\ngot  %s\nwant %s", tt.name, got, tt.want)
		}
	}

	plain := subject(cluster("web", "", a), simulate.Options{})
	if _, err := Shared([]scenario.Subject{plain}, nil); !errors.Is(err, ErrNoCallers) {
		t.Errorf("without callers, got the error %v", err)
	}
	mixed, err := Shared([]scenario.Subject{plain, subject(bootstrap(local), simulate.Options{})}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if r := simulated(t, mixed[0]); r.Fleet != nil || len(r.Notes) != 1 || r.Notes[0].Code != "no-callers" {
		t.Errorf("a subject without callers gave %+v", r)
	}
}

func TestRequestsAreDividedAmongTheCallers(t *testing.T) {
	t.Parallel()
	s := subject(cluster("web", "", group("/a", "", 1)), simulate.Options{Requests: 10, Seed: 7, Explain: true})
	var runs []string
	run := s.Simulate
	s.Simulate = func(o *simulate.Options) (*simulate.Result, error) {
		runs = append(runs, fmt.Sprint(o.NodeLocality.GetZone(), " ", o.Requests, " ", o.Seed))
		return run(o)
	}
	r := shared(t, s, "/a=1 /b=1 /c=1")
	if want := []string{"a 3 7", "b 4 8", "c 3 9"}; !slices.Equal(runs, want) {
		t.Errorf("got the zones, requests and seeds %q, want %q", runs, want)
	}
	if r.Sample.Requests != 10 || r.Sample.Seed != 7 || r.Steps[0].Text != "callers in zone=a send 1 / 3 = 0.3333 of all requests" {
		t.Errorf("got %+v and the first step %+v", r.Sample, r.Steps[0])
	}
}

func TestOneRejectionRejectsTheFleet(t *testing.T) {
	t.Parallel()
	r := shared(t, subject(cluster("web", "", group("/a", "load_balancing_weight: 0", 1)), simulate.Options{}), "/a=1")
	if r.Verdict != diag.Rejected || r.Fleet != nil {
		t.Errorf("got %+v", r)
	}
}

func TestFromViews(t *testing.T) {
	t.Parallel()
	// Each zone has its own host in priority 0.
	view := func(zone string, o simulate.Options, names ...string) View {
		v := View{Locality: ParseLocality(zone)}
		for _, name := range names {
			v.Subjects = append(v.Subjects, subject(cluster(name, "", group(zone, "", int(zone[1])), group("/z", "priority: 1", 9)), o))
		}
		return v
	}
	var none simulate.Options
	local := simulate.Options{LocalCluster: subject(cluster("local", "", group("/a", "", 11, 12, 13), group("/b", "", 14)), none).Resource.Assignment}
	a, b := view("/a", none, "web"), view("/b", none, "web")
	for _, tt := range []struct {
		name          string
		views         []View
		callers, want string
	}{
		{"equal", []View{a, b}, "", "/a>/a=50 /b>/b=50 cross=0 equal-callers"},
		{"by callers", []View{a, b}, "/a=4 /b=1", "/a>/a=80 /b>/b=20 cross=0"},
		{"by the local cluster", []View{view("/a", local, "web"), b}, "", "/a>/a=75 /b>/b=25 cross=0 equal-callers"},
		{"views of one zone share its weight", []View{a, a, b}, "/a=1 /b=1", "/a>/a=50 /b>/b=50 cross=0"},
		{"a service of one zone", []View{view("/a", none), b}, "", "/b>/b=100 cross=0 equal-callers callers-differ"},
		{"one name twice", []View{view("/a", none, "web", "web"), b}, "/a=1 /b=1", "/a>/a=50 /b>/b=50 cross=0 | /a>/a=100 cross=0 callers-differ"},
		{"callers without a view", []View{a}, "/a=1 /b=1", "the callers in zone=b have no input"},
		{"a view without callers", []View{a, b}, "/a=1", "the callers in zone=b have no weight"},
		{"another local cluster", []View{view("/a", local, "web")}, "", "the inputs do not match the local cluster: the callers in zone=b have no input"},
	} {
		fleets, err := FromViews(tt.views, callers(t, tt.callers))
		var got []string
		for _, f := range fleets {
			got = append(got, summarize(simulated(t, f)))
		}
		if err != nil {
			got = append(got, err.Error())
		}
		if strings.Join(got, " | ") != tt.want {
			t.Errorf("%s:\ngot  %q\nwant %s", tt.name, got, tt.want)
		}
	}
}
