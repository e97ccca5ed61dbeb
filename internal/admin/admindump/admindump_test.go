package admindump

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// contents is what a Dump holds, with its lists reduced to their lengths.
type contents struct {
	Started                                                 string
	CDS, LDS, RDS                                           Section
	Static, Active, Warming, Clusters, Endpoints            int
	StaticListeners, Listeners, Routes, Secrets, Rejections int
}

func contentsOf(d *Dump) contents {
	return contents{
		d.Started,
		d.CDS, d.LDS, d.RDS,
		len(d.Static), len(d.Active), len(d.Warming), len(d.Clusters), len(d.Endpoints),
		len(d.StaticListeners), len(d.Listeners), len(d.Routes), len(d.WarmingSecrets), len(d.OtherRejected),
	}
}

func TestSplit(t *testing.T) {
	t.Parallel()
	present := Section{Present: true}
	for _, tt := range []struct {
		name, config string
		want         contents
	}{
		{"no sections", "", contents{}},
		{"bootstrap", dumpSection("Bootstrap", `"bootstrap": {}`, `"last_updated": "noon"`), contents{Started: "noon"}},
		{"no clusters", dumpSection("Clusters", `"version_info": "7"`), contents{CDS: Section{true, "7"}}},
		{
			"static listeners", dumpSection("Listeners", list("static_listeners", "{}")),
			contents{LDS: present, StaticListeners: 1},
		},
		{"routes", dynamicRoutes("{}", "{}"), contents{RDS: present, Routes: 2}},
		{"secrets", dumpSection("Secrets", list("dynamic_warming_secrets", "{}")), contents{Secrets: 1}},
		{
			"endpoints", dumpSection("Endpoints", list("static_endpoint_configs", "{}"), list("dynamic_endpoint_configs", "{}")),
			contents{Endpoints: 2},
		},
		{"endpoints without a type", assignment("web"), contents{Endpoints: 1}},
		{
			"camelCase", dumpSection("Clusters", `"versionInfo": "7"`, list("dynamicActiveClusters", edsWeb)),
			contents{CDS: Section{true, "7"}, Active: 1},
		},
	} {
		dump, err := Split([]byte(dumpOf(tt.config)))
		if err != nil {
			t.Errorf("%s: %v", tt.name, err)
		} else if diff := cmp.Diff(tt.want, contentsOf(dump)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tt.name, diff)
		}
	}
}

func TestSplitKnowsPartsByTheirFields(t *testing.T) {
	t.Parallel()
	present := Section{Present: true}
	for config, want := range map[string]contents{
		`{"static_clusters": [{}]}`:          {CDS: present, Static: 1},
		`{"dynamic_active_clusters": [{}]}`:  {CDS: present, Active: 1},
		`{"dynamic_warming_clusters": [{}]}`: {CDS: present, Warming: 1},
		`{"dynamic_listeners": [{}]}`:        {LDS: present, Listeners: 1},
		`{"dynamic_route_configs": [{}]}`:    {RDS: present, Routes: 1},
		`{"unknown": [{}]}`:                  {},

		// The entries that ?resource= lists do not show that a section is complete.
		`{"cluster": {}}`:       {Clusters: 1},
		`{"active_state": {}}`:  {Listeners: 1},
		`{"warming_state": {}}`: {Listeners: 1},
		`{"route_config": {}}`:  {Routes: 1},
		`{"error_state": {}}`:   {Rejections: 1},
	} {
		dump, err := Split([]byte(dumpOf(bootstrap(), config)))
		if err != nil {
			t.Errorf("%s: %v", config, err)
		} else if diff := cmp.Diff(want, contentsOf(dump)); diff != "" {
			t.Errorf("%s (-want +got):\n%s", config, diff)
		}
	}
}

func TestSplitKeepsTheUsersCamelCaseKeys(t *testing.T) {
	t.Parallel()
	const want = `{"metadata":{"myKey":9007199254740993}}`
	dump, err := Split([]byte(dumpOf(dumpSection("Clusters", list("staticClusters", `{"cluster": `+want+"}")))))
	if err != nil {
		t.Fatal(err)
	}
	if len(dump.Static) != 1 || string(dump.Static[0].Cluster) != want {
		t.Errorf("got %+v, want the cluster %s", dump.Static, want)
	}
}

func TestSplitErrors(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		text, want string
		notDump    bool
	}{
		{"configs: []", "not an Envoy config dump: expected a JSON object", true},
		{`{"resources": []}`, `not an Envoy config dump: "configs" is missing`, true},
		{`{"configs": [{"name": "lint"}]}`, "not an Envoy config dump: it has no envoy.admin section", true},
		{`{"configs": [`, "the JSON is truncated after 13 bytes", false},
		{`{"staticClusters": [`, "the JSON is truncated after 20 bytes", false},
		{`{"configs": SECRET}`, "invalid JSON at byte 13", false},
		{`{"configs": "SECRET"}`, `field "configs" has the wrong type`, false},
		{`{"configs": [{"dynamic_route_configs": [{"route_config": "SECRET"}]}]}`, `field "route_config" has the wrong type`, false},
		{`{"configs": [{"dynamic_route_configs": [{"route_config": {"name": 5}}]}]}`, `field "route_config.name" has the wrong type`, false},
	} {
		_, err := Split([]byte(tt.text))
		if err == nil || err.Error() != tt.want || errors.Is(err, ErrNotDump) != tt.notDump {
			t.Errorf("%s: got %v, want %s (ErrNotDump: %t)", tt.text, err, tt.want, tt.notDump)
		}
	}
}

func TestClustersPage(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]int{
		`{"cluster_statuses": [{"name": "web"}, {"name": "db"}]}`: 2,
		`{"clusterStatuses": [{"name": "web"}]}`:                  1,
		`[{"name": "web"}]`:                                       1,
		"web::added_via_api::true":                                1,
		`{"cluster_statuses": []}`:                                0,
		`{}`:                                                      0,
	} {
		report, err := Clusters([]byte(text))
		if err != nil {
			t.Errorf("%s: %v", text, err)
		} else if got := len(report.GetClusterStatuses()); got != want {
			t.Errorf("%s: got %d clusters, want %d", text, got, want)
		}
	}
}

func TestClustersPageErrors(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"server.state: 0":         ErrNotClusters.Error(),
		`{"configs": []}`:         ErrNotClusters.Error(),
		`[]`:                      ErrNotClusters.Error(),
		`{"cluster_statuses": [`:  "the JSON is truncated after 22 bytes",
		`{"cluster_statuses": 1}`: "invalid /clusters JSON",
	} {
		if _, err := Clusters([]byte(text)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}

func TestJSONErrorWithoutField(t *testing.T) {
	t.Parallel()
	err := JSONError(json.Unmarshal([]byte(`"SECRET"`), new(struct{})))
	if want := "a value has the wrong type"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
}
