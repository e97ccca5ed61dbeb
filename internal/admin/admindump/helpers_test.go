package admindump

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Parts of config dumps that several tests share.
const (
	hideStats = `"stats_config": {"stats_matcher": {"reject_all": true}}`
	emptyPage = "\n" // unlike "", a page that was saved

	staticWeb = `{"cluster": {"name": "web"}}`
	edsWeb    = `{"cluster": {"name": "web", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}}`
	oneHost   = `"endpoints": [{"lb_endpoints": [{"endpoint": {}}]}]`
)

var (
	webCluster   = clusterNamed("web")
	httpListener = Subject{OfListener, "http"}
	mainRoutes   = Subject{OfRoutes, "main"}

	webWithHosts    = dumpSection("Endpoints", list("dynamic_endpoint_configs", assignment("web", oneHost)))
	webWithoutHosts = dumpSection("Endpoints", list("dynamic_endpoint_configs", assignment("web")))
)

func object(fields ...string) string { return "{" + strings.Join(fields, ", ") + "}" }

func list(field string, items ...string) string {
	return `"` + field + `": [` + strings.Join(items, ", ") + "]"
}

func lines(text ...string) string { return strings.Join(text, "\n") + "\n" }

func dumpOf(sections ...string) string { return object(list("configs", sections...)) }

func dumpSection(kind string, fields ...string) string {
	typeURL := `"@type": "type.googleapis.com/envoy.admin.v3.` + kind + `ConfigDump"`
	return object(append([]string{typeURL}, fields...)...)
}

func bootstrap(fields ...string) string {
	return dumpSection("Bootstrap", `"bootstrap": `+object(fields...))
}

func dynamicResources(fields ...string) string { return `"dynamic_resources": ` + object(fields...) }

func staticClusters(entries ...string) string {
	return dumpSection("Clusters", list("static_clusters", entries...))
}

func activeClusters(entries ...string) string {
	return dumpSection("Clusters", list("dynamic_active_clusters", entries...))
}

func warmingClusters(entries ...string) string {
	return dumpSection("Clusters", list("dynamic_warming_clusters", entries...))
}

func assignment(name string, fields ...string) string {
	return `{"endpoint_config": ` + object(append([]string{`"cluster_name": "` + name + `"`}, fields...)...) + "}"
}

func dynamicListeners(entries ...string) string {
	return dumpSection("Listeners", list("dynamic_listeners", entries...))
}

func dynamicRoutes(entries ...string) string {
	return dumpSection("Routes", list("dynamic_route_configs", entries...))
}

// listenerWith returns the state of a listener that has these network filters.
func listenerWith(filters ...string) string {
	return `{"listener": ` + object(list("filter_chains", object(list("filters", filters...)))) + "}"
}

// servingListener returns a section with one active listener, which has these network filters.
func servingListener(filters ...string) string {
	return dynamicListeners(`{"name": "http", "active_state": ` + listenerWith(filters...) + "}")
}

func typedConfig(fields ...string) string { return `{"typed_config": ` + object(fields...) + "}" }

func tcpProxy(fields ...string) string {
	const typeURL = `"@type": "type.googleapis.com/envoy.extensions.filters.network.tcp_proxy.v3.TcpProxy"`
	return typedConfig(append([]string{typeURL}, fields...)...)
}

func rds(name, source string) string {
	return typedConfig(`"rds": {"route_config_name": "` + name + `", "config_source": ` + source + "}")
}

func routesTo(name, cluster string) string {
	return `"route_config": {"name": "` + name + `", "virtual_hosts": [{"routes": [{"route": {"cluster": "` + cluster + `"}}]}]}`
}

// savedPages is the text of a proxy's pages. An empty one was not saved.
type savedPages struct{ dump, hosts, stats string }

func (s savedPages) inspect(t *testing.T) *State {
	t.Helper()
	var p Pages
	var err error
	if s.stats != "" {
		p.Stats = []byte(s.stats)
	}
	if s.dump != "" {
		p.Dump, err = Split([]byte(s.dump))
		if err != nil {
			t.Fatal(err)
		}
	}
	if s.hosts != "" {
		p.Hosts, err = Clusters([]byte(s.hosts))
		if err != nil {
			t.Fatal(err)
		}
	}
	return Inspect(&p)
}

// shownFact is a fact with its evidence as "name=value, name".
type shownFact struct {
	Code     Code
	Of       Subject
	Evidence string
}

func shownFacts(state *State) []shownFact {
	var out []shownFact
	for _, f := range state.Facts {
		var evidence []string
		for _, e := range f.Evidence {
			evidence = append(evidence, strings.TrimSuffix(e.Name+"="+e.Value, "="))
		}
		out = append(out, shownFact{f.Code, f.Subject, strings.Join(evidence, ", ")})
	}
	return out
}

// stateCase is a proxy's pages with all the facts that they show, and the checks that they lack the evidence for.
type stateCase struct {
	name               string
	dump, hosts, stats string
	facts              []shownFact
	unchecked          []Check
}

// testStates runs the cases. Their pages are minimal, so only the checks in topic are compared.
func testStates(t *testing.T, topic []Check, cases []stateCase) {
	t.Helper()
	for _, tt := range cases {
		t.Run(tt.name, func(t *testing.T) {
			state := savedPages{tt.dump, tt.hosts, tt.stats}.inspect(t)
			if diff := cmp.Diff(tt.facts, shownFacts(state)); diff != "" {
				t.Errorf("facts (-want +got):\n%s", diff)
			}
			unchecked := slices.DeleteFunc(state.Unchecked, func(c Check) bool { return !slices.Contains(topic, c) })
			if !slices.Equal(unchecked, tt.unchecked) {
				t.Errorf("got the unchecked %q, want %q", unchecked, tt.unchecked)
			}
		})
	}
}
