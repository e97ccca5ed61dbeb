package validate

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// read returns a resource in the form that the options judge.
func (o *Options) read(r *eds.Resource) *eds.Resource {
	if o.AsDocumented {
		return oldapi.Resolve(r)
	}
	return r
}

// judgeByAPI judges each resource by the API that applies to it. If that is not what today's clients implement, it adds their
// verdicts without their findings.
func judgeByAPI(resources []*eds.Resource, o Options, all *collector) []Resource {
	resources = grouping.Map(resources, o.read)
	judged := judgeAll(resources, o, all)
	for i, r := range resources {
		judged[i].AsDocumented = oldapi.IsResolved(r)
	}

	if slices.ContainsFunc(resources, reliesOnOldAPI) {
		today := judgeAll(grouping.Map(resources, oldapi.ForToday), o, newCollector(1))
		for i := range judged {
			judged[i].Today = &today[i]
		}
	}
	return judged
}

func reliesOnOldAPI(r *eds.Resource) bool {
	return r.OldTypeRequested || oldapi.IsResolved(r) && oldapi.IsUsedBy(r)
}

// ForToday returns the entry with the verdicts of today's clients. They differ from Verdicts only for the original API.
func (r Resource) ForToday() Resource {
	if r.Today != nil {
		r.Verdicts, r.Subjects, r.Today = r.Today.Verdicts, r.Today.Subjects, nil
	}
	return r
}

// keepUnderAPI reports whether a problem counts for a resource. It adds a hint to one that would not count as documented.
func keepUnderAPI(r *eds.Resource, p *diag.Problem) bool {
	if !oldapi.Allows(r, *p) {
		return true
	}

	if p.Hint != "" {
		p.Hint += "; "
	}
	p.Hint += "for a client of the original API, use --as-documented"
	return !oldapi.IsResolved(r)
}
