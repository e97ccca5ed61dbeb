package eventview

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/text/redact"
)

// ClientConfigs writes what xDS clients hold as a table: every resource with its status and, when it was refused, why.
// With names only those resources are shown.
func ClientConfigs(w io.Writer, configs []xds.ClientConfig, names []string, o layout.Options) error {
	configs = redact.Report(configs)
	g := layout.Grid{
		Header:   []string{"CLIENT", "SCOPE", "TYPE", "NAME", "STATUS", "VERSION", "UPDATED", "ERROR"},
		Overflow: layout.WrapLastColumn,
	}
	for _, c := range configs {
		for _, r := range c.Resources {
			if len(names) > 0 && !slices.Contains(names, r.Name) {
				continue
			}
			reason := "-"
			if r.Error != "" {
				first, _, _ := strings.Cut(r.Error, "\n")
				reason = fmt.Sprintf("version %q: %s", r.FailedVersion, first)
			}
			updated := "-"
			if !r.LastUpdated.IsZero() {
				updated = r.LastUpdated.UTC().Format(time.RFC3339)
			}
			status := layout.TextCell(r.Status)
			if r.Status == "NACKED" {
				status.Style = layout.Bold | layout.Red
			}
			g.Rows = append(g.Rows, []layout.Cell{
				layout.TextCell(c.Node.GetId()), layout.TextCell(cmp.Or(c.Scope, "-")), layout.TextCell(report.ShortType(r.TypeURL)), layout.TextCell(r.Name),
				status, layout.TextCell(cmp.Or(report.ShortVersion(r.Version), "-")), layout.TextCell(updated), layout.TextCell(reason),
			})
		}
	}
	return layout.WriteText(w, o, g)
}
