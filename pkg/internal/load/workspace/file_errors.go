package workspace

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
)

// Errors returns all findings for which a client rejects something in a file, each resource's deciding one first. Their
// messages have no secrets.
func (w *Workspace) Errors(file *File, client diag.Client) []diag.Finding {
	report := w.Check(file)
	var deciding, others []diag.Finding
	for _, f := range report.Findings {
		switch verdict := report.Resources[f.ResourceIndex].Verdicts[client]; {
		case verdict.Kind != diag.Rejected || f.Clients[client].Effect != diag.Reject:
		case f.Rule == verdict.Rule:
			deciding = append(deciding, f)
		default:
			others = append(others, f)
		}
	}
	return file.WithoutSecrets(append(deciding, others...))
}

// WithoutSecrets hides the secrets of the file in its findings, because a message can quote the value that it is about.
func (f *File) WithoutSecrets(findings []diag.Finding) []diag.Finding {
	if len(findings) == 0 {
		return nil
	}
	texts := [][]byte{f.Data}
	for _, followed := range f.FollowedDocs {
		texts = append(texts, followed.Source)
	}
	secrets := redact.InText(texts...)
	for i := range findings {
		finding := &findings[i]
		for _, text := range []*string{&finding.Message, &finding.Hint, &finding.Clients[diag.Envoy].Message, &finding.Clients[diag.GRPC].Message} {
			*text = secrets.Hide(*text)
		}
	}
	return findings
}
