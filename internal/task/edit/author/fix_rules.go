package author

import (
	"bytes"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/literal"
	"github.com/edsctl/edsctl/internal/text/textedit"
	"github.com/edsctl/edsctl/pkg/diag"
)

// fixer computes the fixes for the problems of one message. A method returns nil if it has no safe fix.
type fixer struct {
	*textedit.Editor
	root    document.Node
	message proto.Message // as decoded from root
}

// fixers holds the fixer of each message that has needed one.
type fixers map[document.Node]*fixer

// patches returns the patches of the file data that fix a problem.
func (all fixers) patches(rule FixRule, p placedProblem, data []byte) []document.Patch {
	root := p.root
	if rule.ID == "json-bom" { // the mark is outside every document
		return []document.Patch{{End: len("\ufeff")}}
	}
	if !root.IsValid() || !bytes.Equal(root.Document().Outer(), data) {
		return nil
	}
	if all[root] == nil {
		all[root] = &fixer{textedit.NewEditor(root), root, p.message}
	}
	patches, err := textedit.ToOuterFile(root.Document(), rule.fix(all[root], p.Problem))
	if err != nil {
		return nil
	}
	return patches
}

// scalarAt finds the scalar of a problem. It must be written at the problem's position, not behind an alias.
func (f *fixer) scalarAt(p diag.Problem) (document.Node, bool) {
	entry, _, ok := f.Lookup(p.Path)
	return entry.Value, ok && entry.Value.Kind() == document.Scalar && entry.Value.Span() == p.Span
}

// replace writes the problem's replacement in place of a scalar.
func (f *fixer) replace(p diag.Problem) []document.Patch {
	n, ok := f.scalarAt(p)
	switch {
	case !ok || p.Replacement == "":
		return nil
	case p.Rule == "enum-case":
		return f.ReplaceScalar(n, literal.Enum(p.Replacement))
	}
	return textedit.ReplaceText(n, p.Replacement) // in quotes it would still be a string
}

// quote puts a plain scalar in quotes.
func (f *fixer) quote(p diag.Problem) []document.Patch {
	n, ok := f.scalarAt(p)
	if !ok || n.Style() != document.Plain {
		return nil
	}
	return textedit.ReplaceText(n, textedit.Quote(n.Text()))
}

// lenient writes a wrapper, a duration, a boolean or a number in the standard form.
func (f *fixer) lenient(p diag.Problem) []document.Patch {
	entry, _, ok := f.Lookup(p.Path)
	if !ok || entry.Value.Span() != p.Span {
		return nil
	}
	if entry.Value.Kind() != document.Mapping {
		return f.replace(p)
	}
	text, ok := compactForm(entry.Value)
	if !ok {
		return nil
	}
	return f.CollapseMapping(entry, text)
}

// compactForm is the scalar that stands for {value: x} or {seconds: s, nanos: n}.
func compactForm(n document.Node) (string, bool) {
	pairs := textedit.Entries(n)
	if value, ok := textedit.FindEntry(n, "value"); ok && len(pairs) == 1 {
		return textedit.InlineScalar(value.Value)
	}
	var amounts [2]int64
	for _, pr := range pairs {
		unit := slices.Index([]string{"seconds", "nanos"}, pr.Key.Target().Text())
		amount, err := strconv.ParseInt(pr.Value.Text(), 10, 64)
		if unit < 0 || err != nil || amount < 0 || pr.Value.Kind() != document.Scalar {
			return "", false
		}
		amounts[unit] = amount
	}
	if len(pairs) == 0 || amounts[1] >= 1e9 {
		return "", false
	}
	text := strconv.FormatInt(amounts[0], 10)
	if amounts[1] > 0 {
		digits := strconv.FormatInt(1e9+amounts[1], 10)[1:]
		text += "." + strings.TrimRight(digits, "0")
	}
	if n.Document().Format == document.JSON {
		return textedit.Quote(text + "s"), true
	}
	return text + "s", true
}

// valueType fixes a plain number that stands for a percentage or a duration.
func (f *fixer) valueType(p diag.Problem) []document.Patch {
	if len(p.Path) > 0 && p.Path[len(p.Path)-1].Name == "drop_percentage" {
		return f.percentage(p)
	}
	return f.duration(p)
}

// percentText matches "60", "2.5" and "0.5%". A bare 0.5 could also mean one half, so it is left to the user.
var percentText = lazy.Regexp(`^(0|[1-9][0-9]?(\.[0-9]+)?|100|0\.[0-9]+%)%?$`)

