package impact

import (
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// keyCensus tells a key that was removed from one that has stayed or moved. It reads the manifests of both sides on first use.
type keyCensus struct {
	before, after func() keysByName
	samePath      func(oldName string) string
}

type keysByName map[string][]k8s.StoredKey

func (c *comparison) newKeyCensus() keyCensus {
	var others []string // the compared paths need not include the old or the new manifest of a key
	if c.Checkout != nil {
		others = slices.Clone(c.Checkout.Changed)
	}
	for _, f := range c.was.Files {
		for _, m := range f.Manifests {
			others = append(others, m.Name)
		}
	}

	return keyCensus{
		before:   sync.OnceValue(func() keysByName { return c.was.filledKeys(others) }),
		after:    sync.OnceValue(func() keysByName { return c.now.filledKeys(grouping.Map(others, c.samePath)) }),
		samePath: c.samePath,
	}
}

// filledKeys returns the keys that have any text, in the files of a side and in some others.
func (s *side) filledKeys(others []string) keysByName {
	keys := keysByName{}
	for _, file := range grouping.Distinct(append(grouping.Map(s.Files, nameOf), others...)) {
		for _, k := range s.Workspace.KeysIn(file) {
			if strings.TrimSpace(k.Value) != "" {
				keys[k.Name] = append(keys[k.Name], k)
			}
		}
	}
	return keys
}

// keepsTexts reports whether an old file has a key, and every object has the same text under that name as before, in whichever file.
func (c keyCensus) keepsTexts(key, oldFile string) bool {
	texts := func(keys []k8s.StoredKey) []string {
		labelled := grouping.Map(keys, func(k k8s.StoredKey) string { return k.Object.String() + "\n" + k.Value })
		slices.Sort(labelled)
		return labelled
	}

	before, after := c.before()[key], c.after()[key]
	isCounted := slices.ContainsFunc(before, func(k k8s.StoredKey) bool { return k.File == oldFile })
	return isCounted && slices.Equal(texts(before), texts(after))
}

// keepsAll is keeps for several keys. It is false for none.
func (c keyCensus) keepsAll(old []mount) bool {
	return len(old) > 0 && !slices.ContainsFunc(old, func(m mount) bool { return !c.keeps(m) })
}

// keeps reports whether a key of the old side is still in its file, or has moved to another. It is recognized by the name of its
// object or by its text.
func (c keyCensus) keeps(old mount) bool {
	namesakes := c.before()[old.key]
	i := slices.IndexFunc(namesakes, func(k k8s.StoredKey) bool { return k.File == old.file && k.Object == old.ID })
	if i < 0 {
		return false
	}

	isOther := func(k k8s.StoredKey) bool {
		isRecognized := k.Object.Name == old.Name || k.Value == namesakes[i].Value
		return !isRecognized || !k.Object.MayShareNamespace(old.ID)
	}
	before := slices.DeleteFunc(slices.Clone(namesakes), isOther)
	after := slices.DeleteFunc(slices.Clone(c.after()[old.key]), isOther)

	hasStayed := slices.ContainsFunc(after, func(k k8s.StoredKey) bool { return k.File == c.samePath(old.file) && k.Object.Name == old.Name })
	return hasStayed || len(after) >= len(before) // counted, because a copy that was there already is no move
}
