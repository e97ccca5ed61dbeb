package xds

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// response is a response of either variant, taken apart but not judged.
type response struct {
	isRejected bool // by the client, even if it is acknowledged

	message      proto.Message
	delta        bool
	isREST       bool
	typeURL      string
	version      string
	nonce        string
	controlPlane string
	items        []Resource
	removed      []string
	errors       []NamedError
	loaded       map[int]*eds.Resource // of text: its assignments as they were read, by index
}

func fromSotW(m *discoveryv3.DiscoveryResponse) *response {
	r := &response{
		message: m, typeURL: m.GetTypeUrl(), version: m.GetVersionInfo(), nonce: m.GetNonce(),
		controlPlane: m.GetControlPlane().GetIdentifier(), errors: namedErrors(m.GetResourceErrors()),
	}
	r.items = make([]Resource, len(m.GetResources()))
	for i, any := range m.GetResources() {
		r.items[i] = fromAny(any, m.GetVersionInfo())
	}
	return r
}

// fromREST reads a response as the type that was requested, because Envoy never looks at the type_url of a REST response.
func fromREST(m *discoveryv3.DiscoveryResponse, requested string) *response {
	r := fromSotW(m)
	r.isREST = true
	r.typeURL = requested
	return r
}

func fromDelta(m *discoveryv3.DeltaDiscoveryResponse) *response {
	r := &response{
		message: m, delta: true, typeURL: m.GetTypeUrl(), version: m.GetSystemVersionInfo(), nonce: m.GetNonce(),
		controlPlane: m.GetControlPlane().GetIdentifier(), errors: namedErrors(m.GetResourceErrors()),
		removed: append([]string(nil), m.GetRemovedResources()...),
	}
	for _, n := range m.GetRemovedResourceNames() {
		r.removed = append(r.removed, n.GetName())
	}
	r.items = make([]Resource, len(m.GetResources()))
	for i, w := range m.GetResources() {
		r.items[i] = fromWrapper(w)
	}
	return r
}

func namedErrors(list []*discoveryv3.ResourceError) []NamedError {
	var out []NamedError
	for _, e := range list {
		out = append(out, NamedError{
			Name: e.GetResourceName().GetName(), Code: codes.Code(e.GetErrorDetail().GetCode()), Message: e.GetErrorDetail().GetMessage(),
		})
	}
	return out
}

// fromAny reads one resource of a state-of-the-world response: plain, or in a Resource wrapper.
func fromAny(any *anypb.Any, version string) Resource {
	if !isWrapper(any.GetTypeUrl()) {
		return Resource{Name: firstString(any.GetValue()), Version: version, Any: any}
	}
	var w discoveryv3.Resource
	if err := proto.Unmarshal(any.GetValue(), &w); err != nil {
		return Resource{Any: any, Wrapped: true, Err: fmt.Errorf("unpack the wrapper: %w", err)}
	}
	out := fromWrapper(&w)
	out.Version = version // the wrapper's own is never used in this variant
	return out
}

func fromWrapper(w *discoveryv3.Resource) Resource {
	name := w.GetName()
	if name == "" {
		name = w.GetResourceName().GetName()
	}
	return Resource{
		Name: name, Version: w.GetVersion(), Any: w.GetResource(), Wrapped: true, TTL: w.GetTtl().AsDuration(),
		Heartbeat: w.GetResource() == nil,
	}
}

// firstString is the value of field 1 of a message when that is a string: cluster_name of an assignment, name of a
// cluster. The last occurrence counts, as in protobuf. It avoids decoding what nobody asked for.
func firstString(b []byte) string {
	out := ""
	decode.EachField(b, func(number protowire.Number, kind protowire.Type, field []byte) bool {
		if number == 1 && kind == protowire.BytesType {
			text, _ := protowire.ConsumeString(field)
			if !utf8.ValidString(text) {
				return false
			}
			out = text
		}
		return true
	})
	return out
}

