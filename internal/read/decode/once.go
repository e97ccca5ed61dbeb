package decode

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/shallow"
	"github.com/edsctl/edsctl/internal/read/document"
)

// outcomeKey has the options that decide what a text is decoded to, and whether it has a problem. The others only word problems,
// or are ruled out by mayShare.
type outcomeKey struct {
	envoyVersion, depth                   int
	inAny, allowTypeKey, firstWins        bool
	structNumbers, digests, shareMetadata bool
}

// flawless is an assignment that was decoded without any problem.
type flawless struct {
	assignment                  *endpointv3.ClusterLoadAssignment
	bothSpellings, numberAsText bool
}

func (d *Decoder) mayShare(n document.Node) bool {
	return n.IsShared() && d.Skip == "" && !d.AssignmentsOnly
}

// decodeOnce gives an assignment the endpoints that were decoded from an equal text, if there is one. Problems are not shared,
// because they name their file and count against its limit.
func (d *Decoder) decodeOnce(n document.Node, cla *endpointv3.ClusterLoadAssignment) {
	key := outcomeKey{
		envoyVersion: d.EnvoyVersion, depth: d.Location.Depth, inAny: d.Location.InAny, allowTypeKey: d.AllowTypeKey, firstWins: d.FirstWins,
		structNumbers: d.StructNumbers, digests: d.Digester != nil, shareMetadata: d.ShareMetadata,
	}
	isFirst := false
	first := document.Once(n, key, func() *flawless {
		isFirst = true
		d.decode(n, cla)
		if len(d.Problems) > 0 {
			return nil
		}
		return &flawless{shallow.Assignment(cla), d.BothSpellings, d.NumberAsText}
	})

	switch {
	case isFirst:
	case first == nil:
		d.decode(n, cla)
	default:
		shallow.CopyAssignment(cla, first.assignment)
		d.BothSpellings, d.NumberAsText = first.bothSpellings, first.numberAsText
	}
}
