package findings

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// DescribePair says which files were paired, and why.
func DescribePair(p workspace.Pair) string {
	verb, reason := "gets", ""
	switch p.Origin {
	case deployment.Reference:
		reason = "a path leads there"
	case deployment.Declared:
		reason = fmt.Sprintf("environment %q lists both", p.Environment)
	case deployment.Nearest:
		reason = "no matching file is closer to either of them"
	case deployment.LastResort:
		reason = "no other file matches one of them"
	case deployment.Doubtful:
		verb, reason = "may get", "no matching file is closer to one of them"
	}
	return fmt.Sprintf("%s %s %s from %s, because %s", p.Asker, verb, p.Subject, p.Answer, reason)
}
