package eds

import (
	"errors"
	"fmt"
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	discoveryv3 "github.com/envoyproxy/go-control-plane/envoy/service/discovery/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/textpb"
	"github.com/edsctl/edsctl/pkg/diag"
)

func newCluster() *clusterv3.Cluster { return &clusterv3.Cluster{} }

var removedName = lazy.Regexp(`(?m)^[^#"]*\b(disable_overprovisioning)\b\s*:\s*true`)

// readText reads text proto: a DiscoveryResponse or a bootstrap, as in Envoy's .pb_text files, an assignment, a Cluster, an
// Any or a Resource.
func (r *reader) readText() {
	root, err := textpb.Parse(r.src)
	shape := r.opts.Shape
	if shape == "" {
		shape = r.recogniseText(root)
	}
	if err == nil {
		r.missingTextType(root, shape)
		err = r.textMessage(root, shape)
	}
	if err != nil {
		r.textSyntax(err, shape)
		return
	}
	r.removedInText()
	r.extension(TextProto)
}

// textMessage reads the message of a shape.
func (r *reader) textMessage(root *textpb.Node, shape Shape) error {
	t := &textpb.Reader{EnvoyVersion: r.opts.EnvoyVersion}
	read := func(m proto.Message, add func()) error {
		err := t.Unmarshal(root, m)
		if err == nil {
			add()
		}
		return err
	}
	r.text, r.textResources = root, root.All("resources")
	switch shape {
	case ShapeResponse, ShapeCDS:
		m := &discoveryv3.DiscoveryResponse{}
		return read(m, func() { r.AddResponse(m) })
	case ShapeDeltaResponse:
		m := &discoveryv3.DeltaDiscoveryResponse{}
		return read(m, func() { r.addDelta(m) })
	case ShapeAny:
		m := &anypb.Any{}
		return read(m, func() { r.Add(m, ShapeAny, nil) })
	case ShapeResource:
		m := &discoveryv3.Resource{}
		return read(m, func() { r.addWrapper(m, ShapeResource, NewResponse("", []string{m.GetName()}, nil), true) })
	case ShapeCluster:
		b, err := t.MarshalCluster(root, r.opts.APIVersion)
		if err == nil {
			r.addCluster(b, placement{shape: ShapeCluster, version: r.opts.APIVersion, text: root})
		}
		return err
	case ShapeBootstrap:
		m := &bootstrapv3.Bootstrap{}
		return read(m, func() { r.wireBootstrap(m) })
	}
	m := envoyapi.NewAssignment(r.opts.APIVersion)
	return read(m, func() {
		b, _ := proto.Marshal(m) // just decoded
		r.addBytes(b, placement{shape: ShapeAssignment, version: r.opts.APIVersion, text: root})
	})
}

// missingTextType reports the third-party types in Anys, up to the first type that no Envoy has: it cannot read the text then.
func (r *reader) missingTextType(root *textpb.Node, shape Shape) {
	for _, n := range textpb.MissingTypes(root, r.opts.EnvoyVersion) {
		if shape != ShapeBootstrap && isOldResource(n.Name) {
			return // reported with the resource
		}
		name := envoyapi.MessageName(n.Name)
		p := r.textProblem("any-type-unknown", envoyapi.UnknownTypeReason(name, r.opts.EnvoyVersion), n.NameSpan(), r.textRoot(shape))
		p.RemovedAPI = envoyapi.IsRemovedType(name)
		if !r.isCustomType(name) {
			r.around = append(slices.Clip(r.around), p)
			return
		}
		r.around = append(slices.Clip(r.around), decode.CustomTypeProblem(p, name))
	}
}

// isOldResource tells whether a type URL is that of a resource, or of a wrapper, of an API version that Envoy no longer has.
func isOldResource(url string) bool {
	_, isCluster := envoyapi.ClusterVersionOfURL(url)
	_, isWrapper := envoyapi.WrapperVersionOfURL(url)
	return VersionKnown(url) || isCluster || isWrapper
}

// UnmarshalText reads text protobuf into a message that is linked, whatever types are in its Anys.
func UnmarshalText(src []byte, m proto.Message) error {
	root, err := textpb.Parse(src)
	if err != nil {
		return err
	}
	return (&textpb.Reader{EnvoyVersion: envoyapi.NewestEnvoy}).Unmarshal(root, m)
}

