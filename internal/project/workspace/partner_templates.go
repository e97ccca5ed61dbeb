package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file decides what a template can say about the assignments in other files.

// canFill reports whether some marks of a text may get sample values. Addresses, ports and the node's id cannot affect the
// assignments in other files. Durations and lb_policy can change their shares, but not their findings.
func (s *search) canFill(text []byte, marks []placeholder.Mark) bool {
	return !slices.ContainsFunc(marks, func(m placeholder.Mark) bool {
		isHarmless := m.IsAddress() || m.IsPort() || m.IsNodeID(text) || s.isForFindings && m.IsSetting()
		return !isHarmless
	})
}

// withHarmlessSamples returns a template with sample values if it can have them, and any other file as it is.
func (s *search) withHarmlessSamples(f *File) *File {
	if !f.Unevaluated() || !f.template.hasOnlyValues(f) || !s.canFill(f.Data, f.template.marks) {
		return f
	}

	samples := placeholder.Samples(f.template.marks)
	sampled := s.Parse(f.Name, placeholder.Replace(f.Data, samples).Text, false)
	if !sampled.isWrittenConfig() || sampled.isDamaged() {
		return f
	}

	// Reports call a listener without a name by its address, which must not show a sample.
	restore := restorerFor(samples)
	for _, l := range sampled.Listeners() {
		chain := deployment.Chain{Listener: l.Message}
		l.Message.Name = restore(chain.ListenerName())
	}
	return sampled
}

// hasSyntaxError also covers a file of which too little parses to show that it is Envoy's.
func (f *File) hasSyntaxError() bool {
	return unparsed(f.File) || f.Skipped && len(f.Docs) == 0
}

// clusterRecipe says how to make the clusters of a template usable.
func (t *template) clusterRecipe() string {
	if t.needsOnlyVariables() {
		return variablesRecipe(t.marks)
	}
	return "render it, and pass the result to --cluster"
}

// subsetPlaceholders returns those in the labels by which routes select the hosts of a served assignment.
func (f *File) subsetPlaceholders(r *eds.Resource) []placeholder.Mark {
	if !f.selection.isServed(r) || !r.HasSubsets() {
		return nil
	}
	return hostload.OpenLabels(r, route.SelectedIn(f.Deployments.Of(r), r, &simulate.Options{}).Matches...)
}

const simulatedTogether = "so its hosts are simulated together, without the cluster"

// openSubsetsNote says that some placeholders decide the subsets of an assignment, and what becomes of its cluster.
func openSubsetsNote(r *eds.Resource, marks []placeholder.Mark, keepsCluster bool) diag.Note {
	effect := simulatedTogether
	if keepsCluster {
		effect = "which is taken literally"
	}

	note := diag.Notef(codeContext, "the subsets of %s depend on %s, %s", r.ClusterName(), marks[0].Text, effect)
	if marks[0].Name != "" {
		note.Text += "; " + variablesRecipe(marks)
	}
	return note
}

// followTemplate gives an unfilled template its content with sample values if it loads one of the user's files in the wrong shape.
// That holds for any values, whereas its clusters could mislead. It reports whether the template leads to such a file.
func (s *search) followTemplate(f *File) bool {
	if len(f.Followed) > 0 || !f.template.hasOnlyValues(f) {
		return slices.ContainsFunc(f.Followed, s.focus.Has)
	}

	filled := placeholder.Replace(f.Data, placeholder.Samples(f.template.marks))
	sampled := s.parseRendered(f.Name, filled.Text, false, f.template)
	for name := range misshapenIn([]*File{sampled}) {
		if s.focus.Has(name) {
			f.File = sampled.File
			return true
		}
	}
	return false
}

// fillInputs returns a neighbour with samples for each template among the inputs that has routes, or a cluster that asks for an
// assignment of another file.
func (s *search) fillInputs(inputs []*File) (neighbours []*File) {
	if s.config.Compared || !slices.ContainsFunc(inputs, (*File).Unevaluated) {
		return nil
	}

	isServed := grouping.Set(slices.DeleteFunc(ResourcesOf(inputs), func(r *eds.Resource) bool { return !lacksCluster(r) }), func(r *eds.Resource) string { return r.Name })
	asksForOne := func(r *eds.Resource) bool { return deployment.NeedsAssignment(r) && isServed[r.Name] }
	for _, f := range inputs {
		if len(isServed) == 0 || !f.Unevaluated() || hasContent(f.File) || s.hasOutput(f.Name) {
			continue
		}

		filled := s.withHarmlessSamples(f)
		hasServedRoutes := len(filled.Bootstraps()) == 0 && len(filled.Configs) > 0
		if hasServedRoutes || slices.ContainsFunc(filled.Resources, asksForOne) {
			f.hasStandIn, filled.isStandIn, filled.isNeighbour = true, true, true
			neighbours = append(neighbours, filled)
		}
	}
	return neighbours
}

func (f *File) isDamaged() bool {
	return slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Kind() == eds.KindUnreadable })
}
