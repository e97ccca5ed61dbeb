package workspace

import (
	"testing"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/pkg/eds"
)

func TestAlternativeOverlays(t *testing.T) {
	texts := map[string]string{"loose/rule.yaml": ""}
	var files []*File
	for dir, text := range map[string]string{
		"base":   "resources: [rule.yaml]",
		"prod":   "resources: [rule.yaml, ../base]\ncomponents: [../shared]",
		"dev":    "resources: [rule.yaml, ../base]\ncomponents: [../debug]",
		"east":   "resources: [rule.yaml, ../base]",
		"west":   "resources: [rule.yaml, ../base]",
		"both":   "resources: [../east, ../west]",
		"blog":   "resources: [rule.yaml]\ncomponents: [../shared]",
		"shared": "resources: [rule.yaml]\nkind: Component",
		"debug":  "resources: [rule.yaml]\nkind: Component",
	} {
		texts[dir+"/kustomization.yaml"] = text
		texts[dir+"/rule.yaml"] = ""
		files = append(files, &File{File: &eds.File{Name: dir + "/kustomization.yaml"}})
	}
	enterRepository(t, texts)
	w := &Workspace{config: Config{Input: input.Options{Tree: input.Disk(nil)}}}
	for _, tt := range []struct {
		a, b string
		want bool
	}{
		{"prod", "dev", true},
		{"prod", "debug", true},
		{"prod", "prod", false},
		{"prod", "base", false},
		{"prod", "shared", false},
		{"east", "west", false},
		{"prod", "blog", false},
		{"prod", "loose", false},
	} {
		if got := w.catalogOf(files).Alternatives(tt.a+"/rule.yaml", tt.b+"/rule.yaml"); got != tt.want {
			t.Errorf("%s and %s: got %t", tt.a, tt.b, got)
		}
	}
	if !w.catalogOf(files).Alternatives("prod/rule.yaml", "prod/unlisted.yaml") {
		t.Error("a file that its kustomization does not list counts as deployed")
	}
}