// percentage writes a FractionalPercent for a plain percentage.
func (f *fixer) percentage(p diag.Problem) []document.Patch {
	n, ok := f.scalarAt(p)
	if !ok || !percentText().MatchString(n.Text()) {
		return nil
	}
	percent, err := parseFractionalPercent(n.Text())
	if err != nil {
		return nil
	}
	return f.ReplaceScalar(n, percentValue(percent))
}

// duration writes 5s for 5, and 300s for 5m. A number with a sign or an exponent is left to the user.
func (f *fixer) duration(p diag.Problem) []document.Patch {
	n, ok := f.scalarAt(p)
	if !ok || p.Replacement == "" || strings.ContainsAny(p.Replacement, "+-eE") {
		return nil
	}
	return f.ReplaceScalar(n, literal.String(p.Replacement))
}

// usualMistakes are words that people write for a field of another name (eds knows in which messages).
func usualMistakes() map[string]string {
	return map[string]string{"port": "port_value", "weight": "load_balancing_weight", "health": "health_status", "status": "health_status"}
}

// misspelt renames a key if it is certain which field was meant.
func (f *fixer) misspelt(p diag.Problem) []document.Patch {
	field := p.Replacement
	if field == "" || len(p.Path) == 0 {
		return nil
	}
	word := p.Path[len(p.Path)-1].Name
	if foldName(word) != foldName(field) && usualMistakes()[word] != field {
		return nil
	}
	entry, parent, ok := f.Lookup(p.Path[:len(p.Path)-1].Join(diag.Path{{Name: word, IsKey: true}}))
	if !ok || entry.Key.Span() != p.Span {
		return nil
	}
	if _, taken := textedit.FindEntry(parent, field, literal.CamelCase(field)); taken {
		return nil
	}
	return f.RenameKey(entry.Key, field)
}

var wordSeparators = strings.NewReplacer("_", "", "-", "", " ", "")

// foldName makes names equal that differ only in case and in how their words are joined.
func foldName(name string) string { return strings.ToLower(wordSeparators.Replace(name)) }

// removedField deletes a field.
func (f *fixer) removedField(p diag.Problem) []document.Patch {
	var changes textedit.Changes
	changes.Prune(p.Path)
	patches, err := changes.Patches(f.root)
	if err != nil {
		return nil
	}
	return patches
}

// duplicate deletes the reported entry if all its copies have the same value.
func (f *fixer) duplicate(p diag.Problem) []document.Patch {
	parent, _, ok := f.Lookup(p.Path)
	if !ok {
		return nil
	}
	entries := textedit.Entries(parent.Value)
	i := slices.IndexFunc(entries, func(e textedit.Entry) bool { return e.Key.Span() == p.Span })
	if i < 0 {
		return nil
	}
	reported, copies := entries[i], 0
	for _, e := range entries {
		if literal.CamelCase(e.Key.Target().Text()) != literal.CamelCase(reported.Key.Target().Text()) {
			continue
		}
		if !bytes.Equal(sourceOf(e.Value), sourceOf(reported.Value)) {
			return nil
		}
		copies++
	}
	if copies < 2 {
		return nil
	}
	return f.RemoveEntry(parent.Value.Target(), reported)
}

func sourceOf(n document.Node) []byte {
	start, end := n.FullOffsets()
	return n.Document().Source()[start:end]
}

// typeURL replaces every type URL of an older assignment in the document by that of v3.
func (f *fixer) typeURL(diag.Problem) []document.Patch { return f.upgradeURLs(f.root.Document().Root) }

func (f *fixer) upgradeURLs(n document.Node) []document.Patch {
	if n.Kind() != document.Mapping && n.Kind() != document.Sequence {
		return nil
	}
	var patches []document.Patch
	for _, name := range []string{"@type", "type_url", "typeUrl"} {
		entry, ok := textedit.FindEntry(n, name)
		if !ok || entry.Value.Kind() != document.Scalar {
			continue
		}
		if v, ok := envoyapi.VersionOfURL(entry.Value.Text()); ok && v != envoyapi.V3 {
			patches = append(patches, f.ReplaceScalar(entry.Value, literal.String(envoyapi.AssignmentURL(envoyapi.V3)))...)
		}
	}
	for c := n.First(); c.IsValid(); c = c.Next() {
		patches = append(patches, f.upgradeURLs(c)...)
	}
	return patches
}
