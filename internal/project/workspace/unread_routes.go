package workspace

import (
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// unreadRoutesNotes names the clusters in which a validation would miss an empty subset.
func unreadRoutesNotes(files []*File) diag.Notes {
	var unread []string
	for _, f := range files {
		if options := f.Profile.Validation; options.AssignmentsOnly || coverage.OnlyGRPC(options.Clients) {
			continue
		}
		for _, r := range f.writtenResources() {
			if r.Kind() == eds.KindAssignment && route.HasUnreadRoutes(f.Deployments.Of(r), r) {
				unread = append(unread, r.ClusterName())
			}
		}
	}
	if len(unread) == 0 {
		return nil
	}

	const format = "no route to %s was read, so the subsets are not checked; give --cluster both the clusters and their routes"
	return diag.Notes{diag.Notef(route.UncheckedSubsets, format, phrase.Names(unread))}
}
