package render

import (
	"crypto/sha256"
	"encoding/hex"
	"io"
	"strconv"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/baseline"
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
	issues := []gitlabIssue{}
	seen := map[string]int{}
	add := func(issue gitlabIssue, path string, line int, identity string) {
		issue.Location.Path = path
		issue.Location.Lines.Begin = max(line, 1)

		sum := sha256.Sum256([]byte(path + "\x00" + identity))
		issue.Fingerprint = hex.EncodeToString(sum[:16])
		seen[issue.Fingerprint]++
		if seen[issue.Fingerprint] > 1 { // GitLab keeps one issue per fingerprint
			issue.Fingerprint += "-" + strconv.Itoa(seen[issue.Fingerprint])
		}
		issues = append(issues, issue)
	}

	for _, g := range o.gaps() {
		add(gitlabIssue{Description: g.Message, CheckName: incompleteID, Severity: "blocker"}, ".", 1, g.Message)
	}
	identities := v.identities()
	findings, _ := v.forReview(o)
	for _, f := range findings {
		issue := gitlabIssue{Description: messageWithHint(f), CheckName: f.Rule, Severity: gitlabSeverities[f.Severity]}
		add(issue, v.repositoryPath(f.File), f.Span.Start.Line, identities[f])
	}
	return writeJSON(w, issues)
}

// identities returns Identities by finding. If they are not set, it makes them without the text of the files.
func (v *Validation) identities() map[*diag.Finding]string {
	list := v.Identities
	if len(list) != len(v.Findings) {
		list = baseline.Identities(v.Findings, func(string) []byte { return nil })
	}

	byFinding := make(map[*diag.Finding]string, len(list))
	for i, identity := range list {
		byFinding[&v.Findings[i]] = identity
	}
	return byFinding
}

func messageWithHint(f *diag.Finding) string {
	if f.Hint == "" {
		return shortened(f.Message, maxText)
	}
	return shortened(f.Message, maxText) + "; " + f.Hint
}
