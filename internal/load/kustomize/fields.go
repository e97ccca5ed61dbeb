package kustomize

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/read/document"
	"github.com/edsctl/edsctl/internal/read/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file checks the fields of a kustomization. Kustomize's own types would link its OpenAPI schemas into every start of edsctl.

// form is what Kustomize expects of a value. The zero form accepts any value.
type form struct {
	fields map[string]form
	item   *form // set for a list
}

func listOf(item form) form { return form{item: &item} }

// mappingOf returns the form of a mapping with some fields that may have any value.
func mappingOf(names string) form {
	f := form{fields: map[string]form{}}
	for name := range strings.FieldsSeq(names) {
		f.fields[name] = form{}
	}
	return f
}

// with returns the form of a mapping with further fields.
func (f form) with(names string, value form) form {
	f.fields = maps.Clone(f.fields)
	for name := range strings.FieldsSeq(names) {
		f.fields[name] = value
	}
	return f
}

// kustomizationForm has the fields of Kustomize 5.8.
var kustomizationForm = sync.OnceValue(func() form {
	const id = "group version kind name namespace "
	texts := listOf(form{})
	selector := mappingOf(id + "labelSelector annotationSelector")

	options := mappingOf("labels annotations disableNameSuffixHash immutable")
	generator := mappingOf("name namespace behavior env").with("literals files envs", texts).with("options", options)
	patch := mappingOf("path patch").with("target", selector).with("options", mappingOf("allowNameChange allowKindChange"))
	label := mappingOf("pairs includeSelectors includeTemplates includeVolumeClaimTemplates fields")

	fieldOptions := mappingOf("delimiter index encoding create")
	source := mappingOf(id+"fieldPath").with("options", fieldOptions)
	target := mappingOf("fieldPaths").with("select", selector).with("reject", listOf(selector)).with("options", fieldOptions)
	replacement := mappingOf("path sourceValue").with("source", source).with("targets", listOf(target))

	// The settings of charts change with most releases, and are not evaluated.
	return mappingOf("apiVersion kind namespace namePrefix nameSuffix commonLabels commonAnnotations openapi sortOptions helmGlobals").
		with("resources bases components crds configurations generators transformers validators buildMetadata", texts).
		with("patchesStrategicMerge helmCharts helmChartInflationGenerator", texts).
		with("metadata", mappingOf("name namespace labels annotations")).
		with("generatorOptions", options).
		with("configMapGenerator", listOf(generator)).
		with("secretGenerator", listOf(generator.with("type", form{}))).
		with("patches patchesJson6902", listOf(patch)).
		with("labels", listOf(label)).
		with("images imageTags", listOf(mappingOf("name newName newTag tagSuffix digest"))).
		with("replicas", listOf(mappingOf("name count"))).
		with("replacements", listOf(replacement)).
		with("vars", listOf(mappingOf("name objref fieldref")))
})

// checkFields returns the first reason for which Kustomize cannot decode a kustomization.
func (p *parser) checkFields(root document.Node) *Problem {
	group, _, _ := strings.Cut(field(root, "apiVersion").Text(), "/")
	if strings.HasSuffix(group, ".fluxcd.io") { // an object of the same kind, in a file of the same name
		return nil
	}
	return p.check(root, kustomizationForm(), "a kustomization")
}

func (p *parser) check(n document.Node, want form, what string) *Problem {
	switch {
	case !n.IsValid() || isNull(n):
	case want.item != nil:
		return p.checkList(n, *want.item, what)
	case want.fields != nil:
		return p.checkMapping(n, want, what)
	}
	return nil
}

func (p *parser) checkList(n document.Node, item form, what string) *Problem {
	if n.Kind() != document.Sequence {
		return problemAt(p.placeOf(n), Invalid, "%s must be a list", what)
	}

	for _, entry := range k8s.Items(n) {
		if problem := p.check(entry, item, "an entry of "+what); problem != nil {
			return problem
		}
	}
	return nil
}

func (p *parser) checkMapping(n document.Node, want form, what string) *Problem {
	if n.Kind() != document.Mapping {
		if _, hasPath := want.fields["path"]; hasPath && n.Kind() == document.Scalar && !isInline(n) {
			return problemAt(p.placeOf(n), Invalid, "%s must be a mapping, such as \"path: %s\"", what, n.Text())
		}
		return problemAt(p.placeOf(n), Invalid, "%s must be a mapping", what)
	}

	p.doubtRepeatedFields(n)
	names := slices.Sorted(maps.Keys(want.fields))
	for _, f := range k8s.Fields(n) {
		written := f.Key.Target().Text()
		i := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, written) })
		switch {
		case f.Key.Target().Kind() != document.Scalar: // {{ name }} in a template
		case i < 0:
			return unknownField(p.placeOf(f.Key), written, names, what)
		case field(n, written) == f.Value: // Kustomize never sees the earlier values of a repeated field
			if problem := p.check(f.Value, want.fields[names[i]], names[i]); problem != nil {
				return problem
			}
		}
	}
	return nil
}

func unknownField(at Place, written string, known []string, what string) *Problem {
	if meant, isNear := diag.Nearest(written, known); isNear {
		return problemAt(at, Invalid, "%s has no field %q; did you mean %q?", what, written, meant)
	}
	return problemAt(at, Invalid, "%s has no field %q", what, written)
}

// doubtRepeatedFields reports the fields that a mapping has twice. Kustomize accepts that, but the loss of one is rarely meant.
func (p *parser) doubtRepeatedFields(mapping document.Node) {
	isSeen := map[string]bool{}
	for key := mapping.First(); key.IsValid(); key = key.Next().Next() {
		name := strings.ToLower(key.Text())
		if isSeen[name] && name != "<<" {
			p.report(key, Doubtful, "the field %q is repeated, and Kustomize uses only one of its values", key.Text())
		}
		isSeen[name] = true
	}
}
