package rewrite

import (
	"cmp"
	"strings"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// writtenValue is a scalar in the text of a host or a group.
type writtenValue struct {
	owner, group string // as messages name them
	field        string
	node         document.Node
}

// inheritedPlaceholders returns the patches that give new hosts and groups a placeholder wherever they have the value for which it
// stands in the same field of an old one.
func (m mask) inheritedPlaceholders(before, after *eds.File) (all []document.Patch, err error) {
	for i, r := range after.Resources {
		if !isWrittenHere(r) {
			continue
		}
		patches, err := textedit.ToOuterFile(r.Node.Document(), m.inheritedIn(before.Resources[i], r))
		if err != nil {
			return nil, err
		}
		all = append(all, patches...)
	}
	return all, nil
}

// inheritedIn returns the patches for one assignment. The old values of the same group decide if they can, and a plain value
// among them wins.
func (m mask) inheritedIn(before, after *eds.Resource) (patches []document.Patch) {
	type key struct{ group, field, value string }
	hasToken := func(text string) bool { return strings.Contains(text, tokenPrefix) }

	isOld, spellings := map[string]bool{}, map[key]string{}
	for _, v := range valuesIn(before) {
		isOld[v.owner] = true
		text, ok := textedit.InlineScalar(v.node)
		if !ok {
			continue
		}
		for _, group := range []string{v.group, ""} {
			k := key{group, v.field, m.toValues.Replace(v.node.Text())}
			if spellings[k] == "" || !hasToken(text) {
				spellings[k] = text
			}
		}
	}

	for _, v := range valuesIn(after) {
		text := cmp.Or(spellings[key{v.group, v.field, v.node.Text()}], spellings[key{"", v.field, v.node.Text()}])
		if !isOld[v.owner] && hasToken(text) {
			patches = append(patches, textedit.ReplaceText(v.node, text)...)
		}
	}
	return patches
}

// valuesIn lists the scalars of an assignment's groups and hosts, apart from those in lists.
func valuesIn(r *eds.Resource) (values []writtenValue) {
	const deepestField = 6 // also ends a cycle of aliases
	var collect func(v writtenValue, depth int)
	collect = func(v writtenValue, depth int) {
		if v.node.Kind() == document.Scalar {
			values = append(values, v)
		}
		for _, entry := range textedit.Entries(v.node) {
			if depth < deepestField {
				collect(writtenValue{v.owner, v.group, v.field + "." + entry.Key.Text(), entry.Value.Target()}, depth+1)
			}
		}
	}
	editor := textedit.NewEditor(r.Node)
	for g, group := range r.Assignment.GetEndpoints() {
		name, path := canonical.Group(group), diag.Path{}.Field("endpoints").Index(g)
		entry, _, _ := editor.Lookup(path) // a part that is not in the text has no values
		collect(writtenValue{name, name, "group", entry.Value.Target()}, 0)
		for i, e := range group.GetLbEndpoints() {
			entry, _, _ := editor.Lookup(path.Field("lb_endpoints").Index(i))
			collect(writtenValue{addressOf(e), name, "host", entry.Value.Target()}, 0)
		}
	}
	return values
}
