package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/decode"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
)

// changedUndecoded returns the errors that hide a change, because the text below them differs and was not decoded.
func (c *comparison) changedUndecoded(p filePair, before, now []diag.Finding) []diag.Finding {
	if p.Old == nil || c.hasServedSide() {
		return nil
	}
	was, is := undecodedDigests(p.Old, before), undecodedDigests(p.New, now)
	for i := range is {
		if i >= len(was) || was[i].digest != is[i].digest || i == len(is)-1 && len(was) > len(is) {
			return []diag.Finding{*is[i].Finding}
		}
	}
	return nil
}

func isUndecoded(f *diag.Finding) bool {
	p := diag.Problem{Rule: f.Rule}
	return decode.RefusesBootstrap(p) || decode.IsUnknownType(p)
}

type undecodedText struct {
	*diag.Finding
	digest string
}

// undecodedDigests returns the values that the decoder left out because of some errors, in the order of the text.
func undecodedDigests(file *workspace.File, findings []diag.Finding) (texts []undecodedText) {
	at := map[position]*diag.Finding{}
	for i, f := range findings {
		if isUndecoded(&f) {
			at[placeOf(&f)] = &findings[i]
		}
	}
	var digester envoyjson.Digester
	var visit func(name string, parent document.Node)
	visit = func(name string, parent document.Node) {
		isKey := false
		for n := parent.First(); n.IsValid(); n = n.Next() {
			isKey = !isKey && parent.Kind() == document.Mapping
			f := at[position{name, n.Span().Start}]
			if f == nil || n.Span() != f.Span {
				visit(name, n)
				continue
			}
			lost := n
			if decode.IsUnknownType(diag.Problem{Rule: f.Rule}) {
				lost = parent
			} else if isKey {
				lost = n.Next()
			}
			texts = append(texts, undecodedText{f, digester.Digest(lost)})
		}
	}
	if len(at) == 0 {
		return nil
	}
	for _, text := range append([]eds.FollowedFile{{Name: file.Name, Docs: slices.Concat(file.Docs, file.Embedded)}}, file.FollowedDocs...) {
		for _, doc := range text.Docs {
			visit(text.Name, doc.Root)
		}
	}
	return texts
}

type position struct {
	file string
	at   diag.Position
}

func placeOf(f *diag.Finding) position { return position{f.File, f.Span.Start} }
