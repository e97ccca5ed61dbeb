package workspace

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestFindingsInTemplatesSayWhatToDo(t *testing.T) {
	t.Parallel()
	const fillIn = "fill in the values with --var H=VALUE or --env-file FILE"
	for _, tt := range []struct{ name, text, want string }{
		{"a.yaml.tpl", proxyWith("name: a", "$H", "80"), "template-unrendered of no resource: " + fillIn},
		{"a.yaml", proxyWith("name: a", "$H", "80"), "template-unrendered: " + fillIn},
		{"a.yaml", proxyWith("name: a, typ: b", "192.0.2.1", "$H"), "unknown-field of no resource; template-unrendered: " + fillIn},
		{"a.yaml", proxyWith("name: a, type: STRICT_DNS", "$H", "99999"), "template-unrendered: " + fillIn + "; socket-address-port-range"},
	} {
		v, err := openWith(t, Config{}).Validate(t.Context(), []string{writeTree(t, tt.name, tt.text)})
		var got []string
		for _, f := range v.Findings {
			text := f.Rule
			if f.ResourceIndex < 0 {
				text += " of no resource"
			}
			if f.Rule == ruleTemplate {
				got = append(got, text+": "+f.Hint)
			} else if f.Severity == diag.Error {
				got = append(got, text)
			}
		}
		if err != nil || strings.Join(got, "; ") != tt.want {
			t.Errorf("%s:\n%s\ngot %q, %v; want %q", tt.name, tt.text, got, err, tt.want)
		}
	}
}

func TestWhatATemplateIsParsedAs(t *testing.T) {
	t.Parallel()
	// Only the extension of the output shows that this is YAML: it starts like JSON, and with an uncommon key.
	flow := "{stats_flush_interval: 1s, static_resources: {clusters: [{name: a, load_assignment: {cluster_name: a}}]}}"
	for name, want := range map[string]int{"a.yaml.tpl": 1, "a.md.tpl": 0} {
		if inv, notes := inventoryOf(t, name, flow); len(inv.Assignments) != want {
			t.Errorf("%s: got %d assignments and the notes %q, want %d", name, len(inv.Assignments), notes, want)
		}
	}
}

func TestUnparsableTemplateCountsOnlyIfItMentionsEnvoy(t *testing.T) {
	t.Parallel()
	for key, want := range map[string]string{"replicas": "0 1", "virtual_hosts": "1 0"} {
		inv, _ := inventoryOf(t, "a.yaml", "{% if a %}\n"+key+": [\n{% endif %}\n")
		if got := fmt.Sprint(len(inv.Templates), len(inv.Skipped)); got != want {
			t.Errorf("%s: got %s templates and skipped files, want %s", key, got, want)
		}
	}
}
