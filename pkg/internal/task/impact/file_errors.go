package impact

import (
	"strings"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/engine/baseline"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/decode"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/validate"
)

// errorsOf returns all findings for which a client rejects something in a file or crashes, each resource's deciding one first.
// Their messages have no secrets.
func errorsOf(file *workspace.File, report validate.Report, client diag.Client) []diag.Finding {
	var deciding, others []diag.Finding
	for _, f := range report.Findings {
		verdict := report.Resources[f.ResourceIndex].Verdicts[client]
		isRefused := verdict.Kind == diag.Rejected || verdict.Kind == diag.Crashes
		switch {
		case !isRefused || f.Clients[client].Effect < diag.Reject:
		case f.Rule == verdict.Rule:
			deciding = append(deciding, f)
		default:
			others = append(others, f)
		}
	}
	return withoutSecrets(file, append(deciding, others...))
}

// withoutSecrets hides the secrets of a file in its findings, because a message can quote the value that it is about.
func withoutSecrets(f *workspace.File, findings []diag.Finding) []diag.Finding {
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

// quote is a finding with the name or value that it is about, as the user wrote it.
type quote struct {
	*diag.Finding
	text string
}

// quotesOf looks up the text of each finding. Without a position, the last field of its path stands for the text.
func quotesOf(findings []diag.Finding, source baseline.Source) (quotes []quote) {
	lines := map[string][]string{}
	for i, f := range findings {
		if lines[f.File] == nil {
			lines[f.File] = strings.Split(string(document.ToUTF8(source(f.File))), "\n")
		}
		text := f.Path[max(len(f.Path)-1, 0):].String()
		if start, end := f.Span.Start, f.Span.End; f.Span.IsKnown() && start.Line <= len(lines[f.File]) {
			line := []rune(lines[f.File][start.Line-1])
			if end.Line == start.Line {
				line = line[:min(len(line), max(end.Column-1, 0))]
			}
			text = strings.Trim(string(line[min(len(line), max(start.Column-1, 0)):]), `"' `)
		}
		quotes = append(quotes, quote{&findings[i], text})
	}
	return quotes
}

// preventsDecoding reports whether an error keeps the text that it is about from being decoded.
func preventsDecoding(f *diag.Finding) bool {
	p := diag.Problem{Rule: f.Rule}
	return decode.RefusesBootstrap(p) || decode.IsUnknownType(p)
}

// markHiddenChange marks the error at the first difference between the values that two versions lose to their errors.
func markHiddenChange(errors []labelledError, was, now []lostValue) {
	for i := range now {
		isChanged := i >= len(was) || was[i].digest != now[i].digest
		endsEarly := i == len(now)-1 && len(was) > len(now)
		if isChanged || endsEarly {
			errors[now[i].finding].hidesChange = true
			return
		}
	}
}

type lostValue struct {
	finding int // the index of its error
	digest  string
}

// lostValues returns the values that the decoder left out because of some errors, in the order of the text.
func lostValues(file *workspace.File, findings []diag.Finding) (values []lostValue) {
	type position struct {
		file string
		span diag.Span
	}
	at := map[position]int{}
	for i, f := range findings {
		if preventsDecoding(&f) {
			at[position{f.File, f.Span}] = i
		}
	}
	if len(at) == 0 {
		return nil
	}

	var digester envoyjson.Digester
	var visit func(name string, parent document.Node)
	visit = func(name string, parent document.Node) {
		isKey := false
		for n := parent.First(); n.IsValid(); n = n.Next() {
			isKey = !isKey && parent.Kind() == document.Mapping
			i, found := at[position{name, n.Span()}]
			if !found {
				visit(name, n)
				continue
			}

			lost := n
			if decode.IsUnknownType(diag.Problem{Rule: findings[i].Rule}) {
				lost = parent
			} else if isKey {
				lost = n.Next()
			}
			values = append(values, lostValue{i, digester.Digest(lost)})
		}
	}

	for _, text := range documentsOf(file) {
		for _, doc := range text.Docs {
			visit(text.Name, doc.Root)
		}
	}
	return values
}
