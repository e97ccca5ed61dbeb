package workspace

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// RuleAssertion is the rule of the findings about the assertions of the settings.
const RuleAssertion = "assertion-failed"

// AssertionScope says how far Validate checks the assertions.
type AssertionScope int

// The scopes.
const (
	NoAssertions       AssertionScope = iota
	SelectedAssertions                // for the assignments among the inputs
	ProjectAssertions                 // the inputs are the whole project, so each pattern must match too
)

// FindingOf words a breach. Its severity is diag.Off if the rule is.
func (w *Workspace) FindingOf(b Breach) diag.Finding {
	// The path tells the assertions of one assignment apart in a baseline.
	path := diag.Path{}.Field("assert").Key(b.Pattern)
	f := diag.Finding{Rule: RuleAssertion, File: b.File, Span: b.Span, Path: path, ResourceIndex: -1, Environments: b.Environments}
	if r := b.Resource; r != nil {
		f.File, f.Resource, f.Path = r.File, r.Name, path.Key(b.Condition)
		f.Span = r.Span(diag.Path{}.Field("cluster_name"))
		f.Hint = fmt.Sprintf("the assertion is in %s:%d", b.File, b.Span.Start.Line)
	}
	f.Message, f.Fingerprint = b.describe(), validate.Fingerprint(&f)

	level, isSet := w.config.ProfileFor(f.File).Validation.RuleLevels[RuleAssertion]
	if !isSet {
		level = diag.Error
	}
	if b.Unknown != nil {
		level = min(level, diag.Warning)
	}
	f.Severity = level
	return f
}

func (b *Breach) describe() string {
	switch {
	case b.Resource == nil && b.Unknown != nil:
		return fmt.Sprintf("the assertions for %q cannot be checked: no assignment has that name, but %v", b.Pattern, b.Unknown)
	case b.Resource == nil && b.Similar != "":
		return fmt.Sprintf("the assertions for %q match no assignment; did you mean %q?", b.Pattern, b.Similar)
	case b.Resource == nil:
		return fmt.Sprintf("the assertions for %q match no assignment", b.Pattern)
	case b.Unknown != nil:
		return fmt.Sprintf("%s cannot be computed: %v", b.oneLine(), b.Unknown)
	case len(b.Values) > 0:
		return fmt.Sprintf("%s is false: %s", b.oneLine(), strings.Join(b.Values, ", "))
	}
	return b.oneLine() + " is false"
}

func (b *Breach) oneLine() string {
	return "the assertion " + strings.Join(strings.Fields(b.Condition), " ")
}

// addAssertionFindings adds to the report of each file, and returns the findings about the settings themselves.
func (w *Workspace) addAssertionFindings(files []*File, reports []validate.Report) (unmatched []diag.Finding, _ error) {
	if w.config.Assertions == nil || w.config.AssertionScope == NoAssertions {
		return nil, nil
	}

	q := AssertionQuery{Files: files, IsWhole: w.config.AssertionScope == ProjectAssertions, isAccepted: map[*eds.Resource]bool{}}
	reportOf := map[*File]*validate.Report{}
	for i, f := range files {
		reportOf[f] = &reports[i]
		if isAllAccepted(&reports[i]) {
			for _, r := range f.Resources {
				q.isAccepted[r] = true
			}
		}
	}

	breaches, err := w.Breaches(q)
	for _, b := range breaches {
		switch f := w.FindingOf(b); {
		case f.Severity == diag.Off:
		case b.in == nil:
			unmatched = append(unmatched, f)
		case b.in.group == nil || b.in.group.selects(f.File) || b.in.group.isWhole:
			report := reportOf[b.in]
			f.ResourceIndex = slices.IndexFunc(report.Resources, func(r validate.Resource) bool { return r.File == f.File && r.Name == f.Resource })
			report.Findings = append(report.Findings, f)
		}
	}
	return unmatched, err
}

func isAllAccepted(report *validate.Report) bool {
	for i := range report.Resources {
		r := &report.Resources[i]
		for _, client := range r.Clients {
			if r.Verdicts[client].Kind != diag.Accept {
				return false
			}
		}
	}
	return len(report.Resources) > 0
}
