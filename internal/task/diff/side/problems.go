package side

import (
	"cmp"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/check/baseline"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// RuleUnknownField is the rule for a field that Envoy's API lacks.
const RuleUnknownField = "unknown-field"

// DecodedFrom returns the entries that hold the problems of a file and of those that it references.
func (s *Index) DecodedFrom(f *workspace.File) []*eds.Resource {
	resources := slices.Clone(f.Resources)
	for _, name := range result.FileNames(f) {
		resources = append(resources, s.PairedByName[name]...)
	}
	for _, config := range f.Configs {
		resources = append(resources, config.Entry)
	}
	return resources
}

// ProblemsOf returns what the loader found in a file and in those that it references, without validating them.
func (s *Index) ProblemsOf(f *workspace.File) (findings []diag.Finding) {
	add := func(file string, problems []diag.Problem) {
		for _, p := range problems {
			findings = append(findings, diag.Finding{Rule: p.Rule, File: file, Span: p.Span, Path: p.Path, Message: p.Message})
		}
	}
	for _, r := range s.DecodedFrom(f) {
		add(r.File, slices.Concat(r.Problems, r.Around))
		if r.Cluster != nil {
			add(r.Cluster.File, r.Cluster.Problems)
		}
	}
	return findings
}

// ToleratedIn returns the unknown fields and missing paths of a file. The text of a path is its value, however that is written.
func (s *Index) ToleratedIn(f *workspace.File) []Quote {
	type position struct {
		file    string
		span    diag.Span
		message string // tells apart the paths in an encoded key, which share its span
	}
	missing := []string{"eds-path-not-found", "config-path-not-found"}
	values := map[position]string{}
	for _, r := range s.DecodedFrom(f) {
		for _, p := range r.Problems {
			if slices.Contains(missing, p.Rule) {
				values[position{r.File, p.Span, p.Message}] = r.Lookup(p.Path).Target().Text()
			}
		}
	}

	quotes := QuotesOf(KeepRules(s.ProblemsOf(f), append(missing, RuleUnknownField)...), s.Text)
	for i, q := range quotes {
		quotes[i].Text = cmp.Or(values[position{q.File, q.Span, q.Message}], q.Text) // protobuf has no nodes
	}
	return quotes
}

// KeepRules removes the findings of all other rules, in place.
func KeepRules(findings []diag.Finding, rules ...string) []diag.Finding {
	return slices.DeleteFunc(findings, func(f diag.Finding) bool { return !slices.Contains(rules, f.Rule) })
}

// IsMissingEDSFile reports whether a problem says that the EDS file of a cluster was not found.
func IsMissingEDSFile(p diag.Problem) bool { return p.Rule == "eds-path-not-found" }

// Quote is a finding with the name or value that it is about, as the user wrote it.
type Quote struct {
	*diag.Finding
	Text string // without its quotation marks
}

// QuotesOf looks up the text of each finding. Without a position, the last field of its path stands for the text.
func QuotesOf(findings []diag.Finding, source baseline.Source) (quotes []Quote) {
	lines := map[string][]string{}
	for i, f := range findings {
		if lines[f.File] == nil {
			lines[f.File] = strings.Split(string(document.ToUTF8(source(f.File))), "\n")
		}
		text := f.Path[max(len(f.Path)-1, 0):].String()
		if start, end := f.Span.Start, f.Span.End; f.Span.IsKnown() && start.Line <= len(lines[f.File]) {
			line := []rune(lines[f.File][start.Line-1])
			if end.Line == start.Line {
				line = line[:min(len(line), max(end.Column-1, 0))]
			}
			text = strings.Trim(string(line[min(len(line), max(start.Column-1, 0)):]), `"' `)
		}
		quotes = append(quotes, Quote{&findings[i], text})
	}
	return quotes
}
