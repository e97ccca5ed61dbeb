package rewrite

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// FillPlaceholders makes the file, and every later version, be read with the values of the workspace's variables. Data keeps the
// placeholders, and so do edits.
func (f *File) FillPlaceholders() {
	f.isFilled = true
	if len(f.values(f.Data)) > 0 {
		f.File = f.ws.ParseFilled(f.Name, f.Data, f.Named)
	}
}

func (f *File) values(source []byte) []placeholder.Replacement {
	if !f.isFilled {
		return nil
	}
	return f.ws.Values(f.Name, source)
}

// InSource returns the findings of a version with their positions in its text, instead of those in the filled one.
func (f *File) InSource(findings []diag.Finding, source []byte) []diag.Finding {
	filled := placeholder.Replace(source, f.values(source))
	return grouping.Map(findings, func(finding diag.Finding) diag.Finding {
		if finding.File == f.Name {
			finding.Span = filled.SourceSpan(finding.Span)
		}
		return finding
	})
}

var errWeightPlaceholder = hint.Errorf("a weight that would have to change is a placeholder; change its variable instead")

// CheckComputedWeights refuses a version in which a weight that was computed from a variable has replaced its placeholder.
func (f *File) CheckComputedWeights(data []byte) error {
	if len(f.values(data)) < len(f.values(f.Data)) {
		return fmt.Errorf("%s: %w", f.Name, errWeightPlaceholder)
	}
	return nil
}

// CheckArguments refuses a placeholder in the arguments of a verb, because an edit is decided and checked on values.
func (f *File) CheckArguments(args []string) error {
	if typed := f.values([]byte(strings.Join(args, "\n"))); len(typed) > 0 {
		return hint.With(hint.Errorf("cannot write the placeholder %s; give a value, or use an editor", typed[0].Text),
			"a new host gets the placeholder of the other hosts if you give the value for which it stands")
	}
	return nil
}

// moveToSource turns patches of weights in the filled text into patches of the template.
func moveToSource(patches []document.Patch, values []placeholder.Replacement) error {
	for i := range patches {
		p := &patches[i]
		for _, v := range values {
			if p.End <= v.Start {
				break
			}
			if p.Start < v.Start+len(v.Value) {
				return errWeightPlaceholder
			}
			p.Start += len(v.Text) - len(v.Value)
			p.End += len(v.Text) - len(v.Value)
		}
	}
	return nil
}

// tokenPrefix starts a number that no file is likely to have. A number is valid wherever a value is, in YAML and in JSON.
const tokenPrefix = "902817364500"

// mask is a template with a token for each placeholder. Unlike the template it can be parsed, and unlike values its tokens can be
// found again after an edit has moved them.
type mask struct {
	text                     []byte
	toPlaceholders, toValues *strings.Replacer
}

func newMask(source []byte, values []placeholder.Replacement) mask {
	tokens := slices.Clone(values)
	var placeholders, filled []string
	for i, v := range values {
		token := fmt.Sprintf("%s%06d", tokenPrefix, i)
		if v.Structural {
			token = "#" + token
		}
		tokens[i].Value = token
		placeholders = append(placeholders, token, v.Text)
		filled = append(filled, token, v.Value)
	}
	return mask{placeholder.Replace(source, tokens).Text, strings.NewReplacer(placeholders...), strings.NewReplacer(filled...)}
}

func (m mask) restore(text []byte) []byte { return []byte(m.toPlaceholders.Replace(string(text))) }

// editTemplate decides on the assignments that the variables give, and changes the masked text.
func (f *File) editTemplate(m mask, pick func(*eds.Resource) bool, verb author.Verb) (*author.Edited, error) {
	load := func(masked []byte) *eds.File { return withNodesOf(f.Parse(masked), f.Parse(m.restore(masked))) }
	before := withNodesOf(f.Parse(m.text), f.File.File)
	if len(before.Resources) == 0 {
		return nil, hint.Errorf("cannot edit this template, because a placeholder stands for more than a value; render it first")
	}
	edited, err := author.Edit(m.text, before, load, pick, verb)
	if err != nil {
		return nil, err
	}
	patches, err := m.inheritedPlaceholders(before, edited.File)
	if err != nil {
		return nil, err
	}
	masked, err := textedit.Apply(edited.Data, patches)
	if err != nil {
		return nil, err
	}
	wanted := edited.File.Resources
	edited.Data = m.restore(masked)
	edited.File = f.Parse(edited.Data)
	if !slices.EqualFunc(wanted, edited.File.Resources, func(a, b *eds.Resource) bool { return proto.Equal(a.Assignment, b.Assignment) }) {
		return nil, hint.Errorf("cannot give the new host the placeholders of the other hosts; add it in an editor")
	}
	return edited, nil
}

// isWrittenHere reports whether a resource is an assignment in the text of the file that was parsed.
func isWrittenHere(r *eds.Resource) bool {
	return r.Kind() == eds.KindAssignment && !r.Followed && r.Node.IsValid()
}

// withNodesOf returns the filled file with the documents of the masked one, or an empty file if their assignments do not pair up.
func withNodesOf(masked, filled *eds.File) *eds.File {
	nodesIn := func(f *eds.File) (nodes []document.Node) {
		for _, r := range grouping.Where(f.Resources, isWrittenHere) {
			if !slices.Contains(nodes, r.Node) { // clusters can share an assignment
				nodes = append(nodes, r.Node)
			}
		}
		return nodes
	}
	from, to := nodesIn(filled), nodesIn(masked)
	if len(from) != len(to) {
		return &eds.File{}
	}
	out := *filled
	out.Docs, out.Embedded = masked.Docs, masked.Embedded
	out.Resources = grouping.Map(filled.Resources, func(r *eds.Resource) *eds.Resource {
		if isWrittenHere(r) {
			r = new(*r)
			r.Node = to[slices.Index(from, r.Node)]
		}
		return r
	})
	return &out
}
