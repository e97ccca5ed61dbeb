package report

import (
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/diag"
)

// UpdateFinding is what a rule about updates reports.
type UpdateFinding struct {
	Rule     string
	Severity diag.Severity
	Path     string
	Message  string
	Hint     string
}

// RoundingError is the largest difference between two shares that are the same.
const RoundingError = 1e-12

var MarkColours = map[string]layout.Style{"+": layout.Green, "-": layout.Red, "~": layout.Yellow}
