package envoyapi

import (
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	httpv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/upstreams/http/v3"
)

// HTTPOptions returns the HTTP settings of a cluster, or nil if it has none that can be read.
func HTTPOptions(c *clusterv3.Cluster) *httpv3.HttpProtocolOptions {
	options, _ := Settings(c.GetTypedExtensionProtocolOptions()[HTTPOptionsName]).(*httpv3.HttpProtocolOptions)
	return options
}
