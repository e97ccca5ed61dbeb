package admindump

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// filteredDump answers a request for the dump of a proxy whose clusters b and c share an assignment.
func filteredDump(query url.Values, localCluster string) []byte {
	wanted := regexp.MustCompile(query.Get("name_regex"))
	var clusters, assignments []string
	for name, service := range map[string]string{"a.x": "a.x", "b": "b", "c": "b", "self": "self"} {
		if wanted.MatchString(name) {
			clusters = append(clusters, fmt.Sprintf(`{"cluster": {"name": %q, "type": "EDS", "eds_cluster_config": {"service_name": %q}}}`, name, service))
		}
		if wanted.MatchString(service) {
			assignments = append(assignments, fmt.Sprintf(`{"endpoint_config": {"cluster_name": %q}}`, service))
		}
	}
	text := fmt.Sprintf(`{"configs": [{"bootstrap": {"cluster_manager": {"local_cluster_name": %q}}},
		{"@type": "/envoy.admin.v3.ClustersConfigDump", "dynamic_active_clusters": [%s]}`, localCluster, strings.Join(clusters, ","))
	if query.Has("include_eds") {
		text += fmt.Sprintf(`, {"@type": "/envoy.admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs": [%s]}`, strings.Join(assignments, ","))
	}
	return []byte(text + "]}")
}

func TestNarrow(t *testing.T) {
	const dump, hosts = DumpPage + "&name_regex=", ClustersPage + "&filter="
	tests := map[string]struct {
		name, local           string
		onlyClusters, refuses bool
		want                  []string
		clusters, assignments int
	}{
		"one cluster": {name: "a.x", onlyClusters: true, want: []string{dump + `^(a\.x)$`, hosts + `^(a\.x)$`}, clusters: 1, assignments: 1},
		"shared assignment": {
			name: "b", onlyClusters: true, want: []string{dump + "^(b)$", settingsPage, dump + "^(b|c)$", hosts + "^(b|c)$"}, clusters: 4, assignments: 2,
		},
		"local cluster": {name: "c", local: "self", want: []string{settingsPage, dump + "^(b|c|self)$", hosts + "^(b|c|self)$"}, clusters: 4, assignments: 3},
		"unknown name":  {name: "d", want: []string{settingsPage, DumpPage, ClustersPage}, clusters: 4, assignments: 4},
		"refused":       {name: "b", refuses: true, want: []string{settingsPage, dump + "^(b|c)$", DumpPage, ClustersPage}, clusters: 4, assignments: 4},
	}
	for label, tt := range tests {
		t.Run(label, func(t *testing.T) {
			var requested []string
			n := Narrow{Names: []string{tt.name}, OnlyClusters: tt.onlyClusters, IsRefusal: func(error) bool { return true }}
			n.Request = func(page string) ([]byte, error) {
				plain, _ := url.QueryUnescape(page)
				requested = append(requested, plain)
				u, _ := url.Parse(page)
				switch {
				case u.Path == "/clusters":
					return []byte("{}"), nil
				case tt.refuses && u.Query().Has("name_regex"):
					return nil, errors.New("forbidden")
				}
				return filteredDump(u.Query(), tt.local), nil
			}
			pages, err := Read(n.Get, "")
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tt.want, requested); diff != "" {
				t.Errorf("requests (-want +got):\n%s", diff)
			}
			if isWhole := tt.assignments == 4; n.IsNarrowed() == isWhole {
				t.Errorf("IsNarrowed() = %t with %d of 4 assignments", n.IsNarrowed(), tt.assignments)
			}
			if d := pages.Dump; len(d.Active) != tt.clusters || len(d.Endpoints) != tt.assignments {
				t.Errorf("got %d clusters and %d assignments, want %d and %d", len(d.Active), len(d.Endpoints), tt.clusters, tt.assignments)
			}
		})
	}
}
