package rewrite

import (
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// TemplateRemarks says where a new version of a template no longer follows its variables. They name no value, which may be secret.
func (f *File) TemplateRemarks(data []byte) (remarks []Remark) {
	variables := f.values(f.Data)
	if len(variables) == 0 && len(placeholder.Find(f.Data)) == 0 {
		return nil
	}

	before, after := f.sourceValues(f.Data), f.sourceValues(data)
	for i := range min(len(before), len(after)) {
		for _, text := range replacedPlaceholders(before[i], after[i]) {
			n := diag.Notef("placeholder-replaced", "the edit overwrites the placeholder %s, so that field no longer follows its variable", text)
			remarks = withRemark(remarks, Remark{Note: n})
		}
		for _, text := range writtenVariables(before[i], after[i], variables) {
			n := diag.Notef("variable-written", "the edit writes the value of %s into the template; to use the placeholder there, use an editor", text)
			remarks = withRemark(remarks, Remark{Note: n})
		}
	}
	return remarks
}

// sourceValue is a scalar of an assignment as the template has it. The owner is a host, a group, or empty for the assignment.
type sourceValue struct{ owner, field, text string }

// placeholders returns a copy of the value for each placeholder in it, with that as its text.
func (v sourceValue) placeholders() (all []sourceValue) {
	for _, mark := range placeholder.FindInTemplate([]byte(v.text)) {
		all = append(all, sourceValue{v.owner, v.field, mark.Text})
	}
	return all
}

// sourceValues returns the scalars of each assignment in a version of the file.
func (f *File) sourceValues(data []byte) (assignments [][]sourceValue) {
	m := newMask(data, f.values(data))
	for _, r := range grouping.Where(withNodesOf(f.Parse(m.text), f.Parse(data)).Resources, isWrittenHere) {
		var values []sourceValue
		for _, v := range append(valuesIn(r), valuesOutsideGroups(r)...) {
			values = append(values, sourceValue{v.owner, v.field, m.toPlaceholders.Replace(v.node.Text())})
		}
		assignments = append(assignments, values)
	}
	return assignments
}

// valuesOutsideGroups lists the scalars of an assignment's name and policy.
func valuesOutsideGroups(r *eds.Resource) (values []writtenValue) {
	var collect func(field string, n document.Node)
	collect = func(field string, n document.Node) {
		switch kind := n.Kind(); {
		case field == ".endpoints":
		case kind == document.Scalar:
			values = append(values, writtenValue{field: field, node: n})
		case kind == document.Mapping:
			for _, entry := range textedit.Entries(n) {
				collect(field+"."+entry.Key.Text(), entry.Value)
			}
		case kind == document.Sequence:
			for item := n.First(); item.IsValid(); item = item.Next() {
				collect(field, item)
			}
		}
	}

	collect("", r.Node.Target())
	return values
}

func ownersOf(values []sourceValue) map[string]bool {
	owners := map[string]bool{}
	for _, v := range values {
		owners[v.owner] = true
	}
	return owners
}

// replacedPlaceholders returns the placeholders that a field has lost. That of a removed host or group counts only if new ones
// have the same field, and none of them has the placeholder in it.
func replacedPlaceholders(before, after []sourceValue) (replaced []string) {
	isOld, stays := ownersOf(before), ownersOf(after)
	kept, inherited, newFields := map[sourceValue]int{}, map[sourceValue]bool{}, map[string]bool{}
	for _, v := range after {
		if !isOld[v.owner] {
			newFields[v.field] = true
		}
		for _, p := range v.placeholders() {
			kept[p]++
			if !isOld[v.owner] {
				inherited[sourceValue{field: p.field, text: p.text}] = true
			}
		}
	}

	for _, v := range before {
		for _, p := range v.placeholders() {
			kept[p]--
			isOverwritten := stays[p.owner] && kept[p] < 0
			isSucceeded := !stays[p.owner] && newFields[p.field] && !inherited[sourceValue{field: p.field, text: p.text}]
			if isOverwritten || isSucceeded {
				replaced = append(replaced, p.text)
			}
		}
	}
	return replaced
}

// writtenVariables returns the placeholders whose values an edit has written as plain text.
func writtenVariables(before, after []sourceValue, variables []placeholder.Replacement) (written []string) {
	old := map[sourceValue]int{} // without owners, because a new address or zone renames those
	for _, v := range before {
		old[sourceValue{field: v.field, text: v.text}]++
	}

	var added []sourceValue
	for _, v := range after {
		v.owner = ""
		old[v]--
		if old[v] == -1 && len(v.placeholders()) == 0 {
			added = append(added, v)
		}
	}

	for _, variable := range variables {
		for _, v := range added {
			if v.hasValueOf(variable) {
				written = append(written, variable.Text)
			}
		}
	}
	return written
}

// commonValue matches the values that occur in unrelated fields by chance.
var commonValue = lazy.Regexp(`^(\d*|.|true|false)$`)

// hasValueOf reports whether the text has a variable's value as whole words. A common value must be all of the variable's own field.
func (v sourceValue) hasValueOf(variable placeholder.Replacement) bool {
	if !strings.Contains(v.text, variable.Value) {
		return false
	}
	if commonValue().MatchString(variable.Value) {
		return v.text == variable.Value && strings.HasSuffix(v.field, "."+variable.Key)
	}
	return strings.Contains(spacedWords(v.text), spacedWords(variable.Value))
}

var wordSeparator = lazy.Regexp(`[^\pL\d]+`)

// spacedWords returns the words of a text, each between spaces.
func spacedWords(text string) string { return wordSeparator().ReplaceAllString(" "+text+" ", " ") }
