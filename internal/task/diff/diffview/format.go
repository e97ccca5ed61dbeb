package diffview

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Diff is what a run of diff found.
type Diff struct {
	// Old and New are the sides as the user named them.
	Old, New    string
	Assignments []Assignment
	// InputNotes name what the sides lack, such as a referenced file that was not found.
	InputNotes diag.Notes
	// Other has the changes that cannot affect requests. They do not count for Same.
	Other []Assignment
	// Gate is the verdict of --gate, --max-load or --max-shift, or nil.
	Gate *gate.Verdict
	// RepositoryPath is as in findings.Validation.
	RepositoryPath func(file string) string
}

// AddInputNotes appends to InputNotes.
func (d *Diff) AddInputNotes(notes ...diag.Note) {
	d.InputNotes = append(slices.Clip(d.InputNotes), notes...)
}

// Assignment is one assignment of a Diff, with what the update will not do.
type Assignment struct {
	*diff.Result
	Findings []report.UpdateFinding

	label string
}

// NewAssignment returns a result with the title that tells it from others of the same name.
func NewAssignment(r *diff.Result, title string) Assignment {
	return Assignment{Result: r, label: title}
}

func (a Assignment) title() string { return cmp.Or(a.label, a.Name) }

// Same tells whether the sides do not differ.
func (d *Diff) Same() bool {
	for _, a := range d.Assignments {
		if !a.Same() {
			return false
		}
	}
	return true
}

// Formats names the formats of Diff.Write, the default first.
func Formats() []string { return []string{"text", "json", "markdown", "html", "github"} }

// Write writes the difference in one of Formats.
func (d *Diff) Write(w io.Writer, format string, o layout.Options) error {
	if err := report.WriteGaps(w, format, o); err != nil {
		return err
	}

	d = redact.Report(d)
	if !o.Verbose && format != "json" && format != "html" {
		d = d.withoutSourceNotes()
	}
	switch format {
	case "text":
		return diffText(w, d, o)
	case "json":
		return diffJSON(w, d, o)
	case "markdown":
		return diffMarkdown(w, d, o)
	case "html":
		return diffHTML(w, d, o)
	case "github":
		return diffGitHub(w, d, o)
	}
	return fmt.Errorf("unknown output format %q: must be one of %s", format, strings.Join(Formats(), ", "))
}

// changeMark is the sign of a change, as in a diff.
func changeMark(c *diff.Change) string {
	switch kind := string(c.Kind); {
	case strings.HasSuffix(kind, "added"):
		return "+"
	case strings.HasSuffix(kind, "removed"):
		return "-"
	}
	return "~"
}

// changeSubject is what a change is about.
func changeSubject(c *diff.Change) string {
	switch {
	case c.Address != "":
		return c.Address
	case c.Locality != nil:
		return changePlace(c)
	case c.Kind == diff.Renamed, c.Kind == diff.Endpoint, c.Kind == diff.Locality:
		return "assignment"
	}
	subject, _, _ := strings.Cut(string(c.Kind), "_")
	return subject
}

func changePlace(c *diff.Change) string {
	if c.Locality == nil || c.Priority == nil {
		return ""
	}
	return fmt.Sprintf("priority %d, locality %s", *c.Priority, phrase.Place(*c.Locality))
}

