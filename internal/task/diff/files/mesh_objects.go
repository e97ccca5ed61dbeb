package files

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// meshObject is an object of Istio, Gateway API or Envoy Gateway on one side.
type meshObject struct {
	k8s.Object
	file string
	// nested is set if it is part of another document, such as Helm values. No translation sees it there.
	nested bool
}

// meshChange is an object that was added, removed or changed.
type meshChange struct {
	pairing.Pair[meshObject]
	fields []k8s.Difference // if both sides have it
}

// compareMeshObjects reports each object whose change was not evaluated.
func (c *Comparer) compareMeshObjects(before, after []*meshObject) {
	for _, change := range meshChanges(before, after) {
		r := change.result()
		if c.Meshes.Translated() && !change.isNested() {
			why := c.Meshes.Unseen(change.Old.definition(), change.New.definition(), change.isHarmless())
			if why == "" {
				continue
			}
			r.Changes[0].Text += "; " + why
			r.Changes[0].Summary = result.ExtendSummary(r.Changes[0].Summary, "; "+why)
		}
		c.addUnevaluated(r)
	}
}

// addUnevaluated adds the review of a text or an object. Among the remaining files, the mesh objects in a chart's templates are
// one edit, which needs no review of its own if the chart has a reason to be rendered.
func (c *Comparer) addUnevaluated(r *result.Result) {
	dir, _, isTemplate := strings.Cut("./"+r.Name, "/templates/")
	if isTemplate && r.ChangesMeshObjects() && !rendering.IsName(r.Name) && !c.FilesArePositions {
		chart := path.Clean(dir)
		if c.unrendered[chart] {
			return
		}
		r.Edit, r.WholeEdit = result.NewEdit(result.EditChart, nil, chart), true
	}
	c.Add(r)
}

func (m meshChange) isNested() bool {
	wasNested := m.Old != nil && m.Old.nested
	isNested := m.New != nil && m.New.nested
	return wasNested || isNested
}

// definition returns an object, which may be nil, as the translation knows it.
func (o *meshObject) definition() istio.Definition {
	if o == nil {
		return istio.Definition{}
	}
	return istio.Definition{Object: o.Object, File: o.file}
}

func meshChanges(before, after []*meshObject) (changes []meshChange) {
	keyOf := func(o *meshObject) pairing.Key {
		return pairing.Key{Name: path.Join(o.Group, o.Kind, o.Name), Owner: o.Namespace, File: o.file}
	}
	for _, p := range pairing.Match(before, after, keyOf) {
		switch {
		case p.Old == nil || p.New == nil:
			changes = append(changes, meshChange{Pair: p})
		case p.Old.Kind != p.New.Kind: // Match pairs any two single items
			changes = append(changes, meshChange{Pair: pairing.Pair[meshObject]{New: p.New}})
			changes = append(changes, meshChange{Pair: pairing.Pair[meshObject]{Old: p.Old}})
		default:
			fields := slices.DeleteFunc(k8s.Compare(p.Old.Node, p.New.Node), p.New.isBookkeeping)
			if len(fields) > 0 {
				changes = append(changes, meshChange{p, fields})
			}
		}
	}
	return changes
}

// isBookkeeping reports whether a difference is in what clusters and deployment tools record about an object.
func (o *meshObject) isBookkeeping(d k8s.Difference) bool {
	name := func(i int) string {
		if i < 0 || i >= len(d.Path) {
			return ""
		}
		return d.Path[i].Name
	}
	switch {
	case o.Group == "serving.knative.dev" && name(len(d.Path)-1) == "image": // a release, as for a Deployment
		return true
	case name(0) != "metadata":
		return name(0) == "status"
	case name(1) == "labels" && o.Kind == "WorkloadEntry": // subsets select by them
		return false
	case name(1) == "labels":
		return slices.Contains([]string{"helm.sh/chart", "chart", "heritage", "app.kubernetes.io/managed-by", "app.kubernetes.io/version"}, name(2))
	case name(1) == "annotations":
		return slices.Contains([]string{"kubectl.kubernetes.io", "argocd.argoproj.io", "checksum"}, path.Dir(name(2)))
	}
	return slices.Contains([]string{"resourceVersion", "uid", "generation", "managedFields"}, name(1))
}

