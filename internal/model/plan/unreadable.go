package plan

import "slices"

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

// mayHaveNearer reports whether one of the files may have a nearer partner, with a name, for either of two items.
func (spots blindSpots) mayHaveNearer(a, b *item, name string) bool {
	return slices.ContainsFunc(spots.files, func(f Unreadable) bool {
		at, apart := spots.positionOf(f.File), nearnessOf(a.at, b.at)
		isNearer := nearnessOf(a.at, at).compare(apart) > 0 || nearnessOf(b.at, at).compare(apart) > 0
		return isNearer && f.Mentions(name)
	})
}
