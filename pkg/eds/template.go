package eds

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/pkg/diag"
)

const ruleTemplate = "template-unrendered"

// maxMarks bounds the marks that are considered, because each is compared with each resource.
const maxMarks = 1000

// placeholders returns the marks of the text, with their spans in the outermost file.
func (r *reader) placeholders() []placeholder.Mark {
	if r.marks == nil {
		marks := placeholder.Find(r.src)
		marks = marks[:min(len(marks), maxMarks)]
		for i, m := range marks {
			if r.host.IsValid() {
				marks[i].Span = r.spanOf(m.Start, m.End)
			}
		}
		r.marks = &marks
	}
	return *r.marks
}

func templateProblem(m placeholder.Mark) diag.Problem {
	return diag.Problem{
		Rule:    ruleTemplate,
		Span:    m.Span,
		Message: fmt.Sprintf("the file is a template (%s) that has not been rendered: %s", m.Engine, m.Text),
		Hint:    "render it first and validate the result",
	}
}

// HasPlaceholder tells whether a text has the mark of a template in it.
func HasPlaceholder(text string) bool { return len(placeholder.Find([]byte(text))) > 0 }

// brokenByTemplate tells whether marks of a template can be why the text has a syntax error in a line of the file. Those in
// quotes on other lines cannot: the rendered text will have the error, too.
func (r *reader) brokenByTemplate(errorLine int) bool {
	number := r.spanOf(0, 0).Start.Line
	for line := range bytes.Lines(r.src) {
		if number != errorLine {
			line = quotedText().ReplaceAll(line, nil)
		}
		if lineDirective().Match(line) || HasPlaceholder(string(line)) {
			return true
		}
		number++
	}
	return false
}

var (
	quotedText = lazy.Regexp(`"([^"\\]|\\.)*"|'[^']*'`)
	// lineDirective begins a loop or a comment of a template, which may go on over several lines.
	lineDirective = lazy.Regexp(`^\s*(\{[{%#]|%\{|<%)`)
)

// markTemplate reports the placeholders in the resources that were read from the text itself.
func (r *reader) markTemplate() {
	for _, res := range r.file.Resources {
		if !res.Embedded && !hasRule(res.Problems, ruleTemplate) {
			r.blameTemplate(res, func(placeholder.Mark) bool { return true })
		}
	}
	for _, c := range r.file.Configs { // a bootstrap has more problems than when it was added
		if !c.Entry.Embedded && !hasRule(c.Entry.Problems, ruleTemplate) {
			r.blameTemplate(c.Entry, placeholder.Mark.IsAddress)
		}
	}
}

// blameTemplate reports the placeholder that keeps Envoy from reading a resource. Otherwise it reports the first one in the
// resource for which counts returns true.
func (r *reader) blameTemplate(res *Resource, counts func(placeholder.Mark) bool) {
	marks := r.placeholders()
	if len(marks) == 0 {
		return
	}
	report := func(m placeholder.Mark, envoy diag.Override) {
		p := templateProblem(m)
		p.Envoy = envoy
		res.Problems = append([]diag.Problem{p}, res.Problems...)
	}
	hard := hardProblems(res)
	for _, p := range hard {
		if i := slices.IndexFunc(marks, func(m placeholder.Mark) bool { return overlap(m.Span, p.Span) }); i >= 0 {
			report(marks[i], diag.Override{Stage: hard[0].Envoy.Stage, Message: hard[0].Envoy.Message})
			return
		}
	}
	own := res.Node.Span()
	if res.Cluster != nil && res.Cluster.Node.IsValid() {
		own = res.Cluster.Node.Span()
	}
	for _, m := range marks {
		// The marks of ytt are comments, which belong to no node.
		if m.Engine == placeholder.YTT && !m.IsImport() || overlap(m.Span, own) && counts(m) && inOneValue(r.file.Docs, m.Start, m.End) {
			report(m, stage.Never.With(diag.Warn))
			return
		}
	}
}

func overlap(a, b diag.Span) bool {
	before := func(x, y diag.Position) bool { return x.Line < y.Line || x.Line == y.Line && x.Column < y.Column }
	return before(a.Start, b.End) && before(b.Start, a.End)
}

// inOneValue tells whether the text of a template is no accident of quotes and brackets that stand side by side: it is
// inside one scalar, or in what yaml-cpp takes for a mapping in a mapping.
func inOneValue(docs []*document.Document, start, end int) bool {
	for _, d := range docs {
		if from, to := d.Offsets(); from <= start && start < to {
			n := d.NodeAt(start)
			_, stop := n.Offsets()
			return n.Kind() != document.Scalar || end <= stop
		}
	}
	return true
}

func hasRule(ps []diag.Problem, rule string) bool {
	for _, p := range ps {
		if p.Rule == rule {
			return true
		}
	}
	return false
}

// hardProblems returns the problems for which Envoy cannot read the text.
func hardProblems(res *Resource) []diag.Problem {
	all := slices.Concat(res.Around, res.Problems)
	if res.Cluster != nil {
		all = append(all, res.Cluster.Problems...)
	}
	return slices.DeleteFunc(all, func(p diag.Problem) bool { return !res.Unreadable || !decode.IsFatal(p.Rule) })
}
