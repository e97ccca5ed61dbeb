// Package ringsize says which sizes grpc-go's ring_hash accepts (gRFC A42).
package ringsize

import (
	"cmp"
	"fmt"
)

// Limit is the largest size that may be configured.
const Limit = 8 << 20

// Fault is why gRPC refuses a pair of sizes.
type Fault uint8

// The faults. If several apply, gRPC reports the first.
const (
	None Fault = iota
	MinimumTooLarge
	MaximumTooLarge
	Inverted
)

// Sizes are the bounds of a ring.
type Sizes struct{ Minimum, Maximum uint64 }

// Of returns the sizes that a configuration stands for: 0 means the policy's own default.
func Of(minimum, maximum uint64) Sizes { return Sizes{cmp.Or(minimum, 1024), cmp.Or(maximum, 4096)} }

// Check returns the fault of the sizes with gRPC's error text.
func (s Sizes) Check() (Fault, string) {
	const tooLarge = "%s_ring_size value of %d is greater than max supported value %d for this field"
	switch {
	case s.Minimum <= s.Maximum && s.Maximum <= Limit:
		return None, ""
	case s.Minimum > Limit:
		return MinimumTooLarge, fmt.Sprintf(tooLarge, "min", s.Minimum, Limit)
	case s.Maximum > Limit:
		return MaximumTooLarge, fmt.Sprintf(tooLarge, "max", s.Maximum, Limit)
	}
	return Inverted, fmt.Sprintf("min %d is greater than max %d", s.Minimum, s.Maximum)
}
