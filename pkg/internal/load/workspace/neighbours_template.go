package workspace

import (
	"bytes"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/internal/read/placeholder"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file decides what a folder's templates can say about its assignments.

// mayAffectAssignments is false for a placeholder in an address, a port or the node's id.
func mayAffectAssignments(m placeholder.Mark) bool {
	return !m.IsAddress() && !m.IsPort() && m.Key != "id"
}

// fillAddresses returns a template with sample values if they cannot affect the assignments in other files, and any other file as it is.
func (s *search) fillAddresses(f *File) *File {
	if !f.Unevaluated() || !f.template.hasOnlyValues(f) || slices.ContainsFunc(f.template.marks, mayAffectAssignments) {
		return f
	}

	samples := placeholder.Samples(f.template.marks)
	sampled := s.parseNeighbour(f.Name, placeholder.Replace(f.Data, samples).Text)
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

// readPartner returns a neighbour in the form that supplies its folder's clusters. It records one that has no such form.
func (s *search) readPartner(f *File, text eds.FollowedFile) *File {
	isUnusable := f.Unevaluated() || f.hasSyntaxError()
	if !isUnusable || !s.mayAskByName(text) {
		return f
	}

	filled := s.fillAddresses(f)
	switch {
	case filled == f, !s.folderFor(f).suits(filled):
		s.unusable = append(s.unusable, f)
	case s.servedFolder(filled) != nil:
		return filled
	}
	return f
}

// withoutContested leaves out a directory's clusters if an unusable file may ask for the same assignment. That file may be the
// one for production.
func (s *search) withoutContested(files []*File) []*File {
	type request struct{ folder, name string }
	isContested := map[request]bool{}
	for _, f := range s.unusable {
		home := s.folderFor(f)
		if home.hasNamedFile || !home.suits(f) {
			continue
		}
		for word := range bytes.FieldsFuncSeq(textIn(s.config.Input.Tree, f.Name), isSeparator) {
			isContested[request{home.path, string(word)}] = home.names[string(word)]
		}
	}
	if len(isContested) == 0 {
		return files
	}

	hasRival := func(r *eds.Resource) bool { return awaitsServer(r) && isContested[request{s.folderOf(r.File), r.Name}] }
	kept := files[:0]
	for _, f := range files {
		if slices.ContainsFunc(f.Resources, hasRival) && !slices.ContainsFunc(f.Followed, s.focus.has) {
			s.unusable = append(s.unusable, f)
		} else {
			kept = append(kept, f)
		}
	}
	return kept
}

// hasSyntaxError also covers a file of which too little parses to show that it is Envoy's.
func (f *File) hasSyntaxError() bool {
	return unparsed(f.File) || f.Skipped && len(f.Docs) == 0
}

// unusableNotes names some templates and damaged neighbours in one note, because a folder can have one for each cluster.
func unusableNotes(files []*File) diag.Notes {
	if len(files) == 0 {
		return nil
	}

	first := files[0]
	reason, advice := "has errors", "validate it to see them"
	if first.Unevaluated() {
		reason, advice = "is a template", "render it first"
		if first.template.needsOnlyVariables() {
			advice = variablesRecipe(first.template.marks)
		}
	}

	note := diag.Notef(codeContext, "no clusters or routes are taken from %s, because it %s; %s", first.Name, reason, advice)
	if others := grouping.Distinct(namesOf(files))[1:]; len(others) > 0 {
		note.Text += "; nor are any taken from " + phrase.Names(others)
	}
	return diag.Notes{note}
}

// subsetPlaceholders returns those in the labels by which routes select the hosts of a served assignment.
func (f *File) subsetPlaceholders(r *eds.Resource) (marks []placeholder.Mark) {
	if !f.selection.isServed(r) || !r.HasSubsets() {
		return nil
	}

	collect := func(value any) {
		text, _ := value.(string)
		marks = append(marks, placeholder.Find([]byte(text))...)
	}
	isSelected := map[string]bool{}
	for _, match := range route.SelectedSubsets(f.Deployments.Of(r), r.ClusterName(), &simulate.Options{}).Matches {
		for key, value := range match {
			isSelected[key] = true
			collect(value)
		}
	}
	for _, host := range hostload.HostsOf(r) {
		for key, value := range route.SubsetCriteria(host.GetMetadata()) {
			if isSelected[key] {
				collect(value)
			}
		}
	}

	slices.SortFunc(marks, func(a, b placeholder.Mark) int { return strings.Compare(a.Text, b.Text) })
	return marks
}

// openSubsetsNote says that some placeholders decide the subsets of an assignment, and what becomes of its cluster.
func openSubsetsNote(r *eds.Resource, marks []placeholder.Mark, keepsCluster bool) diag.Note {
	effect := "so its hosts are simulated together, without the cluster"
	if keepsCluster {
		effect = "which is taken literally"
	}

	note := diag.Notef(codeContext, "the subsets of %s depend on %s, %s", r.ClusterName(), marks[0].Text, effect)
	if marks[0].Name != "" {
		note.Text += "; " + variablesRecipe(marks)
	}
	return note
}
