package eds

import (
	"path/filepath"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// evidentShape is the shape of a node of which nobody said that it is Envoy's: a file in a directory, a part of another
// document. One key is not enough there: Helm has `resources`, Cassandra and Envoy's own gRPC services `cluster_name`, an
// Ansible play `name` and `hosts`.
func evidentShape(n document.Node) Shape {
	shape := recognise(n)
	evident := true
	switch {
	case hasKnownType(n), shape == noShape, shape == ShapeList, shape == ShapeEmbedded:
	case shape == ShapeBootstrap:
		evident = evidentBootstrap(n)
	case !hasValues(n):
		evident = false
	case shape == ShapeConfigDump:
		evident = !envoyjson.Has(n, "configs") || slices.ContainsFunc(envoyjson.Items(envoyjson.Child(n, "configs")), func(part document.Node) bool {
			return hasEnvoyType(part) || isDumpPart(part) || envoyjson.Has(part, "bootstrap", "static_clusters")
		})
	case shape == ShapeResponse:
		evident = envoyjson.Has(n, "type_url", "nonce") || envoyjson.Has(n, "version_info") && envoyjson.Has(n, "resources") ||
			slices.ContainsFunc(envoyjson.Items(envoyjson.Child(n, "resources")), evidentResource)
	case shape == ShapeResource:
		evident = evidentResource(envoyjson.Child(n, "resource"))
	case shape == ShapeAssignment:
		evident = evidentAssignment(n)
	case shape == ShapeCluster:
		evident = evidentCluster(n)
	}
	if !evident {
		return noShape
	}
	return shape
}

// IsForeign reports whether a file is another program's, such as a manifest or Helm's values, whatever configuration it holds.
func (f *File) IsForeign() bool {
	return slices.ContainsFunc(f.Docs, func(doc *document.Document) bool {
		shape := evidentShape(doc.Root)
		return doc.Root.IsValid() && (shape == noShape || shape == ShapeEmbedded)
	})
}

// rootShape is the shape of a whole document, or of an item of a document that is a list. What the user names is taken
// for Envoy's, however little of it is right; so is an assignment that is only its name, and an empty response.
func (r *reader) rootShape(n document.Node) Shape {
	resources := envoyjson.Child(n, "resources")
	isEmpty := envoyjson.IsMapping(n) && (onlyKeys(n, "cluster_name") || onlyKeys(n, "resources") && envoyjson.IsSequence(resources) && !resources.Target().First().IsValid())
	shape := evidentShape(n)
	if envoyjson.Has(n, "static_resources") {
		return recognise(n) // at the top of a file, the key is evidence enough
	}
	if isEmpty && !strings.HasPrefix(filepath.Base(r.name), "kustomization.") || shape == noShape && r.named && r.depth == 0 && !isChartValues(n) {
		return recognise(n)
	}
	return shape
}

// isChartValues reports whether a mapping that shares a key with an Envoy message is really a file like Helm's values:
// its resources are those of a container, or it carries a bootstrap somewhere inside.
func isChartValues(n document.Node) bool {
	resources := envoyjson.Child(n, "resources")
	return envoyjson.Has(n, "resources") && !envoyjson.IsSequence(resources) && !onlyKeys(n, responseKeys...) || containsBootstrap(n, 0)
}

var hasBootstrapKey = lazy.Matcher(`(static|dynamic)(_r|R)esources`, "ic_resources", "icResources")

func containsBootstrap(n document.Node, depth int) bool {
	if n.Kind() == document.Scalar {
		return hasBootstrapKey(n.TextBytes())
	}
	if n.Kind() != document.Mapping && n.Kind() != document.Sequence || depth > 16 {
		return false
	}
	for c := n.First(); c.IsValid(); c = c.Next() {
		if containsBootstrap(c, depth+1) {
			return true
		}
	}
	return false
}

// hasKnownType tells whether a message says by its @type which shape it is.
func hasKnownType(n document.Node) bool {
	url, _, ok := envoyjson.TypeURL(n)
	return ok && recogniseURL(url) != noShape
}

func evidentResource(n document.Node) bool {
	if hasEnvoyType(n) || envoyjson.Has(n, "cluster_name") {
		return true
	}
	shape := evidentShape(n)
	return envoyjson.IsMapping(n) && shape != noShape && shape != ShapeEmbedded // Azure's resources have an apiVersion and a kind
}

// hasEnvoyType reports whether a message names a type of the xDS API, even a misspelt one. JSON-LD has "@type" too.
func hasEnvoyType(n document.Node) bool {
	url := strings.ToLower(envoyjson.TextOf(n, "@type") + envoyjson.TextOf(n, "type_url"))
	return strings.Contains(url, "envoy") || strings.Contains(url, "type.googleapis.com/") && !strings.Contains(url, "/google.")
}

// hasValues reports whether a mapping holds data, that is text or a list, in itself or in one of the messages of Envoy that
// it may wrap. Schemas and API descriptions have Envoy's keys too, but describe each with a mapping of their own keywords.
func hasValues(n document.Node) bool {
	for key, value := range keyed(n) {
		kind := envoyjson.ValueOf(value).Kind
		isPlaceholder := value.Target().First().Kind() == document.Mapping // {{ name }} parses as a mapping in a mapping
		isMessage := slices.Contains([]string{"loadassignment", "endpointconfig", "resource", "resources", "endpoints", "policy"}, letters(key)) &&
			envoyjson.Has(value, "@type", "cluster_name", "endpoints", "lb_endpoints", "drop_overloads", "overprovisioning_factor")
		if kind != envoyjson.Object && kind != envoyjson.Bool || isPlaceholder || isMessage {
			return true
		}
	}
	return false
}

// evidentBootstrap requires that a section of the bootstrap be empty or have one of its own fields, even a misspelt one.
func evidentBootstrap(n document.Node) bool {
	fields := []string{"clusters", "listeners", "secrets", "cdsconfig", "ldsconfig", "adsconfig"}
	sections := 0
	for _, name := range []string{"static_resources", "dynamic_resources"} {
		section := envoyjson.Child(n, name)
		if !section.IsValid() {
			continue
		}
		sections++
		if !envoyjson.IsMapping(section) || !section.Target().First().IsValid() {
			return envoyjson.ValueOf(section).Kind != envoyjson.Bool
		}
		for key := range keyed(section) {
			if _, near := diag.Nearest(letters(key), fields); near || slices.Contains(fields, letters(key)) {
				return true
			}
		}
	}
	return sections == 0 // see nearlyBootstrap
}

// evidentAssignment looks for localities under any key, so that a misspelt `endpoints` is still reported.
func evidentAssignment(n document.Node) bool {
	if hosts := envoyjson.Items(envoyjson.Child(n, "endpoints")); len(hosts) > 0 && !slices.ContainsFunc(hosts, envoyjson.IsMapping) {
		return false // a list of addresses, as etcd and others have
	}
	if envoyjson.Has(n, "lb_endpoints", "named_endpoints") || envoyjson.Has(n, "cluster_name") && (envoyjson.Has(n, "endpoints") && onlyKeys(n, "@type", "cluster_name", "endpoints", "policy") || envoyjson.IsSequence(envoyjson.Child(n, "endpoint")) || envoyjson.IsMapping(envoyjson.Child(n, "policy"))) {
		return true
	}
	isPart := func(part document.Node) bool {
		return envoyjson.Has(part, "lb_endpoints", "lb_endpoint", "locality", "load_balancing_weight", "leds_cluster_locality_config",
			"drop_overloads", "overprovisioning_factor", "endpoint_stale_after", "weighted_priority_health", "disable_overprovisioning")
	}
	return anyValue(n, isPart)
}

// anyValue tells whether a value of a mapping, or an item of one, is of a kind.
func anyValue(n document.Node, is func(document.Node) bool) bool {
	for k := n.Target().First(); k.IsValid(); k = k.Next().Next() {
		if slices.ContainsFunc(envoyjson.Items(k.Next()), is) {
			return true
		}
	}
	return false
}

// evidentCluster looks for an assignment under any key, likewise.
func evidentCluster(n document.Node) bool {
	_, hasType := clusterv3.Cluster_DiscoveryType_value[strings.ToUpper(envoyjson.TextOf(n, "type"))]
	return hasType || envoyjson.Has(n, "load_assignment", "lb_policy", "eds_cluster_config", "dns_lookup_family") ||
		envoyjson.Has(envoyjson.Child(n, "cluster_type"), "name", "typed_config") || envoyjson.Has(envoyjson.Child(n, "load_balancing_policy"), "policies") ||
		slices.ContainsFunc(envoyjson.Items(envoyjson.Child(n, "hosts")), func(host document.Node) bool { return envoyjson.Has(host, "socket_address", "pipe", "url") }) ||
		anyValue(n, func(v document.Node) bool { return envoyjson.IsMapping(v) && evidentAssignment(v) })
}

// isFragment tells whether a mapping is a patch of Istio's EnvoyFilter that is merged into a cluster which is not at hand:
// what its value lacks, such as a name and a type, says nothing of the result.
func isFragment(n document.Node) bool {
	return envoyjson.TextOf(n, "operation") == "MERGE" && envoyjson.Has(n, "value") && !envoyjson.Has(envoyjson.Child(n, "value"), "name")
}
