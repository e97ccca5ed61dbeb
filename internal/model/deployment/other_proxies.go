package deployment

import (
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/clusterref"
	"github.com/edsctl/edsctl/pkg/diag"
)

// otherProxies names the filters that forward another protocol than HTTP or plain TCP, by the names of their messages.
var otherProxies = map[string]string{
	"RedisProxy": "Redis", "ThriftProxy": "Thrift", "DubboProxy": "Dubbo", "GenericProxy": "generic", "UdpProxyConfig": "UDP",
}

// sideFields are those of such a proxy that lead to a cluster without giving it the clients' traffic.
var sideFields = []string{"request_mirror_policy", "request_mirror_policies", "access_log", "tracing"}

// otherProxy returns the kind of the chain's proxy and the clusters that it routes to, if it is one of otherProxies.
func (c *Chain) otherProxy() (kind string, clusters []string) {
	var configs []*anypb.Any
	for _, f := range c.Filters.GetFilters() {
		configs = append(configs, f.GetTypedConfig())
	}
	for _, f := range c.Listener.GetListenerFilters() {
		configs = append(configs, f.GetTypedConfig())
	}

	for _, config := range configs {
		if kind := otherProxies[string(config.MessageName().Name())]; kind != "" {
			return kind, upstreamsOf(config)
		}
	}
	return "", nil
}

// LeadsUpstream reports whether a filter, which may be nil, is one of otherProxies, and gives its clients' traffic to the cluster
// that is named at a path.
func LeadsUpstream(filter proto.Message, at diag.Path) bool {
	isSideField := func(s diag.Step) bool { return slices.Contains(sideFields, s.Name) }
	return otherProxies[string(proto.MessageName(filter).Name())] != "" && !slices.ContainsFunc(at, isSideField)
}

func upstreamsOf(proxy proto.Message) (clusters []string) {
	envoyapi.Walk(proxy, nil, func(v envoyapi.Visit) bool {
		if v.Field != nil && slices.Contains(sideFields, string(v.Field.Name())) {
			return false
		}

		if weighted, ok := v.Message.(interface{ GetName() string }); ok && proto.MessageName(v.Message).Name() == "ClusterWeight" {
			clusters = append(clusters, weighted.GetName())
		}
		for _, reference := range clusterref.At(v) {
			if reference.Use == clusterref.Other {
				clusters = append(clusters, reference.Cluster)
			}
		}
		return true
	})
	return clusters
}
