package diff

import (
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// maskUndecoded keeps the zero that stands in for an undecodable value from being shown as the value.
func (r *Result) maskUndecoded(p Pair) {
	before, after := r.noteUndecoded(p.Old), r.noteUndecoded(p.New)
	if len(before)+len(after) == 0 {
		return
	}
	for i := range r.Changes {
		c := &r.Changes[i]
		if before[c.valuePath(c.OldPath)] {
			c.Old = "(invalid)"
		}
		if after[c.valuePath(c.NewPath)] {
			c.New = "(invalid)"
		}
	}
}

// noteUndecoded adds a note if a side has undecodable values, and returns their paths with all prefixes.
func (r *Result) noteUndecoded(side *eds.Resource) map[string]bool {
	paths := map[string]bool{}
	for i, p := range side.UndecodedValues() {
		if i == 0 {
			r.AddNotes(diag.Notef("undecoded", "%s: %s cannot be decoded, so the comparison is incomplete: %s", side.File, p.Path, p.Message))
		}
		for n := range p.Path {
			paths[p.Path[:n+1].String()] = true
		}
	}
	return paths
}

// valuePath returns the path of the changed value, given OldPath or NewPath.
func (c *Change) valuePath(path string) string {
	switch c.Kind {
	case Policy:
		return path
	case Cluster:
		return c.Field
	case Locality:
		return path + "." + c.Field
	case Weight, LocalityWeight:
		return path + ".load_balancing_weight"
	case Health:
		return path + ".health_status"
	case Moved:
		group, _, _ := strings.Cut(path, ".")
		return group + ".priority"
	}
	return ""
}
