package rewrite

import (
	"testing"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

func TestAttachFixes(t *testing.T) {
	const text = oneEndpoint + "    health_status: healthy"
	f := open(t, text, validate.Options{})
	findings := grouping.Where(f.originalReport().Findings, func(x diag.Finding) bool { return x.Rule == "enum-case" })
	AttachFixes(t.Context(), f.ws, []string{f.Name}, findings)
	if len(findings) != 1 || findings[0].Fix == nil || len(findings[0].Fix.Edits) != 1 {
		t.Fatalf("got %+v, want one finding with one edit", findings)
	}
	e := findings[0].Fix.Edits[0]
	if got := text[:e.Offset] + e.Text + text[e.Offset+e.Length:]; got != oneEndpoint+"    health_status: HEALTHY" {
		t.Errorf("got\n%s", got)
	}
}