// changeWords says what a change does.
func changeWords(c *diff.Change) string {
	what := cmp.Or(c.Field, string(c.Kind))
	was, now := c.Old, c.New
	if c.Kind == diff.Moved || c.Field == "node.locality" {
		was, now = canonical.ReadableLocality(was), canonical.ReadableLocality(now)
	}
	switch _, event, _ := strings.Cut(string(c.Kind), "_"); {
	case c.Text != "":
		return c.Text
	case c.Kind == diff.Metadata && c.Summary != "":
		return c.Summary
	case c.Kind == diff.Added, c.Kind == diff.Removed:
		return what + ": " + changePlace(c)
	case c.Kind == diff.LocalityWeight:
		what = "weight"
	case changeSubject(c) == "assignment" && event != "", changeSubject(c) == "cluster" && event != "":
		return event
	case event != "":
		return event + ": " + c.Old + c.New
	case c.Kind == diff.Moved:
		return fmt.Sprintf("moved: %s -> %s", was, now)
	case c.Address == "" && c.Locality == nil && c.Kind != diff.Policy: // the path is more precise than the field
		what = cmp.Or(strings.ReplaceAll(cmp.Or(c.NewPath, c.OldPath), ".typed_config.", "."), what)
	}
	if c.Old == "" && c.New == "" {
		return what + " changed"
	}
	return fmt.Sprintf("%s: %s -> %s", what, orUnset(was), orUnset(now))
}

func orUnset(s string) string {
	if s == "" {
		return "(unset)"
	}
	return s
}

// verdictShift describes the client's verdicts. It is empty if the client accepts both versions.
func verdictShift(t *diff.Traffic) string {
	was := report.VerdictSentence(t.Client, t.OldVerdict, "the old version", t.OldMessage)
	now := report.VerdictSentence(t.Client, t.NewVerdict, "the new version", t.NewMessage)
	isUpgraded := t.After != nil && slices.Contains([]envoyapi.APIVersion{envoyapi.V2, envoyapi.V3Alpha}, envoyapi.APIVersion(t.After.APIVersion))
	isOldAPI := isUpgraded || t.AsDocumented
	if isOldAPI && t.NewVerdict == diag.Accept { // today's client may still reject it
		now = "The new version is valid for its API"
	}

	switch {
	case t.OldVerdict == diag.Accept && t.NewVerdict == diag.Accept:
		return ""
	case t.OldVerdict == t.NewVerdict:
		return report.VerdictSentence(t.Client, t.NewVerdict, "both versions", t.NewMessage)
	case t.Kept:
		return report.VerdictSentence(t.Client, t.NewVerdict, "the update and keeps the old version", t.NewMessage)
	case t.OldVerdict == diag.Accept:
		return now
	}
	return strings.TrimSuffix(now, ".") + ". " + was
}

// changeLine is a change in words.
type changeLine struct {
	mark, subject, words, place string
}

func lineOf(c *diff.Change) changeLine {
	return changeLine{mark: changeMark(c), subject: changeSubject(c), words: changeWords(c), place: report.Location(c.File, c.Line, c.InOld)}
}

// changeLines describes changes. It counts those that do the same to many hosts.
func (p Parts) changeLines(changes []diff.Change) (lines []changeLine) {
	all := layout.PointersTo(changes)
	groups := groupChanges(all)
	isLong := func(same []*diff.Change) bool { return len(same) > layout.ManyItems }
	if p.showsEverything() || !slices.ContainsFunc(groups, isLong) {
		return grouping.Map(all, lineOf)
	}
	for _, same := range groups {
		if len(same) <= layout.FewItems {
			lines = append(lines, grouping.Map(same, lineOf)...)
			continue
		}
		l := countedLine(same)
		l.words += ", such as " + changeSubject(same[0])
		l.place = layout.JoinNonEmpty("; ", l.place, "--show-all lists all")
		lines = append(lines, l)
	}
	return lines
}

// Notes returns the distinct notes about what could not be compared.
func (d *Diff) Notes() []string { return d.allNotes().Format(nil) }

// ShownNotes is Notes for people, with one note for all that was not compared unless they have asked for everything.
func (d *Diff) ShownNotes(o layout.Options) []string {
	if o.ShowsEverything() {
		return d.Notes()
	}
	return report.JoinSkipped(d.allNotes()).Format(nil)
}

func (d *Diff) allNotes() diag.Notes {
	notes := slices.Clone(d.InputNotes)
	for _, a := range d.Assignments {
		notes = append(notes, a.Notes...)
	}
	return report.DistinctNotes(notes)
}
