// Package custombuild decides what a proxy's build of Envoy has beyond the stock one, and recognizes what istiod generated.
package custombuild

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/controlplane"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// Build is what is known about the Envoy that receives a resource.
type Build struct {
	Running bool         // the resource comes from a running proxy, which therefore has all its types
	Node    *corev3.Node // nil if the input has no bootstrap
	Listed  []string     // the user's patterns; see envoyapi.Listed
}

// Has reports whether the build is known to have a type that the stock Envoy lacks.
func (b Build) Has(name string) bool {
	if b.Running || envoyapi.Listed(b.Listed, name) {
		return true
	}
	if vendor := envoyapi.Vendor(name); vendor != "" && b.madeBy(vendor) {
		return true
	}
	return slices.ContainsFunc(b.Node.GetExtensions(), func(e *corev3.Extension) bool { return envoyapi.Listed(e.GetTypeUrls(), name) })
}

// nodeIDs are the beginnings of the node ids that vendors use without their own name.
var nodeIDs = map[string][]string{"istio": {"sidecar~", "router~", "waypoint~"}, "cilium": {"host~127.0.0.1~no-id~"}}

// madeBy reports whether the node identifies a vendor's build.
func (b Build) madeBy(vendor string) bool {
	metadata := b.Node.GetMetadata().GetFields()
	names := slices.AppendSeq([]string{b.Node.GetId(), b.Node.GetCluster(), b.Node.GetUserAgentName(), metadata["role"].GetStringValue()}, maps.Keys(metadata))
	return strings.Contains(strings.ToLower(strings.Join(names, " ")), vendor) ||
		slices.ContainsFunc(nodeIDs[vendor], func(prefix string) bool { return strings.HasPrefix(b.Node.GetId(), prefix) })
}

// FromIstiod reports whether istiod generated a dynamic resource: it is for an Istio node, or names one of istiod's clusters.
func (b Build) FromIstiod(m proto.Message) bool {
	if b.madeBy("istio") {
		return true
	}
	encoded, _ := proto.Marshal(m) // searching the bytes also covers nested Anys
	return slices.ContainsFunc(controlplane.IstioClusterMarks, func(name string) bool { return bytes.Contains(encoded, []byte(name)) })
}

// Policy returns the type of a cluster's preferred load balancing policy if that is a third party's, and "" otherwise.
func Policy(m *clusterv3.Cluster, version int) string {
	policies := m.GetLoadBalancingPolicy().GetPolicies()
	if len(policies) == 0 {
		return ""
	}
	name := envoyapi.MessageName(policies[0].GetTypedExtensionConfig().GetTypedConfig().GetTypeUrl())
	if name == "" || !envoyapi.IsThirdParty(name, version) {
		return ""
	}
	return name
}
