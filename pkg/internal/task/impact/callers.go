package impact

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// Compare finds every difference in meaning between two sides, and sorts the changes by their effect. The translation of each
// caller in a mesh is compared on its own, and a result that several callers have is reported once.
func Compare(before, after Side, o Options) (*Report, error) {
	inventories := map[*istio.Sidecar]*workspace.Inventory{}
	files := map[*istio.Sidecar]*eds.File{}
	for _, s := range slices.Concat(before.Sidecars, after.Sidecars) {
		inventories[s.Sidecar] = s.Inventory
		files[s.Sidecar] = s.Files[0].File
	}
	mesh := istio.Compare(before.Mesh.Translation, after.Mesh.Translation, files)
	for s, f := range files {
		s.RemoveIncidental(f)
	}
	if before.Mesh.Translation == nil || after.Mesh.Translation == nil { // the other side may be a dump
		return compareObjects(before, after, o, mesh)
	}
	before.Inventory = before.WithoutSidecars()
	after.Inventory = after.WithoutSidecars()
	before.Notes = slices.DeleteFunc(slices.Clone(before.Notes), func(n diag.Note) bool { return n.Code == istio.ReplicasNote })
	report, err := compareObjects(before, after, o, mesh)
	if err != nil {
		return nil, err
	}
	merged := &callerResults{report: report, byContent: map[string]*Result{}, pairs: map[*Result][]*istio.Pair{}}
	own := Options{
		Name: o.Name, AssignmentsOnly: o.AssignmentsOnly, Profile: o.Profile, Simulation: o.Simulation, Routing: o.Routing,
		Progress: o.Progress, Shared: o.Shared,
	}
	for i, p := range mesh.Pairs {
		switch {
		case p.Old == nil || p.New == nil:
			merged.add(p, gatewayResults(p))
		case p.Differs() || i == 0: // the first also gives the results for what stays the same
			outside := mesh.OutsideClusters(p)
			was := Side{Inventory: inventories[p.Old], Workspace: before.Workspace, Tree: before.Tree, Whole: true, outside: outside}
			now := Side{Inventory: inventories[p.New], Workspace: after.Workspace, Tree: after.Tree, Whole: true, outside: outside}
			found, err := compareSides(was, now, own, mesh)
			if err != nil {
				return nil, err
			}
			found.dropSideEffects()
			found.Results = withoutRoutine(p, found.Results, outside)
			found.reviewMovedListeners(p)
			found.noteOutside(p, outside)
			merged.add(p, found)
		}
	}
	if len(mesh.Pairs) > 1 {
		for r, pairs := range merged.pairs {
			r.Callers = mesh.CallersOf(pairs)
		}
	}
	for _, changed := range mesh.UnreflectedChanges() {
		change := diff.Change{Kind: kindFile, Field: meshFile, Effect: diff.NotComputed, Text: changed.Text, File: changed.File, Line: changed.Line}
		report.Results = append(report.Results, newResult(changed.File, "", changed.File, change))
	}
	return report, nil
}

// compareObjects is compareSides with the objects that cannot be applied and the routes that are no longer accepted. An object
// that was invalid before is only noted, as are the other conditions that explain a result.
func compareObjects(before, after Side, o Options, mesh *istio.Comparison) (*Report, error) {
	report, err := compareSides(before, after, o, mesh)
	if err != nil {
		return nil, err
	}
	fresh, known := mesh.Refusals()
	for _, p := range fresh {
		change := refusal(p)
		r := newResult(p.File, "", p.File, change)
		r.fail(reasonRejected, change, "%s", p.Message)
		report.Results = append(report.Results, r)
	}
	for _, p := range mesh.RelevantConditions() {
		if !mesh.Detaches(p) {
			known = append(known, p)
			continue
		}
		change := refusal(p)
		r := newResult(p.Object, "", p.File, change)
		r.fail(reasonFailures, change, "%s is no longer accepted, so its requests lose their route: %s", p.Object, p.Message)
		report.Results = append(report.Results, r)
	}
	for _, p := range known {
		report.Notes.Add(diag.Note{Code: p.Rule, File: p.File, At: p.Span.Start, Text: p.Message})
	}
	return report, nil
}

func refusal(p istio.Problem) diff.Change {
	return diff.Change{Kind: kindFile, Field: reasonRejected, Effect: diff.Computed, Text: p.Message, File: p.File, Line: p.Span.Start.Line}
}

// withoutRoutine drops the doubts that the names and listeners of a new Service or replica take requests from the catch-all routes,
// those about another route to a Service outside the input, and the traffic of clusters that get none.
func withoutRoutine(p *istio.Pair, results []*Result, outside []string) []*Result {
	return slices.DeleteFunc(results, func(r *Result) bool {
		if r.Same() {
			return false
		}
		if kind := r.Changes[0].Kind; (kind == kindListenerAdded || kind == kindListenerRemoved) && p.IsReplicaListener(r.Name) {
			return true
		}
		if p.IsIdle(r.Name) && len(r.Traffic) > 0 && !slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return !accepted(&t) }) {
			r.Traffic = []diff.Traffic{}
			r.reasons = nil
		}
		r.reasons = slices.DeleteFunc(r.reasons, func(reason Reason) bool {
			return reason.Kind == reasonUnknown && slices.Contains(outside, reason.cluster)
		})
		r.Changes = slices.DeleteFunc(r.Changes, func(c diff.Change) bool {
			keepsRoutes := c.Field == "domains" && (p.IsNewName(c.Old) || p.ServesAlike(c.Old))
			return c.Effect == diff.NotComputed &&
				(keepsRoutes || c.Kind == kindListenerAdded && c.Field == "" && p.IsNewListener(r.Name))
		})
		return r.Same()
	})
}

