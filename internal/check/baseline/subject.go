package baseline

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Source returns the text of a checked file, or nil.
type Source func(file string) []byte

// site is a finding whose subject is being looked up.
type site struct {
	span    diag.Span
	subject *string
}

// subjects returns, for each finding, a digest of the value that it is about and of the list items around that, such as
// a route. It does not depend on the order of items, on the layout, or on the wording of the finding. It is empty for a
// finding without a position.
func subjects(findings []diag.Finding, source Source) []string {
	out := make([]string, len(findings))
	byFile := map[string][]site{}
	for i, f := range findings {
		if f.Span.IsKnown() {
			byFile[f.File] = append(byFile[f.File], site{f.Span, &out[i]})
		}
	}
	for file, sites := range byFile {
		slices.SortStableFunc(sites, func(a, b site) int { return comparePositions(a.span.Start, b.span.Start) })
		src := source(file)
		docs, _ := document.Parse(src, document.Limits{})
		describeDocuments(docs, sites, "")
		var lines [][]byte
		for _, s := range sites {
			if *s.subject != "" || src == nil {
				continue
			}
			if lines == nil {
				lines = bytes.Split(document.ToUTF8(src), []byte("\n"))
			}
			if line := s.span.Start.Line; line <= len(lines) { // text protobuf, or a syntax error
				*s.subject = digest(string(bytes.TrimSpace(lines[line-1])))
			}
		}
	}
	return out
}

func comparePositions(a, b diag.Position) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) }

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// inside splits sorted sites into those that start in a node and those after it.
func inside(n document.Node, sites []site) (in, after []site) {
	span := n.Span()
	index := func(p diag.Position) int {
		i, _ := slices.BinarySearchFunc(sites, p, func(s site, p diag.Position) int { return comparePositions(s.span.Start, p) })
		return i
	}
	end := index(span.End)
	return sites[min(index(span.Start), end):end], sites[end:]
}

func describeDocuments(docs []*document.Document, sites []site, around string) {
	for _, doc := range docs {
		if doc.Root.Kind() != document.Mapping && doc.Root.Kind() != document.Sequence {
			continue
		}
		var in []site
		in, sites = inside(doc.Root, sites)
		describe(doc.Root, in, around)
	}
}

// describe sets the subjects of the sites in a node. around identifies the list items that contain the node.
func describe(n document.Node, sites []site, around string) {
	if len(sites) == 0 {
		return
	}
	own, span := digest(around+"\n"+n.Text()), n.Span()
	var deeper []site
	for _, s := range sites {
		*s.subject = own
		if s.span != span {
			deeper = append(deeper, s)
		}
	}
	if n.Kind() == document.Scalar && len(deeper) > 0 { // a file in a ConfigMap
		docs, _ := n.Embedded(document.YAML, document.Limits{})
		describeDocuments(docs, deeper, around)
	}
	for child := n.First(); child.IsValid() && len(deeper) > 0 && n.Kind() != document.Alias; child = child.Next() {
		var in []site
		in, deeper = inside(child, deeper)
		if len(in) > 0 && n.Kind() == document.Sequence {
			describe(child, in, around+"/"+identify(child))
		} else {
			describe(child, in, around)
		}
	}
}

// identify returns what distinguishes a list item from its neighbours and rarely changes.
func identify(item document.Node) string {
	for _, path := range []string{"name", "cluster_name", "match", "filter_chain_match", "endpoint.address", "endpoint_name", "locality", "address", "header.key", "category"} {
		if n := envoyjson.Descend(item, strings.Split(path, ".")...); n.IsValid() {
			return canonical(n)
		}
	}
	return ""
}

// canonical writes a value in a form that is the same in YAML and JSON, in any order and spelling of its fields.
func canonical(n document.Node) string {
	var parts []string
	n = n.Target()
	switch n.Kind() {
	case document.Mapping:
		for key := n.First(); key.IsValid(); key = key.Next().Next() {
			parts = append(parts, strings.ToLower(strings.ReplaceAll(key.Text(), "_", ""))+"="+canonical(key.Next()))
		}
		slices.Sort(parts)
	case document.Sequence:
		for item := n.First(); item.IsValid(); item = item.Next() {
			parts = append(parts, canonical(item))
		}
	default:
		return n.Text()
	}
	return "{" + strings.Join(parts, ",") + "}"
}
