package render

import (
	"io"
	"strconv"

	"github.com/edsctl/edsctl/pkg/diag"
)

type gitlabIssue struct {
	Description string `json:"description"`
	CheckName   string `json:"check_name"`
	Fingerprint string `json:"fingerprint"`
	Severity    string `json:"severity"`
	Location    struct {
		Path  string `json:"path"`
		Lines struct {
			Begin int `json:"begin"`
		} `json:"lines"`
	} `json:"location"`
}

var gitlabSeverities = map[diag.Severity]string{diag.Info: "info", diag.Warning: "minor", diag.Error: "critical"}

// validationGitLab writes a GitLab Code Quality report.
func validationGitLab(w io.Writer, v *Validation, o Options) error {
	findings, _ := v.forReview(o)
	issues := make([]gitlabIssue, len(findings))
	seen := map[string]int{}
	for i, f := range findings {
		issue := gitlabIssue{Description: messageWithHint(f), CheckName: f.Rule, Fingerprint: f.Fingerprint, Severity: gitlabSeverities[f.Severity]}
		if seen[f.Fingerprint]++; seen[f.Fingerprint] > 1 { // GitLab keeps one issue per fingerprint
			issue.Fingerprint += "-" + strconv.Itoa(seen[f.Fingerprint])
		}
		issue.Location.Path, issue.Location.Lines.Begin = v.repositoryPath(f.File), max(f.Span.Start.Line, 1)
		issues[i] = issue
	}
	return writeJSON(w, issues)
}

func messageWithHint(f *diag.Finding) string {
	if f.Hint == "" {
		return shortened(f.Message, maxText)
	}
	return shortened(f.Message, maxText) + "; " + f.Hint
}
