package findings

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// mistake is what the findings that a report may fold together have in common.
type mistake struct {
	rule, field string
	severity    diag.Severity
	envoy, grpc diag.Effect
	removedAPI  bool
}

func mistakeOf(f *diag.Finding) mistake {
	m := mistake{
		rule: f.Rule, severity: f.Severity, removedAPI: f.RemovedAPI,
		envoy: f.Clients[diag.Envoy].Effect, grpc: f.Clients[diag.GRPC].Effect,
	}
	if last := len(f.Path) - 1; last >= 0 && !f.Path[last].IsKey {
		m.field = f.Path[last].Name
	}
	return m
}

// foldFindings keeps a few excerpts of each mistake. folded maps the last excerpt of a mistake to the findings that were left
// out. The findings stay in order unless a mistake is widespread; then errors come first.
func foldFindings(findings []*diag.Finding) (shown []*diag.Finding, folded map[*diag.Finding][]*diag.Finding) {
	folded = map[*diag.Finding][]*diag.Finding{}
	isShown := map[*diag.Finding]bool{}
	widespread := false
	for _, same := range layout.GroupBy(findings, mistakeOf) {
		excerpts, rest := excerptsOf(same)
		for _, f := range excerpts {
			isShown[f] = true
		}
		shown = append(shown, excerpts...)
		folded[shown[len(shown)-1]] = rest
		widespread = widespread || len(same) > layout.ManyItems
	}
	if widespread {
		sortBySeverity(shown)
	} else {
		shown, _ = layout.Partition(findings, func(f *diag.Finding) bool { return isShown[f] })
	}
	return shown, folded
}

// excerptsOf chooses among the findings of one mistake.
func excerptsOf(same []*diag.Finding) (shown, rest []*diag.Finding) {
	if len(same) <= layout.ManyItems {
		repeats := map[[2]string]int{}
		return layout.Partition(same, func(f *diag.Finding) bool {
			key := [2]string{f.File, f.Message}
			repeats[key]++
			return repeats[key] <= layout.FewItems
		})
	}
	return layout.Samples(same, layout.FewItems, func(f *diag.Finding) string { return f.Message })
}

// describeFolded counts the findings that were left out. file is empty if they are in several.
func describeFolded(folded []*diag.Finding) (file, text string) {
	first := folded[0]
	text = escape.Count(len(folded), "more "+first.Severity.String()) + " of this kind"
	if slices.ContainsFunc(folded, func(f *diag.Finding) bool { return f.File != first.File }) {
		files := layout.GroupBy(folded, func(f *diag.Finding) string { return f.File })
		return "", fmt.Sprintf("... and %s in %d files", text, len(files))
	}
	if first.Span.IsKnown() {
		text += fmt.Sprintf(", starting at line %d", first.Span.Start.Line)
	}
	return first.File, text
}

// foldedLine writes the line that stands for the folded findings of a mistake.
func (t *findingWriter) foldedLine(folded []*diag.Finding, advice string) {
	if len(folded) == 0 {
		return
	}
	file, text := describeFolded(folded)
	if file != "" {
		text = ": " + text
	}
	t.message("", placeOf(file, diag.Position{}), layout.Span{Text: text + advice + " "}, layout.RuleSpan(folded[0].Rule))
}
