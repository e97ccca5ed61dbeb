package impact

import (
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// findLeftOut records the proxies that ask for a changed assignment, but were not linked with it.
func (c *clusterComparer) findLeftOut() error {
	for _, u := range c.updates {
		switch {
		case u.result.Same():
		case u.New == nil:
			u.result.leftOut = c.was.LeftOut(u.Old)
		case u.Old == nil || !proto.Equal(u.Old.Assignment, u.New.Assignment):
			u.result.leftOut = c.now.LeftOut(u.New)
		}
	}
	return nil
}

// UncheckedProxies names the files of those proxies, for Policy.Unchecked. The notes say how to check them.
func (report *Report) UncheckedProxies() (unchecked []string, notes diag.Notes) {
	var all []workspace.LeftOut
	for _, r := range report.Results {
		all = append(all, r.leftOut...)
	}
	files := grouping.Map(all, func(l workspace.LeftOut) string { return l.File })
	return grouping.Distinct(files), workspace.LeftOutNotes(all)
}
