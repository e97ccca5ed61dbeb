package files

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// reviewUnaccounted asks for a review of the resources in a changed file that were neither compared nor have an equal in its
// other version. Only directories and revisions are held to that: of two single files, one may well have less, and notes say so.
func (c *Comparer) reviewUnaccounted(p result.FilePair) {
	before, after := c.Old.Entries[p.Old], c.New.Entries[p.New]
	hasReview := func(file string) bool {
		return isUncompared(c.Report.Results, file) || isUncompared(c.Report.Results, c.Files.NewNames[file])
	}
	unaccounted := func(own, others []side.Entry) []side.Entry {
		return slices.DeleteFunc(slices.Clone(own), func(e side.Entry) bool {
			isEqual := func(other side.Entry) bool { return proto.Equal(e.Message, other.Message) }
			return c.Compared[e.Message] || hasReview(e.At.File) || slices.ContainsFunc(others, isEqual)
		})
	}
	was, now := unaccounted(before, after), unaccounted(after, before)
	if len(was)+len(now) == 0 {
		return
	}

	var names []string
	for _, e := range slices.Concat(now, was) {
		if !slices.Contains(names, e.String()) {
			names = append(names, e.String())
		}
	}

	first := func(entries []side.Entry) side.Place { return append(entries, side.Entry{})[0].At }
	u := result.Uncompared(c.Located(diff.Change{Field: result.ReasonNotCompared}, first(was), first(now)))
	c.Add(u.ReviewBecause(cmp.Or(p.New, p.Old).Name, "edsctl cannot compare "+phrase.List(names, phrase.Few)))
}

// isUncompared reports whether the results already name a whole file as one that the gate cannot judge.
func isUncompared(results []*result.Result, name string) bool {
	return name != "" && result.HasChange(results, func(r *result.Result, c *diff.Change) bool {
		namesFile := c.File == name || r.OldFile == name
		return namesFile && c.Kind == result.KindFile && c.Effect == diff.NotComputed
	})
}

func hasChangesIn(report *result.Report, file string) bool {
	return result.HasChange(report.All(), func(_ *result.Result, c *diff.Change) bool { return c.File == file })
}
