package skim

import "github.com/edsctl/edsctl/internal/base/lazy"

var hasBootstrapSection = lazy.Matcher(`(?m)^[^#\n]*\b(static|dynamic)(_r|R)esources["']?\s*[:{]`, "ic_resources", "icResources")

// HasBootstrap reports whether a text has a bootstrap's section of resources, other than in a comment.
func HasBootstrap(text []byte) bool {
	return hasBootstrapSection(text)
}

// MayRoute reports whether a text may say how requests reach the clusters of other files. A bootstrap without a config source uses
// only its own.
func MayRoute(text []byte) bool {
	if ContainsAny(text, "static_resources", "staticResources", "dynamic_resources", "dynamicResources") {
		return ContainsAny(text, "cds_config", "cdsConfig", "lds_config", "ldsConfig", "route_config_name", "routeConfigName")
	}
	return ContainsAny(text, "virtual_hosts", "virtualHosts", "filter_chain", "ilterChain", "api_listener", "apiListener", "clusters.aggregate")
}

// MayHaveResources reports whether a text has a part of any word that Envoy's resources or bootstraps cannot do without.
func MayHaveResources(text []byte) bool {
	return ContainsAny(text, "luster", "ds_config", "dsConfig", "irtual_hosts", "irtualHosts", "istener", "ilter_chain", "ilterChain", "lb_policy", "connect_timeout")
}

// StartsLikeDump reports whether a text opens with a section of a proxy's config dump.
func StartsLikeDump(text []byte) bool {
	return ContainsAny(text[:min(len(text), 256)], `"type.googleapis.com/envoy.admin.`)
}
