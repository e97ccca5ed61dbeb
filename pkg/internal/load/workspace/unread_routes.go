package workspace

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/model/coverage"
)

// unreadRoutesNotes names, in one note, the clusters in which a validation would miss an empty subset.
func unreadRoutesNotes(files []*File) diag.Notes {
	var names []string
	for _, f := range files {
		if options := f.Profile.Validation; options.AssignmentsOnly || coverage.OnlyGRPC(options.Clients) {
			continue
		}
		for _, r := range f.writtenResources() {
			if r.Kind() == eds.KindAssignment && route.HasUnreadRoutes(f.Deployments.Of(r), r) {
				names = append(names, r.ClusterName())
			}
		}
	}
	if len(names) == 0 {
		return nil
	}

	const format = "no route to %s was read, so the subsets are not checked; give --cluster both the clusters and their routes"
	return diag.Notes{diag.Notef(route.UncheckedSubsets, format, phrase.Names(names))}
}
