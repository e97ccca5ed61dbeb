package assertion

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// FailedRule is the rule of the findings about the assertions of the settings.
const FailedRule = "assertion-failed"

// Finding words a breach. levelsOf returns the rule levels of a file. Its severity is diag.Off if the rule is.
func (b *Breach) Finding(levelsOf func(file string) map[string]diag.Severity) diag.Finding {
	// The path tells the assertions of one assignment apart in a baseline.
	path := diag.Path{}.Field("assert").Key(b.Pattern)
	f := diag.Finding{Rule: FailedRule, File: b.File, Span: b.Span, Path: path, ResourceIndex: -1, Environments: b.Environments}
	if r := b.Resource; r != nil {
		f.File, f.Resource, f.Path = r.File, r.Name, path.Key(b.Condition)
		f.Span = r.Span(diag.Path{}.Field("cluster_name"))
		f.Hint = fmt.Sprintf("the assertion is in %s:%d", b.File, b.Span.Start.Line)
	}
	f.Message, f.Fingerprint = b.describe(), validate.Fingerprint(&f)

	level, isSet := levelsOf(f.File)[FailedRule]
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
