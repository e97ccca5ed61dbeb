package plan

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// position is a Place in the form in which it is compared.
type position struct {
	Place
	// areas has all that encloses it, from the outside in: everything, its directories, its file and its documents.
	areas     []string
	directory string
	words     []string
	namespace string // of the Kubernetes object around it, if any
	reading   string // an environment that tells apart the readings of one file; see Settings.ReadFor
}

func newPosition(p Place) *position {
	file := path.Join(p.Root, p.Path)
	at := &position{Place: p, areas: []string{""}, directory: path.Dir(file)}
	for i, c := range file {
		if c == '/' {
			at.areas = append(at.areas, file[:i+1])
		}
	}
	at.areas = append(at.areas, file)

	isSeparator := func(c rune) bool { return !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	stem := strings.ToLower(strings.TrimSuffix(p.Path, path.Ext(p.Path)))
	at.words = slices.Compact(slices.Sorted(strings.FieldsFuncSeq(stem, isSeparator)))
	return at
}

// within returns the position of a numbered part of a file or document.
func (p *position) within(part int) *position {
	inner := new(*p)
	inner.areas = append(slices.Clip(p.areas), p.areas[len(p.areas)-1]+"\x00"+strconv.Itoa(part))
	return inner
}

// addsWordsTo reports whether a path has all the words of another, and more.
func (p *position) addsWordsTo(other *position) bool {
	return len(p.words) > len(other.words) && grouping.Every(other.words, func(word string) bool { return slices.Contains(p.words, word) })
}

// canPair reports whether the places of two items allow a pair that no reference makes.
func canPair(x, y *item) bool {
	a, b := x.at, y.at
	switch {
	case a.IsExcluded, b.IsExcluded, x.root.IsExcluded, y.root.IsExcluded:
		return false
	case !x.build.admits(y), !y.build.admits(x):
		return false
	case a.namespace != b.namespace && a.namespace != "" && b.namespace != "":
		return false
	case x.root.IsArgument && y.root.IsArgument:
		return true
	}
	return x.root.Root == y.root.Root && !x.root.IsApart && !y.root.IsApart
}

// nearness is greater the more areas two positions share, and then the more words.
type nearness struct{ areas, words int }

func (n nearness) compare(other nearness) int {
	return cmp.Or(cmp.Compare(n.areas, other.areas), cmp.Compare(n.words, other.words))
}

func nearnessOf(a, b *position) (n nearness) {
	for n.areas < min(len(a.areas), len(b.areas)) && a.areas[n.areas] == b.areas[n.areas] {
		n.areas++
	}
	for _, word := range a.words {
		if slices.Contains(b.words, word) {
			n.words++
		}
	}
	return n
}

// Nearest returns those of some values whose places are nearest to one.
func Nearest[T any](from Place, values []T, placeOf func(T) Place) (nearest []T) {
	origin := newPosition(from)
	var best nearness
	for _, value := range values {
		switch n := nearnessOf(origin, newPosition(placeOf(value))); n.compare(best) {
		case 1:
			best, nearest = n, []T{value}
		case 0:
			nearest = append(nearest, value)
		}
	}
	return nearest
}

// finder finds the nearest of some items without visiting the others, because hundreds of environments can repeat a name.
type finder map[string]*area

type area struct {
	items  []*item
	byWord map[string][]*item // nil until it is needed
}

func newFinder(items []*item) finder {
	f := finder{}
	for _, i := range items {
		for _, name := range i.at.areas {
			if f[name] == nil {
				f[name] = &area{}
			}
			f[name].items = append(f[name].items, i)
		}
	}
	return f
}

// nearest returns the accepted items that are nearest to one.
func (f finder) nearest(from *item, accepts func(*item) bool) (nearness, []*item) {
	for _, name := range slices.Backward(from.at.areas) {
		if found := f[name].withMostWords(from.at.words, accepts); len(found) > 0 {
			return nearnessOf(from.at, found[0].at), found
		}
	}
	return nearness{}, nil
}

// withMostWords returns the accepted items that have the most of some words. a may be nil.
func (a *area) withMostWords(words []string, accepts func(*item) bool) (found []*item) {
	if a == nil {
		return nil
	}
	if a.byWord == nil && len(a.items) > 1 {
		a.byWord = byName(a.items, func(i *item) []string { return i.at.words })
	}

	counts, most := map[*item]int{}, 0
	for _, word := range words {
		if len(a.byWord[word]) == len(a.items) { // it makes no difference
			continue
		}
		for _, i := range a.byWord[word] {
			if !accepts(i) {
				continue
			}
			counts[i]++
			if counts[i] > most {
				most, found = counts[i], nil
			}
			if counts[i] == most {
				found = append(found, i)
			}
		}
	}
	if most > 0 {
		return found
	}
	return grouping.Where(a.items, accepts)
}
