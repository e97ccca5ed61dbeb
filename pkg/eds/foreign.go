package eds

import (
	"bytes"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
)

var (
	// hasEnvoySyntax finds a key that only Envoy has, or the type of an assignment where a message declares it.
	hasEnvoySyntax = lazy.Matcher(`(?m)(^|[\s{,"'])(static_resources|staticResources|dynamic_resources|[acl]ds_config|[acl]dsConfig|load_assignment|loadAssignment|lb_endpoints|lbEndpoints)\\?["']?[ \t]*([:{<]|\r?$)`+
		`|(@type|type_url|typeUrl|\[)["':\s]*[\w.]*/envoy\.[\w.]+\.Cluster(LoadAssignment)?\b`,
		"ic_resources", "icResources", "ds_config", "dsConfig", "load_assignment", "loadAssignment", "lb_endpoints", "lbEndpoints", "/envoy.")
	// hasRoutingType finds the declared type of a listener or route configuration.
	hasRoutingType = lazy.Matcher(`(?m)^[^#\n]*@type["':\s]*[\w.]*/envoy\.[\w.]+\.(Listener|RouteConfiguration)\b`, "@type")
	// hasResourceKey finds a key of a cluster, a listener or a route configuration. Web servers have virtual_hosts too, but no routes.
	hasResourceKey = lazy.Matcher(`(?m)^([^#\n]*[\s{,"'])?(eds_cluster_config|edsClusterConfig|filter_chains|filterChains|api_listener|apiListener`+
		`|(virtual_hosts|virtualHosts)["']?[ \t]*:(?s:.*)[\s{,"']routes)["']?[ \t]*:`,
		"eds_cluster_config", "edsClusterConfig", "filter_chains", "filterChains", "api_listener", "apiListener", "virtual_hosts", "virtualHosts")
	// assignmentStart matches a text whose first key is the name of an assignment.
	assignmentStart = lazy.Regexp(`^\x{feff}?(#.*\n|[-\s{\["'])*(cluster_name|clusterName)["']?\s*:`)
)

// looksLikeEnvoy reports whether a text that cannot be parsed is meant as Envoy configuration. A mere mention of
// cluster_name is not enough: dashboards, Helm charts and other programs' settings use that word too.
func (r *reader) looksLikeEnvoy() bool {
	if (hasRoutingType(r.src) || hasResourceKey(r.src)) && !HasPlaceholder(string(r.src)) {
		return true
	}
	if !r.isMarked() {
		return false
	}
	if r.file.Format == Binary || hasEnvoySyntax(r.src) {
		return true
	}
	return assignmentStart().Match(r.src) && !HasPlaceholder(string(r.src))
}

// isForeignBinary reports whether a binary file belongs to another program.
func (r *reader) isForeignBinary() bool {
	switch {
	case r.opts.Shape != "" || r.kind != "":
		return false
	case isDescriptorSet(r.src):
		return true
	case r.named:
		return false
	}

	isForEnvoy := bytes.Contains(r.src, []byte("/envoy.")) || looksLikeBootstrap(r.src) || looksLikeAssignment(r.src)
	return !isForEnvoy
}

// isDescriptorSet recognizes the output of protoc that Envoy's gRPC-JSON transcoder needs beside its configuration.
func isDescriptorSet(src []byte) bool {
	if !bytes.Contains(src[:min(len(src), sniffLen)], []byte(".proto")) {
		return false
	}

	var set descriptorpb.FileDescriptorSet
	if err := proto.Unmarshal(src, &set); err != nil {
		return false
	}
	return len(set.GetFile()) > 0 && strings.HasSuffix(set.GetFile()[0].GetName(), ".proto")
}

// skipReason describes a file in which nothing was found.
func (r *reader) skipReason() string {
	f := r.file
	switch {
	case len(bytes.TrimSpace(r.src)) == 0:
		return "empty file"
	case f.Format == Binary && isDescriptorSet(r.src):
		return "protobuf descriptor set"
	case f.Format == Binary:
		return "binary file without clusters or assignments"
	case len(f.Docs) == 0 && HasPlaceholder(string(r.src[:min(len(r.src), sniffLen)])):
		return "template without Envoy configuration"
	case len(f.Docs) == 0:
		return "not recognized as Envoy configuration"
	case envoyjson.Has(f.Docs[0].Root, "panels"):
		return "Grafana dashboard"
	case envoyjson.Has(f.Docs[0].Root, "format_version"):
		return SkippedReport
	case envoyjson.Has(f.Docs[0].Root, "api_version") && envoyjson.Has(f.Docs[0].Root, "kind"):
		return "Kubernetes manifest without clusters or assignments"
	}
	return "no clusters or assignments"
}

// SkippedReport is the SkipReason of a file that edsctl wrote, such as a JSON report.
const SkippedReport = "written by edsctl"
