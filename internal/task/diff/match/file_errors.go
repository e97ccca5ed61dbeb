package match

import (
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

// errorsOf returns all findings for which a client rejects something in a file or crashes, each resource's deciding one first.
// Their messages have no secrets.
func errorsOf(file *workspace.File, report validate.Report, client diag.Client) []diag.Finding {
	var deciding, others []diag.Finding
	for _, f := range report.Findings {
		if f.ResourceIndex < 0 {
			continue
		}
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
	return WithoutSecrets(file, append(deciding, others...))
}

// WithoutSecrets hides the secrets of a file in its findings, because a message can quote the value that it is about.
func WithoutSecrets(f *workspace.File, findings []diag.Finding) []diag.Finding {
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

// preventsDecoding reports whether an error keeps the text that it is about from being decoded.
func preventsDecoding(f *diag.Finding) bool {
	p := diag.Problem{Rule: f.Rule}
	return decode.RefusesBootstrap(p) || decode.IsUnknownType(p)
}

// markHiddenChange marks the error at the first difference between the values that two versions lose to their errors.
func markHiddenChange(errors []AgedError, was, now []lostValue) {
	for i := range now {
		isChanged := i >= len(was) || was[i].digest != now[i].digest
		endsEarly := i == len(now)-1 && len(was) > len(now)
		if isChanged || endsEarly {
			errors[now[i].finding].HidesChange = true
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

	for _, text := range side.DocumentsOf(file) {
		for _, doc := range text.Docs {
			visit(text.Name, doc.Root)
		}
	}
	return values
}

// NewlyTolerated returns each further use of an unknown field or a missing path, wherever it stands. The files that the old
// version lacked too are probably supplied at run time, unless the new version's mounts rule that out.
func NewlyTolerated(was, now *side.Index, p result.FilePair) (added []side.Quote) {
	known := map[[2]string]int{}
	if p.Old != nil {
		for _, q := range was.ToleratedIn(p.Old) {
			if isNewlyRuledOut := now.Workspace.Absence(q.Text) != "" && was.Workspace.Absence(q.Text) == ""; !isNewlyRuledOut {
				known[[2]string{q.Rule, q.Text}]++
			}
		}
	}
	for _, q := range now.ToleratedIn(p.New) {
		key := [2]string{q.Rule, q.Text}
		known[key]--
		if known[key] < 0 {
			added = append(added, q)
		}
	}
	return added
}
