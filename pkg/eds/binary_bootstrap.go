package eds

import (
	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

// binaryBootstrap reads a bootstrap in binary. Envoy goes on with what it has got by then when the bytes are damaged
// (MessageUtil::loadFromFile), as for an EDS file.
func (r *reader) binaryBootstrap() {
	m, whole := salvageBootstrap(r.src)
	before := len(r.file.Resources)
	r.wireBootstrap(m)
	if !whole {
		r.damagedBootstrap(before)
	}
}

// damagedBootstrap reports that what follows the resources of a bootstrap, those from before on, was not read.
func (r *reader) damagedBootstrap(before int) {
	p := diag.Problem{
		Rule:    "file-eds-pb-garbage",
		Message: "the bootstrap is damaged: Envoy silently uses the part before the damage",
		Envoy:   stage.Never.With(diag.Warn),
	}
	if len(r.file.Resources) == before {
		res := r.newResource(ShapeBootstrap)
		res.Absent = true
		r.add(res)
	}
	for _, res := range r.file.Resources[before:] {
		res.Around = append(res.Around[:len(res.Around):len(res.Around)], p)
	}
}

// salvageBootstrap decodes a bootstrap up to the first damage, and reports whether there is none.
func salvageBootstrap(src []byte) (m *bootstrapv3.Bootstrap, whole bool) {
	m = &bootstrapv3.Bootstrap{}
	src, whole = salvage(src, bootstrapDescriptor(), 0)
	return m, proto.Unmarshal(src, m) == nil && whole
}

// wireBootstrap adds a bootstrap that was read from binary or text protobuf, and the resources of its static clusters.
func (r *reader) wireBootstrap(m *bootstrapv3.Bootstrap) {
	clusters := m.GetStaticResources().GetClusters()
	if clusters != nil {
		m.StaticResources.Clusters = nil
	}
	b := r.addBootstrap(m, document.Node{}, unknownFirst(r.wireProblems(m.ProtoReflect(), nil, nil))).Entry.Bootstrap
	written := r.text.Field("static_resources").All("clusters")
	var inner [][]byte
	var places []placement
	for i, cluster := range clusters {
		p := placement{shape: ShapeBootstrap, version: r.opts.APIVersion, index: i, bootstrap: b}
		p.parents = []string{envoyapi.BootstrapMessage, envoyapi.BootstrapMessage + ".StaticResources"}
		if i < len(written) {
			p.text = written[i]
		}
		src, _ := proto.Marshal(cluster) // just decoded; its assignment is read again in the requested API version
		c, assignment := r.wireCluster(src, p)
		if c == nil {
			continue
		}
		b.Clusters = append(b.Clusters, c)
		inner, places = append(inner, assignment), append(places, p)
	}
	r.eachCluster(b, func(i int, c *Cluster) { r.wireClusterResources(c, inner[i], places[i]) })
	r.noCluster(b, false)
}
