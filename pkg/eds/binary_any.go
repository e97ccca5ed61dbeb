package eds

import (
	"fmt"

	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/diag"
)

// nameInAny is the name of a resource in a SotW response as a client takes it.
func nameInAny(a *anypb.Any) string {
	if _, ok := envoyapi.WrapperVersionOfURL(a.GetTypeUrl()); ok {
		var w discoveryv3.Resource
		if proto.Unmarshal(a.GetValue(), &w) == nil {
			return w.GetName()
		}
		return ""
	}
	name := ""
	decode.EachField(a.GetValue(), func(number protowire.Number, kind protowire.Type, field []byte) bool {
		if number == 1 && kind == protowire.BytesType {
			name, _ = protowire.ConsumeString(field)
		}
		return false // only the first field is read
	})
	return name
}

// Add adds the resource in an Any.
func (r *reader) Add(a *anypb.Any, shape Shape, resp *Response) {
	url := a.GetTypeUrl()
	if _, ok := envoyapi.WrapperVersionOfURL(url); ok {
		var w discoveryv3.Resource
		if err := proto.Unmarshal(a.GetValue(), &w); err != nil {
			res := r.newResource(shape)
			res.Absent, res.Response = true, resp
			res.Problems = append(res.Problems, r.notUnpackable(decode.ErrorText(err)))
			r.add(res)
			return
		}
		r.addWrapper(&w, shape, resp, true)
		return
	}
	version, isAssignment := envoyapi.VersionOfURL(url)
	if v, isCluster := envoyapi.ClusterVersionOfURL(url); isCluster && r.opts.Shape != ShapeResponse && !r.isEDSSource() {
		r.addTypedCluster(a, shape, resp, v)
		return
	}
	if !isAssignment {
		r.foreign(a, shape, resp)
		return
	}
	p := placement{shape: shape, version: version, response: resp}
	p.problems = r.binaryURLProblems(url, shape, resp)
	r.addBytes(a.GetValue(), p)
}

// addTypedCluster adds the resources of a Cluster in an Any.
func (r *reader) addTypedCluster(a *anypb.Any, shape Shape, resp *Response, version envoyapi.APIVersion) {
	p := placement{shape: shape, version: version, response: resp, text: r.resourceText(shape, resp)}
	if resp != nil {
		p.index = resp.Index
	}
	switch shape {
	case ShapeResponse:
		p.shape = ShapeCDS
	case ShapeAny:
		p.shape = ShapeCluster
	}
	if version != envoyapi.V3 {
		p.problems = r.binaryURLProblems(a.GetTypeUrl(), p.shape, resp)
		for i := range p.problems {
			p.problems[i].Envoy.Message = clusterText(p.problems[i].Envoy.Message)
			p.problems[i].Hint = fmt.Sprintf("write %q", envoyapi.ClusterURL(envoyapi.V3))
		}
	}
	r.addCluster(a.GetValue(), p)
}

// isEDSSource tells whether --source says that the input reaches Envoy as an answer to an EDS request.
func (r *reader) isEDSSource() bool {
	switch r.opts.Source {
	case FromFile, FromREST, FromSotW, FromDelta:
		return true
	}
	return false
}

// foreign adds an entry for a resource of another type.
func (r *reader) foreign(a *anypb.Any, shape Shape, resp *Response) {
	res := r.newResource(shape)
	res.Absent, res.Response = true, resp
	if a.GetTypeUrl() == "" && len(a.GetValue()) == 0 {
		own := Response{Count: 1}
		if resp != nil {
			own = *resp
		}
		own.NoBody = true
		res.Response = &own
		r.add(res)
		return
	}
	p := diag.Problem{Rule: "any-type-mismatch", Message: fmt.Sprintf("type %q is not a %s", a.GetTypeUrl(), r.kind.resourceType())}
	p.Envoy = stage.Unpack.Says(decode.UnpackErrorText)
	if source := r.source(shape); source == FromSotW || source == FromDelta {
		ps := mismatchProblem(p, a.GetTypeUrl(), resp, source)
		if len(ps) == 0 { // the whole response is of that type: nobody asked for it
			r.add(res)
			return
		}
		p = ps[0]
	}
	res.Problems = append(res.Problems, p)
	r.add(res)
}

