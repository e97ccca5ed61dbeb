package textedit

import (
	"slices"
	"time"
	"unicode/utf8"

	"github.com/sergi/go-diff/diffmatchpatch"
)

// lineChange replaces the lines from start to end by others.
type lineChange struct {
	start, end int
	lines      []string
}

// maxExactLines is the longest section whose shortest diff is searched for without a time limit.
const maxExactLines = 20_000

// diffLines lists the changes from before to after, in order. An exact diff takes time quadratic in the number of
// changes, so the texts are first cut into sections.
func diffLines(before, after []string) []lineChange {
	var changes []lineChange
	var from linePair
	for _, to := range append(fixedLines(before, after), linePair{len(before), len(after)}) {
		changes = append(changes, diffSection(before[from.before:to.before], after[from.after:to.after], from.before)...)
		from = linePair{to.before + 1, to.after + 1}
	}
	return changes
}

// linePair is the position of a line in both texts.
type linePair struct{ before, after int }

// fixedLines returns the lines that occur once in each text and have not changed places with another such line.
func fixedLines(before, after []string) []linePair {
	inBefore, inAfter := uniqueLines(before), uniqueLines(after)
	var unique []linePair
	for i, line := range before {
		if j, ok := inAfter[line]; ok && j >= 0 && inBefore[line] == i {
			unique = append(unique, linePair{i, j})
		}
	}
	sorted := slices.SortedFunc(slices.Values(unique), func(a, b linePair) int { return a.after - b.after })
	var fixed []linePair
	highest := 0
	for i, p := range unique {
		if highest = max(highest, p.after); p.after == highest && p == sorted[i] {
			fixed = append(fixed, p)
		}
	}
	return fixed
}

// uniqueLines maps each line to its index, or to -1 if it is repeated.
func uniqueLines(lines []string) map[string]int {
	index := map[string]int{}
	for i, line := range lines {
		if _, repeated := index[line]; repeated {
			i = -1
		}
		index[line] = i
	}
	return index
}

// diffSection compares two sections, the first of which starts at line offset of its text.
func diffSection(before, after []string, offset int) []lineChange {
	if slices.Equal(before, after) {
		return nil
	}
	var changes []lineChange
	var from linePair
	for _, to := range append(commonLines(before, after), linePair{len(before), len(after)}) {
		if to != from {
			changes = append(changes, lineChange{offset + from.before, offset + to.before, after[from.after:to.after]})
		}
		from = linePair{to.before + 1, to.after + 1}
	}
	return changes
}

// commonLines returns a longest common subsequence. The library compares runes, so each line that occurs in both texts
// becomes a rune. The other lines cannot match, and leaving them out makes most edits trivial to compare.
func commonLines(before, after []string) []linePair {
	symbols := symbolsOfSharedLines(before, after)
	a, aIndex := encodeLines(before, symbols)
	b, bIndex := encodeLines(after, symbols)

	var differ diffmatchpatch.DiffMatchPatch
	if len(a) > maxExactLines {
		differ.DiffTimeout = 10 * time.Second
	}

	var common []linePair
	for _, d := range differ.DiffMainRunes(a, b, false) {
		n := utf8.RuneCountInString(d.Text)
		switch d.Type {
		case diffmatchpatch.DiffDelete:
			aIndex = aIndex[n:]
		case diffmatchpatch.DiffInsert:
			bIndex = bIndex[n:]
		case diffmatchpatch.DiffEqual:
			for i := range n {
				common = append(common, linePair{aIndex[i], bIndex[i]})
			}
			aIndex, bIndex = aIndex[n:], bIndex[n:]
		}
	}
	return common
}

// symbolsOfSharedLines gives a rune to each line that both texts have, until the runes run out.
func symbolsOfSharedLines(before, after []string) map[string]rune {
	const firstSymbol = 0xE000 // above the surrogates, which are not valid runes
	inAfter, symbols := uniqueLines(after), map[string]rune{}
	for _, line := range before {
		next := rune(firstSymbol + len(symbols))
		if next > utf8.MaxRune {
			break
		}
		if _, isShared := inAfter[line]; isShared && symbols[line] == 0 {
			symbols[line] = next
		}
	}
	return symbols
}

// encodeLines returns the symbols of the lines that have one, and the positions of those lines.
func encodeLines(lines []string, symbols map[string]rune) (runes []rune, index []int) {
	for i, line := range lines {
		if r, ok := symbols[line]; ok {
			runes = append(runes, r)
			index = append(index, i)
		}
	}
	return runes, index
}
