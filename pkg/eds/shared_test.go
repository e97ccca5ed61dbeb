package eds

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/text/document"
)

func TestLoadersShareOnlyWhatIsEqual(t *testing.T) {
	t.Parallel()
	const (
		yamlText = "cluster_name: a\nendpoints:\n- lb_endpoints:\n  - endpoint: {hostname: one}\n"
		jsonText = `{"cluster_name": "a", "endpoints": [{"lb_endpoints": [{"endpoint": {"hostname": "one"}}]}]}`
	)
	recent := strings.Replace(yamlText, "hostname", "observability_name", 1)
	misspelt := strings.Replace(yamlText, "hostname", "hostnam", 1)
	for name, c := range map[string]struct {
		suffix, first, second string
		secondVersion         int
		isShared              bool
	}{
		"equal YAML":        {".yaml", yamlText, yamlText, 0, true},
		"equal JSON":        {".json", jsonText, jsonText, 0, true},
		"the same length":   {".yaml", yamlText, strings.Replace(yamlText, "one", "two", 1), 0, false},
		"an older Envoy":    {".yaml", recent, recent, 36, false},
		"an unknown field":  {".yaml", misspelt, misspelt, 0, false},
		"a syntax error":    {".yaml", yamlText + "  ]", yamlText + "  ]", 0, false},
		"a damaged JSON":    {".json", jsonText[:70], jsonText[:70], 0, false},
		"a second spelling": {".yaml", yamlText + "clusterName: b\n", yamlText + "clusterName: b\n", 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			load := func(shared *document.Shared, name, text string, version int) *Resource {
				return NewLoader(Options{Shared: shared, EnvoyVersion: version}).Load(name+c.suffix, []byte(text), true).Resources[0]
			}
			shared := document.NewShared()
			first := load(shared, "old", c.first, 0)
			second := load(shared, "new", c.second, c.secondVersion)
			alone := load(nil, "new", c.second, c.secondVersion)

			if !proto.Equal(second.Assignment, alone.Assignment) || (second.Alternative == nil) != (alone.Alternative == nil) {
				t.Errorf("got %v, want %v", second.Assignment, alone.Assignment)
			}
			if len(second.Problems) != len(alone.Problems) {
				t.Fatalf("got the problems %v, want %v", second.Problems, alone.Problems)
			}
			for i, p := range second.Problems {
				if want := alone.Problems[i]; p.Envoy != want.Envoy || p.Span != want.Span {
					t.Errorf("got the problem %v, want %v", p, want)
				}
			}
			if second.Absent {
				return
			}

			was, now := first.Assignment.Endpoints[0], second.Assignment.Endpoints[0]
			if got := was.LbEndpoints[0] == now.LbEndpoints[0]; got != c.isShared {
				t.Errorf("the endpoint is shared: %t, want %t", got, c.isShared)
			}
			if was == now || first.Node == second.Node {
				t.Error("the two files have the same locality or node")
			}
		})
	}
}

func TestVersionsShareTheirEqualEndpoints(t *testing.T) {
	t.Parallel()
	load := func(shared *document.Shared, hosts ...string) *Resource {
		text := "cluster_name: a\nendpoints:\n- lb_endpoints:\n"
		for _, host := range hosts {
			text += "  - endpoint: {hostname: " + host + "}\n"
		}
		return NewLoader(Options{Shared: shared, ShareMetadata: true}).Load("a.yaml", []byte(text), true).Resources[0]
	}
	shared := document.NewShared()
	hosts := []string{"two", "two", "four", "three", "one"}
	first, second := load(shared, "one", "two", "three"), load(shared, hosts...)

	if want := load(nil, hosts...).Assignment; !proto.Equal(second.Assignment, want) {
		t.Fatalf("got %v, want %v", second.Assignment, want)
	}
	was, now := first.Assignment.GetEndpoints()[0].GetLbEndpoints(), second.Assignment.GetEndpoints()[0].GetLbEndpoints()
	if now[0] != was[1] || now[3] != was[2] {
		t.Error("an equal endpoint was decoded again")
	}
	if now[0] == now[1] {
		t.Error("two places have one message")
	}
}
