package workspace

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// proxyWith returns a bootstrap whose cluster settings are on line 3, and whose endpoint is on line 5.
func proxyWith(settings, address, port string) string {
	return "static_resources:\n  clusters:\n  - {" + settings + ",\n    load_assignment: {cluster_name: a, endpoints: [{lb_endpoints: [\n" +
		"      {endpoint: {address: {socket_address: {address: " + address + ", port_value: " + port + "}}}}]}]}}\n"
}

// writeTree writes pairs of names and contents to a new directory.
func writeTree(t *testing.T, files ...string) string {
	t.Helper()
	dir := filepath.ToSlash(t.TempDir())
	for i := 0; i < len(files); i += 2 {
		name := filepath.Join(dir, files[i])
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(files[i+1]), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func openWith(t *testing.T, c Config) *Workspace {
	t.Helper()
	ws, err := Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return ws
}

func summarize(v *Validation) string {
	var parts []string
	for _, f := range v.Findings {
		if f.Severity > diag.Info || f.Rule == ruleTemplate {
			parts = append(parts, fmt.Sprint(f.Span.Start, " ", f.Severity, " ", strings.TrimSuffix(f.Rule, "-unrendered")))
		}
	}
	for _, r := range v.Resources {
		if r.Kind == "" {
			parts = append(parts, fmt.Sprint(r.Verdicts[diag.Envoy].Kind))
		}
	}
	return strings.Join(parts, ", ")
}

func TestValidateTemplates(t *testing.T) {
	t.Parallel()
	const ip, loop = "192.0.2.1", "{{- range .Values.a }}\n"
	plain, chart := proxyWith("name: a", ip, "80"), []string{"Chart.yaml", "name: a"}
	local := "cluster_manager: {local_cluster_name: b}\n"
	manifest := "apiVersion: v1\nkind: ConfigMap\ndata:\n  envoy.yaml: |\n    " + strings.ReplaceAll(strings.TrimSpace(plain), "\n", "\n    ") + "\n"
	secret := func(kind, field, text string) string {
		return "apiVersion: v1\nkind: " + kind + "\n" + field + ": {é: YQ==, envoy.yaml: " + base64.StdEncoding.EncodeToString([]byte(text)) + "}\n"
	}
	for _, tt := range []struct {
		name, text string
		beside     []string
		named      bool
		variables  map[string]string
		want       string
	}{
		{name: "a.yaml.tpl", text: proxyWith("name: a", "$H", "$P"), want: "5:55 info template, not_applicable"},
		{name: "a.yaml.tpl", text: proxyWith("name: a", "$H", "$P"), named: true, want: "5:55 info template, not_applicable"},
		{name: "a.yaml.tpl", text: proxyWith("name: a", "$H", "99999"), want: "5:55 info template, 5:71 error socket-address-port-range, reject"},
		{name: "a.yaml.tpl", text: proxyWith("name: a", "db", "$P"), want: "5:55 error endpoint-not-ip, 5:71 info template, reject"},
		{name: "a.yaml.tpl", text: proxyWith("name: a, type: $T", "db", "80"), want: "3:21 info template, not_applicable"},
		{name: "a.yaml.tpl", text: proxyWith("name: $N", ip, "80") + local, want: "3:12 info template, not_applicable"},
		{name: "a.yaml.tpl", text: proxyWith("name: a", "$H", "80") + local, want: "5:55 info template, 6:39 error local-cluster-unknown, reject"},
		{name: "a.yaml.tpl", text: proxyWith("name: a", ip, "${P:-80}"), want: "0:0 info template, accept"},
		{name: "a.yaml.tpl", text: proxyWith("name: a", ip, "${P:-80}"), variables: map[string]string{}, want: "accept"},
		{name: "a.yaml.tpl", text: proxyWith("name: a", "$H", "80") + " a: b\n", want: "5:55 info template, 6:2 error syntax, reject"},
		{name: "a.yaml.tpl", text: "<#if a>\n" + plain, want: "0:0 info template"},
		{name: "a.sh.tpl", text: "cat <<END\n" + proxyWith("name: a", "$H", "80") + "END\n", want: "6:55 info template"},
		{name: "a.yaml.j2", text: loop + plain, want: "1:1 info template"},
		{name: "a.yaml.j2", text: loop + plain, named: true, want: "1:1 error template, reject"},
		{name: "a.conf.j2", text: "listen {{ port }};"},
		{name: "pod-template.yaml", text: plain, want: "accept"},
		{name: "templates/a.yaml", text: loop + plain, want: "1:1 error template, reject"},
		{name: "a.yaml", text: manifest + "{% if a %}\nimmutable: true\n{% endif %}\n", want: "10:1 info template"},
		{name: "a.yaml", text: loop + manifest, want: "1:1 info template"},
		{name: "a.yaml", text: loop + manifest, named: true, want: "1:1 error template, reject"},
		{name: "a.yaml", text: strings.Replace(manifest, "    static", "    "+loop+"    static", 1), want: "5:5 info template"},
		{name: "a.yaml", text: strings.Replace(manifest, ip, "$H", 1) + "  alerts: |\n    " + loop, want: "9:59 error template, reject"},
		{name: "a.yaml", text: strings.Replace(manifest, ip, "$H", 1), want: "9:59 error template, reject"},
		{name: "templates/a.yaml", text: loop + plain, beside: chart, want: "1:1 info template"},
		{name: "templates/a.yaml", text: proxyWith("name: a", "$H", "80"), beside: chart, want: "5:55 info template, not_applicable"},
		{name: "files/a.yaml", text: loop + plain, beside: chart, want: "1:1 info template"},
		{name: "files/a.yaml", text: proxyWith("name: a", "$H", "80"), beside: chart, want: "5:55 error template, reject"},
		{name: "values.yaml", text: "a: '{{ b }}'\nenvoy: {static_resources: {clusters: [{name: a, type: STATIC, load_assignment: {cluster_name: a}}]}}", want: "accept"},
		{name: "a.yaml", text: proxyWith("name: a, type: STRICT_DNS", "$H", "80"), want: "5:55 error template, accept"},
		{name: "a.yaml", text: proxyWith("name: $N", ip, "80"), want: "3:12 warning template, accept"},
		{name: "a.yaml", text: proxyWith("name: a, typ: b", ip, "$P"), want: "3:15 error unknown-field, 5:78 error template, reject"},
		{name: "a.yaml", text: proxyWith("name: a", "$H", "99999"), variables: map[string]string{"H": ip}, want: "5:71 error socket-address-port-range, reject"},
		{name: "a.yaml", text: secret("Secret", "data", proxyWith("name: a", "db", "80")), want: "3:40 error endpoint-not-ip, reject"},
		{name: "a.yaml", text: secret("ConfigMap", "binaryData", plain), want: "accept"},
		{name: "a.yaml", text: secret("Secret", "stringData", plain)},
		{name: "a.yaml", text: "```\n" + plain + "```\n", want: "1:1 error syntax, reject"},
		{name: "a.json", text: "\ufeff" + `{"cluster_name": "a", "endpoints": []}`, want: "1:1 error json-bom, reject"},
		{name: "a.json", text: "\ufeff" + `{"apiVersion": "v1", "kind": "A", "data": {"a.yaml": ` + fmt.Sprintf("%q}}", plain), want: "accept"},
		{name: "a.md", text: "```\n" + plain + "```\n", named: true, want: "accept"},
	} {
		path := writeTree(t, append([]string{tt.name, tt.text}, tt.beside...)...)
		if tt.named {
			path += "/" + tt.name
		}
		v, err := openWith(t, Config{Variables: tt.variables}).Validate(t.Context(), []string{path})
		if got := summarize(v); err != nil || got != tt.want {
			t.Errorf("%s:\n%s\ngot %q, %v; want %q", tt.name, tt.text, got, err, tt.want)
		}
	}
}

func TestTemplateLevels(t *testing.T) {
	t.Parallel()
	dir := writeTree(t, "a.yaml", proxyWith("name: a, type: STRICT_DNS", "$H", "80"), "b.yaml.j2", "{% if a %}\nstatic_resources: {}")
	profile := Profile{Validation: validate.Options{RuleLevels: map[string]diag.Severity{ruleTemplate: diag.Warning}}}
	v, err := openWith(t, Config{Profile: profile}).Validate(t.Context(), []string{dir})
	if want := "5:55 warning template, 1:1 warning template, accept"; err != nil || summarize(v) != want {
		t.Errorf("got %q, %v; want %q", summarize(v), err, want)
	}
}

func TestInventoryOfTemplates(t *testing.T) {
	t.Parallel()
	dir := writeTree(t,
		"a.yaml", proxyWith("name: a", "192.0.2.1", "80"),
		"a.yaml.tpl", proxyWith("name: a", "192.0.2.1", "${P:-80}"),
		"b.yaml.tpl", proxyWith("name: b", "192.0.2.1", "${P:-80}"),
		"c.yaml.tpl", proxyWith("name: c", "$H", "80"),
		"d.yaml.tpl", proxyWith("name: d", "'{{ h | upper }}'", "80"),
		"e.yaml", "#@ load(\"a\")\n#@ if a:\nstatic_resources: {}",
		"f/Chart.yaml", "name: f",
		"f/templates/a.yaml", "{{ if .a }}\nstatic_resources: {}",
	)
	inv, err := openWith(t, Config{}).Inventory(t.Context(), []string{dir})
	if err != nil || len(inv.Assignments) != 2 || len(inv.Templates) != 4 {
		t.Fatalf("%d assignments, %d templates, %v; want 2, 4", len(inv.Assignments), len(inv.Templates), err)
	}
	notes := strings.ReplaceAll(fmt.Sprint(inv.Notes.Format(nil)), dir+"/", "")
	for _, want := range []string{"a.yaml.tpl: the template is left out in favour of a.yaml", "--var H=VALUE", "render it", "ytt -f e.yaml", "helm template f "} {
		if !strings.Contains(notes, want) {
			t.Errorf("%s lacks %q", notes, want)
		}
	}
}

func TestVerbatim(t *testing.T) {
	t.Parallel()
	ws, text := openWith(t, Config{Variables: map[string]string{"H": "192.0.2.1"}}), []byte(proxyWith("name: a", "$H", "80"))
	filled := ws.Parse("a.yaml", text, false)
	if f := ws.Verbatim(filled); !strings.Contains(string(filled.Data), "192.0.2.1") || string(f.Data) != string(text) || f.Skipped {
		t.Errorf("parsed %q, and would edit %q", filled.Data, f.Data)
	}
	for _, named := range []bool{false, true} {
		if f := ws.Verbatim(ws.Parse("a.yaml.tpl", text, named)); f.Skipped == named || string(f.Data) != string(text) {
			t.Errorf("named = %v: skipped = %v, with %q", named, f.Skipped, f.Data)
		}
	}
}
