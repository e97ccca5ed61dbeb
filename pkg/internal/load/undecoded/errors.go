package undecoded

import (
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/decode"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
)

// IsCause reports whether an error keeps the text that it is about from being decoded.
func IsCause(f *diag.Finding) bool {
	p := diag.Problem{Rule: f.Rule}
	return decode.RefusesBootstrap(p) || decode.IsUnknownType(p)
}

// FirstChange compares the values that two versions of a file lose to their errors. It returns the index of the new version's
// error at the first difference, or -1.
func FirstChange(oldFile, file *workspace.File, oldErrors, errors []diag.Finding) int {
	was, now := lostValues(oldFile, oldErrors), lostValues(file, errors)
	for i := range now {
		if i >= len(was) || was[i].digest != now[i].digest || i == len(now)-1 && len(was) > len(now) {
			return now[i].finding
		}
	}
	return -1
}

type lostValue struct {
	finding int // the index of its error
	digest  string
}

// lostValues returns the values that the decoder left out because of some errors, in the order of the text.
func lostValues(file *workspace.File, findings []diag.Finding) (values []lostValue) {
	type position struct {
		file string
		at   diag.Position
	}
	at := map[position]int{}
	for i, f := range findings {
		if IsCause(&f) {
			at[position{f.File, f.Span.Start}] = i
		}
	}
	var digester envoyjson.Digester
	var visit func(name string, parent document.Node)
	visit = func(name string, parent document.Node) {
		isKey := false
		for n := parent.First(); n.IsValid(); n = n.Next() {
			isKey = !isKey && parent.Kind() == document.Mapping
			i, found := at[position{name, n.Span().Start}]
			if !found || n.Span() != findings[i].Span {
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
	if len(at) == 0 {
		return nil
	}
	for _, text := range documentsOf(file) {
		for _, doc := range text.Docs {
			visit(text.Name, doc.Root)
		}
	}
	return values
}
