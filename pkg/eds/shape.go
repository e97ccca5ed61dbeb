package eds

import (
	"slices"
	"strings"
	"unicode"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// noShape: nothing that holds an assignment was recognised.
const noShape Shape = ""

// responseKeys are the fields that only responses have; clusterKeys, beside a name, those of a Cluster.
var (
	responseKeys = []string{"resources", "version_info", "system_version_info", "removed_resources"}
	clusterKeys  = []string{"load_assignment", "connect_timeout", "lb_policy", "eds_cluster_config", "cluster_type", "load_balancing_policy", "hosts", "dns_lookup_family"}
)

// recognise tells what a node is, from its keys.
func recognise(n document.Node) Shape {
	n = n.Target()
	if envoyjson.IsSequence(n) {
		return ShapeList
	}
	if !envoyjson.IsMapping(n) {
		return noShape
	}
	if url, _, ok := envoyjson.TypeURL(n); ok {
		if s := recogniseURL(url); s != noShape {
			return s
		}
	}
	switch {
	case envoyjson.Has(n, "static_resources"), envoyjson.Has(n, "dynamic_resources") && envoyjson.Has(n, "node", "admin", "cluster_manager"),
		envoyjson.Has(envoyjson.Child(n, "dynamic_resources"), "cds_config", "lds_config", "ads_config"):
		return ShapeBootstrap
	case envoyjson.Has(n, "configs") && envoyjson.IsSequence(envoyjson.Child(n, "configs")), isDumpPart(n):
		return ShapeConfigDump
	case isHostStatus(n):
		return ShapeHostStatus
	case envoyjson.Has(n, "api_version") && envoyjson.Has(n, "kind"), envoyjson.Has(n, "apiVersion") && envoyjson.Has(n, "kind"):
		return ShapeEmbedded
	case envoyjson.Has(n, "system_version_info", "removed_resources"):
		return ShapeDeltaResponse
	case envoyjson.Has(n, "resources") && looksLikeResources(envoyjson.Child(n, "resources")), onlyKeys(n, responseKeys...):
		return ShapeResponse
	case envoyjson.Has(n, "cluster_name") && !envoyjson.Has(n, "weight", "route"), onlyKeys(n, "cluster_name", "endpoints", "policy", "named_endpoints"):
		return ShapeAssignment
	case envoyjson.Has(n, "load_assignment"), envoyjson.Has(n, "name") && envoyjson.Has(n, clusterKeys...):
		return ShapeCluster
	case envoyjson.Has(n, "resource") && envoyjson.IsMapping(envoyjson.Child(n, "resource")) && envoyjson.Has(n, "name"):
		return ShapeResource
	case nearlyBootstrap(n):
		return ShapeBootstrap
	case nearlyAssignment(n):
		return ShapeAssignment
	}
	return noShape
}

// recogniseURL tells what a typed message is.
func recogniseURL(url string) Shape {
	if _, ok := envoyapi.VersionOfURL(url); ok {
		return ShapeAny
	}
	if _, ok := envoyapi.ClusterVersionOfURL(url); ok {
		return ShapeAny
	}
	if _, ok := envoyapi.WrapperVersionOfURL(url); ok {
		return ShapeResource
	}
	name := url[strings.LastIndexByte(url, '/')+1:]
	switch name[strings.LastIndexByte(name, '.')+1:] {
	case "Bootstrap":
		return ShapeBootstrap
	case "DiscoveryResponse":
		return ShapeResponse
	case "DeltaDiscoveryResponse":
		return ShapeDeltaResponse
	case "ClustersConfigDump", "EndpointsConfigDump", "ConfigDump", "BootstrapConfigDump", "ClientConfig", "ClientStatusResponse":
		return ShapeConfigDump
	}
	return noShape
}

// looksLikeResources tells whether a list may be that of a response: nothing, or messages with a type or a name.
func looksLikeResources(n document.Node) bool {
	for _, item := range envoyjson.Items(n) {
		if envoyjson.IsMapping(item) && !envoyjson.Has(item, "@type", "resource", "name", "cluster_name", "type_url") && item.Target().First().IsValid() {
			return false
		}
		if !envoyjson.IsMapping(item) && envoyjson.ValueOf(item).Kind != envoyjson.Null {
			return false
		}
	}
	return true
}

// onlyKeys tells whether a mapping has at least one key, all of them among the given ones.
func onlyKeys(n document.Node, keys ...string) bool {
	n = n.Target()
	some := false
	for k := n.First(); k.IsValid(); k = k.Next().Next() {
		text, ok := envoyjson.KeyText(k)
		if !ok {
			return false
		}
		known := false
		for _, key := range keys {
			known = known || envoyjson.SameField(text, key)
		}
		if !known {
			return false
		}
		some = true
	}
	return some
}

// nearlyBootstrap tells whether a mapping is a bootstrap whose static_resources or dynamic_resources are misspelt, or
// missing around the clusters.
func nearlyBootstrap(n document.Node) bool {
	if envoyjson.Has(n, "static_resources") {
		return false
	}
	isCluster := func(item document.Node) bool { return recognise(item) == ShapeCluster }
	if envoyjson.Has(n, "node", "admin", "dynamic_resources", "cluster_manager", "layered_runtime") && slices.ContainsFunc(envoyjson.Items(envoyjson.Child(n, "clusters")), isCluster) {
		return true
	}
	if hasStrayClusters(envoyjson.Child(n, "node")) || hasStrayClusters(envoyjson.Child(n, "admin")) {
		return true
	}
	return hasSectionLike(n, "static_resources", "clusters", "listeners") ||
		hasSectionLike(n, "dynamic_resources", "cds_config", "lds_config", "ads_config")
}

// hasStrayClusters reports whether a section has the clusters of a static_resources line that was deleted below it.
func hasStrayClusters(section document.Node) bool {
	return slices.ContainsFunc(envoyjson.Items(envoyjson.Child(section, "clusters")), func(item document.Node) bool {
		return envoyjson.Has(item, "load_assignment", "eds_cluster_config")
	})
}

// hasSectionLike reports whether a mapping has a key that resembles a name, with one of some fields below it.
func hasSectionLike(n document.Node, name string, fields ...string) bool {
	for key, value := range keyed(n) {
		if !envoyjson.Has(value, fields...) {
			continue
		}
		if _, near := diag.Nearest(letters(key), []string{letters(name)}); near {
			return true
		}
	}
	return false
}

// nearlyResponse tells whether a document is a response whose resources are misspelt.
func nearlyResponse(n document.Node) bool {
	if !envoyjson.IsMapping(n) {
		return false
	}
	for k := n.Target().First(); k.IsValid(); k = k.Next().Next() {
		if text, _ := envoyjson.KeyText(k); envoyjson.IsSequence(k.Next()) && hasKnownType(k.Next().Target().First()) {
			_, near := diag.Nearest(text, []string{"resources"})
			return near
		}
	}
	return false
}

// letters are those of a key, in lower case.
func letters(key string) string {
	return strings.Map(func(c rune) rune {
		if c = unicode.ToLower(c); c < 'a' || c > 'z' {
			return -1
		}
		return c
	}, key)
}

// nearlyAssignment tells whether a mapping is an assignment whose cluster_name is misspelt.
func nearlyAssignment(n document.Node) bool {
	for k := n.Target().First(); k.IsValid(); k = k.Next().Next() {
		text, ok := envoyjson.KeyText(k)
		if !ok {
			continue
		}
		switch letters(text) {
		case "clustername":
			return true
		case "endpoints", "endpointz":
			for _, e := range envoyjson.Items(k.Next()) {
				if envoyjson.Has(e, "lb_endpoints") {
					return true
				}
			}
		}
	}
	return false
}
