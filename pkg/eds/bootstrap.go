package eds

import (
	"slices"
	"strings"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/diag"
)

func bootstrapDescriptor() protoreflect.MessageDescriptor {
	return (*bootstrapv3.Bootstrap)(nil).ProtoReflect().Descriptor()
}

// BootstrapFields are the names of the fields of a bootstrap.
func BootstrapFields() []string {
	fields := bootstrapDescriptor().Fields()
	names := make([]string, fields.Len())
	for i := range names {
		names[i] = string(fields.Get(i).Name())
	}
	return names
}

// bootstrap reads a bootstrap in YAML or JSON.
func (r *reader) bootstrap(root document.Node) {
	m, problems := r.decodeBootstrap(root)
	r.staticClusters(r.addBootstrap(m, root, problems).Entry.Bootstrap, root)
}

// surroundings reads the bootstrap in a config dump, without its clusters.
func (r *reader) surroundings(root document.Node) *Bootstrap {
	m, _ := r.decodeBootstrap(root)
	c := r.addBootstrap(m, root, nil)
	c.Unchecked, c.Entry.Shape = true, ShapeConfigDump
	return c.Entry.Bootstrap
}

// decodeBootstrap decodes everything but the static clusters, which each get their own problems.
func (r *reader) decodeBootstrap(root document.Node) (*bootstrapv3.Bootstrap, []diag.Problem) {
	m := &bootstrapv3.Bootstrap{}
	d := r.newDecoder(decode.Location{Root: envoyapi.BootstrapMessage, Message: envoyapi.BootstrapMessage})
	d.Skip, d.SkipDepth = "clusters", 1
	d.Decode(root, m)
	return m, d.Problems
}

// addBootstrap adds a bootstrap to the file. The problems that concern its clusters count for each resource that follows.
func (r *reader) addBootstrap(m *bootstrapv3.Bootstrap, root document.Node, problems []diag.Problem) *Config {
	var own []diag.Problem
	r.around = slices.Clip(r.around)
	for _, p := range problems {
		list := &own
		if concernsClusters(p) {
			list = &r.around
		}
		p.Path = diag.Path{}.Field("bootstrap").Join(p.Path)
		*list = append(*list, p)
	}
	b := newBootstrap(m)
	b.File, b.Node, b.text = r.name, root, r.text
	b.nodeIsUnread = slices.ContainsFunc(r.around, hidesNodeName)
	c := r.addConfig(m, root, own)
	entry := c.Entry
	entry.Shape, entry.Source, entry.Origin = ShapeBootstrap, FromBootstrap, OriginBootstrap
	entry.Bootstrap, entry.text, entry.Around = b, r.text, r.around
	entry.Unreadable = entry.Unreadable || decode.HasFatal(r.around)
	return c
}

func hidesNodeName(p diag.Problem) bool {
	return decode.IsFatal(p.Rule) && slices.Contains([]string{"bootstrap.node", "bootstrap.node.id", "bootstrap.node.cluster"}, p.Path.String())
}

// LacksNode reports whether the bootstrap has no node.id or no node.cluster. A value that cannot be read has its own error. b may be nil.
func (b *Bootstrap) LacksNode() bool {
	return b != nil && !b.nodeIsUnread && (b.NodeID == "" || b.NodeCluster == "")
}

// concernsClusters reports whether a problem of a bootstrap counts for the verdicts of its clusters: it is in the top
// levels of the document or in a setting that clusters depend on, or it shows that the file is for another Envoy.
func concernsClusters(p diag.Problem) bool {
	if len(p.Path) == 0 || decode.IsUnknownType(p) {
		return true
	}
	if slices.ContainsFunc(p.Path, func(s diag.Step) bool { return s.Name == "typed_config" }) {
		return false
	}
	losesData := decode.RefusesBootstrap(p) || p.Rule == "duplicate-key"
	switch p.Path[0].Name {
	case "node", "layered_runtime":
		return true
	case "dynamic_resources", "cluster_manager", "admin", "hds_config", "default_config_source", "dns_resolution_config", "bootstrap_extensions":
		return losesData
	case "static_resources":
		return losesData && len(p.Path) <= 2
	}
	return losesData && len(p.Path) == 1
}

func newBootstrap(m *bootstrapv3.Bootstrap) *Bootstrap {
	node, ads := m.GetNode(), m.GetDynamicResources().GetAdsConfig()
	b := &Bootstrap{
		Message: m, NodeID: node.GetId(), NodeCluster: node.GetCluster(), NodeLocality: node.GetLocality(),
		LocalClusterName: m.GetClusterManager().GetLocalClusterName(),
		HasCDS:           m.GetDynamicResources().GetCdsConfig() != nil,
		HasADS:           ads != nil,
		ADSIsDelta:       ads.GetApiType() == corev3.ApiConfigSource_DELTA_GRPC || ads.GetApiType() == corev3.ApiConfigSource_AGGREGATED_DELTA_GRPC,
	}
	b.HasInternalListener = slices.ContainsFunc(m.GetBootstrapExtensions(), func(e *corev3.TypedExtensionConfig) bool {
		return e.GetName() == "envoy.bootstrap.internal_listener" || strings.HasSuffix(e.GetTypedConfig().GetTypeUrl(), ".InternalListener")
	})
	for _, layer := range m.GetLayeredRuntime().GetLayers() {
		if static := layer.GetStaticLayer(); static != nil {
			b.StaticLayers = append(b.StaticLayers, static)
		}
	}
	b.entries = b.Runtime()
	return b
}
