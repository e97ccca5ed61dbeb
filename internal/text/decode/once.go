package decode

import (
	"sync"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/shallow"
	"github.com/edsctl/edsctl/internal/text/document"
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

// assignmentName is the key of a firstVersion.
type assignmentName string

// firstVersion has the endpoints of the assignment that was decoded first under its name.
type firstVersion struct {
	endpoints []*endpointv3.LbEndpoint
	positions func() map[string]int // by wire form; most assignments never need it
}

// unmarshalVersion gives an assignment the endpoints that it has in common with its first version. Most changes leave most of them
// as they are, and these are then neither decoded nor compared again.
func unmarshalVersion(n document.Node, b []byte, cla *endpointv3.ClusterLoadAssignment) (err error) {
	if err := mergeExcept(b, cla, endpointsField, func([]byte) error { return nil }); err != nil { // for the name
		return err
	}

	isFirst := false
	first := document.OnceInAll(n, assignmentName(cla.GetClusterName()), func() (first firstVersion) {
		isFirst = true
		first, err = unmarshalFirst(b, cla)
		return first
	})
	if isFirst {
		return err
	}

	metadata, last := sharedMetadata{}, -1
	return unmarshalWith(b, cla, func(b []byte) (*endpointv3.LbEndpoint, error) {
		i, isKnown := first.positions()[string(b)]
		if !isKnown || i <= last { // one message must not be in two places of an assignment
			return metadata.unmarshalEndpoint(b)
		}
		last = i
		return first.endpoints[i], nil
	})
}

func unmarshalFirst(b []byte, cla *endpointv3.ClusterLoadAssignment) (first firstVersion, err error) {
	var wires [][]byte
	metadata := sharedMetadata{}
	err = unmarshalWith(b, cla, func(b []byte) (*endpointv3.LbEndpoint, error) {
		endpoint, err := metadata.unmarshalEndpoint(b)
		if err == nil {
			first.endpoints, wires = append(first.endpoints, endpoint), append(wires, b)
		}
		return endpoint, err
	})
	first.positions = sync.OnceValue(func() map[string]int {
		positions := make(map[string]int, len(wires))
		for i, wire := range wires {
			positions[string(wire)] = i
		}
		return positions
	})
	return first, err
}
