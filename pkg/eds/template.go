package eds

import (
	"bytes"
	"fmt"
	"regexp"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
)

var templateMarks = []struct {
	re     *regexp.Regexp
	engine string
}{
	{regexp.MustCompile(`\{%-?\s*\w`), "Jinja"},
	{regexp.MustCompile(`\{\{[-#/^>]?\s*(\.|\$|range|if|with|end|include|template|define|toYaml|tpl|printf|index)`), "Go or Helm"},
	{regexp.MustCompile(`\{\{[{&#/^>!]?-?\s*["A-Za-z_.$]`), "Mustache or Jinja"},
	{regexp.MustCompile(`<%[=-]?\s`), "ERB"},
	{regexp.MustCompile(`\$\{[\w.:?-]+[^}\n]*\}`), "shell or Terraform"},
}

// firstMark looks for the first mark of a template that is not yet rendered, outside comments; start is -1 without one.
func firstMark(src []byte) (start, end int, engine string) {
	if !bytes.Contains(src, []byte("{{")) && !bytes.Contains(src, []byte("{%")) && !bytes.Contains(src, []byte("${")) && !bytes.Contains(src, []byte("<%")) {
		return -1, 0, ""
	}
	start = -1
	for _, t := range templateMarks {
		for _, m := range t.re.FindAllIndex(src, -1) {
			length := closingMark(src[m[0]:])
			if length == 0 || inComment(src, m[0]) {
				continue
			}
			if start < 0 || m[0] < start {
				start, end, engine = m[0], m[0]+length, t.engine
			}
			break
		}
	}
	return start, end, engine
}

// template is the problem of the first mark in the text, and where that stands.
func (r *reader) template() (p diag.Problem, start, end int, ok bool) {
	start, end, engine := firstMark(r.src)
	if start < 0 {
		return diag.Problem{}, 0, 0, false
	}
	return diag.Problem{
		Rule:    "template-unrendered",
		Span:    r.spanOf(start, end),
		Message: fmt.Sprintf("the file is a template (%s) that has not been rendered: %s", engine, r.src[start:end]),
		Hint:    "render it first and validate the result",
	}, start, end, true
}

// HasPlaceholder tells whether a text has the mark of a template in it.
func HasPlaceholder(text string) bool {
	start, _, _ := firstMark([]byte(text))
	return start >= 0
}

// brokenByTemplate tells whether marks of a template can be why the text has a syntax error in a line of the file. Those in
// quotes on other lines cannot: the rendered text will have the error, too.
func (r *reader) brokenByTemplate(errorLine int) bool {
	number := r.spanOf(0, 0).Start.Line
	for line := range bytes.Lines(r.src) {
		if number != errorLine {
			line = quotedText.ReplaceAll(line, nil)
		}
		if lineDirective.Match(line) || HasPlaceholder(string(line)) {
			return true
		}
		number++
	}
	return false
}

var (
	quotedText = regexp.MustCompile(`"([^"\\]|\\.)*"|'[^']*'`)
	// lineDirective begins a loop or a comment of a template, which may go on over several lines.
	lineDirective = regexp.MustCompile(`^\s*(\{[{%#]|%\{|<%)`)
)

// closingMark is the length of the template expression at the beginning of text, 0 when it does not end in its line.
func closingMark(text []byte) int {
	line, _, _ := bytes.Cut(text, []byte("\n"))
	for open, end := range map[string]string{"{{": "}}", "{%": "%}", "${": "}", "<%": "%>"} {
		if bytes.HasPrefix(line, []byte(open)) {
			if i := bytes.Index(line, []byte(end)); i >= 0 {
				return i + len(end)
			}
		}
	}
	return 0
}

// inComment tells whether an offset is behind a # that begins a comment in its line.
func inComment(src []byte, at int) bool {
	line := src[bytes.LastIndexByte(src[:at], '\n')+1 : at]
	return bytes.HasPrefix(bytes.TrimLeft(line, " \t"), []byte("#")) || bytes.Contains(line, []byte(" #"))
}

// markTemplate adds the finding about a template to the resources in whose text one of its marks stands.
func (r *reader) markTemplate(docs []*document.Document) {
	if r.depth > 0 || len(r.file.Resources) == 0 {
		return
	}
	t, start, end, ok := r.template()
	if !ok || !inOneValue(docs, start, end) {
		return
	}
	for _, res := range r.file.Resources {
		if hasRule(res.Problems, "template-unrendered") {
			return
		}
	}
	for _, res := range r.file.Resources {
		hard := firstHard(res)
		if hard == nil && !within(res.Node, start) && (res.Cluster == nil || !within(res.Cluster.Node, start)) {
			continue
		}
		p := t
		if hard != nil {
			p.Envoy = diag.Override{Stage: hard.Envoy.Stage, Message: hard.Envoy.Message}
		} else {
			none := diag.Warn
			p.Envoy = diag.Override{Effect: &none, Stage: "-"}
		}
		res.Problems = append([]diag.Problem{p}, res.Problems...)
	}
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

// firstHard is the first problem for which Envoy cannot read the text.
func firstHard(res *Resource) *diag.Problem {
	if !res.Unreadable {
		return nil
	}
	lists := [][]diag.Problem{res.Around, res.Problems}
	if res.Cluster != nil {
		lists = append(lists, res.Cluster.Problems)
	}
	for _, ps := range lists {
		for i, p := range ps {
			switch p.Rule {
			case "value-type", "yaml-scalar-type", "yaml-document", "syntax", "oneof-set-twice", "any-type-missing", "any-type-unknown":
				return &ps[i]
			}
		}
	}
	return nil
}

// within tells whether an offset is inside a node.
func within(n document.Node, offset int) bool {
	if !n.IsValid() {
		return false
	}
	start, end := n.Offsets()
	return start <= offset && offset < end
}