// reviewMovedListeners lowers the removal of a listener to a review if another one now serves its Service.
func (report *Report) reviewMovedListeners(p *istio.Pair) {
	for _, r := range report.Results {
		for i, reason := range r.reasons {
			if reason.Kind == reasonRemoved && p.MovesToSharedListener(r.Name) {
				reason.Message += ", because its port is now declared as HTTP"
				r.reasons[i] = reason.forReview("the clients send only plain HTTP to this port, with the Service's name as the host")
			}
		}
	}
}

// noteOutside says where a change sends requests to a Service that counts as missing, although it may be defined elsewhere.
func (report *Report) noteOutside(p *istio.Pair, outside []string) {
	for _, r := range report.Results {
		for _, t := range r.Traffic {
			for _, c := range t.Clusters {
				if p.MayBeElsewhere(c.Name) && !slices.Contains(outside, c.Name) {
					text := "requests to " + c.Name + " count as failing, but its Service may be defined outside the input; if so, add it"
					report.Notes.Add(diag.Note{Code: "cluster-missing", Text: text})
				}
			}
		}
	}
}

// podIdentity matches the name that istiod expects in the certificates of a Service's Pods. A translation gives them no account.
var podIdentity = regexp.MustCompile(`^\{exact: "spiffe://[^"]*/sa/"\}$`)

// dropSideEffects drops the settings that only follow from a gateway's first or last route, or a Service's first or last Pod.
func (report *Report) dropSideEffects() {
	hasNoRoutes := map[string]bool{} // the virtual hosts that have none on one side
	for _, r := range report.Other {
		for _, c := range r.Changes {
			if c.Field == "name" && strings.Contains(c.Old+c.New, "blackhole:") {
				hasNoRoutes[r.Name] = true
			}
		}
	}
	report.Results = slices.DeleteFunc(report.Results, func(r *Result) bool {
		if r.Same() {
			return false
		}
		r.Changes = slices.DeleteFunc(r.Changes, func(c diff.Change) bool {
			if strings.Contains(c.OldPath+c.NewPath, ".match_subject_alt_names[") {
				return podIdentity.MatchString(c.Old + c.New) // and the other side is unset
			}
			return hasNoRoutes[r.Name] && c.Field == "include_request_attempt_count"
		})
		return r.Same()
	})
}

// gatewayResults reports a gateway that only one side has. A sidecar that only one side has belongs to a new or removed workload.
func gatewayResults(p *istio.Pair) *Report {
	s := cmp.Or(p.New, p.Old)
	if !s.IsGateway() {
		return &Report{}
	}
	name := s.Callers[0].String()
	if p.Old == nil {
		return &Report{Results: []*Result{newResult(name, "", s.Name, diff.Change{Kind: kindListenerAdded, Text: "gateway added", Effect: diff.Computed})}}
	}
	r := newResult(name, s.Name, "", diff.Change{Kind: kindListenerRemoved, Text: "gateway removed", Effect: diff.Computed})
	r.fail(reasonRemoved, r.Changes[0], "%s is removed", name)
	return &Report{Results: []*Result{r}}
}

// callerResults adds the results of callers to a report.
type callerResults struct {
	report    *Report
	byContent map[string]*Result
	pairs     map[*Result][]*istio.Pair // that have a result with changes
}

func (m *callerResults) add(p *istio.Pair, found *Report) {
	m.report.Results = append(m.report.Results, m.distinct(p, found.Results)...)
	m.report.Other = append(m.report.Other, m.distinct(p, found.Other)...)
	m.report.changed = append(m.report.changed, found.changed...)
	for _, note := range found.Notes {
		m.report.Notes.Add(note)
	}
}

// distinct moves results to the objects that cause them, and returns those that no earlier caller has.
func (m *callerResults) distinct(p *istio.Pair, results []*Result) (fresh []*Result) {
	for _, r := range results {
		names := strings.Split(r.Name, " > ")
		if !r.Same() && r.Changes[0].Field == "domains" {
			names = append(names, r.Changes[0].Old)
		}
		if at, ok := p.Cause(names...); ok {
			r.moveTo(at)
		}
		key := r.content()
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

func (r *Result) moveTo(at istio.Place) {
	for i := range r.Changes {
		change := &r.Changes[i]
		change.File = at.File
		change.Line = at.Line
		change.InOld = at.InOld
	}
	for i := range r.reasons {
		reason := &r.reasons[i]
		reason.File = at.File
		reason.Line = at.Line
		reason.InOld = at.InOld
	}
}

// content is equal for two results that differ only in their callers.
func (r *Result) content() string {
	changes := slices.Clone(r.Changes)
	for i := range changes { // the index of a resource depends on what else the caller sees
		changes[i].OldPath = ""
		changes[i].NewPath = ""
	}
	text, err := json.Marshal([]any{r.Name, changes, r.Traffic, r.reasons})
	if err != nil {
		return r.Name + r.OldFile + r.NewFile
	}
	return strings.NewReplacer(cmp.Or(r.OldFile, r.NewFile), "", cmp.Or(r.NewFile, r.OldFile), "").Replace(string(text))
}
