package policy

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/base/ringsize"
	"github.com/edsctl/edsctl/internal/model/grpclib"
)

const ruleRingSizes = "ring-hash-size-bounds"

// grpcRingRefusal returns why a client refuses the sizes of a ring_hash policy, or nil if it takes them.
func grpcRingRefusal(c grpclib.Client, p *Config) *Refusal {
	minimum, maximum := p.Hash.RingSizes()
	refuse := func(field, words string) *Refusal {
		return &Refusal{Rule: ruleRingSizes, Path: p.ConfigPath.Field(field), Words: words}
	}
	switch {
	case c.Has(grpclib.RejectsZeroRingSize) && minimum == 0:
		return refuse("minimum_ring_size", "minimum_ring_size is 0")
	case c.Has(grpclib.RejectsZeroRingSize) && maximum == 0:
		return refuse("maximum_ring_size", "maximum_ring_size is 0")
	case c.Has(grpclib.AllowsHugeRings) && minimum <= maximum:
		return nil
	}

	field, says := grpcRingSizes(p.Hash)
	if field == "" {
		return nil
	}
	r := refuse(field, "")
	if minimum <= maximum && maximum > ringsize.Limit {
		r.Words = fmt.Sprintf("maximum_ring_size %d is larger than %d", maximum, ringsize.Limit)
	}

	isBelowDefault := p.Hash.MinimumRingSize == nil && maximum < minimum
	r.Late = !p.FromExtension && (!c.Has(grpclib.RejectsBadRingSizes) || isBelowDefault && c.Has(grpclib.FailsBelowDefaultMinimum))
	r.Message = `error unmarshalling xDS LB Policy: error parsing loadBalancingConfig for policy "ring_hash_experimental": ` + says
	return r
}

// grpcRingSizes is the field to blame and the reason for which grpc-go refuses the sizes; both empty when it takes them.
func grpcRingSizes(h *HashConfig) (field, reason string) {
	switch fault, reason := ringsize.Of(h.RingSizes()).Check(); {
	case fault == ringsize.None:
		return "", ""
	case fault == ringsize.MaximumTooLarge, h.MinimumRingSize == nil:
		return "maximum_ring_size", reason
	default:
		return "minimum_ring_size", reason
	}
}
