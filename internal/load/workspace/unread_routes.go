package workspace

import (
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/engine/route"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// unreadRoutesNotes names the clusters in which a validation would miss an empty subset, in one note for each cause.
func unreadRoutesNotes(files []*File) (notes diag.Notes) {
	var unread, disputed, copies []string
	for _, f := range files {
		if options := f.Profile.Validation; options.AssignmentsOnly || coverage.OnlyGRPC(options.Clients) {
			continue
		}
		for _, r := range f.writtenResources() {
			switch d := f.Deployments.Of(r); {
			case r.Kind() != eds.KindAssignment:
			case route.HasUnreadRoutes(d, r):
				unread = append(unread, r.ClusterName())
			case d.IsCopy(r):
				copies = append(copies, r.File)
			case hasDisputedSubsets(d, r):
				disputed = append(disputed, r.ClusterName())
			}
		}
	}

	if len(unread) > 0 {
		const format = "no route to %s was read, so the subsets are not checked; give --cluster both the clusters and their routes"
		notes.Add(diag.Notef(route.UncheckedSubsets, format, phrase.Names(unread)))
	}
	if len(disputed) > 0 {
		const format = "some subsets of %s are not checked, because several assignments and routes could go together; " +
			"validate each assignment with only its own cluster and routes"
		notes.Add(diag.Notef(route.UncheckedSubsets, format, phrase.Names(grouping.Distinct(disputed))))
	}
	for _, file := range grouping.Distinct(copies) {
		const text = "the file seems to be a fixture or an old copy, so it is not checked against the routes; to check it, add its name to the arguments"
		notes.Add(diag.Note{Code: route.UncheckedSubsets, File: file, Text: text, Routine: true})
	}
	return notes
}

func hasDisputedSubsets(d *deployment.Deployment, r *eds.Resource) bool {
	if !d.HasRivals(r) || !r.HasSubsets() {
		return false
	}
	return len(route.SelectedIn(d, r, &simulate.Options{}).Meet(r).Disputed) > 0
}
