package workspace

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestProxiesGetHostsOrAreNamed(t *testing.T) {
	hosts := cartHosts()
	sound := staticProxy("", cartCluster(), cartListener("v1"))
	starved := staticProxy("", cartCluster(), cartListener("v2"))
	differing := staticProxy("", cartCluster()+"  connect_timeout: 2s\n", cartListener("v2"))
	template := strings.Replace(starved, "port_value: 80", `port_value: "${PORT}"`, 1)
	openLabel := strings.Replace(starved, "v2", `"${VERSION}"`, 1)
	openHosts := strings.Replace(hosts, "v1", `"${VERSION}"`, 1)
	requesting := staticProxy("", cartCluster(), requestingListener())
	routes := "resources:\n" + cartRoutes("main", "v2")

	for name, tt := range map[string]struct {
		files   fileSet
		paths   string
		emptyIn string // the file in which an empty subset is reported
		leftOut string
	}{
		"equal proxy":      {fileSet{"eds.yaml": hosts, "envoy.yaml": sound, "edge.yaml": starved}, ".", "edge.yaml", ""},
		"equal neighbour":  {fileSet{"eds.yaml": hosts, "envoy.yaml": sound, "edge.yaml": starved}, "eds.yaml", "eds.yaml", ""},
		"differing proxy":  {fileSet{"eds.yaml": hosts, "envoy.yaml": sound, "edge.yaml": differing}, ".", "edge.yaml", ""},
		"last resort":      {fileSet{"mesh-eds.yaml": hosts, "mesh.yaml": sound, "edge.yaml": starved}, ".", "edge.yaml", ""},
		"template":         {fileSet{"eds.yaml": hosts, "envoy.yaml": sound, "edge.yaml.tmpl": template}, ".", "eds.yaml", ""},
		"unusable":         {fileSet{"eds.yaml": hosts, "envoy.yaml": sound, "edge.yaml.tmpl": openLabel}, "eds.yaml", "", "edge.yaml.tmpl"},
		"other folders":    {fileSet{"hosts/a.yaml": hosts, "proxy/b.yaml": starved}, ".", "proxy/b.yaml", ""},
		"own hosts":        {fileSet{"a/eds.yaml": hosts, "a/envoy.yaml": sound, "b/envoy.yaml": starved, "b/eds.yaml": hosts}, "a", "", ""},
		"own hosts hidden": {fileSet{"a/eds.yaml": hosts, "a/envoy.yaml": sound, "b/envoy.yaml": starved, "b/eds.yaml.tmpl": openHosts}, ".", "", ""},
		"requested routes": {fileSet{"eds/cart.yaml": hosts, "envoy.yaml": requesting, "rds.yaml": routes}, ".", "rds.yaml", ""},
		"two requesters":   {fileSet{"eds/cart.yaml": hosts, "envoy.yaml": requesting, "edge.yaml": requesting, "rds.yaml": routes}, ".", "rds.yaml", ""},
		"no listener":      {fileSet{"eds/cart.yaml": hosts, "cds.yaml": cartCluster(), "rds.yaml": routes}, ".", "eds/cart.yaml", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			tt.files.write(t)
			v, err := openWith(t, Config{}).Validate(t.Context(), strings.Fields(tt.paths))
			if err != nil {
				t.Fatal(err)
			}

			var emptyIn, leftOut []string
			for _, f := range v.Findings {
				if f.Rule == "destination-without-hosts" {
					emptyIn = append(emptyIn, f.File)
				}
			}
			for _, note := range v.Notes {
				if files, _, found := strings.Cut(note.Text, ` may use "cart"`); found {
					leftOut = append(leftOut, files)
				}
			}
			if !slices.Equal(emptyIn, strings.Fields(tt.emptyIn)) || !slices.Equal(leftOut, strings.Fields(tt.leftOut)) {
				t.Errorf("got %v and the notes %q, want a finding in %q and a note on %q", summarize(v), v.Notes.Format(nil), tt.emptyIn, tt.leftOut)
			}
		})
	}
}

// The listener that requests the routes may be outside the input.
func TestUnrequestedRoutesKeepTheirPanicWarning(t *testing.T) {
	t.Chdir(t.TempDir())
	down := "192.0.2.2, port_value: 80}}}, health_status: UNHEALTHY, metadata: {filter_metadata: {envoy.lb: {version: v2}}}"
	fileSet{
		"cds.yaml": cartCluster(), "lds.yaml": cartListener("v1"), "rds.yaml": "resources:\n" + cartRoutes("other", "v2"),
		"eds/cart.yaml": strings.Replace(cartHosts(), "192.0.2.2, port_value: 80}}}", down, 1),
	}.write(t)

	isAboutSubset := func(f diag.Finding) bool { return strings.Contains(f.Message, "panic in subset version=v2") }
	for _, path := range []string{".", "eds"} {
		if v := validatePath(t, path); !slices.ContainsFunc(v.Findings, isAboutSubset) {
			t.Errorf("%s: got %v, want a warning about the subset", path, summarize(v))
		}
	}
}

func TestTemplateDoesNotAskForItsStaticCluster(t *testing.T) {
	const (
		head   = "node: {id: {{ .ID }}}\nstatic_resources:\n  clusters:\n"
		static = "    type: STATIC\n    load_assignment:\n      cluster_name: cart\n"
		served = "    type: EDS\n    eds_cluster_config: {eds_config: {ads: {}}}\n"
		cart   = "  - name: cart\n"
		other  = "  - name: {{ .Name }}\n" + served
	)
	for name, tt := range map[string]struct {
		clusters string
		isNamed  bool
	}{
		"static first":        {cart + static + other, false},
		"static last":         {other + cart + static, false},
		"served":              {cart + served, true},
		"choice of fields":    {cart + "{{- if .Static }}\n" + static + "{{- else }}\n" + served + "{{- end }}\n", true},
		"choice of a cluster": {"{{- if .Static }}\n" + cart + static + "{{- else }}\n" + cart + served + "{{- end }}\n", true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			fileSet{"hosts/a.yaml": cartHosts(), "proxy/envoy.yaml": head + tt.clusters}.write(t)

			notes := validatePath(t, ".").Notes
			isNamed := slices.ContainsFunc(notes, func(n diag.Note) bool { return strings.Contains(n.Text, `may use "cart"`) })
			if isNamed != tt.isNamed {
				t.Errorf("got the notes %q, want the template named: %t", notes.Format(nil), tt.isNamed)
			}
		})
	}
}
