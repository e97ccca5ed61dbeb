package match

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/eds"
)

// adoptDelivery has the loose EDS files of a side judged as a stream, if a server sends the other side its versions of them.
// As a file, a response with several assignments would be rejected.
func adoptDelivery(files, other side.Side) {
	if files.Live.Scheme != "" {
		return
	}

	isStreamed := map[string]bool{}
	for _, a := range other.Assignments {
		source := deployment.SourceOf(a.Resource)
		isStreamed[a.Name] = source == eds.FromSotW || source == eds.FromDelta
	}

	isLoose := func(r *eds.Resource) bool {
		return r.Source == eds.FromFile && !r.SourceGiven && r.Cluster == nil && r.Response != nil
	}
	for _, f := range files.Files {
		all := workspace.ResourcesOf([]*workspace.File{f})
		isSent := other.IsServed() || slices.ContainsFunc(all, func(r *eds.Resource) bool { return isStreamed[r.Name] })
		for _, r := range all {
			if isSent && isLoose(r) {
				r.Source = eds.FromSotW
			}
		}
	}
}
