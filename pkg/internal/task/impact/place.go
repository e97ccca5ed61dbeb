package impact

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
	"github.com/edsctl/edsctl/pkg/internal/model/fieldclass"
)

// place is where a message is written. The zero value is the place of a message that a side does not have.
type place struct {
	file     string
	resource *eds.Resource
	path     diag.Path
	requests string // the requests that a route or virtual host matches, for people
}

func (p place) join(path diag.Path) place {
	p.path = p.path.Join(path)
	return p
}

func (p place) field(name string) place { return p.join(diag.Path{}.Field(name)) }

func (p place) element(list string, i int) place { return p.join(diag.Path{}.Field(list).Index(i)) }

func assignmentPlace(r *eds.Resource) place {
	if r == nil {
		return place{}
	}
	return place{file: r.File, resource: r}
}

func clusterPlace(r *eds.Resource) place {
	if r == nil || r.Cluster == nil {
		return place{}
	}
	return place{file: cmp.Or(r.Cluster.File, r.File), resource: r, path: diag.Path{}.Field("cluster")}
}

// located returns a change with its file and line: those on the new side if it has a place there. It also marks
// the values that are not what the file says.
func (c *comparison) located(change diff.Change, was, now place) diff.Change {
	if change.Old != "" && c.hasUnknownEnum(was) {
		change.Old = invalidValue
	}
	if change.New != "" && c.hasUnknownEnum(now) {
		change.New = invalidValue
	}
	if change.Old == invalidValue || change.New == invalidValue {
		change.Summary = ""
	}
	change.InOld = now.resource == nil
	if change.InOld {
		now = was
	}
	if now.resource == nil {
		return change
	}
	change.File = now.file
	change.Line = c.spanOf(now).Start.Line
	if !change.InOld {
		c.recordLines(now)
	}
	return change
}

// recordLines returns the first line of a place on the new side, and notes its last.
func (c *comparison) recordLines(at place) fileLine {
	span := c.spanOf(at)
	start := fileLine{at.file, span.Start.Line}
	c.report.lastLines[start] = max(c.report.lastLines[start], span.End.Line)
	return start
}

func (c *comparison) spanOf(at place) diag.Span {
	if c.finders[at.resource] == nil {
		c.finders[at.resource] = eds.NewFinder(at.resource)
	}
	return c.finders[at.resource].Span(at.path)
}

// invalidValue is shown for a value that could not be decoded, as diff.Compare does.
const invalidValue = "(invalid)"

// hasUnknownEnum reports whether the value at a place is a name that its enum lacks. The message then holds the default.
func (c *comparison) hasUnknownEnum(at place) bool {
	r := at.resource
	if r == nil {
		return false
	}

	isHere := func(p diag.Problem) bool { return p.Rule == "enum-name-unknown" && p.Span == c.spanOf(at) }
	if slices.ContainsFunc(r.Problems, isHere) || slices.ContainsFunc(r.Around, isHere) {
		return true
	}
	return r.Cluster != nil && slices.ContainsFunc(r.Cluster.Problems, isHere)
}

// changeOf describes a difference between two messages at the given places.
func (c *comparison) changeOf(kind diff.Kind, d *protodiff.Difference, was, now place) diff.Change {
	change := diff.Change{
		Kind: kind, Field: cmp.Or(d.Name(), "unknown fields"), Old: d.Old, New: d.New,
		OldPath: d.OldPath.String(), NewPath: d.NewPath.String(), Effect: effectOf(d), Limit: limitOf(d), Summary: d.Summary(),
	}
	if filter := d.DisabledFilter(); filter != "" && now.requests != "" {
		change.Summary = filter + " is off for " + now.requests
	}
	if endsUnlimitedTime(d) {
		change.Summary = extendSummary(change.Summary, ", where 0s meant no limit")
	}
	if d.Removed {
		change.NewPath, now = "", place{}
	} else if d.Added {
		change.OldPath = ""
	}
	return c.located(change, was.join(d.OldPath), now.join(d.NewPath))
}

// changesOf describes the differences between two listeners or routes that are in the scope of the comparison.
func (c *routeComparer) changesOf(kind diff.Kind, found []protodiff.Difference, was, now place) (changes []diff.Change) {
	for _, d := range found {
		selecting := slices.IndexFunc(d.Fields, fieldclass.Selects)
		if c.AssignmentsOnly && selecting < 0 {
			continue
		}
		change := c.changeOf(kind, &d, was, now)
		if selecting >= 0 && !d.Through("filter_chain_match", "filter_chain_matcher") { // it is a setting of the routing
			change.Kind = diff.Route
			change.Field = string(d.Fields[selecting].Name())
		}
		changes = append(changes, change)
	}
	return changes
}