// recogniseText tells what a text is, from its fields.
func (r *reader) recogniseText(root *textpb.Node) Shape {
	first := root.Field("resources")
	switch {
	case len(root.Fields) > 0 && root.Fields[0].Bracketed:
		return ShapeAny
	case root.Has("static_resources"), root.Has("dynamic_resources") && root.Has("node", "admin", "cluster_manager"):
		return ShapeBootstrap
	case root.Has("resource"):
		return ShapeResource
	case root.Has("system_version_info", "removed_resources"), first != nil && first.Has("name", "version", "aliases", "resource"):
		return ShapeDeltaResponse
	case root.Has("resources", "version_info"), len(root.Fields) == 0:
		return ShapeResponse
	case root.Has("load_assignment", "connect_timeout", "lb_policy"):
		return ShapeCluster
	case envoyParser(r.suffix) == TextProto && isResponseText(r.src):
		return ShapeResponse
	}
	return ShapeAssignment
}

// isResponseText tells whether a text is a whole DiscoveryResponse in text proto, however it is laid out.
func isResponseText(src []byte) bool {
	return UnmarshalText(src, &discoveryv3.DiscoveryResponse{}) == nil
}

// textSyntax reports text proto that cannot be parsed, an unknown field included.
func (r *reader) textSyntax(err error, shape Shape) {
	var span diag.Span
	var te *textpb.Error
	if errors.As(err, &te) {
		span = spanOf(r.src, te.Offset, min(te.Offset+1, len(r.src)))
		span.End = diag.Position{Line: span.Start.Line, Column: span.Start.Column + 1}
	}
	r.broken(r.textProblem("syntax", err.Error(), span, r.textRoot(shape)))
}

// textRoot is the message that Envoy reads a text of a shape as.
func (r *reader) textRoot(shape Shape) string {
	if r.source(shape) == FromBootstrap || r.rootMessage() == envoyapi.BootstrapMessage {
		return envoyapi.BootstrapMessage
	}
	return envoyapi.ResponseMessage
}

// removedInText reports disable_overprovisioning, whose name is reserved in v3: parsers of text proto skip it without a
// word.
func (r *reader) removedInText() {
	if r.opts.APIVersion != envoyapi.V3 || len(r.file.Resources) == 0 {
		return
	}
	for _, m := range removedName().FindAllSubmatchIndex(r.src, -1) {
		res := r.file.Resources[0]
		for _, other := range r.file.Resources {
			if other.text != nil && other.text.Start <= m[2] && m[2] < other.text.End {
				res = other
			}
		}
		envoyapi.SetDisableOverprovisioning(res.Assignment.GetPolicy(), true)
		res.Problems = append(res.Problems, diag.Problem{
			Rule: "disable-overprovisioning-removed", Span: r.text.Source.Span(m[2], m[3]), Path: envoyapi.DisableOverprovisioningPath,
			Message: "\"disable_overprovisioning\" was removed in v3 and never had an effect in Envoy", Hint: "delete it",
			Envoy: stage.Never.With(diag.None), RemovedAPI: true,
		})
	}
}

// resourceText is where a resource of a text stands: of a response by its index, and in the wrapper around it.
func (r *reader) resourceText(shape Shape, resp *Response) *textpb.Node {
	n := r.text
	switch {
	case n == nil:
		return nil
	case shape == ShapeResponse || shape == ShapeCDS || shape == ShapeDeltaResponse:
		if resp == nil || resp.Index >= len(r.textResources) {
			return nil
		}
		n = r.textResources[resp.Index]
	}
	for {
		inner := n.Content().Field("resource")
		if inner == nil {
			return n
		}
		n = inner
	}
}

// textProblem is what Envoy says of a text that it cannot read; root is the message it is read as.
func (r *reader) textProblem(rule, message string, span diag.Span, root string) diag.Problem {
	p := diag.Problem{Rule: rule, Message: message, Span: span}
	p.Envoy = stage.Syntax.Says(fmt.Sprintf("Unable to parse file %q as a text protobuf (type %s)", r.name, root))
	if root != envoyapi.BootstrapMessage {
		p.Envoy.Message = "in " + r.name + ", " + p.Envoy.Message
	}
	return p
}
