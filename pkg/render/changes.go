package render

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/view/layout"
)

// DiffFinding is what a rule about updates reports.
type DiffFinding struct {
	Rule     string
	Severity diag.Severity
	Path     string
	Message  string
	Hint     string
}

// roundingError is the largest difference between two shares that are the same.
const roundingError = 1e-12

var markColours = map[string]layout.Style{"+": layout.Green, "-": layout.Red, "~": layout.Yellow}
