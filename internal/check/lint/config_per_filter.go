package lint

import (
	"fmt"
	"maps"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

const rulePerFilterUnused = "per-filter-config-unused"

// perFilterConfigs reports the keys of typed_per_filter_config that name no filter of the managers that use the routes.
func (k configCheck) perFilterConfigs(rc *routev3.RouteConfiguration, at diag.Path, managers ...*hcmv3.HttpConnectionManager) {
	if len(managers) == 0 || coverage.LacksValueIn(k.c.Resource, "http_filters") { // a filter may be missing from a manager
		return
	}

	var filters []*hcmv3.HttpFilter
	for _, m := range managers {
		filters = append(filters, m.GetHttpFilters()...)
	}
	check := func(configs map[string]*anypb.Any, at diag.Path) {
		for _, key := range slices.Sorted(maps.Keys(configs)) {
			if isOptional(configs[key]) || eds.HasPlaceholder(key) {
				continue
			}
			if !namesFilter(key, filters) && !k.namesUpstreamFilter(key, rc) {
				k.warn(unusedKey(key, configs[key], filters, at.Field("typed_per_filter_config").Key(key)))
			}
		}
	}

	check(rc.GetTypedPerFilterConfig(), at)
	for i, host := range rc.GetVirtualHosts() {
		at := at.Field("virtual_hosts").Index(i)
		check(host.GetTypedPerFilterConfig(), at)
		for j, r := range host.GetRoutes() {
			at := at.Field("routes").Index(j)
			check(r.GetTypedPerFilterConfig(), at)
			for n, weighted := range r.GetRoute().GetWeightedClusters().GetClusters() {
				check(weighted.GetTypedPerFilterConfig(), at.Field("route.weighted_clusters.clusters").Index(n))
			}
		}
	}
}

// namesFilter also looks inside the filters, because the router and a composite filter contain further ones.
func namesFilter(key string, filters []*hcmv3.HttpFilter) bool {
	if slices.ContainsFunc(filters, func(f *hcmv3.HttpFilter) bool { return f.GetName() == key || eds.HasPlaceholder(f.GetName()) }) {
		return true
	}

	found := false
	for _, f := range filters {
		envoyapi.Walk(f, nil, func(v envoyapi.Visit) bool {
			extension, ok := v.Message.(interface {
				proto.Message
				GetName() string
			})
			if ok && extension.GetName() == key {
				found = true
			}
			return !found
		})
	}
	return found
}

// namesUpstreamFilter reports whether a key names a filter of a cluster to which the routes lead.
func (k configCheck) namesUpstreamFilter(key string, rc *routev3.RouteConfiguration) bool {
	has := func(name string) bool {
		if k.c.Deployment == nil {
			return false
		}
		r := k.c.Deployment.Assignment(name)
		return r != nil && r.Cluster != nil && namesFilter(key, envoyapi.HTTPOptions(r.Cluster.Message).GetHttpFilters())
	}
	for _, host := range rc.GetVirtualHosts() {
		for _, r := range host.GetRoutes() {
			weighted := r.GetRoute().GetWeightedClusters().GetClusters()
			if has(r.GetRoute().GetCluster()) || slices.ContainsFunc(weighted, func(w *routev3.WeightedCluster_ClusterWeight) bool { return has(w.GetName()) }) {
				return true
			}
		}
	}
	return false
}

func isOptional(config *anypb.Any) bool {
	var wrapper routev3.FilterConfig
	return config.UnmarshalTo(&wrapper) == nil && wrapper.GetIsOptional()
}

func unusedKey(key string, config *anypb.Any, filters []*hcmv3.HttpFilter, at diag.Path) diag.Problem {
	p := problemf(rulePerFilterUnused, at, "no HTTP filter is named %q, so this configuration has no effect", key)
	var names []string
	for _, f := range filters {
		if fieldclass.FilterKind(f.GetName(), f.GetTypedConfig()) == fieldclass.FilterKind(key, config) {
			p.Hint = fmt.Sprintf("did you mean `%s`?", f.GetName())
			return p
		}
		if !slices.Contains(names, f.GetName()) {
			names = append(names, f.GetName())
		}
	}
	if len(names) > 0 {
		p.Hint = "the filters are " + phrase.QuotedList(names, phrase.Many)
	}
	return p
}
