package workspace

import (
	"bytes"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/engine/hostload"
	"github.com/edsctl/edsctl/internal/engine/route"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/read/placeholder"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// This file decides what a folder's templates can say about its assignments.

// canFill reports whether some marks of a text may get sample values. Addresses, ports and the node's id cannot affect the
// assignments in other files. Durations and lb_policy can change their shares, but not their findings.
func (s *search) canFill(text []byte, marks []placeholder.Mark) bool {
	if c := s.config.Change; c != nil && c.IsNarrowed {
		return len(marks) == 0
	}
	return !slices.ContainsFunc(marks, func(m placeholder.Mark) bool {
		isHarmless := m.IsAddress() || m.IsPort() || m.IsNodeID(text) || s.isForFindings && m.IsSetting()
		return !isHarmless
	})
}

// fillAddresses returns a template with sample values if it can have them, and any other file as it is.
func (s *search) fillAddresses(f *File) *File {
	if !f.Unevaluated() || !f.template.hasOnlyValues(f) || !s.canFill(f.Data, f.template.marks) {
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
	if !isUnusable || !s.mayAskByName(text) || !s.folderFor(f).suits(f) {
		return f
	}

	filled := s.fillAddresses(f)
	switch {
	case filled == f:
		s.unusable = append(s.unusable, f)
	case s.servedFolder(filled) != nil:
		s.templateOf[filled] = f
		return filled
	}
	return f
}

// request is a name for which a cluster in a folder asks a server.
type request struct{ folder, name string }

func (s *search) requestsOf(f *File) (requests []request) {
	for _, r := range f.Resources {
		if awaitsServer(r) {
			requests = append(requests, request{s.folderOf(r.File), r.Name})
		}
	}
	return requests
}

// withoutRivalTemplates leaves out a template if a plain file has the cluster of a named file, which would otherwise be ambiguous.
func (s *search) withoutRivalTemplates(files []*File) []*File {
	if len(s.templateOf) == 0 {
		return files
	}

	isSettled := map[request]bool{}
	for _, f := range files {
		if home := s.servedFolder(f); home != nil && home.hasNamedFile && s.templateOf[f] == nil {
			for _, r := range s.requestsOf(f) {
				isSettled[r] = home.names[r.name]
			}
		}
	}

	kept := files[:0]
	for _, f := range files {
		if s.templateOf[f] != nil && slices.ContainsFunc(s.requestsOf(f), func(r request) bool { return isSettled[r] }) {
			s.unusable = append(s.unusable, s.templateOf[f])
		} else {
			kept = append(kept, f)
		}
	}
	return kept
}

// withoutContested leaves out a directory's clusters if an unusable file may ask for the same assignment. That file may be the
// one for production.
func (s *search) withoutContested(files []*File) []*File {
	isContested := map[request]bool{}
	for _, f := range s.unusable {
		home := s.folderFor(f)
		if home.hasNamedFile {
			continue
		}
		for word := range bytes.FieldsFuncSeq(textIn(s.config.Input.Tree, f.Name), skim.IsSeparator) {
			isContested[request{home.path, string(word)}] = home.names[string(word)]
		}
	}
	if len(isContested) == 0 {
		return files
	}

	kept := files[:0]
	for _, f := range files {
		hasRival := slices.ContainsFunc(s.requestsOf(f), func(r request) bool { return isContested[r] })
		if hasRival && !slices.ContainsFunc(f.Followed, s.focus.has) {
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

// explainUnusable names the templates and damaged neighbours in one note, because a folder can have one for each cluster.
func (s *search) explainUnusable() diag.Notes {
	files := s.unusable
	if len(files) == 0 {
		return nil
	}
	for _, f := range files {
		s.seen.explained[f.Name] = true
	}

	first := files[0]
	reason, advice := "has errors", "validate it to see them"
	if first.Unevaluated() {
		reason, advice = "is a template", first.template.clusterRecipe()
	}

	note := diag.Notef(codeContext, "no clusters or routes are taken from %s, because it %s; %s", first.Name, reason, advice)
	if others := grouping.Distinct(namesOf(files))[1:]; len(others) > 0 {
		note.Text += "; nor are any taken from " + phrase.Names(others)
	}
	return diag.Notes{note}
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
