package lb

import "errors"

// ErrLimit means that a calculation needs more time or memory than edsctl allows. It says nothing about what a client accepts.
var ErrLimit = errors.New("limit exceeded")

// The largest ring and table that are built. The API allows 8388608 and 5000011 entries, but Envoy does not enforce that in
// the extensions.
const (
	maxRingEntries = 1 << 26
	maxTableSize   = 1 << 23
)
