package findings

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"strconv"

	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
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
func validationGitLab(w io.Writer, v *Validation, o layout.Options) error {
	issues := []gitlabIssue{}
	seen := map[string]int{}
	add := func(issue gitlabIssue, path string, line int, fingerprint string) {
		issue.Location.Path = path
		issue.Location.Lines.Begin = max(line, 1)

		issue.Fingerprint = fingerprint
		seen[issue.Fingerprint]++
		if seen[issue.Fingerprint] > 1 { // GitLab keeps one issue per fingerprint
			issue.Fingerprint += "-" + strconv.Itoa(seen[issue.Fingerprint])
		}
		issues = append(issues, issue)
	}

	for _, g := range o.Gaps() {
		add(gitlabIssue{Description: g.Message, CheckName: report.IncompleteID, Severity: "blocker"}, ".", 1, gitlabFingerprint(".", g.Message))
	}
	fingerprints := v.gitlabFingerprints()
	findings, _ := v.forReview(o)
	for _, f := range findings {
		issue := gitlabIssue{Description: messageWithHint(f), CheckName: f.Rule, Severity: gitlabSeverities[f.Severity]}
		add(issue, v.repositoryPath(f.File), f.Span.Start.Line, cmp.Or(fingerprints[f], f.Fingerprint))
	}
	return report.WriteJSON(w, issues)
}

// gitlabFingerprints has those of the findings with Identities. They use the path in the repository, because GitLab compares
// pipelines whose checkouts are in different directories.
func (v *Validation) gitlabFingerprints() map[*diag.Finding]string {
	fingerprints := map[*diag.Finding]string{}
	for i := range min(len(v.Identities), len(v.Findings)) {
		f := &v.Findings[i]
		fingerprints[f] = gitlabFingerprint(v.repositoryPath(f.File), v.Identities[i])
	}
	return fingerprints
}

func gitlabFingerprint(path, identity string) string {
	sum := sha256.Sum256([]byte(path + "\x00" + identity))
	return hex.EncodeToString(sum[:16])
}

func messageWithHint(f *diag.Finding) string {
	if f.Hint == "" {
		return report.Shortened(f.Message, report.MaxText)
	}
	return report.Shortened(f.Message, report.MaxText) + "; " + f.Hint
}
