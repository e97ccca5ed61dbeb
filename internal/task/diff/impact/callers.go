package impact

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// caller is a proxy in a mesh.
type caller struct {
	*istio.Pair
	mesh        *istio.Comparison
	environment string // of the mesh, or ""
}

// callerPairs returns a pair for the translation of each caller in a mesh, and two for what the objects of each mesh show by themselves.
func (d *division) callerPairs() (pairs []scopePair) {
	before, after := d.sides[0], d.sides[1]
	inventories := map[*istio.Sidecar]*workspace.Inventory{}
	for _, s := range slices.Concat(before.Sidecars, after.Sidecars) {
		inventories[s.Sidecar] = s.Inventory
	}

	add := func(c *caller, compare func() (*result.Report, error)) {
		pairs = append(pairs, scopePair{compare: compare, caller: c, isGenerated: true})
	}
	for i, mesh := range d.options.Meshes {
		add(nil, func() (*result.Report, error) { return refusalsOf(mesh) })
		if !mesh.HasBoth() {
			continue
		}

		for k, p := range mesh.Pairs {
			was := side.Side{Inventory: inventories[p.Old], Workspace: before.Workspace, Tree: before.Tree, Whole: true}
			now := side.Side{Inventory: inventories[p.New], Workspace: after.Workspace, Tree: after.Tree, Whole: true}
			if p.Old == nil || p.New == nil || p.Differs() || k == 0 { // the first also gives the results for what stays the same
				add(&caller{p, mesh, after.Mesh.Environments[i].Name}, func() (*result.Report, error) { return compareCaller(p, was, now, d.options) })
			}
		}
		add(nil, func() (*result.Report, error) { return unreflectedChanges(mesh), nil })
	}
	return pairs
}

// withoutCallers leaves out the translations that have pairs. The others are compared like files, because the other side may be a dump.
func (d *division) withoutCallers(before, after side.Side) (_, _ side.Side) {
	var paired []*istio.Sidecar
	for i, was := range before.Mesh.Environments {
		if was.Incomplete || d.options.Meshes[i].HasBoth() {
			paired = slices.Concat(paired, was.Sidecars(), after.Mesh.Environments[i].Sidecars())
		}
	}

	if len(paired) > 0 {
		before.Inventory = before.Without(paired)
		after.Inventory = after.Without(paired)
		before.Notes = slices.DeleteFunc(slices.Clone(before.Notes), func(n diag.Note) bool { return n.Code == istio.ReplicasNote })
	}
	return before, after
}

func unreflectedChanges(mesh *istio.Comparison) *result.Report {
	report := &result.Report{}
	for _, changed := range mesh.UnreflectedChanges() {
		r := result.Uncompared{Field: result.ReasonMeshObject, Text: changed.Text}.Review(changed.File, "", changed.File)
		moveTo(r, changed.Place)
		report.Results = append(report.Results, r)
	}
	return report
}

// compareMeshes compares the translations of each environment. The sides have the same environments, in the same order.
func compareMeshes(before, after side.Side) istio.Comparisons {
	files := map[*istio.Sidecar]*eds.File{}
	for _, s := range slices.Concat(before.Sidecars, after.Sidecars) {
		files[s.Sidecar] = s.Files[0].File
	}
	meshes := istio.Comparisons{}
	for i, was := range before.Mesh.Environments {
		old := was.Translation
		if was.Incomplete {
			old = nil
		}
		meshes = append(meshes, istio.Compare(old, after.Mesh.Environments[i].Translation, files))
	}
	for s, f := range files {
		s.RemoveIncidental(f)
	}
	return meshes
}

// compareCaller compares the two translations of one proxy, and moves the results to the objects that cause them.
func compareCaller(p *istio.Pair, was, now side.Side, o match.Options) (*result.Report, error) {
	found, err := compareTranslations(p, was, now, o)
	if err != nil {
		return nil, err
	}

	for _, r := range found.All() {
		names := resourceNames(r)
		if !r.Same() && !r.IsRejected() {
			r.Doubt = cmp.Or(r.Doubt, p.Check(names...))
		}
		if at, ok := p.Cause(names...); ok {
			moveTo(r, at)
		}
	}
	return &result.Report{Results: found.Results, Other: found.Other, Notes: found.Notes, ChangedFiles: found.ChangedFiles, SetAside: found.SetAside}, nil
}

