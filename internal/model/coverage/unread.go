package coverage

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// UnreadList has the items under a key such as "listeners" that were not read, although the clusters beside that key were.
type UnreadList struct {
	Key   string
	Items []document.Node
}

var routingKey = lazy.Regexp(`(?i)listener|route|virtual_?host`)

// UnreadLists returns those of a file in the format of a control plane or chart.
func UnreadLists(f *eds.File) (lists []UnreadList) {
	read := map[document.Node]bool{}
	for _, r := range f.Resources {
		if r.NamedBy != nil {
			r = r.NamedBy
		}
		isBare := r.Shape == eds.ShapeCluster || r.Shape == eds.ShapeAny
		if !isBare || r.Cluster == nil || !r.Cluster.Node.IsValid() {
			continue
		}
		if n := r.Cluster.Node; n != n.Document().Root { // a whole document is in no list
			read[n.Target()] = true
		}
	}
	if len(read) == 0 {
		return nil
	}
	for _, c := range f.Configs {
		read[c.Entry.Node.Target()] = true
	}

	isRead := func(n document.Node) bool { return read[n.Target()] }
	var visit func(document.Node)
	visit = func(parent document.Node) {
		if !slices.ContainsFunc(envoyjson.Items(envoyjson.Child(parent, "clusters")), isRead) {
			for n := parent.First(); n.IsValid() && !isRead(parent); n = n.Next() {
				visit(n)
			}
			return
		}
		for k := parent.First(); k.IsValid(); k = k.Next().Next() {
			key, _ := envoyjson.KeyText(k)
			if items := slices.DeleteFunc(envoyjson.Items(k.Next()), isRead); len(items) > 0 && routingKey().MatchString(key) {
				lists = append(lists, UnreadList{key, items})
			}
		}
	}

	for _, doc := range slices.Concat(f.Docs, f.Embedded) {
		visit(doc.Root)
	}
	return lists
}

// IsDecoded reports whether an assignment and its cluster were read in full, whatever is wrong with the text around them.
func IsDecoded(r *eds.Resource) bool {
	hasReadableCluster := r.Cluster != nil && !r.Cluster.Unreadable
	return r.Kind() == eds.KindAssignment && hasReadableCluster && !decode.HasFatal(r.Problems)
}

// LacksValueIn reports whether a value below a field with the given name could not be decoded.
func LacksValueIn(r *eds.Resource, field string) bool {
	return r.Unreadable && slices.ContainsFunc(slices.Concat(r.Around, r.Problems), func(p diag.Problem) bool {
		return decode.IsFatal(p.Rule) && slices.ContainsFunc(p.Path, func(step diag.Step) bool { return step.Name == field })
	})
}
