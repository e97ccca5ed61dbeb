package eds

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/internal/text/textpb"
	"github.com/edsctl/edsctl/pkg/diag"
)

// placement is where an assignment or a cluster stands.
type placement struct {
	shape     Shape
	version   envoyapi.APIVersion
	where     decode.Location
	index     int // of a cluster in its list
	response  *Response
	cluster   *Cluster
	bootstrap *Bootstrap
	problems  []diag.Problem  // found around it that concern it alone
	parents   []string        // the messages around it on the wire
	text      *textpb.Node    // where it stands in text protobuf
	before    []document.Node // earlier copies of it, in JSON
}

// assignmentWire is how an assignment is wrapped on its way to Envoy by its source; i is its index in the response.
// at is set when the assignment really stands somewhere else in its document.
func (r *reader) assignmentWire(i int, at string) decode.Location {
	source := r.opts.Source
	if source == "" {
		source = FromFile
	}
	switch source {
	case FromBootstrap:
		return decode.Location{Root: envoyapi.BootstrapMessage, Path: "static_resources.clusters[0].load_assignment", Message: envoyapi.AssignmentMessage, Depth: 4}
	case FromCDS:
		return decode.Location{File: r.name, Root: envoyapi.ResponseMessage, Path: "resources[0].<any>.load_assignment", Message: envoyapi.AssignmentMessage, Depth: 3, InAny: true}
	}
	w := decode.Location{Root: envoyapi.ResponseMessage, Path: fmt.Sprintf("resources[%d].<any>", i), Message: envoyapi.AssignmentMessage, Depth: 2, InAny: true}
	if at != "" {
		w.Path = at
	}
	if source == FromFile {
		w.File = r.name
	}
	return w
}

// clusterPlace is where a Cluster stands that is not in a bootstrap.
func (r *reader) clusterPlace(shape Shape, i int) placement {
	p := placement{shape: shape, version: r.opts.APIVersion, index: i}
	if r.source(shape) == FromBootstrap {
		p.where = decode.Location{Root: envoyapi.BootstrapMessage, Path: fmt.Sprintf("static_resources.clusters[%d]", i), Message: envoyapi.ClusterMessage, Depth: 3}
		return p
	}
	p.where = decode.Location{File: r.name, Root: envoyapi.ResponseMessage, Path: fmt.Sprintf("resources[%d].<any>", i), Message: envoyapi.ClusterMessage, Depth: 2, InAny: true}
	return p
}

// loadAssignmentWire is where the load_assignment of a cluster stands.
func (r *reader) loadAssignmentWire(p placement) decode.Location {
	switch r.source(p.shape) {
	case FromBootstrap, FromCDS:
		w := p.where
		w.Path += ".load_assignment"
		w.Message = envoyapi.AssignmentMessage
		w.Depth++
		return w
	}
	return r.assignmentWire(0, "") // --source said that it comes by EDS
}

// newDecoder makes a decoder for a message of the file.
func (r *reader) newDecoder(w decode.Location) *decode.Decoder {
	d := decode.New(decode.Options{Schema: &r.schema, EnvoyVersion: r.opts.EnvoyVersion, Location: w, AssignmentsOnly: r.opts.AssignmentsOnly, ShareMetadata: r.opts.ShareMetadata})
	d.IsCustomType = r.isCustomType
	if r.opts.DigestUnknownTypes {
		d.Digester = &envoyjson.Digester{}
	}
	if r.budget != nil {
		d.ProblemBytes = &r.budget.problemBytes
	}
	return d
}

// isCustomType reports whether a type that the stock Envoy lacks may belong to the proxy's build.
func (r *reader) isCustomType(name string) bool {
	return r.running || envoyapi.Listed(r.opts.CustomTypes, name) || envoyapi.IsThirdParty(name, r.opts.EnvoyVersion)
}

// assignment decodes an assignment of any API version and upgrades it.
func (r *reader) assignment(n document.Node, p placement) *Resource {
	res := r.decodeAssignment(n, p, false)
	if res.Alternative != nil { // a mark that both spellings of a field are there
		res.Alternative = r.decodeAssignment(n, p, true)
		res.Alternative.Alternative = nil
	}
	return res
}

func (r *reader) decodeAssignment(n document.Node, p placement, firstWins bool) *Resource {
	res := r.newResource(p.shape)
	res.APIVersion, res.Node = p.version, n
	res.Response, res.Cluster, res.Bootstrap = p.response, p.cluster, p.bootstrap
	res.Problems = append(res.Problems, p.problems...)
	res.Original = envoyapi.NewAssignment(p.version)

	d := r.newDecoder(p.where)
	d.FirstWins = firstWins
	d.AllowTypeKey = p.cluster == nil || p.shape == ShapeConfigDump // a load_assignment is no Any
	all := append(p.before[:len(p.before):len(p.before)], n)
	d.Decode(all[0], res.Original, all[1:]...)
	r.inheritName(n, res.Original, "cluster_name")
	res.Problems = append(res.Problems, d.Problems...)
	res.Unreadable = d.Unreadable || decode.HasFatal(p.problems) || decode.HasFatal(r.around)
	if d.BothSpellings {
		res.Alternative = res
	}
	v3, lost, err := envoyapi.Upgrade(res.Original)
	if err != nil { // a string that is not UTF-8 cannot come from text
		v3, _, _ = envoyapi.Upgrade(envoyapi.NewAssignment(envoyapi.V3))
	}
	res.Assignment = v3
	if p.version == envoyapi.V3 {
		res.Original = v3
	}
	for _, path := range lost {
		res.Problems = append(res.Problems, diag.Problem{
			Rule: "disable-overprovisioning-removed", Path: path, Span: res.Span(path), RemovedAPI: true,
			Message: "\"disable_overprovisioning\" does not exist in v3 and never had an effect in Envoy",
			Envoy:   stage.UnknownField.Says("type envoy.config.endpoint.v3.ClusterLoadAssignment.Policy(envoy.config.endpoint.v3.ClusterLoadAssignment) with unknown field set {5}"),
		})
	}
	if p.shape == ShapeConfigDump {
		dropZeroWeights(res)
	}
	res.Name = v3.GetClusterName()
	if res.Name == "" && p.cluster != nil {
		res.Name = p.cluster.Message.GetName()
	}
	return res
}

// dropZeroWeights removes locality weights of 0 from a config_dump, where Envoy writes them for absent ones.
func dropZeroWeights(res *Resource) {
	for _, group := range res.Assignment.GetEndpoints() {
		if group.LoadBalancingWeight != nil && group.GetLoadBalancingWeight().GetValue() == 0 {
			group.LoadBalancingWeight = nil
		}
	}
}
