package workspace

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// Causes finds the findings behind the messages with which clients reject configuration. It validates files only as needed.
type Causes struct {
	Files   []*File
	reports map[*File]validate.Report
}

// Find returns the finding for which a client has a message, or nil if the files have none, as when a what-if is the cause.
// Resources with the same mistake may get the same message, so it prefers the given file and name.
func (c *Causes) Find(client, message, file, name string) *diag.Finding {
	for _, own := range []bool{true, false} {
		for _, f := range c.Files {
			if f.File == nil || own != (f.Name == file || slices.Contains(f.Followed, file)) {
				continue
			}
			if found := findCause(c.report(f), client, message, name); found != nil {
				return found
			}
		}
	}
	return nil
}

func (c *Causes) report(f *File) validate.Report {
	if c.reports == nil {
		c.reports = map[*File]validate.Report{}
	}
	if _, done := c.reports[f]; !done {
		options := f.Profile.Validation
		options.RuleLevels = nil // a rule that is off still decides
		c.reports[f] = validate.RunFile(f.File, options)
	}
	return c.reports[f]
}

func findCause(report validate.Report, client, message, name string) (first *diag.Finding) {
	index := slices.IndexFunc(diag.Clients[:], func(c diag.Client) bool { return c.String() == client })
	for i := range report.Findings {
		f := &report.Findings[i]
		// The message of a route or an aggregate cluster starts with the name of the rejected cluster.
		prefix, matches := strings.CutSuffix(message, cmp.Or(f.Clients[index].Message, f.Message))
		if !matches || f.Clients[index].Effect < diag.Drop {
			continue
		}
		cluster := report.Resources[f.ResourceIndex].Cluster
		if f.Resource == name || cluster != nil && strings.HasSuffix(prefix, " "+cluster.Name+": ") {
			return f
		}
		first = cmp.Or(first, f)
	}
	return first
}

// Describe says why a client does not accept the configuration of a result: with the message, place and hint of the finding,
// or else with the end of the client's message.
func (c *Causes) Describe(r *simulate.Result) string {
	f := c.Find(r.Client, r.Message, r.File, r.Name)
	if f == nil {
		return phrase.LastClause(r.Message)
	}
	place := f.File + ":" + f.Span.Start.String()
	if !f.Span.IsKnown() {
		place = strings.TrimSpace(f.Resource + " " + f.Path.String())
	}
	return strings.TrimSuffix(fmt.Sprintf("%s (%s); %s", f.Message, cmp.Or(place, f.File), f.Hint), "; ")
}
