package skim

import (
	"slices"
	"testing"
)

const template = `clusters:
- name: stats
  load_assignment: {cluster_name: stats}
- name: web
{{ if .local }}
  load_assignment: {cluster_name: web}
{{ else }}
  eds_cluster_config: {eds_config: {ads: {}}}
{{ end }}
`

func TestWithoutStaticClusters(t *testing.T) {
	got := WithoutStaticClusters([]string{"stats", "web", "api"}, []byte(template))
	if want := []string{"web", "api"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func FuzzWithoutStaticClusters(f *testing.F) {
	f.Add(template, "stats")
	f.Fuzz(func(t *testing.T, text, name string) {
		isRemoved := len(WithoutStaticClusters([]string{name}, []byte(text))) == 0
		if isRemoved && !inlineAssignment().MatchString(text) {
			t.Errorf("%q is removed, although %q has no load_assignment", name, text)
		}
	})
}
