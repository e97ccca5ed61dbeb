package plan

import (
	"slices"

	"github.com/edsctl/edsctl/internal/model/deployment"
)

// Unreadable is a file whose resources are not known.
type Unreadable struct {
	File     string
	Mentions func(name string) bool
}

// blindSpots are the unreadable files of an index.
type blindSpots struct {
	files      []Unreadable
	positionOf func(file string) *position
}

// ruleOut reports whether a pair is a last resort, and one of the files may have a nearer partner, with a name, for either end.
func (spots blindSpots) ruleOut(p pair, name string) bool {
	a, b := p.asker, p.answer
	return p.origin == deployment.LastResort && slices.ContainsFunc(spots.files, func(f Unreadable) bool {
		at, apart := spots.positionOf(f.File), nearnessOf(a.at, b.at)
		isNearer := nearnessOf(a.at, at).compare(apart) > 0 || nearnessOf(b.at, at).compare(apart) > 0
		return isNearer && f.Mentions(name)
	})
}