// isHarmless reports whether an object differs only in fields that istiod does not act on: its API version, and labels that are
// not Istio's own. The labels of entries are selected, and those of a Gateway API Gateway go to its Pods.
func (m meshChange) isHarmless() bool {
	if m.Old == nil || m.New == nil {
		return false
	}

	usesLabels := strings.HasSuffix(m.New.Kind, "Entry") || m.New.Is("gateway.networking.k8s.io", "Gateway")
	for _, d := range m.fields {
		isLabel := len(d.Path) >= 2 && d.Path[0].Name == "metadata" && d.Path[1].Name == "labels"
		isIgnoredLabel := isLabel && !usesLabels && !strings.Contains(d.Path.String(), "istio")
		if d.Path[0].Name != "apiVersion" && !isIgnoredLabel {
			return false
		}
	}
	return true
}

func (m meshChange) result() *result.Result {
	either := cmp.Or(m.New, m.Old)
	name := either.file // approvals that users have stored name it
	if rendering.IsName(name) {
		name += "/" + either.Kind + "/" + either.Ref()
	}
	r := result.New(name, cmp.Or(m.Old, &meshObject{}).file, cmp.Or(m.New, &meshObject{}).file)

	add := func(o *meshObject, at document.Node, text string) {
		u := result.Uncompared{
			Field: result.ReasonMeshObject, Text: either.String() + text, File: o.file,
			Line: at.Span().Start.Line, InOld: o == m.Old,
		}
		r.Changes = append(r.Changes, u.AsChange())
	}

	switch {
	case m.Old == nil:
		add(m.New, m.New.Node, " was added")
		if spec := k8s.Child(m.New.Node, "spec"); spec.IsValid() {
			r.Changes[0].Summary = r.Changes[0].Text + ": " + flowText(spec, redact.InText(spec.Document().Source()))
		}
	case m.New == nil:
		add(m.Old, m.Old.Node, " was removed")
	default:
		secrets := redact.InText(m.Old.Node.Document().Source(), m.New.Node.Document().Source())
		for _, d := range m.fields {
			if d.New.IsValid() {
				add(m.New, d.New, ": "+describeField(d, secrets))
			} else {
				add(m.Old, d.Old, ": "+describeField(d, secrets))
			}
			r.Changes[len(r.Changes)-1].Summary = either.String() + ": " + summarizeField(d, secrets)
		}
	}
	return r
}

// summarizeField is like describeField, but keeps all that changed.
func summarizeField(d k8s.Difference, secrets redact.Secrets) string {
	before, after := protodiff.AroundChange(flowText(d.Old, secrets), flowText(d.New, secrets))
	last := d.Path[len(d.Path)-1].Name
	switch {
	case !d.Old.IsValid() && last == "":
		return fmt.Sprintf("%s added: %s", d.Path, after)
	case !d.New.IsValid() && last == "":
		return fmt.Sprintf("%s removed: %s", d.Path, before)
	case before != after:
		return fmt.Sprintf("%s: %s -> %s", d.Path, before, after)
	case luaField().MatchString(d.Path.String()):
		return summarizeScript(d.Path.String()+" changed", d.Old.Text(), d.New.Text())
	}
	return d.Path.String() + " changed"
}

var luaField = lazy.Regexp(`(?i)(inline_?code|source_?code\.inline_?string)$`)

func describeField(d k8s.Difference, secrets redact.Secrets) string {
	const limit = 100
	show := func(n document.Node) string {
		text := []rune(flowText(n, secrets))
		if len(text) > limit {
			return string(text[:limit]) + "..."
		}
		return string(text)
	}
	before, after := show(d.Old), show(d.New)
	if before == after {
		return d.Path.String() + " changed"
	}
	return fmt.Sprintf("%s: %s -> %s", d.Path, before, after)
}

// flowText writes a value on one line, without its secrets and scripts.
func flowText(n document.Node, secrets redact.Secrets) string {
	switch {
	case !n.IsValid():
		return "(unset)"
	case n.Kind() == document.Mapping:
		parts := grouping.Map(k8s.Fields(n), func(f k8s.Field) string { return f.Key.Text() + ": " + flowText(f.Value, secrets) })
		return "{" + strings.Join(parts, ", ") + "}"
	case n.Kind() == document.Sequence:
		parts := grouping.Map(k8s.Items(n), func(item document.Node) string { return flowText(item, secrets) })
		return "[" + strings.Join(parts, ", ") + "]"
	case strings.Contains(n.Text(), "\n"):
		return "(text)"
	}
	return cmp.Or(redact.Generated(secrets.Hide(n.Text())), `""`)
}
