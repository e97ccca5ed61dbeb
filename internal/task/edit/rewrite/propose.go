package rewrite

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
)

// findingSite is what a finding and the fix for it have in common.
type findingSite struct {
	rule string
	at   diag.Position
}

// AttachFixes sets the Fix of the findings that Fix would repair in the files that the arguments name. It changes no file.
func AttachFixes(ctx context.Context, ws *workspace.Workspace, args []string, findings []diag.Finding) {
	rules := author.FixRules()
	byFile := map[string]map[findingSite][]*diag.Finding{}
	for i := range findings {
		f := &findings[i]
		if !slices.ContainsFunc(rules, func(r author.FixRule) bool { return r.ID == f.Rule }) {
			continue
		}
		if byFile[f.File] == nil {
			byFile[f.File] = map[findingSite][]*diag.Finding{}
		}
		site := findingSite{f.Rule, f.Span.Start}
		byFile[f.File][site] = append(byFile[f.File][site], f)
	}
	if len(byFile) == 0 {
		return
	}
	inputs, _ := ws.FindAmong(ctx, args, slices.Collect(maps.Keys(byFile))) // validation has reported the files that cannot be found or read
	for _, in := range inputs {
		if file, err := Read(ctx, ws, in); err == nil {
			file.attachFixes(byFile[in.Name])
		}
	}
}

func (f *File) attachFixes(findings map[findingSite][]*diag.Finding) {
	reported := func(p diag.Problem) bool { return findings[findingSite{p.Rule, p.Span.Start}] != nil }
	spanOf := document.SpanFinder(f.Data)
	source := redact.NewSource(f.Data, f.Docs)
	holdsSecret := func(p document.Patch) bool {
		return p.End > len(source.Text) || !bytes.Equal(source.Masked(p.Start, p.End), f.Data[p.Start:p.End]) ||
			redact.Prose(p.New) != p.New
	}
	for _, proposed := range author.ProposeFixes(f.Data, f.File.File, f.Parse, reported) {
		fix := &diag.Fix{}
		if !slices.ContainsFunc(proposed.Patches, holdsSecret) {
			for _, p := range proposed.Patches {
				edit := diag.Edit{Span: spanOf(p.Start, p.End), Offset: p.Start, Length: p.End - p.Start, Text: p.New}
				fix.Edits = append(fix.Edits, edit)
			}
		}
		for _, finding := range findings[findingSite{proposed.Rule, proposed.At}] {
			finding.Fix = fix
		}
	}
}
