package diffview

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// entry is one edit in the gate's report, with every place that has it.
type entry struct {
	loss  string // what a change takes from its subject, such as "loses its timeout"
	words string // of a change, without its subject; of a reason, the whole sentence
	// sentence is set if words names the first site.
	sentence bool
	pattern  string // of a sentence, its words without the subject and the callers
	sites    []site
	hosts    []string
	under    []*entry // what else the edit causes, and the changes of which it consists
	reasons  []result.Reason
	changes  []*diff.Change
	subject  *gate.Subject // of the first site
	merged   int           // the number of entries whose hosts it counts
}

// meshObject is the field of a change to an Istio or gateway object that was not translated.
const meshObject = "mesh-object"

// site is a subject and a place in which an edit was made.
type site struct {
	label, file string
	line        int
	inOld       bool
}

func siteOf(label string, c *diff.Change) site { return site{label, c.File, c.Line, c.InOld} }

// entries is a list in which equal edits share an entry.
type entries struct {
	list  []*entry
	byKey map[string]*entry
}

func (l *entries) add(e *entry) {
	key := e.key()
	first := l.byKey[key]
	if first == nil {
		if l.byKey == nil {
			l.byKey = map[string]*entry{}
		}
		l.byKey[key] = e
		l.list = append(l.list, e)
		return
	}
	first.sites = append(first.sites, e.sites...)
	first.hosts = append(first.hosts, e.hosts...)
	first.changes = append(first.changes, e.changes...)
	first.reasons = append(first.reasons, e.reasons...)
}

// key is equal for entries that differ only in their subjects and places. The hosts of one subject share an entry too.
func (e *entry) key() string {
	words := e.words
	switch {
	case e.sentence:
		words = e.pattern
	case len(e.hosts) > 0:
		words += e.sites[0].label
	}
	key := fmt.Sprintln(e.loss, words)
	if len(e.reasons) > 0 {
		key += fmt.Sprintln(e.reasons[0].Level, e.reasons[0].Kind, e.reasons[0].Display.Advice)
	}
	for _, sub := range e.under {
		key += fmt.Sprintln(sub.key(), sub.hosts)
	}
	return key
}

// outline sorts the reasons and changes of a verdict by what the reader needs first.
type outline struct {
	*gate.Verdict
	consequences, unjudged, approved, others entries

	unlisted map[int][]*gate.Subject // by edit, those whose changes have no entry yet
}

func newOutline(v *gate.Verdict) *outline {
	o := &outline{Verdict: v, unlisted: map[int][]*gate.Subject{}}
	for i := range v.Subjects {
		s := &v.Subjects[i]
		o.unlisted[s.Edit] = append(o.unlisted[s.Edit], s)
	}
	for _, r := range v.Reasons {
		for _, e := range o.entriesOf(r) {
			if e.reasons[0].Display.Unjudged {
				o.unjudged.add(e)
			} else {
				o.consequences.add(e)
			}
		}
	}
	for _, r := range v.Accepted {
		for _, e := range o.entriesOf(r) {
			o.approved.add(e)
		}
	}
	for i := range v.Subjects {
		o.addChanges(&o.others, v.Subjects[i].Edit)
	}
	for _, r := range v.Reasons {
		if r.Display.Unparsed != "" {
			o.dropRemovalsFrom(r.Display.Unparsed)
		}
	}
	return o
}

// dropRemovalsFrom removes the entries that have a place only in the old version of a file.
func (o *outline) dropRemovalsFrom(file string) {
	isElsewhere := func(s site) bool { return s.file != file || !s.inOld }
	for _, l := range []*entries{&o.consequences, &o.unjudged, &o.others} {
		l.list = slices.DeleteFunc(l.list, func(e *entry) bool { return !slices.ContainsFunc(e.sites, isElsewhere) })
	}
}

// entriesOf returns one entry for a consequence with all that belongs to it, or one for each change that needs review.
func (o *outline) entriesOf(r result.Reason) (list []*entry) {
	if r.Change != nil {
		related := r.Related
		r.Related = nil
		for _, each := range slices.Concat([]result.Reason{r}, related) {
			list = append(list, o.reasonEntry(each))
		}
		return list
	}
	var under entries
	for _, related := range r.Related {
		if !related.Display.Implied {
			under.add(o.reasonEntry(related))
		}
	}
	if !r.Display.HasCause {
		for _, each := range slices.Concat([]result.Reason{r}, r.Related) {
			o.addChanges(&under, o.Subjects[each.Display.Subject].Edit)
		}
	}
	e := o.reasonEntry(r)
	e.under = under.list
	return []*entry{e}
}