// decode fills Assignment or Err of every resource that has a body of a known type.
func (r *response) decode(loader *eds.Loader) {
	shape := eds.ShapeResponse
	if r.delta {
		shape = eds.ShapeDeltaResponse
	}
	names := make([]string, len(r.items))
	for i := range r.items {
		names[i] = r.items[i].Name
	}
	all := eds.NewResponse(r.typeURL, names, r.removed)
	parallel.For(len(r.items), 0, func(i int) {
		item := &r.items[i]
		around := new(*all)
		around.Index, around.AnyURL = i, item.Any.GetTypeUrl()
		around.Wrapped, around.WrapName, around.Version = item.Wrapped, item.Name, item.Version
		v, known := envoyapi.VersionOfURL(item.Any.GetTypeUrl())
		var res *eds.Resource
		switch {
		case r.loaded[i] != nil:
			res = r.loaded[i]
			known = known || res.Kind() == eds.KindAssignment
		case item.Err != nil: // the wrapper around it is none
			res = loader.Wire(noMessage, envoyapi.V3, shape, around)
		case known:
			res = loader.Wire(item.Any.GetValue(), v, shape, around)
		default:
			res = loader.WireWithout(item.Any, shape, around)
		}
		if res.Kind() == eds.KindAssignment {
			item.Assignment = res
			return
		}
		res.Name = item.Name
		item.Broken = res
		if item.Err != nil || !known {
			return
		}
		item.Err = errors.New("the resource is not a valid assignment")
		if len(res.Problems) > 0 {
			item.Err = errors.New(res.Problems[len(res.Problems)-1].Message)
		}
	})
}

// acceptVersion makes assignments of the requested type pass as v3. Today's clients reject older API versions, but a user
// who asks for one is not speaking for those clients.
func (r *response) acceptVersion(requested string) {
	current := AssignmentURL(V3)
	for _, item := range r.items {
		a := item.Assignment
		if a == nil || requested == current || a.Response.AnyURL != requested {
			continue
		}
		a.OldTypeRequested = true
		a.Response.AnyURL = current
		if a.Response.TypeURL == requested {
			a.Response.TypeURL = current
		}
		a.Problems = slices.DeleteFunc(a.Problems, func(p diag.Problem) bool {
			return len(p.Path) == 0 && (p.Rule == "v2-type" || p.Rule == "any-type-unknown")
		})
		a.Unreadable = a.Unreadable && len(a.Problems) > 0
	}
}

// noMessage are bytes that no message has.
var noMessage = []byte{0xff}

// surround gives the assignments the clusters that ask for them.
func (r *response) surround(w *warming) {
	for i := range r.items {
		item := &r.items[i]
		if item.Assignment == nil {
			continue
		}
		if c := w.cluster(item.Name); c != nil {
			item.Assignment.Cluster = &eds.Cluster{Message: c}
		}
	}
}

// linkSiblings tells each decoded resource what else the response has, so that it can still be judged when the others are filtered out.
func linkSiblings(items []Resource) {
	surplus := 0
	for i := range items {
		surplus += items[i].surplus()
	}

	sent := make([]*eds.Resource, 0, len(items))
	for _, item := range items {
		if r := cmp.Or(item.Assignment, item.Broken); r != nil && !item.Heartbeat {
			r.Response.Unrequested = !item.isRequested()
			r.Response.Surplus = surplus - item.surplus()
			sent = append(sent, r)
		}
	}
	for _, r := range sent {
		r.Response.Sent = sent
	}
}

// surplus is the encoded size of a resource that was not requested, and otherwise 0.
func (r *Resource) surplus() int {
	if r.isRequested() {
		return 0
	}
	return proto.Size(r.Any)
}

// markPassed marks the copies of a name that the client does not keep: Envoy keeps the first of a response, grpc-go the
// last.
func markPassed(items []Resource, client diag.Client) {
	kept := make(map[string]int, len(items))
	for i := range items {
		old, again := kept[items[i].Name]
		switch {
		case !again:
			kept[items[i].Name] = i
		case client == diag.GRPC:
			items[old].Passed = true
			kept[items[i].Name] = i
		default:
			items[i].Passed = true
		}
	}
}
