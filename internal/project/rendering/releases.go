package rendering

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/skim"
)

// values are the settings that a Flux HelmRelease or an Argo CD Application gives to a chart.
type values struct {
	owner k8s.ID
	chart string // the path of a chart in a repository, if the owner names one
	parts map[string]document.Node
}

// ReleaseNeed returns what has to be rendered to see the effect of a change to a Flux HelmRelease or an Argo CD Application, and
// the changed key that makes it necessary. The key is empty for other files, and for changes that are unlikely to reach a proxy.
// shown reports whether a rendering shows the values of an object.
func (a *Advisor) ReleaseNeed(name string, shown func(k8s.ID) bool) (need Need, key string) {
	before, after := a.before, a.after
	was, now := before.valuesIn(name), after.valuesIn(name)
	for _, v := range slices.Concat(now, was) {
		if shown(v.owner) {
			continue
		}
		old, current := valuesOf(was, v.owner), valuesOf(now, v.owner)
		for _, part := range slices.Sorted(maps.Keys(v.parts)) {
			for _, d := range k8s.Compare(old.parts[part], current.parts[part]) {
				if isImage(part, d) {
					continue
				}
				chart := cmp.Or(after.chartOf(v, d), before.chartOf(v, d))
				if chart != nil || after.namesRouting(part, d) {
					return after.valuesNeed(name, v, chart), cmp.Or(strings.Join(keysTo(part, d), "."), "values")
				}
			}
		}
	}
	return need, ""
}

func valuesOf(all []values, owner k8s.ID) values {
	if i := slices.IndexFunc(all, func(v values) bool { return v.owner == owner }); i >= 0 {
		return all[i]
	}
	return values{}
}

func (a *version) valuesNeed(name string, v values, chart *bundle) Need {
	need := Need{Kind: v.owner.Kind, Path: name}
	if chart != nil {
		need.Dirs = []string{a.catalog.relative(chart.dir)}
	}
	return need
}

// valuesIn returns the values that a file holds, if it exists.
func (a *version) valuesIn(name string) (all []values) {
	if !input.Match([]string{"*.{yaml,yml,json}"}, name) {
		return nil
	}

	text := a.catalog.read(resolve(a.catalog.cwd, name))
	if !skim.ContainsAny(text, "fluxcd.io", "argoproj.io") {
		return nil
	}

	docs, _ := k8s.Parse(text, document.Limits{}) // nothing deploys an invalid file
	for _, o := range k8s.Objects(docs...) {
		switch spec := k8s.Child(o.Node, "spec"); {
		case o.Group == "helm.toolkit.fluxcd.io" && o.Kind == "HelmRelease":
			all = append(all, releaseValues(o.ID, spec))
		case o.Group == "argoproj.io" && o.Kind == "Application":
			all = append(all, applicationValues(o.ID, spec))
		case o.Group == "argoproj.io" && o.Kind == "ApplicationSet":
			all = append(all, applicationValues(o.ID, k8s.Child(spec, "template", "spec")))
		}
	}
	return all
}

func releaseValues(id k8s.ID, spec document.Node) values {
	source := k8s.Child(spec, "chart", "spec")
	v := values{owner: id, parts: map[string]document.Node{
		"":              k8s.Child(spec, "values"),
		"valuesFrom":    k8s.Child(spec, "valuesFrom"),
		"postRenderers": k8s.Child(spec, "postRenderers"),
		"valuesFiles":   k8s.Child(source, "valuesFiles"),
	}}
	if k8s.Text(source, "sourceRef", "kind") != "HelmRepository" {
		v.chart = k8s.Text(source, "chart")
	}
	return v
}

// applicationValues names the parts after their fields, except that a parameter has its own name.
func applicationValues(id k8s.ID, spec document.Node) values {
	v := values{owner: id, parts: map[string]document.Node{}}
	for i, source := range append(k8s.Items(k8s.Child(spec, "sources")), k8s.Child(spec, "source")) {
		helm := k8s.Child(source, "helm")
		prefix := strings.Repeat(" ", i) // tells the sources apart
		v.chart = cmp.Or(v.chart, k8s.Text(source, "path"))
		v.parts[prefix+"values"] = root([]byte(k8s.Text(helm, "values")))
		v.parts[prefix+"valuesObject"] = k8s.Child(helm, "valuesObject")
		v.parts[prefix+"valueFiles"] = k8s.Child(helm, "valueFiles")
		for _, parameter := range k8s.Items(k8s.Child(helm, "parameters")) {
			v.parts[prefix+k8s.Text(parameter, "name")] = k8s.Child(parameter, "value")
		}
	}
	return v
}

// keysTo returns the keys that lead to a difference in a part of the values.
func keysTo(part string, d k8s.Difference) []string {
	keys := strings.FieldsFunc(part, func(r rune) bool { return r == '.' || r == ' ' })
	for _, step := range d.Path {
		if step.Name != "" {
			keys = append(keys, step.Name)
		}
	}
	return keys
}

var imageKey = lazy.Regexp(`(?i)(^|\.)(tag|digest|\w*image(_?tag)?|\w*images?\..*)$`)

func isImage(part string, d k8s.Difference) bool {
	return imageKey().MatchString(strings.Join(keysTo(part, d), "."))
}

// routingKey matches route, httpRoutes and istio-gateway, but not router or pushgateway.
var routingKey = lazy.Regexp(`(^|[^A-Za-z])(?i:((http|grpc|tcp|tls)_?)?routes?|gateways?|mesh|istio|envoy|virtual_?services?|destination_?rules?)($|[^a-z])|` +
	`(Routes?|Gateways?|Mesh|Istio|Envoy|VirtualServices?|DestinationRules?)($|[^a-z])`)

// namesRouting reports whether a difference is below, or contains, a key that names routes, gateways or the mesh.
func (a *version) namesRouting(part string, d k8s.Difference) bool {
	var mentions func(n document.Node) bool
	mentions = func(n document.Node) bool {
		inField := func(f k8s.Field) bool { return routingKey().MatchString(f.Key.Text()) || mentions(f.Value) }
		return a.relevant([]byte(n.Text())) || slices.ContainsFunc(k8s.Fields(n), inField) || slices.ContainsFunc(k8s.Items(n), mentions)
	}
	return slices.ContainsFunc(keysTo(part, d), routingKey().MatchString) || mentions(d.Old) || mentions(d.New)
}

// chartOf returns the local chart with proxy or mesh configuration that a difference reaches, or nil.
func (a *version) chartOf(v values, d k8s.Difference) *bundle {
	for _, b := range a.catalog.all() {
		pointedTo := v.chart != "" && strings.HasSuffix(b.dir, filepath.Join(string(filepath.Separator), v.chart))
		sections := a.sectionsOf(b)
		changesItsSection := len(d.Path) > 0 && slices.Contains(sections, d.Path[0].Name)
		hasItsSection := slices.ContainsFunc(sections, func(name string) bool { return k8s.Child(v.parts[""], name).IsValid() })
		reached := pointedTo || changesItsSection || hasItsSection
		if b.isChart() && reached && a.matters(b) {
			return b
		}
	}
	return nil
}

// Contain reports whether an output has an object of the same kind and name.
func (outputs Outputs) Contain(id k8s.ID) bool {
	return slices.ContainsFunc(outputs, func(o *Output) bool {
		return slices.ContainsFunc(k8s.Objects(o.documents()...), func(object k8s.Object) bool {
			return object.Kind == id.Kind && strings.Contains(object.Name, id.Name) // an overlay may add a prefix or suffix
		})
	})
}
