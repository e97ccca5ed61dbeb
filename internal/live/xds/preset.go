package xds

import (
	"cmp"
	"fmt"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Preset is what one kind of control plane needs of a client, for --as.
type Preset struct {
	Name  string
	About string

	Service   Service   // empty: leave
	Transport Transport // empty: leave
	NodeID    string
	Cluster   string
	Metadata  map[string]string
	Features  []string // client_features
	Agent     string   // user_agent_name
	AgentV    string   // user_agent_version
	Client    diag.Client
	NodeOnce  bool
	RawToken  bool // the value for Dial.RawToken
	// TokenHeader is the value for Dial.TokenHeader.
	TokenHeader string
}

// Presets are the values of --as, in the order of help texts.
func Presets() []Preset {
	istio := func(kind, about string, metadata map[string]string) Preset {
		m := map[string]string{"NAMESPACE": "default", "CLUSTER_ID": "Kubernetes", "ISTIO_VERSION": "65536.65536.65536"}
		for k, v := range metadata {
			m[k] = v
		}
		return Preset{
			Name: "istio-" + kind, About: about, Service: ServiceADS,
			NodeID: kind + "~127.0.0.1~edsctl.default~default.svc.cluster.local", Cluster: "edsctl.default", Metadata: m,
		}
	}
	grpc := istio("grpc", "a proxyless gRPC workload in Istio", map[string]string{"GENERATOR": "grpc"})
	grpc.NodeID = "sidecar~127.0.0.1~edsctl.default~default.svc.cluster.local"
	grpc.Client, grpc.NodeOnce = diag.GRPC, true
	presets := []Preset{
		{Name: "envoy", About: "an Envoy 1.40", Agent: "envoy", AgentV: "1.40.0"},
		{
			Name: "grpc", About: "a gRPC client (grpc-go 1.86)", Service: ServiceADS, Transport: SotW, Agent: "gRPC Go", AgentV: "1.86.0",
			Features: []string{"envoy.lb.does_not_support_overprovisioning", "xds.config.resource-in-sotw"}, Client: diag.GRPC, NodeOnce: true,
		},
		istio("sidecar", "an Istio sidecar", nil),
		istio("router", "an Istio gateway", nil),
		istio("waypoint", "an Istio waypoint", nil),
		grpc,
	}
	for _, p := range controlplane.All {
		if p.About != "" {
			presets = append(presets, Preset{
				Name: p.As, About: p.About, Service: Service(p.Service), Transport: Transport(p.Transport),
				NodeID: p.Node, Cluster: p.Node, RawToken: p.RawToken, TokenHeader: p.TokenHeader,
			})
		}
	}
	return presets
}

// FindPreset finds a preset by name.
func FindPreset(name string) (Preset, error) {
	var names []string
	for _, p := range Presets() {
		if p.Name == name {
			return p, nil
		}
		names = append(names, p.Name)
	}
	return Preset{}, fmt.Errorf("unknown preset %q: must be one of %s", name, strings.Join(names, ", "))
}

// Apply puts the preset's values into a node where it has none of its own.
func (p *Preset) Apply(n *corev3.Node) {
	if n.GetId() == "" {
		n.Id = p.NodeID
	}
	if n.GetCluster() == "" {
		n.Cluster = p.Cluster
	}
	if n.GetMetadata().GetFields() == nil && len(p.Metadata) > 0 {
		n.Metadata = &structpb.Struct{Fields: map[string]*structpb.Value{}}
	}
	for k, v := range p.Metadata {
		// istiod finds a real pod without a cluster id, but drops its inbound clusters if the id is wrong.
		if k == "CLUSTER_ID" && p.NodeID != "" && n.GetId() != p.NodeID {
			continue
		}
		if k == "NAMESPACE" { // istiod prefers this key to the node id, so the two must agree
			v = cmp.Or(istioNamespace(n.GetId()), v)
		}
		if n.Metadata.Fields[k] == nil {
			n.Metadata.Fields[k] = structpb.NewStringValue(v)
		}
	}
	if len(n.GetClientFeatures()) == 0 {
		n.ClientFeatures = p.Features
	}
	if p.Agent != "" && n.GetUserAgentName() == "" {
		n.UserAgentName = p.Agent
		n.UserAgentVersionType = &corev3.Node_UserAgentVersion{UserAgentVersion: p.AgentV}
		// Control planes such as Consul and sovereign look for Envoy's version in this form only.
		v := &typev3.SemanticVersion{}
		if _, err := fmt.Sscanf(p.AgentV, "%d.%d.%d", &v.MajorNumber, &v.MinorNumber, &v.Patch); err == nil && p.Agent == "envoy" {
			n.UserAgentVersionType = &corev3.Node_UserAgentBuildVersion{UserAgentBuildVersion: &corev3.BuildVersion{Version: v}}
		}
	}
}

// istioNamespace returns the namespace in a node id of the form TYPE~IP~POD.NAMESPACE~NAMESPACE.svc.DOMAIN, or "".
func istioNamespace(id string) string {
	parts := strings.Split(id, "~")
	if len(parts) != 4 {
		return ""
	}
	if namespace, _, ok := strings.Cut(parts[3], ".svc."); ok {
		return namespace
	}
	if dot := strings.LastIndex(parts[2], "."); dot >= 0 {
		return parts[2][dot+1:]
	}
	return ""
}
