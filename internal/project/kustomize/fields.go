package kustomize

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// This file checks the fields of a kustomization. Kustomize's own types would link its OpenAPI schemas into every start of edsctl.

// form is what Kustomize expects of a value. The zero form accepts any value.
type form struct {
	fields map[string]form
	item   *form // set for a list
	value  *form // set for a mapping with any keys
	scalar scalarType
}

// scalarType is named as in a message.
type scalarType string

const (
	textType    scalarType = "a string"
	numberType  scalarType = "a number"
	booleanType scalarType = "a boolean"
)

func listOf(item form) form { return form{item: &item} }

// mappingOf returns the form of a mapping with some fields that are strings.
func mappingOf(names string) form {
	return form{fields: map[string]form{}}.with(names, form{scalar: textType})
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
	anything, text, number, boolean := form{}, form{scalar: textType}, form{scalar: numberType}, form{scalar: booleanType}
	texts, pairs := listOf(text), form{value: &text}
	selector := mappingOf(id + "labelSelector annotationSelector")

	options := mappingOf("").with("labels annotations", pairs).with("disableNameSuffixHash immutable", boolean)
	generator := mappingOf("name namespace behavior env").with("literals files envs", texts).with("options", options)
	patch := mappingOf("path patch").with("target", selector).with("options", mappingOf("").with("allowNameChange allowKindChange", boolean))
	label := mappingOf("").with("pairs", pairs).with("includeSelectors includeTemplates includeVolumeClaimTemplates", boolean).with("fields", anything)

	fieldOptions := mappingOf("delimiter encoding").with("index", number).with("create", boolean)
	source := mappingOf(id+"fieldPath").with("options", fieldOptions)
	target := mappingOf("").with("fieldPaths", texts).with("select", selector).with("reject", listOf(selector)).with("options", fieldOptions)
	replacement := mappingOf("path sourceValue").with("source", source).with("targets", listOf(target))

	// The settings of charts change with most releases, and are not evaluated.
	return mappingOf("apiVersion kind namespace namePrefix nameSuffix").
		with("commonLabels commonAnnotations", pairs).
		with("openapi sortOptions helmGlobals", anything).
		with("resources bases components crds configurations generators transformers validators buildMetadata patchesStrategicMerge", texts).
		with("helmCharts helmChartInflationGenerator", listOf(anything)).
		with("metadata", mappingOf("name namespace").with("labels annotations", pairs)).
		with("generatorOptions", options).
		with("configMapGenerator", listOf(generator)).
		with("secretGenerator", listOf(generator.with("type", text))).
		with("patches patchesJson6902", listOf(patch)).
		with("labels", listOf(label)).
		with("images imageTags", listOf(mappingOf("name newName newTag tagSuffix digest"))).
		with("replicas", listOf(mappingOf("name").with("count", number))).
		with("replacements", listOf(replacement)).
		with("vars", listOf(mappingOf("name").with("objref fieldref", anything)))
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
	case isPlaceholder(n):
	case want.value != nil:
		return p.checkPairs(n, *want.value, what)
	case want.scalar != "":
		return p.checkScalar(n, want.scalar, what)
	}
	return nil
}

// isPlaceholder reports whether a value is one such as ${NAME} in a template, and so may get any type.
func isPlaceholder(n document.Node) bool {
	return n.Kind() == document.Scalar && n.Style() == document.Plain && strings.ContainsAny(n.Text(), placeholderSigns)
}

// placeholderSigns has a character of each common kind of placeholder.
const placeholderSigns = "${<%"

func (p *parser) checkScalar(n document.Node, want scalarType, what string) *Problem {
	if n.Kind() != document.Scalar {
		return problemAt(p.placeOf(n), Invalid, "%s must be %s", what, want)
	}

	switch got := typeOf(n); {
	case got == want:
		return nil
	case n.Tag() != "" && n.Tag() != "!!str": // the tag decides, and not the text
		return nil
	case want == textType:
		return problemAt(p.placeOf(n), Invalid, "%s must be a string, but %s is %s unless it is quoted", what, n.Text(), got)
	case got == textType && n.Style() == document.Plain: // a script may replace the word
		p.report(n, Doubtful, "%s must be %s when Kustomize runs", what, want)
		return nil
	default:
		return problemAt(p.placeOf(n), Invalid, "%s must be %s, not %s", what, want, got)
	}
}

func typeOf(scalar document.Node) scalarType {
	switch k8s.Value(scalar).(type) {
	case string:
		return textType
	case bool:
		return booleanType
	}
	return numberType
}

func (p *parser) checkPairs(n document.Node, value form, what string) *Problem {
	if n.Kind() != document.Mapping {
		return problemAt(p.placeOf(n), Invalid, "%s must be a mapping", what)
	}

	for _, f := range k8s.Fields(n) {
		key := f.Key.Text()
		if problem := p.check(k8s.Child(n, key), value, fmt.Sprintf("%q in %s", key, what)); problem != nil {
			return problem
		}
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
			return problemAt(p.placeOf(f.Key), Invalid, "%s has no field %q%s", what, written, suggestion(written, names))
		case field(n, written) == f.Value: // Kustomize never sees the earlier values of a repeated field
			if problem := p.check(f.Value, want.fields[names[i]], names[i]); problem != nil {
				return problem
			}
		}
	}
	return nil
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
