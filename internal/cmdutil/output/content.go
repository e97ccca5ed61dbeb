package output

import (
	"bytes"
	"regexp"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"

	"github.com/edsctl/edsctl/internal/engine/author/convert"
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
	Unread      Content = "Envoy configuration that cannot be read" // because it is damaged, or of a type such as secrets
	Schema      Content = "a schema"
	Unrelated   Content = "something other than Envoy configuration"
)

func (c Content) isEnvoys() bool { return c != Blank && c != Schema && c != Unrelated }

var (
	blankText = regexp.MustCompile(`^\x{FEFF}?(\s|#.*|---|\{\s*\}|\[\s*\])*$`)
	dumpStart = regexp.MustCompile(`^[{\s"]*configs[-":\s\[{]+@type[":\s]+type.googleapis.com/envoy.admin.`)
	// firstKey captures the key with which a text begins, after any comments and lines of a template. A report that quotes
	// configuration does not begin with one.
	firstKey = regexp.MustCompile(`^\x{FEFF}?(?:[-\s\[{]|#.*\n|\{[{%#].*\n|<%.*\n)*["']?([@\w]+)["']?\s*[:{]`)

	responseKey  = regexp.MustCompile(`^(resources|@type|cluster(_n|N)ame|version(_i|I)nfo|type(_u|U)rl)$`)
	bootstrapKey = regexp.MustCompile(`^(admin|node)$`)
	kustomizeKey = regexp.MustCompile(`(?m)^(kind|patches\w*|configMapGenerator):`) // such a file has "resources" too
	envoyWord    = regexp.MustCompile(`type\.googleapis\.com/envoy\.|socket(_a|A)ddress`)
	endpointWord = regexp.MustCompile(`lb_endpoints|lbEndpoints|ClusterLoadAssignment`)
	proxyWord    = regexp.MustCompile(`(static|dynamic)(_r|R)esources|filter(_c|C)hains|virtual(_h|H)osts|load(_a|A)ssignment|eds(_c|C)luster`)
)

// contentOf classifies a text. written says how to read one that does not show its format or shape.
func contentOf(name string, data []byte, written eds.Options) Content {
	switch {
	case blankText.Match(data):
		return Blank
	case bytes.Contains(data, []byte(`"$id": "urn:edsctl:schema:`)):
		return Schema
	case dumpStart.Match(data):
		return Dump
	}

	f := eds.NewLoader(eds.Options{ShareMetadata: true}).Load(name, data, false)
	if content := contentOfLoaded(f); content != Unrelated {
		return content
	}

	// A file with little in it is not evidently Envoy's. It counts if it can be read without any problem.
	f = eds.NewLoader(written).Load(name, data, true)
	hasProblem := func(r *eds.Resource) bool {
		return slices.ContainsFunc(slices.Concat(r.Problems, r.Around), func(p diag.Problem) bool { return !isHarmless(p.Rule) })
	}
	if content := contentOfLoaded(f); content != Unrelated && !slices.ContainsFunc(f.Resources, hasProblem) {
		return content
	}
	return contentOfUnread(data)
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

// contentOfUnread goes by the words of a text that cannot be loaded. Damage is a common reason to write assignments again.
func contentOfUnread(data []byte) Content {
	key := firstKey.FindSubmatch(data)
	switch {
	case key == nil, reportStart.Match(data):
		return Unrelated
	case proxyWord.Match(data):
		return Unread
	case responseKey.Match(key[1]) && endpointWord.Match(data) && !kustomizeKey.Match(data):
		return Assignments
	case (responseKey.Match(key[1]) || bootstrapKey.Match(key[1])) && envoyWord.Match(data):
		return Unread
	}
	return Unrelated
}
