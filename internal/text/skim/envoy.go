package skim

import (
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

var envoyKeys = []string{
	"static_resources", "staticResources", "dynamic_resources", "dynamicResources", "load_assignment", "loadAssignment",
	"lb_endpoints", "lbEndpoints", "eds_cluster_config", "filter_chains", "filterChains", "virtual_hosts",
}

var hasEnvoyKey = lazy.Matcher(`\b(`+strings.Join(envoyKeys, "|")+`)\\?["']?:`, envoyKeys...)

// MentionsEnvoy reports whether a text has a key or a type of Envoy's configuration.
func MentionsEnvoy(text []byte) bool {
	return ContainsAny(text, "type.googleapis.com/envoy.") || hasEnvoyKey(text)
}