func (o *outline) reasonEntry(r result.Reason) *entry {
	s := &o.Subjects[r.Display.Subject]
	e := &entry{
		words: r.Display.Text + forCallers(s), sentence: true, pattern: r.Display.Template,
		sites: []site{{r.Display.About + forCallers(s), r.File, r.Line, r.InOld}},
	}
	if r.Change != nil {
		e = changeEntry(s, r.Change)
		e.loss = r.Display.Text
	}
	e.reasons = []result.Reason{r}
	e.subject = s
	return e
}

// addChanges adds the changes of an edit, unless another list has them.
func (o *outline) addChanges(to *entries, edit int) {
	for _, s := range o.unlisted[edit] {
		for i := range s.Changes {
			to.add(changeEntry(s, &s.Changes[i]))
		}
	}
	delete(o.unlisted, edit)
}

func forCallers(s *gate.Subject) string {
	if len(s.Result.Callers) == 0 {
		return ""
	}
	return " (for " + phrase.List(s.Result.Callers, phrase.Few) + ")"
}

func changeEntry(s *gate.Subject, c *diff.Change) *entry {
	e := &entry{words: cmp.Or(c.Summary, changeWords(c)), sites: []site{siteOf(s.Label+forCallers(s), c)}}
	e.changes = []*diff.Change{c}
	e.subject = s
	switch subject := changeSubject(c); {
	case c.Address != "":
		e.hosts = []string{c.Address}
		if addsOrRemovesHost(c) {
			e.words = string(c.Kind) + inPlace(c)
		}
	case c.Field == meshObject && c.Text != "": // the text names the object, and the place its file
		e.sites[0].label = ""
	case c.Summary != "" || c.Text != "":
	case c.Locality != nil:
		e.words = subject + ": " + e.words
	case changeMark(c) != "~" || c.Kind == diff.Renamed:
		e.words = subject + " " + strings.TrimSuffix(e.words, ": "+s.Label) // a listener without a name is known by its address
	}
	switch {
	case c.Limit == diff.Raised:
		e.words += ", a higher limit"
	case c.Limit == diff.Lifted:
		e.words += ", which is no limit or more than ten times the old one"
	case c.Limit == diff.SameLimit:
		e.words += ", the same limit"
	case c.Effect == diff.NoEffect:
		e.words = "no effect on requests: " + e.words
	}
	return e
}

// inPlace names the priority and locality of an added or removed host, unless it has neither.
func inPlace(c *diff.Change) string {
	if c.Locality == nil || c.Priority == nil {
		return ""
	}

	hasLocality := c.Locality.Region+c.Locality.Zone+c.Locality.SubZone != ""
	if *c.Priority == 0 && !hasLocality {
		return ""
	}
	return " (" + changePlace(c) + ")"
}

// generatedSuffix is the hash that kustomize adds to the name of a ConfigMap or Secret.
var generatedSuffix = lazy.Regexp(`(render://\S*?(?: \(\w+ \S*?)?)-[2456789bcdfghkmt]{10}\b`)

func withoutHash(text string) string { return generatedSuffix().ReplaceAllString(text, "$1") }

// listOf names up to phrase.Many distinct items, or all.
func listOf(items []string, showAll bool) string {
	items = grouping.Distinct(items)
	if showAll {
		return strings.Join(items, ", ")
	}
	return phrase.List(items, phrase.Many)
}

// labelsOf lists the subjects of some sites. Neighbours name their virtual host only once.
func labelsOf(sites []site, showAll bool) string {
	var labels []string
	parent := ""
	for i, s := range sites {
		label := withoutHash(s.label)
		isRepeated := i > 0 && s.label == sites[i-1].label
		if label == "" || isRepeated {
			continue
		}

		switch end := strings.LastIndex(label, " > "); {
		case end >= 0 && label[:end] == parent:
			label = label[end+len(" > "):]
		default:
			parent = label[:max(end, 0)]
		}
		labels = append(labels, label)
	}

	if showAll {
		return strings.Join(labels, ", ")
	}
	return phrase.List(labels, phrase.Many)
}

// placesOf lists the places of some sites. Neighbours name their file only once.
func placesOf(sites []site, showAll bool) string {
	var places []string
	for i, s := range sites {
		previous := sites[max(i-1, 0)]
		startsFile := i == 0 || s.file != previous.file || s.inOld != previous.inOld
		switch {
		case s.file == "":
		case startsFile || s.line == 0:
			places = append(places, withoutHash(report.Location(s.file, s.line, s.inOld)))
		case s.line != previous.line:
			places = append(places, strconv.Itoa(s.line))
		}
	}

	if showAll {
		return strings.Join(places, ", ")
	}
	return phrase.List(places, phrase.Many)
}