// binaryURLProblems judges the type URL of an assignment's Any.
func (r *reader) binaryURLProblems(url string, shape Shape, resp *Response) []diag.Problem {
	p := diag.Problem{Rule: "any-type-mismatch", Message: fmt.Sprintf("type %q does not match the response's type_url", url)}
	switch source := r.source(shape); source {
	case FromSotW, FromDelta:
		return mismatchProblem(p, url, resp, source)
	}
	if v, _ := envoyapi.VersionOfURL(url); v != envoyapi.V3 {
		p.Rule, p.Hint = "v2-type", fmt.Sprintf("write %q", envoyapi.AssignmentURL(envoyapi.V3))
		p.Message = fmt.Sprintf("type %q belongs to an API that was removed in Envoy 1.18", url)
		p.Envoy = stage.Any.Says(decode.UnpackErrorText)
		if n := r.resourceText(shape, resp); n != nil && len(n.Fields) > 0 { // no type of this name is found
			text := r.textProblem(p.Rule, p.Message, n.Fields[0].NameSpan(), r.textRoot(shape))
			p.Span, p.Envoy = text.Span, text.Envoy
		}
		return []diag.Problem{p}
	}
	return nil
}

// addWrapper adds the resource in a Resource message. wrapped: it stood in an Any of its own.
func (r *reader) addWrapper(w *discoveryv3.Resource, shape Shape, resp *Response, wrapped bool) {
	own := Response{Count: 1, Names: []string{w.GetName()}}
	if resp != nil {
		own = *resp
	}
	own.Wrapped, own.WrapName, own.Version = wrapped, w.GetName(), w.GetVersion()
	own.AnyURL = w.GetResource().GetTypeUrl()
	if w.GetResource() == nil {
		own.NoBody = true
		res := r.newResource(shape)
		res.Absent, res.Response, res.Name = true, &own, w.GetName()
		r.add(res)
		return
	}
	if wrapped { // the inner type is not compared with that of a SotW response
		version, ok := envoyapi.VersionOfURL(own.AnyURL)
		if ok {
			r.addBytes(w.GetResource().GetValue(), placement{shape: shape, version: version, response: &own})
			return
		}
	}
	r.Add(w.GetResource(), shape, &own)
}

// addBytes decodes an assignment from its binary form.
func (r *reader) addBytes(b []byte, p placement) *Resource {
	if p.text == nil {
		p.text = r.resourceText(p.shape, p.response)
	}
	res := r.newResource(p.shape)
	res.APIVersion, res.Response = p.version, p.response
	res.Cluster, res.Bootstrap, res.text = p.cluster, p.bootstrap, p.text
	res.Problems = append(res.Problems, p.problems...)
	r.add(res)
	res.Original = envoyapi.NewAssignment(p.version)
	if err := proto.Unmarshal(b, res.Original); err != nil {
		res.Absent = true
		p := r.notUnpackable(decode.ErrorText(err))
		p.GRPC.Message = policy.GRPCUnmarshalText + policy.GRPCError(err)
		res.Problems = append(res.Problems, p)
		res.Original = envoyapi.NewAssignment(envoyapi.V3)
		return res
	}
	res.Problems = append(res.Problems, r.wireProblems(res.Original.ProtoReflect(), nil, p.parents)...)
	v3, lost, err := envoyapi.Upgrade(res.Original)
	if err != nil {
		res.Absent = true
		res.Problems = append(res.Problems, r.notUnpackable(decode.ErrorText(err)))
		return res
	}
	res.Assignment, res.Name = v3, v3.GetClusterName()
	for _, path := range lost {
		res.Problems = append(res.Problems, diag.Problem{
			Rule: "disable-overprovisioning-removed", Path: path, RemovedAPI: true,
			Message: "\"disable_overprovisioning\" does not exist in v3 and never had an effect in Envoy",
			Envoy:   stage.UnknownField.Says(unknownNumberText("envoy.config.endpoint.v3.ClusterLoadAssignment.Policy", []string{envoyapi.AssignmentMessage}, []string{"5"})),
		})
	}
	return res
}
