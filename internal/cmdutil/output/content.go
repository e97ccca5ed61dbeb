package output

import (
	"bytes"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/task/edit/convert"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Content is what a file holds, as far as that decides what may replace it.
type Content string

// The contents, as messages name them.
const (
	Blank       Content = "nothing"
	Assignments Content = "Envoy assignments"
	Clusters    Content = "Envoy clusters"                // also in a bootstrap that has nothing else
	Bootstrap   Content = "a bootstrap with its settings" // but no listeners
	Proxy       Content = "a bootstrap with listeners"
	Routes      Content = "Envoy listeners or routes" // outside a bootstrap
	Dump        Content = "a config dump"
	Enclosing   Content = "a document around Envoy configuration"
	Schema      Content = "a schema"
	Unrelated   Content = "something other than readable Envoy configuration"
)

var (
	blankText = lazy.Regexp(`^\x{FEFF}?(\s|#.*|---|\{\s*\}|\[\s*\])*$`)
	dumpStart = lazy.Regexp(`^[{\s"]*configs[-":\s\[{]+@type[":\s]+type.googleapis.com/envoy.admin.`)
	// responseStart matches a text whose first key, after any comments and lines of a template, is that of assignments.
	responseStart = lazy.Regexp(`^\x{FEFF}?([-\s\[{]|#.*\n|\{[{%#].*\n|<%.*\n)*["']?(resources|@type|cluster(_n|N)ame|version(_i|I)nfo|type(_u|U)rl)["']?\s*[:{]`)
	endpointWord  = lazy.Regexp(`lb_endpoints|lbEndpoints|ClusterLoadAssignment`)
	// otherWord matches what a proxy has beside assignments, and a kustomization, which has "resources" too.
	otherWord = lazy.Regexp(`(static|dynamic)(_r|R)esources|filter(_c|C)hains|virtual(_h|H)osts|load(_a|A)ssignment|eds(_c|C)luster|(?m:^(kind|patches\w*|configMapGenerator):)`)
	// nameField captures a literal cluster_name.
	nameField = lazy.Regexp(`(?m)^[^#\n]*\bcluster(?:_n|N)ame["']?: *["']?([\w./|:-]+)["',}\s]`)
)

// contentOf classifies a text, and returns the names of its assignments and clusters. written says how to read one that does not
// show its format or shape.
func contentOf(name string, data []byte, written eds.Options) (Content, []string) {
	switch {
	case blankText().Match(data):
		return Blank, nil
	case bytes.Contains(data, []byte(`"$id": "urn:edsctl:schema:`)):
		return Schema, nil
	}

	f := eds.NewLoader(eds.Options{ShareMetadata: true}).Load(name, data, false)
	if dumpStart().Match(data) {
		return Dump, namesIn(f)
	}
	if content := contentOfLoaded(f); content != Unrelated {
		return content, namesIn(f)
	}

	// A file with little in it is not evidently Envoy's. It counts if it can be read without any problem.
	f = eds.NewLoader(written).Load(name, data, true)
	hasProblem := func(r *eds.Resource) bool {
		return slices.ContainsFunc(slices.Concat(r.Problems, r.Around), func(p diag.Problem) bool { return !isHarmless(p.Rule) })
	}
	if content := contentOfLoaded(f); content != Unrelated && !slices.ContainsFunc(f.Resources, hasProblem) {
		return content, namesIn(f)
	}

	// Damage is a common reason to write assignments again.
	if responseStart().Match(data) && endpointWord().Match(data) && !otherWord().Match(data) {
		return Assignments, grouping.Distinct(grouping.Map(nameField().FindAllSubmatch(data, -1), func(m [][]byte) string { return string(m[1]) }))
	}
	return Unrelated, nil
}

func namesIn(f *eds.File) []string {
	var names []string
	for _, r := range f.Resources {
		if r.Kind() == eds.KindAssignment {
			names = append(names, r.Name)
		}
		if r.Cluster != nil {
			names = append(names, r.ClusterName())
		}
	}
	return slices.DeleteFunc(grouping.Distinct(names), func(name string) bool { return name == "" })
}

func isHarmless(rule string) bool {
	return slices.Contains([]string{"eds-empty-update", "file-extension-mismatch", "v2-type"}, rule)
}

func contentOfLoaded(f *eds.File) Content {
	resources := slices.DeleteFunc(slices.Clone(f.Resources), func(r *eds.Resource) bool { return r.Kind() == eds.KindUnreadable })
	switch {
	case len(resources) > 0 && convert.Encloses(f):
		return Enclosing
	case slices.ContainsFunc(f.Bootstraps(), hasListeners):
		return Proxy
	case slices.ContainsFunc(f.Configs, isRouting):
		return Routes
	case slices.ContainsFunc(f.Bootstraps(), func(b *eds.Bootstrap) bool { return len(convert.BootstrapSettings(b.Message)) > 0 }):
		return Bootstrap
	case slices.ContainsFunc(resources, func(r *eds.Resource) bool { return r.Cluster != nil }):
		return Clusters
	case len(resources) > 0:
		return Assignments
	}
	return Unrelated
}

func hasListeners(b *eds.Bootstrap) bool {
	return len(b.Message.GetStaticResources().GetListeners()) > 0 || b.Message.GetDynamicResources().GetLdsConfig() != nil
}

func isRouting(c *eds.Config) bool {
	_, isBootstrap := c.Message.(*bootstrapv3.Bootstrap)
	return !isBootstrap
}
