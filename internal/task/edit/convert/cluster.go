package convert

import (
	"slices"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

func holdsClusters(s eds.Shape) bool {
	return s == eds.ShapeCluster || s == eds.ShapeCDS || s == eds.ShapeBootstrap
}

// cluster returns the cluster of a resource without its load_assignment.
func (b *batch) cluster(r *eds.Resource, format eds.Format) *clusterv3.Cluster {
	out := proto.CloneOf(r.Cluster.Message)
	out.LoadAssignment = nil
	path := diag.Path{}.Field("cluster")
	p := b.pruner(format)
	p.message(out.ProtoReflect(), nil, path)
	b.losses = append(b.losses, placed(append(p.losses, undecoded(r.Cluster.Problems, path)...), r)...)
	return out
}

// keepBootstrap carries over everything around the clusters if the input has exactly one bootstrap.
func (b *batch) keepBootstrap(in []Input) {
	var entries []*eds.Resource
	var format eds.Format
	for _, f := range in {
		for _, c := range f.File.Configs {
			if _, ok := c.Message.(*bootstrapv3.Bootstrap); ok && !c.Unchecked {
				entries, format = append(entries, c.Entry), f.File.Format
			}
		}
	}
	if len(entries) != 1 || b.target.Version != envoyapi.V3 {
		return
	}
	entry := entries[0]
	b.target.bootstrap = proto.CloneOf(entry.Bootstrap.Message)
	p := b.pruner(format)
	p.message(b.target.bootstrap.ProtoReflect(), nil, diag.Path{}.Field("bootstrap"))
	losses := slices.Concat(p.losses, undecoded(entry.Problems, nil), undecoded(entry.Around, nil))
	b.losses = append(b.losses, placed(losses, entry)...)
}

// undecoded lists the parts of a text that are missing from the message that it was decoded to.
func undecoded(problems []diag.Problem, prefix diag.Path) []Loss {
	var losses []Loss
	for _, p := range problems {
		switch p.Rule {
		case "unknown-field", "enum-name-unknown", "value-type", "yaml-scalar-type", "oneof-set-twice", "nesting-too-deep", "any-type-missing", "merge-key":
			losses = append(losses, Loss{Path: prefix.Join(p.Path), Span: p.Span, Message: p.Message})
		}
	}
	return losses
}
