package istio

import (
	"bytes"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file finds the objects that a cluster may have in another form than the translation. A result that rests on one is a guess.

// doubt says why a result is a guess, and what would make it a fact.
type doubt struct{ cause, advice string }

func (d *doubt) String() string { return d.cause + "; " + d.advice }

// hint returns the advice about a missing host, after a suggestion that may be empty.
func (d *doubt) hint(suggestion string) string {
	text := d.advice
	if d.cause != notInInput {
		text = d.String()
	}
	if suggestion == "" {
		return text
	}
	return suggestion + " Otherwise, " + text
}

const notInInput = "its Service is not in the input"

// restingOn makes a problem informational if there is a doubt.
func (p Problem) restingOn(d *doubt) Problem {
	if d != nil && p.Severity > diag.Info {
		p.Severity = diag.Info
		p.Message += "; this is not certain, because " + d.cause
		p.Hint = d.advice
	}
	return p
}

const nameFileLast = "pass the file that you mean as the last argument"

func (o *Object) variablesDoubt() *doubt {
	return &doubt{o.withPlace() + " has unsubstituted variables", "use --render with a command that substitutes them"}
}

// needsVariables reports whether an object was probably refused only because its variables have no values yet.
func (o *Object) needsVariables(reason string) bool {
	found := k8s.HasVariable(reason) || k8s.HasVariable(o.Ref())
	k8s.Walk(o.spec(), func(f k8s.Field) { // the error for a number or an enum does not always quote the value
		text := f.Value.Text()
		isShellVariable := strings.HasPrefix(text, "${") && strings.HasSuffix(text, "}")
		if isShellVariable || strings.HasPrefix(text, "{{") {
			found = true
		}
	})
	return found && !o.manifest.Live
}

// kustomizeDoubt returns the doubt about a patch, or about an object whose edited text matches a pattern.
func (o *Object) kustomizeDoubt(fields *regexp.Regexp) *doubt {
	treatment := o.manifest.Treatment
	if treatment.Patch {
		return &doubt{o.withPlace() + " is a Kustomize patch", "use --render '" + treatment.Command + "'"}
	}
	for _, edit := range treatment.Edits {
		if edit.Selects(o.ID) && fields.MatchString(edit.Text) {
			return &doubt{"Kustomize changes " + o.withPlace(), "use --render '" + edit.Command + "'"}
		}
	}
	return nil
}

// The words by which the text of a Kustomize edit refers to the fields that decide where requests go.
var (
	specFields    = lazy.Regexp(`spec|\$patch`)
	hostFields    = lazy.Regexp(`host`)
	podFields     = lazy.Regexp(`labels|selector|ports|\$patch`)
	stoppedFields = lazy.Regexp(podFields().String() + `|replicas`)
)

// unrenderedDoubt returns the doubt about a valid object that Kustomize or a substitution changes before it is applied.
func (o *Object) unrenderedDoubt() *doubt {
	fields := podFields()
	switch {
	case o.manifest.Live:
		return nil
	case o.Kind != "EnvoyFilter" && k8s.HasVariable(o.selections()): // filters have scripts and format strings
		return o.variablesDoubt()
	case o.isRule():
		fields = specFields()
	case o.IsStopped():
		fields = stoppedFields()
	}
	return o.kustomizeDoubt(fields)
}

// isGenerator reports whether a controller derives routes from an object.
func (o *Object) isGenerator() bool {
	return o.Is("flagger.app", "Canary") || o.Is("serving.knative.dev", "Service", "Route", "DomainMapping") || IsIngress(o.Object)
}

// IsIngress reports whether an object is an Ingress of Istio's class.
func IsIngress(o k8s.Object) bool {
	class := k8s.Text(o.Node, "spec", "ingressClassName") + k8s.Text(o.Node, "metadata", "annotations", "kubernetes.io/ingress.class")
	return o.Kind == "Ingress" && strings.HasPrefix(class, "istio")
}

func (o *Object) generatorDoubt() *doubt {
	advice := "add the generated objects, for example with 'k8s://?objects'"
	if o.Kind == "Ingress" {
		advice = "pass the gateway's config dump"
	}
	return &doubt{"a controller generates routes from " + o.withPlace(), advice}
}

// doubtRedefinitions marks the definitions of an object if they differ and only the order of a directory chooses among them.
func doubtRedefinitions(definitions []*Object) {
	used := definitions[len(definitions)-1]
	isRival := func(o *Object) bool {
		return o.manifest != used.manifest && !o.manifest.Live && o.selections() != used.selections()
	}
	if len(definitions) == 1 || used.manifest.Chosen || !slices.ContainsFunc(definitions, isRival) {
		return
	}
	var files []string
	for _, o := range definitions {
		files = append(files, o.manifest.File)
	}
	d := &doubt{
		fmt.Sprintf("%s is defined more than once, in %s", used, phrase.List(slices.Compact(files), phrase.Few)),
		nameFileLast,
	}
	for _, o := range definitions {
		o.doubt = d
	}
}

// doubtOf returns the first doubt about some objects, any of which may be nil.
func doubtOf(objects ...*Object) *doubt {
	for _, o := range objects {
		if o != nil && o.doubt != nil {
			return o.doubt
		}
	}
	return nil
}

// doubtOfNamespaces returns a doubt if the namespace of either object is a guess.
func doubtOfNamespaces(a, b *Object) *doubt {
	if !a.guessed {
		a = b
	}
	if !a.guessed {
		return nil
	}
	cause := fmt.Sprintf("%s %s names no namespace, and is only assumed to be in %s", a.Kind, a.Name, a.Namespace)
	return &doubt{cause, "set its namespace or add --workload NAMESPACE"}
}

func (m *Manifest) renderAdvice() string {
	chart, _, inChart := strings.Cut("./"+m.File, "/templates/")
	if !inChart {
		return "use --render with the command that renders it"
	}
	return "use --render 'helm template " + path.Clean(chart) + "'"
}

// unreadDoubt returns the doubt about the first template or invalid file that has one of some kinds and mentions a word.
func (c *cluster) unreadDoubt(word string, kinds ...string) *doubt {
	for _, m := range c.unread {
		if !m.MayHide(kinds...) {
			continue
		}
		mentionsWord := strings.Contains(m.File, word) || bytes.Contains(m.unread, []byte(word))
		if !mentionsWord {
			continue
		}

		if m.Template {
			return &doubt{"the template " + m.File + " is not rendered", m.renderAdvice()}
		}
		return &doubt{m.File + " cannot be read", "correct its syntax"}
	}
	return nil
}

// noteLeftOut names the objects that are left out because of a doubt, except for patches, which have a note of their own.
func (c *cluster) noteLeftOut() {
	causes := map[string][]string{} // by their advice
	for _, o := range c.definitions {
		if o.leftOut && !o.manifest.Treatment.Patch {
			causes[o.doubt.advice] = append(causes[o.doubt.advice], o.doubt.cause)
		}
	}
	for _, advice := range slices.Sorted(maps.Keys(causes)) {
		c.note("not translated: %s; %s", phrase.List(causes[advice], phrase.Few), advice)
	}
}
