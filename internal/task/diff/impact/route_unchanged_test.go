package impact

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// routedTenants has a route to each of the subsets v=a and v=b.
func routedTenants(hosts ...string) fileSet {
	const action = "cluster: web, metadata_match: {filter_metadata: {envoy.lb: {v: %s}}}"
	return withEDS(to("/a", fmt.Sprintf(action, "a"))+to("/b", fmt.Sprintf(action, "b")), bySubset, group(zoneA, hosts...))
}

// routeTraffic returns the traffic of the routes that change only with their clusters.
func routeTraffic(report *result.Report) (results []*result.Result, traffic []diff.Traffic) {
	for _, r := range report.Results {
		if len(r.Changes) > 0 && r.Changes[0].Field == "clusters" {
			results, traffic = append(results, r), append(traffic, r.Traffic[0])
		}
	}
	return results, traffic
}

func TestUnchangedRouteListsOtherHostsOnlyIfTheyMatter(t *testing.T) {
	t.Parallel()
	a, b := version("a"), version("b")
	before := routedTenants("1"+a, "2"+a, "3"+b)
	for _, c := range []struct {
		name  string
		after fileSet
		want  []string // for each route: the hosts that it lists before and after
	}{
		{"a host is added", routedTenants("1"+a, "2"+a, "3"+b, "4"+b), []string{"1 2"}},
		{"a host is replaced", routedTenants("1"+a, "4"+a, "3"+b), []string{"2 2"}},
		{"a host is relabelled", routedTenants("1"+a, "2"+b, "3"+b, "4"+a), []string{"3 4", "3 4"}},
	} {
		var got []string
		_, traffic := routeTraffic(compareFiles(t, before, c.after))
		for _, route := range traffic {
			got = append(got, fmt.Sprint(len(route.Before.Endpoints), len(route.After.Endpoints)))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// asProxies replaces the bootstrap with the copies a.yaml and b.yaml, in which ID stands for tenant-a and tenant-b.
func asProxies(f fileSet) fileSet {
	out := fileSet{"eds.yaml": f["eds.yaml"]}
	for _, name := range []string{"a", "b"} {
		out[name+".yaml"] = strings.ReplaceAll(f["e.yaml"], "ID", "tenant-"+name)
	}
	return out
}

func TestEqualProxiesKeepTheirOwnResults(t *testing.T) {
	t.Parallel()
	const node = "node: {id: a, cluster: a}\n"
	plain := func(f fileSet) fileSet { return asProxies(f.edited(node, "node: {id: ID, cluster: a}\n")) }
	selectingByID := func(f fileSet) fileSet {
		f["e.yaml"] = "node: {id: &id ID, cluster: a}\n" + f.edited(node, "", "{v: a}", "{v: *id}")["e.yaml"]
		return asProxies(f)
	}

	for _, c := range []struct {
		name    string
		proxies func(fileSet) fileSet
		label   string
		want    []string
	}{
		{"only the ids differ", plain, "a", []string{"a.yaml from a.yaml a.yaml", "b.yaml from b.yaml b.yaml"}},
		{"an alias repeats the id", selectingByID, "tenant-b", []string{"b.yaml from b.yaml b.yaml"}},
	} {
		hosts := []string{"1" + version("a"), "2" + version("b"), "3" + version("tenant-a"), "4" + version("tenant-b")}
		before, after := routedTenants(hosts...), routedTenants(append(hosts, "5"+version(c.label))...)

		var got []string
		results, traffic := routeTraffic(compareFiles(t, c.proxies(before), c.proxies(after)))
		for i, r := range results {
			text := filepath.Base(r.NewFile) + " from"
			for _, note := range traffic[i].Notes {
				if note.Source != "" && strings.HasSuffix(note.Text, " from "+note.Source) {
					text += " " + filepath.Base(note.Source)
				}
			}
			got = append(got, text)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
