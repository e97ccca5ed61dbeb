package eds

import (
	"fmt"
	"slices"
	"strings"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// response reads a DiscoveryResponse or a DeltaDiscoveryResponse.
func (r *reader) response(n document.Node, shape Shape) {
	r.noteNonce(envoyjson.TextOf(n, "nonce"))
	if shape == ShapeResponse && r.infersDelivery() && isResourceSet(n) {
		shape = ShapeDeltaResponse
	}
	root, message := envoyapi.ResponseMessage, proto.Message(&discoveryv3.DiscoveryResponse{})
	if shape == ShapeDeltaResponse {
		root, message = envoyapi.DeltaResponseMessage, &discoveryv3.DeltaDiscoveryResponse{}
	}
	w := decode.Location{Root: root, Message: root}
	if r.source(shape) == FromFile || r.source(shape) == FromCDS {
		w.File = r.name
	}
	if envoyjson.ValueOf(n).Kind != envoyjson.Object {
		r.wrongRoot(n, w)
		return
	}
	lists := envoyjson.Copies(n, "resources")
	if !envoyjson.Has(n, responseKeys...) && !envoyjson.Has(n, "type_url", "nonce", "canary", "control_plane", "resource_errors") && envoyjson.ValueOf(n).Node.First().IsValid() {
		r.wrongShape(n)
		return
	}
	d := r.newDecoder(w)
	d.Skip = "resources"
	d.Decode(n, message)
	r.around = append(r.around[:len(r.around):len(r.around)], d.Problems...)

	var names, removed []string
	for _, name := range envoyjson.Items(envoyjson.Child(n, "removed_resources")) {
		removed = append(removed, envoyjson.ValueOf(name).Text)
	}
	var nodes []document.Node
	var places []string
	for _, list := range lists {
		for i, item := range envoyjson.Items(list) {
			at := fmt.Sprintf("resources[%d]", i)
			if !envoyjson.IsSequence(list) {
				at = "resources" // a single message where a list belongs
			}
			name := itemName(item)
			if shape == ShapeDeltaResponse && !envoyjson.Has(n, "type_url") && wrapsOtherType(item) {
				name = "" // names are unique per type: a cluster and its assignment share one
			}
			nodes, places, names = append(nodes, item), append(places, at), append(names, name)
		}
	}
	resp := NewResponse(envoyjson.TextOf(n, "type_url"), names, removed)
	if len(nodes) == 0 {
		res := r.newResource(shape)
		res.Absent, res.Response, res.Node = true, resp, n // a node, since Envoy read it as text
		res.Unreadable = decode.HasFatal(r.around)
		r.add(res)
		return
	}
	before := len(r.file.Resources)
	var others []int
	for i, item := range nodes {
		had := len(r.file.Resources)
		if r.item(item, shape, resp, places[i], i); len(r.file.Resources) == had {
			others = append(others, i)
		}
	}

	var notClusters []diag.Problem
	for _, i := range others {
		notClusters = append(notClusters, r.checkCDSEntry(nodes[i], shape, i)...)
	}
	if len(notClusters) > 0 {
		r.rejectWhole(n, r.file.Resources[before:], notClusters)
		return
	}

	some := len(r.file.Resources) > before
	r.mixedTypes(nodes, shape, r.file.Resources[before:])
	if some && r.onStream(shape) || !some && (r.opts.Shape != "" || r.opts.Source == FromFile || r.opts.Source == FromREST || VersionKnown(resp.TypeURL)) {
		for _, i := range others {
			r.otherType(nodes[i], shape, resp, i)
		}
	}
}

// onStream tells whether a resource of the shape comes by a gRPC stream, whose resources must be of one type.
func (r *reader) onStream(shape Shape) bool {
	source := r.source(shape)
	return source == FromSotW || source == FromDelta
}

// mixedTypes reports resources of other types beside an assignment in an EDS file: all are unpacked as assignments before
// any is looked at.
func (r *reader) mixedTypes(nodes []document.Node, shape Shape, found []*Resource) {
	if len(nodes) < 2 || shape != ShapeResponse || r.source(shape) != FromFile && r.source(shape) != FromREST {
		return
	}
	for _, n := range nodes {
		url, at, ok := envoyjson.TypeURL(n)
		_, isWrapper := envoyapi.WrapperVersionOfURL(url)
		if !ok || isWrapper || VersionKnown(url) || envoyapi.UnknownTypeReason(url[strings.LastIndexByte(url, '/')+1:], r.opts.EnvoyVersion) != "" {
			continue
		}
		p := diag.Problem{Rule: "any-type-mismatch", Span: at.Span(), Message: fmt.Sprintf("%q is not a %s", url, r.kind.resourceType())}
		p.Envoy = stage.Unpack.Says(decode.UnpackErrorText)
		for _, res := range found {
			if res.Shape == shape && !hasRule(res.Problems, p.Rule) {
				res.Around = append(res.Around[:len(res.Around):len(res.Around)], p)
			}
		}
		return
	}
}

// wrongRoot reports a document that is no mapping where Envoy expects a response.
func (r *reader) wrongRoot(n document.Node, w decode.Location) {
	v := envoyjson.ValueOf(n)
	if v.Kind != envoyjson.Array {
		return // reported already as no mapping at all
	}
	p := diag.Problem{Rule: "yaml-document", Span: n.Span(), Message: r.kind.noun() + ` must be a mapping with "resources", not a list`}
	p.Envoy = stage.Syntax.Says(w.ParseErrorText(fmt.Sprintf("invalid JSON in %s, near <pos>: unexpected character: '['; expected '{'", w.Root)))
	r.broken(p)
}

// wrongShape reports an EDS file that is a mapping but no response: all its keys are unknown and it counts as empty.
func (r *reader) wrongShape(n document.Node) {
	key, _ := envoyjson.KeyText(n.Target().First())
	p := diag.Problem{
		Rule: "file-eds-wrong-shape", Span: n.Target().First().Span(),
		Message: r.kind.noun() + " must contain a DiscoveryResponse: Envoy recognizes none of these keys and treats the file as empty",
		Hint:    r.kind.shapeHint(), Replacement: r.kind.typeURL(),
	}
	w := decode.Location{Root: envoyapi.ResponseMessage}
	p.Envoy.Message = w.UnknownFieldText(fmt.Sprintf("invalid JSON in %s, near <pos>: no such field: '%s'", envoyapi.ResponseMessage, key))
	res := r.newResource(ShapeResponse)
	res.Absent, res.Unreadable = true, true
	res.Problems = append(res.Problems, p)
	r.add(res)
}

// itemName is the name of a resource as a client takes it.
func itemName(n document.Node) string {
	if name := envoyjson.TextOf(n, "name"); name != "" && envoyjson.Child(n, "resource").IsValid() {
		return name
	}
	if inner := envoyjson.Child(n, "resource"); inner.IsValid() {
		n = inner
	}
	if name := envoyjson.TextOf(n, "cluster_name"); name != "" {
		return name
	}
	return envoyjson.TextOf(n, "name")
}

// item reads one resource of a response.
func (r *reader) item(n document.Node, shape Shape, resp *Response, at string, i int) {
	own := *resp
	own.Index = i
	if isEmptyEntry(n) {
		own.NoBody = true
		r.noBody(n, placement{shape: shape, response: &own})
		return
	}
	if v := envoyjson.ValueOf(n); v.Kind != envoyjson.Object {
		p := placement{shape: shape, response: &own, where: r.resourceWire(shape, at, i)}
		p.problems = []diag.Problem{noAny(v, n, p.where, at)}
		r.notRead(n, p)
		return
	}
	r.typed(n, shape, &own, at, i)
}

// isEmptyEntry reports whether an entry of a response is null or {}, which Envoy reads as a resource without any fields.
func isEmptyEntry(n document.Node) bool {
	v := envoyjson.ValueOf(n)
	if v.Kind == envoyjson.Object {
		return !v.Node.First().IsValid()
	}
	return v.Kind == envoyjson.Null
}

// noBody adds the entry for a resource without content.
func (r *reader) noBody(n document.Node, p placement) {
	res := r.newResource(p.shape)
	res.Absent, res.Response, res.Node = true, p.response, n
	res.Name = p.response.WrapName
	res.Problems = append(res.Problems, p.problems...)
	res.Unreadable = decode.HasFatal(p.problems)
	r.add(res)
}

// notRead adds the entry for a resource that Envoy's reader refuses.
func (r *reader) notRead(n document.Node, p placement) {
	res := r.newResource(p.shape)
	res.Absent, res.Response, res.Node, res.Unreadable = true, p.response, n, true
	res.Problems = p.problems
	r.add(res)
}

// noAny is the problem of a value that is no mapping where an Any belongs, at a path.
func noAny(v envoyjson.Value, n document.Node, w decode.Location, at string) diag.Problem {
	p := diag.Problem{Rule: "value-type", Span: n.Span(), Message: "a resource must be a mapping with \"@type\""}
	p.Envoy.Message = w.ParseErrorText(fmt.Sprintf("invalid JSON in %s @ %s: message google.protobuf.Any, near <pos>: unexpected character: '%s'; expected '{'", w.Root, at, v.FirstChar()))
	return p
}

// resourceWire is how an assignment stands in a response, at a path of its list.
func (r *reader) resourceWire(shape Shape, at string, i int) decode.Location {
	if r.source(shape) == FromCDS {
		return decode.Location{File: r.name, Root: envoyapi.ResponseMessage, Path: at + ".<any>", Message: envoyapi.AssignmentMessage, Depth: 2, InAny: true}
	}
	return r.assignmentWire(i, at+".<any>")
}

// typed reads a resource as an Any, a Resource wrapper or what is left of either.
func (r *reader) typed(n document.Node, shape Shape, resp *Response, at string, i int) {
	url, urlNode, ok := envoyjson.TypeURL(n)
	w := r.resourceWire(shape, at, i)
	if resp != nil {
		resp.AnyURL = url
	}
	p := placement{shape: shape, version: envoyapi.V3, response: resp, where: w, index: i}
	if !ok {
		r.untyped(n, p, at)
		return
	}
	if version, isCluster := envoyapi.ClusterVersionOfURL(url); isCluster {
		r.typedCluster(n, p, version, url, urlNode)
		return
	}
	if _, isWrapper := envoyapi.WrapperVersionOfURL(url); isWrapper {
		d := r.newDecoder(w)
		d.CheckTypeURL(url, urlNode)
		p.problems = d.TypeURLProblems(url)
		r.wrapper(n, p, at)
		return
	}
	version, isAssignment := envoyapi.VersionOfURL(url)
	if !isAssignment {
		if !envoyjson.Has(n, "cluster_name", "endpoints") {
			return // the caller knows whether another type may stand here
		}
		if r.ofOtherType(url, shape) {
			r.otherType(n, shape, resp, i)
			return
		}
		version = envoyapi.V3
	}
	p.version = version
	p.problems = r.urlProblems(url, urlNode, resp, p)
	r.add(r.assignment(n, p))
}

// ofOtherType tells whether a resource that Envoy reads as text is of a type that it knows: the keys of an assignment
// make none of it. A type that it does not know is taken for a misspelt one.
func (r *reader) ofOtherType(url string, shape Shape) bool {
	return hasTypePrefix(url) && !r.onStream(shape) && envoyapi.UnknownTypeReason(envoyapi.MessageName(url), r.opts.EnvoyVersion) == ""
}

// urlProblems judges the type URL of an assignment.
func (r *reader) urlProblems(url string, at document.Node, resp *Response, p placement) []diag.Problem {
	d := r.newDecoder(p.where)
	if r.onStream(p.shape) {
		problem := diag.Problem{Rule: "any-type-mismatch", Span: at.Span(), Message: fmt.Sprintf("type %q does not match the response's type_url", url)}
		return mismatchProblem(problem, url, resp, r.source(p.shape))
	}
	if !d.CheckTypeURL(url, at) || len(d.Problems) > 0 {
		return d.TypeURLProblems(url)
	}
	return nil
}

// mismatchProblem completes the problem of an Any whose type is not that of its response, as the client of a stream
// sees it; nil when the types agree. The Resource wrapper is no mismatch.
func mismatchProblem(p diag.Problem, url string, resp *Response, source Source) []diag.Problem {
	want := envoyapi.AssignmentURL(envoyapi.V3)
	if resp != nil && resp.TypeURL != "" {
		want = resp.TypeURL
	}
	if url == want {
		return nil
	}
	if v, ok := envoyapi.VersionOfURL(url); ok && v != envoyapi.V3 {
		p.Rule = "v2-type"
		p.Hint = fmt.Sprintf("write %q", envoyapi.AssignmentURL(envoyapi.V3))
	}
	p.Envoy = stage.Any.Says(fmt.Sprintf("%s does not match the message-wide type URL %s in DiscoveryResponse <dump>", url, want))
	if source == FromDelta {
		p.Envoy.Message = fmt.Sprintf("type URL %s embedded in an individual Any does not match the message-wide type URL %s in DeltaDiscoveryResponse <dump>", url, want)
	}
	p.GRPC.Message = fmt.Sprintf("unexpected resource type: %q ", url)
	return []diag.Problem{p}
}

// untyped reads a resource without @type: as it stands in a DeltaDiscoveryResponse, or with a finding.
func (r *reader) untyped(n document.Node, p placement, at string) {
	inner := envoyjson.Child(n, "resource")
	if p.shape == ShapeDeltaResponse && envoyjson.Has(n, "resource", "name", "version") {
		r.wrapper(n, p, at)
		return
	}
	problem := diag.Problem{Rule: "any-type-missing", Span: n.Span(), Message: "the resource has no \"@type\""}
	if key := n.Target().First(); key.IsValid() {
		problem.Span = key.Span()
	}
	problem.Hint = "add \"@type\": " + envoyapi.AssignmentURL(envoyapi.V3)
	if envoyjson.Has(n, "type_url") {
		problem.Hint = "in YAML and JSON, write \"@type\" and the message's fields instead of type_url and value"
	}
	w := p.where
	problem.Envoy.Message = w.ParseErrorText(fmt.Sprintf("invalid JSON in %s @ %s: message google.protobuf.Any, near <pos>: in legacy mode, missing @type in Any is only allowed for an empty object", w.Root, at))
	p.problems = append(p.problems, problem)
	if inner.IsValid() && envoyjson.IsMapping(inner) {
		r.wrapper(n, p, at)
		return
	}
	p.version = r.opts.APIVersion
	if envoyjson.Has(n, "load_assignment") || envoyjson.Has(n, "name") && envoyjson.Has(n, clusterKeys...) {
		p.where.Message = envoyapi.ClusterMessage
		r.cluster(n, p)
		return
	}
	if !envoyjson.Has(n, "cluster_name", "endpoints") {
		r.notRead(n, p)
		return
	}
	r.add(r.assignment(n, p))
}

// wrapper reads a Resource message, or a mapping of its form.
func (r *reader) wrapper(n document.Node, p placement, at string) {
	inner := envoyjson.Child(n, "resource")
	if p.response == nil {
		p.response = NewResponse("", []string{itemName(n)}, nil)
	}
	own := *p.response
	own.Wrapped, own.WrapName, own.Version = true, envoyjson.TextOf(n, "name"), envoyjson.TextOf(n, "version")
	if p.shape == ShapeDeltaResponse {
		own.Wrapped = false // its own form, no wrapper
	}
	p.response = &own
	p.problems = append(p.problems, r.wrapperProblems(n, p, at)...)
	if v := envoyjson.ValueOf(inner); inner.IsValid() && v.Kind != envoyjson.Object {
		p.problems = append(p.problems, noAny(v, inner, p.where, wrapperAt(p, at)+".resource"))
		r.notRead(n, p)
		return
	}
	if !inner.IsValid() || !envoyjson.IsMapping(inner) || !envoyjson.ValueOf(inner).Node.First().IsValid() {
		own.NoBody = true
		r.noBody(n, p)
		return
	}
	url, urlNode, ok := envoyjson.TypeURL(inner)
	own.AnyURL = url
	p.where.Path = wrapperAt(p, at) + ".resource.<any>"
	p.where.Depth++
	if !ok {
		r.untyped(inner, placementWithout(p), at+".<any>.resource")
		return
	}
	if version, isCluster := envoyapi.ClusterVersionOfURL(url); isCluster {
		before := len(r.file.Resources)
		r.typedCluster(inner, p, version, url, urlNode)
		r.deliverByCDS(r.file.Resources[before:])
		return
	}
	version, isAssignment := envoyapi.VersionOfURL(url)
	if !isAssignment {
		return
	}
	p.version = version
	p.problems = append(p.problems, r.urlProblems(url, urlNode, p.response, p)...)
	r.add(r.assignment(inner, p))
}

// wrapperAt is the path of a Resource message at a path of a response: in an Any, but for those of a delta response.
func wrapperAt(p placement, at string) string {
	if p.shape == ShapeDeltaResponse {
		return at
	}
	return at + ".<any>"
}

// wrapperProblems judges the fields of a Resource message but for the resource in it.
func (r *reader) wrapperProblems(n document.Node, p placement, at string) []diag.Problem {
	w := p.where
	w.Message, w.Path = envoyapi.WrapperMessage, wrapperAt(p, at)
	d := r.newDecoder(w)
	d.AllowTypeKey, d.Skip = true, "resource"
	var m discoveryv3.Resource
	d.Decode(n, &m)
	for i := range d.Problems {
		d.Problems[i].Path = nil // those of a resource begin at the assignment
	}
	return append(d.Problems, negativeTTL(&m, envoyjson.Child(n, "ttl"))...)
}

// negativeTTL is what Envoy says of a time to live that it cannot count in milliseconds (DecodedResourceImpl).
func negativeTTL(m *discoveryv3.Resource, n document.Node) []diag.Problem {
	ttl := m.GetTtl()
	if ttl.GetSeconds() >= 0 && ttl.GetNanos() >= 0 {
		return nil
	}
	p := diag.Problem{Rule: "duration-invalid", Span: n.Span(), Message: "a resource's ttl must not be negative"}
	p.Envoy = stage.Any.Says("Invalid duration: Expected positive duration: <dump>")
	return []diag.Problem{p}
}

// placementWithout is p for the content of a wrapper, which is no delta resource itself.
func placementWithout(p placement) placement {
	if p.shape == ShapeDeltaResponse {
		p.shape = ShapeResponse
	}
	return p
}

// typedCluster reads a Cluster in a response or alone.
func (r *reader) typedCluster(n document.Node, p placement, version envoyapi.APIVersion, url string, at document.Node) {
	if p.shape == ShapeResponse {
		p.shape = ShapeCDS
	}
	if p.shape == ShapeAny {
		p.shape = ShapeCluster
	}
	if src := r.opts.Source; (src == FromFile || src == FromREST || src == FromSotW || src == FromDelta) && !envoyjson.Has(n, "load_assignment") || r.opts.Shape == ShapeResponse {
		return // said to be an EDS response: the caller reports the type
	}
	where := p.where
	p = placement{shape: p.shape, version: version, index: p.index, response: p.response, problems: p.problems, where: r.clusterPlace(p.shape, p.index).where}
	if r.source(p.shape) != FromBootstrap {
		p.where.Path = where.Path
	}
	d := r.newDecoder(p.where)
	if !d.CheckTypeURL(url, at) || len(d.Problems) > 0 {
		for i := range d.Problems {
			d.Problems[i].Path = nil
		}
		p.problems = append(p.problems, d.Problems...)
	}
	r.cluster(n, p)
}

// otherType adds an entry for a resource whose type is none that EDS delivers.
func (r *reader) otherType(n document.Node, shape Shape, resp *Response, i int) {
	url, at, ok := envoyjson.TypeURL(n)
	if !ok {
		return
	}
	own := Response{}
	if resp != nil {
		own = *resp
	}
	own.Index, own.AnyURL = i, url
	p := diag.Problem{Rule: "any-type-mismatch", Span: at.Span(), Message: fmt.Sprintf("%q is not a %s", url, r.kind.resourceType())}
	w := r.assignmentWire(i, "")
	switch source := r.source(shape); source {
	case FromSotW, FromDelta:
		ps := mismatchProblem(p, url, resp, source)
		if len(ps) == 0 {
			return
		}
		p = ps[0]
	default:
		p.Envoy = stage.Unpack.Says(decode.UnpackErrorText)
		if envoyjson.Has(n, "cluster_name") {
			p.Hint = fmt.Sprintf("write %q", envoyapi.AssignmentURL(envoyapi.V3))
		}
		w.Path, w.Message = strings.TrimSuffix(w.Path, ".<any>"), "google.protobuf.Any"
		d := r.newDecoder(w)
		d.Decode(n, &anypb.Any{})
		if at := slices.IndexFunc(d.Problems, func(p diag.Problem) bool { return decode.IsFatal(p.Rule) || p.Rule == "v2-type" }); at >= 0 {
			p = d.Problems[at]
			p.Path = nil
		}
	}
	res := r.newResource(shape)
	res.Absent, res.Response, res.Node = true, &own, n
	res.Problems = append(res.Problems, p)
	r.add(res)
}

// alone reads a typed message that stands for itself: an Any with an assignment or a Cluster, or a Resource.
func (r *reader) alone(n document.Node) {
	url, _, ok := envoyjson.TypeURL(n)
	if _, isWrapper := envoyapi.WrapperVersionOfURL(url); isWrapper || !ok && envoyjson.Child(n, "resource").IsValid() {
		p := placement{shape: ShapeResource, version: envoyapi.V3, where: r.assignmentWire(0, "")}
		r.wrapper(n, p, "resources[0]")
		return
	}
	r.typed(n, ShapeAny, nil, "resources[0]", 0)
}
