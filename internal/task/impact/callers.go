package impact

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/engine/diff"
	"github.com/edsctl/edsctl/internal/load/istio"
	"github.com/edsctl/edsctl/internal/load/rendering"
	"github.com/edsctl/edsctl/internal/load/workspace"
	"github.com/edsctl/edsctl/internal/task/impact/match"
	"github.com/edsctl/edsctl/internal/task/impact/result"
	"github.com/edsctl/edsctl/internal/task/impact/side"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// comparePart compares one rendering, or the other inputs. The translation of each caller in a mesh is compared on its own, and a
// result that several callers have is reported once.
func comparePart(before, after side.Side, o match.Options) (*result.Report, error) {
	if o.Meshes == nil {
		o.Meshes = compareMeshes(before, after)
	}

	inventories := map[*istio.Sidecar]*workspace.Inventory{}
	for _, s := range slices.Concat(before.Sidecars, after.Sidecars) {
		inventories[s.Sidecar] = s.Inventory
	}

	var paired []*istio.Sidecar // the others are compared like files, because the other side may be a dump
	for i, was := range before.Mesh.Environments {
		if was.Incomplete || o.Meshes[i].HasBoth() {
			paired = slices.Concat(paired, was.Sidecars(), after.Mesh.Environments[i].Sidecars())
		}
	}
	if len(paired) > 0 {
		before.Inventory = before.Without(paired)
		after.Inventory = after.Without(paired)
		before.Notes = slices.DeleteFunc(slices.Clone(before.Notes), func(n diag.Note) bool { return n.Code == istio.ReplicasNote })
	}

	report, err := compareSides(before, after, o)
	if err != nil {
		return nil, err
	}

	merged := &callerResults{report: report, byContent: map[string]*result.Result{}}
	for i, e := range after.Mesh.Environments {
		mesh := o.Meshes[i]
		if err := merged.addRefusals(mesh); err != nil {
			return nil, err
		}
		if !mesh.HasBoth() {
			continue
		}

		merged.pairs = map[*result.Result][]*istio.Pair{}
		for k, p := range mesh.Pairs {
			found := &result.Report{}
			switch {
			case p.Old == nil || p.New == nil:
				found = gatewayResults(p)
			case p.Differs() || k == 0: // the first also gives the results for what stays the same
				was := side.Side{Inventory: inventories[p.Old], Workspace: before.Workspace, Tree: before.Tree, Whole: true}
				now := side.Side{Inventory: inventories[p.New], Workspace: after.Workspace, Tree: after.Tree, Whole: true}
				if found, err = compareCaller(p, was, now, o); err != nil {
					return nil, err
				}
			}
			merged.add(p, found)
		}
		merged.nameCallers(mesh, e.Name)

		for _, changed := range mesh.UnreflectedChanges() {
			r := result.Uncompared{Field: result.ReasonMeshObject, Text: changed.Text}.Review(changed.File, "", changed.File)
			moveTo(r, changed.Place)
			merged.addOnce(r)
		}
	}

	foldCharts(report)
	return report, nil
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

// compareCaller compares the two translations of one proxy.
func compareCaller(p *istio.Pair, was, now side.Side, o match.Options) (*result.Report, error) {
	o.Submodules = nil
	o.Checkout = nil
	o.OnlyRelatedNotes = false
	o.Generated = true
	was.OutsideClusters, now.OutsideClusters = p.Untraced()
	found, err := compareSides(was, now, o)
	if err != nil {
		return nil, err
	}
	found.Results = withoutRoutine(p, found.Results, was.OutsideClusters)
	reviewMovedListeners(found, p)
	foldRemovals(found, p)
	explainLostEndpoints(found, p)
	for _, name := range now.OutsideClusters {
		if text := p.New.ExplainUntraced(name, false); text != "" && !slices.Contains(was.OutsideClusters, name) {
			noteUntraced(found, name, text)
		}
	}
	return found, nil
}

// addRefusals adds the objects that cannot be applied and the routes that are no longer accepted. An object or file that was
// invalid before is only noted, as are the other conditions that explain a result. A changed file that is invalid is an error.
func (m *callerResults) addRefusals(mesh *istio.Comparison) error {
	fresh, known := mesh.Refusals()
	for _, p := range fresh {
		if p.Object == "" {
			return istio.InvalidError([]istio.Problem{p})
		}
		m.addOnce(refusal(p, p.File, result.ReasonRejected, p.Message))
	}
	for _, p := range mesh.RelevantConditions() {
		if !mesh.Detaches(p) {
			known = append(known, p)
			continue
		}
		message := p.Object + " is no longer accepted, so its requests lose their route: " + p.Message
		m.addOnce(refusal(p, p.Object, result.ReasonFailures, message))
	}
	for _, p := range known {
		m.report.Notes.Add(diag.Note{Code: p.Rule, File: p.File, At: p.Span.Start, Text: p.Message})
	}
	return nil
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

// callerResults adds the results of callers to a report.
type callerResults struct {
	report    *result.Report
	byContent map[string]*result.Result
	pairs     map[*result.Result][]*istio.Pair // of the current environment that have a result with changes
}

// addOnce adds a result about an object, unless another environment has it.
func (m *callerResults) addOnce(r *result.Result) {
	if key := contentOf(r); m.byContent[key] == nil {
		m.byContent[key] = r
		m.report.Results = append(m.report.Results, r)
	}
}

// nameCallers adds the callers of an environment to their results, unless the run has only one caller.
func (m *callerResults) nameCallers(mesh *istio.Comparison, environment string) {
	if len(mesh.Pairs) == 1 && environment == "" {
		return
	}
	for r, pairs := range m.pairs {
		for _, name := range mesh.CallersOf(pairs) {
			if environment != "" {
				name += " (" + environment + ")"
			}
			r.Callers = append(r.Callers, name)
		}
	}
}

func (m *callerResults) add(p *istio.Pair, found *result.Report) {
	m.report.Results = append(m.report.Results, m.distinct(p, found.Results)...)
	m.report.Other = append(m.report.Other, m.distinct(p, found.Other)...)
	m.report.ChangedFiles = append(m.report.ChangedFiles, found.ChangedFiles...)
	m.report.SetAside = append(m.report.SetAside, found.SetAside...)
	for _, note := range found.Notes {
		m.report.Notes.Add(note)
	}
}

// distinct moves results to the objects that cause them, and returns those that no earlier caller has.
func (m *callerResults) distinct(p *istio.Pair, results []*result.Result) (fresh []*result.Result) {
	for _, r := range results {
		names := resourceNames(r)
		if !r.Same() && !r.IsRejected() {
			r.Doubt = cmp.Or(r.Doubt, p.Check(names...))
		}
		if at, ok := p.Cause(names...); ok {
			moveTo(r, at)
		}
		key := contentOf(r)
		if m.byContent[key] == nil {
			m.byContent[key] = r
			fresh = append(fresh, r)
		}
		if first := m.byContent[key]; !r.Same() {
			m.pairs[first] = append(m.pairs[first], p)
		}
	}
	return fresh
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

// contentOf is equal for two results that differ only in their callers.
func contentOf(r *result.Result) string {
	changes := slices.Clone(r.Changes)
	for i := range changes { // the index of a resource depends on what else the caller sees
		changes[i].OldPath = ""
		changes[i].NewPath = ""
	}
	text, err := json.Marshal([]any{r.Name, changes, r.Traffic, r.Reasons, r.Doubt})
	if err != nil {
		return r.Name + r.OldFile + r.NewFile
	}
	return strings.NewReplacer(cmp.Or(r.OldFile, r.NewFile), "", cmp.Or(r.NewFile, r.OldFile), "").Replace(string(text))
}

// foldCharts gives the unevaluated templates of a chart one reason. If the chart has a reason to be rendered, that is enough.
func foldCharts(report *result.Report) {
	unrendered := map[string]bool{}
	for _, r := range report.Results {
		if !r.Same() && r.Changes[0].Field == result.ReasonUnrendered {
			unrendered[r.Name] = true
		}
	}

	kept := report.Results[:0]
	for _, r := range report.Results {
		before, _, isTemplate := strings.Cut("./"+r.Name, "/templates/")
		if isTemplate && r.ChangesMeshObjects() && !rendering.IsName(r.Name) {
			chart := path.Clean(before)
			r.Edit = result.NewEdit(result.EditChart, nil, chart)
			r.WholeEdit = true
			if unrendered[chart] {
				continue
			}
		}
		kept = append(kept, r)
	}
	report.Results = kept
}
