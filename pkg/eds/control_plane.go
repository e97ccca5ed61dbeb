package eds

import (
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

// infersDelivery reports whether only the content can tell how the input reaches Envoy: no flag says so, and no config
// source names the file.
func (r *reader) infersDelivery() bool {
	return r.opts.Source == "" && r.opts.Shape == "" && r.kind == ""
}

// noteNonce records whether the response being read was saved from a gRPC stream. Only streams use a nonce.
func (r *reader) noteNonce(nonce string) { r.streamed = nonce != "" && r.infersDelivery() }

// source refines Loader.source for a saved stream response.
func (r *reader) source(s Shape) Source {
	if r.streamed && s == ShapeResponse {
		return FromSotW
	}
	return r.Loader.source(s)
}

// isResourceSet reports whether n is a bare list of {name, resource} pairs, as Kuma writes them. That is a valid
// DeltaDiscoveryResponse, except that it may mix resource types.
func isResourceSet(n document.Node) bool {
	resources := envoyjson.Items(envoyjson.Child(n, "resources"))
	return len(resources) > 0 && !envoyjson.Has(n, "version_info") && !slices.ContainsFunc(resources, func(item document.Node) bool {
		return envoyjson.Has(item, "@type") || !envoyjson.Has(envoyjson.Child(item, "resource"), "@type")
	})
}

// wrapsOtherType reports whether a {name, resource} pair holds something other than an assignment.
func wrapsOtherType(item document.Node) bool {
	url, _, ok := envoyjson.TypeURL(envoyjson.Child(item, "resource"))
	return ok && !VersionKnown(url)
}

// deliverByCDS corrects the source of clusters in a wrapper, whose shape alone suggests EDS.
func (r *reader) deliverByCDS(clusters []*Resource) {
	for _, res := range clusters {
		res.Source, res.Origin = r.source(ShapeCDS), r.origin(ShapeCDS)
		if res.Alternative != nil {
			res.Alternative.Source, res.Alternative.Origin = res.Source, res.Origin
		}
	}
}

func isCiliumConfig(n document.Node) bool {
	kind := envoyjson.TextOf(n, "kind")
	return kind == "CiliumEnvoyConfig" || kind == "CiliumClusterwideEnvoyConfig"
}

// ciliumConfig reads spec.resources, which the Cilium agent sorts by type and serves over xDS. The agent also points EDS
// clusters without a config source at itself; ADS stands in for that source here.
func (r *reader) ciliumConfig(n document.Node) {
	before := len(r.file.Resources)
	for _, item := range envoyjson.Items(envoyjson.Child(envoyjson.Child(n, "spec"), "resources")) {
		r.alone(item)
	}
	for _, res := range r.file.Resources[before:] {
		if res.Cluster == nil || res.Cluster.Message.GetType() != clusterv3.Cluster_EDS {
			continue
		}
		if c := res.Cluster.Message; c.GetEdsClusterConfig().GetEdsConfig() == nil {
			c.EdsClusterConfig = &clusterv3.Cluster_EdsClusterConfig{
				ServiceName: c.GetEdsClusterConfig().GetServiceName(),
				EdsConfig:   &corev3.ConfigSource{ConfigSourceSpecifier: &corev3.ConfigSource_Ads{Ads: &corev3.AggregatedConfigSource{}}},
			}
		}
	}
}
