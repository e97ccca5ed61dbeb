package eds

import (
	"strings"
	"unicode"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/decode"
)

// plausibleURL is a type URL: an Any must have one for bytes to be taken for a response.
var plausibleURL = lazy.Regexp(`^[\x21-\x7e]*/[A-Za-z_][\w.]*$`)

// recogniseBinary guesses what bytes are.
func (r *reader) recogniseBinary() Shape {
	mayBeBare := r.opts.Source != FromFile
	if mayBeBare && isResourceURL(anyURL(r.src)) { // a name such as "shop/web" would make it look like a response
		return ShapeAny
	}
	if looksLikeResponse(r.src) {
		return ShapeResponse
	}
	if mayBeBare && looksLikeCluster(r.src) {
		return ShapeCluster
	}
	if looksLikeBootstrap(r.src) {
		return ShapeBootstrap
	}
	if envoyParser(r.suffix) == Binary && !looksLikeAssignment(r.src) && !looksLikeDelta(r.src) {
		return ShapeResponse // a file that Envoy would take for one
	}
	if looksLikeDelta(r.src) {
		return ShapeDeltaResponse
	}
	var a anypb.Any
	if proto.Unmarshal(r.src, &a) == nil && len(a.ProtoReflect().GetUnknown()) == 0 && plausibleURL().MatchString(a.GetTypeUrl()) {
		return ShapeAny
	}
	return ShapeAssignment
}

func isResourceURL(url string) bool {
	_, isCluster := envoyapi.ClusterVersionOfURL(url)
	return isCluster || VersionKnown(url)
}

// looksLikeCluster tells whether bytes are a Cluster with a name and an assignment.
func looksLikeCluster(src []byte) bool {
	own, assignment := splitAssignment(src)
	m := newCluster()
	return assignment != nil && proto.Unmarshal(own, m) == nil && !hasWrongWireType(m) && isPrintable(m.GetName())
}

// isWire tells whether bytes are those of some message, or at least begin like a response. What is neither is damaged
// text in a file that Envoy takes for text.
func isWire(src []byte) bool {
	if looksLikeResponse(src) {
		return true
	}
	for rest := src; len(rest) > 0; {
		_, _, n := protowire.ConsumeField(rest)
		if n < 0 {
			return false
		}
		rest = rest[n:]
	}
	return true
}

// looksLikeResponse tells whether bytes begin like a DiscoveryResponse: at least one Any with a plausible type URL.
func looksLikeResponse(src []byte) bool {
	for rest := src; len(rest) > 0; {
		num, typ, n := protowire.ConsumeTag(rest)
		if n < 0 || typ != protowire.BytesType || num > 7 {
			return false
		}
		body, m := protowire.ConsumeBytes(rest[n:])
		if num == 2 {
			if m < 0 {
				body = cut(rest[n:])
			}
			return plausibleURL().MatchString(anyURL(body))
		}
		if m < 0 {
			return false
		}
		rest = rest[n+m:]
	}
	return false
}

// cut is the content of a length-delimited field that is longer than the bytes that are left; nothing when its length
// is not there in full.
func cut(b []byte) []byte {
	_, n := protowire.ConsumeVarint(b)
	if n < 0 {
		return nil
	}
	return b[n:]
}

// anyURL is the type URL at the beginning of the bytes of an Any.
func anyURL(b []byte) string {
	num, typ, n := protowire.ConsumeTag(b)
	if n < 0 || num != 1 || typ != protowire.BytesType {
		return ""
	}
	url, m := protowire.ConsumeBytes(b[n:])
	if m < 0 {
		return ""
	}
	return string(url)
}

// looksLikeDelta tells whether bytes are a DeltaDiscoveryResponse with a resource in it.
func looksLikeDelta(src []byte) bool {
	var m discoveryv3.DeltaDiscoveryResponse
	if proto.Unmarshal(src, &m) != nil || len(m.ProtoReflect().GetUnknown()) > 0 {
		return false
	}
	for _, res := range m.GetResources() {
		if plausibleURL().MatchString(res.GetResource().GetTypeUrl()) {
			return true
		}
	}
	return len(m.GetRemovedResources()) > 0 && plausibleURL().MatchString(m.GetTypeUrl())
}

// looksLikeAssignment tells whether bytes are an assignment with a name.
func looksLikeAssignment(src []byte) bool {
	m := envoyapi.NewAssignment(envoyapi.V3)
	if proto.Unmarshal(src, m) != nil || len(m.ProtoReflect().GetUnknown()) > 0 {
		return false
	}
	v3, _, err := envoyapi.Upgrade(m)
	return err == nil && v3.GetClusterName() != ""
}

// looksLikeBootstrap tells whether bytes are those of a bootstrap, as far as they go: something of it stands in
// static_resources or dynamic_resources, its first cluster has a name, and no field is of another kind than its own.
func looksLikeBootstrap(src []byte) bool {
	m, _ := salvageBootstrap(src)
	switch static := m.GetStaticResources(); {
	case hasWrongWireType(m):
		return false
	case len(static.GetClusters()) > 0:
		c := static.GetClusters()[0]
		return !hasWrongWireType(c) && (isPrintable(c.GetName()) || c.GetName() == "" && c.GetLoadAssignment() != nil)
	case len(static.GetListeners()) > 0:
		return isPrintable(static.GetListeners()[0].GetName())
	default:
		return static == nil && proto.Size(m.GetDynamicResources()) > 0 && (m.GetNode() != nil || m.GetAdmin() != nil)
	}
}

// hasWrongWireType reports whether a field of m was kept as unknown although m has a field of that number.
func hasWrongWireType(m proto.Message) bool {
	fields, wrong := m.ProtoReflect().Descriptor().Fields(), false
	decode.EachField(m.ProtoReflect().GetUnknown(), func(number protowire.Number, _ protowire.Type, _ []byte) bool {
		wrong = fields.ByNumber(number) != nil
		return !wrong
	})
	return wrong
}

func isPrintable(name string) bool {
	return name != "" && !strings.ContainsFunc(name, func(c rune) bool { return !unicode.IsPrint(c) })
}
