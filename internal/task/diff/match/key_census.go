package match

import (
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// KeyCensus tells a key that was removed from one that has stayed or moved. It reads the manifests of both sides on first use.
type KeyCensus struct {
	before, after func() keysByName
	samePath      func(oldName string) string
}

type keysByName map[string][]k8s.StoredKey

func (c *Comparison) newKeyCensus() KeyCensus {
	var others []string    // the compared paths need not include the old or the new manifest of a key
	if c.Checkout != nil { // both sides count the same files, or a copy that only one has linked would look like a move
		others = slices.Concat(c.Checkout.Changed, grouping.Map(slices.Concat(c.Old.Files, c.New.Files), side.FileName))
	}
	for _, f := range c.Old.Files {
		for _, m := range f.Manifests {
			others = append(others, m.Name)
		}
	}

	return KeyCensus{
		before:   sync.OnceValue(func() keysByName { return filledKeys(c.Old, others) }),
		after:    sync.OnceValue(func() keysByName { return filledKeys(c.New, grouping.Map(others, c.SamePath)) }),
		samePath: c.SamePath,
	}
}

// filledKeys returns the keys that have any text, in the files of a side and in some others.
func filledKeys(s *side.Index, others []string) keysByName {
	keys := keysByName{}
	for _, file := range grouping.Distinct(append(grouping.Map(s.Files, side.FileName), others...)) {
		for _, k := range s.Workspace.KeysIn(file) {
			if strings.TrimSpace(k.Value) != "" {
				keys[k.Name] = append(keys[k.Name], k)
			}
		}
	}
	return keys
}

// KeepsTexts reports whether an old file has a key, and every object has the same text under that name as before, in whichever file.
func (c KeyCensus) KeepsTexts(key, oldFile string) bool {
	texts := func(keys []k8s.StoredKey) []string {
		entries := grouping.Map(keys, func(k k8s.StoredKey) string { return k.Object.String() + "\n" + k.Value })
		slices.Sort(entries)
		return entries
	}

	before, after := c.before()[key], c.after()[key]
	isCounted := slices.ContainsFunc(before, func(k k8s.StoredKey) bool { return k.File == oldFile })
	return isCounted && slices.Equal(texts(before), texts(after))
}

// KeepsAll reports whether some keys of the old side are all still in their files, or have moved to others. It is false for
// none.
func (c KeyCensus) KeepsAll(old []side.Mount) bool {
	return len(old) > 0 && !slices.ContainsFunc(old, func(m side.Mount) bool { return !c.keeps(m) })
}

// keeps reports whether a key of the old side is still in its file, or has moved to another. It is recognized by the name of its
// object or by its text.
func (c KeyCensus) keeps(old side.Mount) bool {
	namesakes := c.before()[old.Key]
	i := slices.IndexFunc(namesakes, func(k k8s.StoredKey) bool { return k.File == old.File && k.Object == old.ID })
	if i < 0 {
		return false
	}

	isOther := func(k k8s.StoredKey) bool {
		isRecognized := k.Object.Name == old.Name || k.Value == namesakes[i].Value
		return !isRecognized || !k.Object.MayShareNamespace(old.ID)
	}
	before := slices.DeleteFunc(slices.Clone(namesakes), isOther)
	after := slices.DeleteFunc(slices.Clone(c.after()[old.Key]), isOther)

	hasStayed := slices.ContainsFunc(after, func(k k8s.StoredKey) bool { return k.File == c.samePath(old.File) && k.Object.Name == old.Name })
	return hasStayed || len(after) >= len(before) // counted, because a copy that was there already is no move
}