// resourceNames returns the names of what a result is about, outermost first.
func resourceNames(r *result.Result) []string {
	names := strings.Split(r.Name, " > ")
	if !r.Same() && r.Changes[0].Field == "domains" {
		names = append(names, r.Changes[0].Old)
	}
	return names
}

func compareTranslations(p *istio.Pair, was, now side.Side, o match.Options) (*result.Report, error) {
	if p.Old == nil || p.New == nil {
		return gatewayResults(p), nil
	}

	o.Submodules = nil
	o.Checkout = nil
	o.OnlyRelatedNotes = false
	o.Caller = p
	was.OutsideClusters, now.OutsideClusters = p.Untraced()
	for _, name := range now.OutsideClusters {
		if text := p.New.ExplainUntraced(name, false); text != "" && !slices.Contains(was.OutsideClusters, name) {
			o.Untraced = append(o.Untraced, match.Untraced{Cluster: name, Text: text})
		}
	}

	found, err := compareSides(was, now, o)
	if err != nil {
		return nil, err
	}

	found.Results = append(found.Results, match.LostServices(p)...)
	for _, u := range o.Untraced {
		found.Notes.Add(diag.Note{Code: "cluster-missing", Text: u.Text})
	}
	return found, nil
}

// refusalsOf reports the objects that cannot be applied and the routes that are no longer accepted. An object or file that was
// invalid before is only noted, as are the other conditions that explain a result. A changed file that is invalid is an error.
func refusalsOf(mesh *istio.Comparison) (*result.Report, error) {
	report := &result.Report{}
	fresh, known := mesh.Refusals()
	for _, p := range fresh {
		if p.Object == "" {
			return nil, istio.InvalidError([]istio.Problem{p})
		}
		report.Results = append(report.Results, refusal(p, p.File, result.ReasonRejected, p.Message))
	}
	for _, p := range mesh.RelevantConditions() {
		if !mesh.Detaches(p) {
			known = append(known, p)
			continue
		}
		message := p.Object + " is no longer accepted, so its requests lose their route: " + p.Message
		report.Results = append(report.Results, refusal(p, p.Object, result.ReasonFailures, message))
	}
	for _, p := range known {
		report.Notes.Add(diag.Note{Code: p.Rule, File: p.File, At: p.Span.Start, Text: p.Message})
	}
	return report, nil
}

func refusal(p istio.Problem, name, kind, message string) *result.Result {
	r := result.New(name, "", p.File, diff.Change{
		Kind: result.KindFile, Field: result.ReasonRejected, Effect: diff.Computed,
		Text: p.Message, File: p.File, Line: p.Span.Start.Line,
	})
	r.Fail(kind, r.Changes[0], "%s", message)
	return r
}

// gatewayResults reports a gateway that only one side has. A sidecar that only one side has belongs to a new or removed workload.
func gatewayResults(p *istio.Pair) *result.Report {
	s := cmp.Or(p.New, p.Old)
	if !s.IsGateway() {
		return &result.Report{}
	}
	name := s.Callers[0].String()
	if p.Old == nil {
		added := diff.Change{Kind: result.KindListenerAdded, Text: "gateway added", Effect: diff.Computed}
		return &result.Report{Results: []*result.Result{result.New(name, "", s.Name, added)}}
	}
	r := result.New(name, s.Name, "", diff.Change{Kind: result.KindListenerRemoved, Text: "gateway removed", Effect: diff.Computed})
	r.Fail(result.ReasonRemoved, r.Changes[0], "%s is removed", name)
	return &result.Report{Results: []*result.Result{r}}
}

// callerNames names some callers, which may be nil, unless the run has only one.
func callerNames(callers []*caller) (names []string) {
	callers = slices.DeleteFunc(callers, func(c *caller) bool { return c == nil || len(c.mesh.Pairs) == 1 && c.environment == "" })
	for _, same := range grouping.By(callers, func(c *caller) *istio.Comparison { return c.mesh }) {
		for _, name := range same[0].mesh.CallersOf(grouping.Map(same, func(c *caller) *istio.Pair { return c.Pair })) {
			if same[0].environment != "" {
				name += " (" + same[0].environment + ")"
			}
			names = append(names, name)
		}
	}
	return names
}

func moveTo(r *result.Result, at istio.Place) {
	for i := range r.Changes {
		change := &r.Changes[i]
		change.File = at.File
		change.Line = at.Line
		change.InOld = at.InOld
	}
	for i := range r.Reasons {
		reason := &r.Reasons[i]
		reason.File = at.File
		reason.Line = at.Line
		reason.InOld = at.InOld
	}
}
