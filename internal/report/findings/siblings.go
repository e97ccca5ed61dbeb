package findings

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// affectedBySiblings returns the valid resources that a client does not accept because of another one in their response.
func (v *Validation) affectedBySiblings(client diag.Client) (affected []*validate.Resource) {
	for i := range v.Resources {
		if subject := &v.Resources[i].Subjects[client]; subject.Sibling.Decides() && subject.Obstacle == nil && !subject.Unselected {
			affected = append(affected, &v.Resources[i])
		}
	}
	return affected
}

// siblings writes a line for each invalid resource that affects others in its response.
func (t *findingWriter) siblings() {
	if t.Quiet || !slices.Contains(t.v.Clients, diag.Envoy) {
		return
	}

	type culprit struct {
		coverage.Sibling
		file string
	}
	culpritOf := func(r *validate.Resource) culprit {
		return culprit{r.Subjects[diag.Envoy].Sibling, r.Subjects[diag.Envoy].Cause.File}
	}
	for _, affected := range layout.GroupBy(t.v.affectedBySiblings(diag.Envoy), culpritOf) {
		c := culpritOf(affected[0])
		var names []string
		for _, r := range affected {
			name := r.Name
			if c.Kind == coverage.Cluster && r.Cluster != nil {
				name = r.Cluster.Name
			}
			names = append(names, report.Shortened(name, report.MaxName))
		}
		t.message("", placeOf(c.file, diag.Position{}), layout.Span{Text: ": Envoy "}, report.VerdictSpan(c.Effect),
			layout.Span{Text: " " + phrase.QuotedList(slices.Compact(names), phrase.Few) + ", because " + c.Reason()})
	}
}
