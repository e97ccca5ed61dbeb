package impact

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
	"github.com/edsctl/edsctl/pkg/internal/read/placeholder"
)

// CompareAll is Compare for sides that may have renderings. Each is compared with the one of the same name, and the other
// inputs with each other.
func CompareAll(before, after Side, o Options) (*Report, error) {
	warnings := newMeshWarnings(before, after, o)
	report, err := compareParts(before, after, o)
	if err != nil {
		return nil, err
	}
	report.addWarnings(after, report.withoutShownErrors(warnings))
	report.restorer = placeholderRestorer(before, after)

	variants := after.Workspace.VariantNotes(after.Files)
	report.Notes = slices.Concat(report.Notes, variants, o.Checkout.omittedNotes())

	was, now := before.Workspace.Renderings(), after.Workspace.Renderings()
	for _, r := range report.all() {
		r.namePlaces(was, now)
	}
	return report, nil
}

func compareParts(before, after Side, o Options) (*Report, error) {
	names := after.Workspace.Renderings().Names()
	if before.Parts == nil || after.Parts == nil || !slices.Equal(before.Workspace.Renderings().Names(), names) {
		return Compare(before, after, o) // a rendering may be compared with any other input
	}
	o.meshes = compareMeshes(before, after)
	all, err := Compare(before.narrowed(before.Parts[""]), after.narrowed(after.Parts[""]), o)
	if err != nil {
		return nil, err
	}
	o.Submodules = nil
	o.Checkout = nil
	for _, name := range names {
		report, err := Compare(before.narrowed(before.Parts[name]), after.narrowed(after.Parts[name]), o)
		if err != nil {
			return nil, err
		}
		if failure := before.Workspace.Renderings().Named(name).Excused; failure != nil {
			report.Results = baseFailure(name, failure, report.Results)
		}
		all.Results = append(all.Results, report.Results...)
		all.Other = append(all.Other, report.Other...)
		all.Notes = append(all.Notes, report.Notes...)
		all.changed = append(all.changed, report.changed...)
		all.setAside = append(all.setAside, report.setAside...)
		all.readFiles += report.readFiles
	}
	return all, nil
}

func (s Side) narrowed(part *workspace.Inventory) Side {
	s.Inventory = part
	return s
}

// baseFailure returns the results for a rendering whose old side is not known. Of the comparison with nothing, only the
// rejections are true.
func baseFailure(name string, failure *rendering.Error, results []*Result) []*Result {
	u := uncompared{Field: reasonBaseUnrendered, Text: "the old version cannot be rendered: " + failure.Err.Error(), File: name}
	r := u.advisory(name, theSubject+" was not compared, because "+u.Text, "its new output is what you intend", "")
	return append(slices.DeleteFunc(results, func(r *Result) bool {
		rejected := slices.ContainsFunc(r.reasons, func(reason Reason) bool { return reason.Kind == reasonRejected })
		return !rejected && !r.isRejected()
	}), r)
}

// namePlaces adds the template and the object to the places in renderings.
func (r *Result) namePlaces(was, now rendering.Outputs) {
	place := func(file string, line int, inOld bool) string {
		if inOld {
			return was.Place(file, line)
		}
		return now.Place(file, line)
	}
	for i, change := range r.Changes {
		r.Changes[i].File = place(change.File, change.Line, change.InOld)
	}
	for i, reason := range r.reasons {
		r.reasons[i].File = place(reason.File, reason.Line, reason.InOld)
	}
}

// renderedTemplate handles an output that still has placeholders, which a container fills in when it starts. Only the objects
// with Envoy's configuration and the variables that they name are compared, so that a new image does not count.
func renderedTemplate(t *textPart) ([]*textPart, []*meshObject, error) {
	t.Kind = templateFile
	content, ok := readMesh(t.File, t.Data)
	if !ok {
		return []*textPart{t}, nil, nil
	}

	docs, _ := k8s.Parse(t.Data, document.Limits{}) // readMesh has parsed it
	var d envoyjson.Digester
	var digests []string
	variables := map[string]bool{}
	objects := k8s.Objects(docs...)
	for _, o := range objects {
		if source := sourceOf(o.Node); !isMeshObject(o) && workspace.MentionsEnvoy(source) {
			for _, key := range []string{"data", "stringData", "spec"} {
				digests = append(digests, d.Digest(k8s.Child(o.Node, key)))
			}
			t.Line = cmp.Or(t.Line, o.Span().Start.Line)
			for _, mark := range placeholder.FindInTemplate(source) {
				variables[mark.Name] = true
			}
		}
	}

	delete(variables, "")
	for _, o := range objects {
		for _, n := range definitions(o.Node, variables) {
			digests = append(digests, d.Digest(n))
		}
	}

	if len(digests) > 0 {
		t.Digest = strings.Join(digests, "") + content.quoted
	}
	return []*textPart{t}, content.objects, nil
}

// definitions returns the environment variables and the keys of ConfigMaps and Secrets that have one of some names.
func definitions(n document.Node, names map[string]bool) (found []document.Node) {
	if names[k8s.Text(n, "name")] {
		return []document.Node{n}
	}
	for _, f := range k8s.Fields(n) {
		if names[f.Key.Text()] {
			found = append(found, f.Value)
		}
		found = append(found, definitions(f.Value, names)...)
	}
	for _, item := range k8s.Items(n) {
		found = append(found, definitions(item, names)...)
	}
	return found
}
