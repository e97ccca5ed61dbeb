package eds

import (
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// checkCDSEntry returns the problems of the i-th entry of a response, which was not read as a cluster. Unless the file is known to
// be for CDS, it may be a control plane's list of several types, so only a cluster with a mistyped "@type" counts.
func (r *reader) checkCDSEntry(n document.Node, shape Shape, i int) []diag.Problem {
	n = unwrapped(n)
	isCDS := r.kind == cdsFile || shape == ShapeCDS
	mayBeCDS := shape == ShapeResponse && r.opts.Shape == "" && !r.isEDSSource()
	switch {
	case isCDS, mayBeCDS && r.isMistypedCluster(n):
		return r.entryTypeProblems(n, i, &clusterv3.Cluster{})
	}
	return nil
}

// isMistypedCluster reports whether a resource is meant as a cluster, but has a type that Envoy cannot resolve.
func (r *reader) isMistypedCluster(n document.Node) bool {
	url := envoyjson.TextOf(n, "@type")
	name := envoyapi.MessageName(url)
	if hasTypePrefix(url) && envoyapi.UnknownTypeReason(name, r.opts.EnvoyVersion) == "" {
		return false
	}

	const maxTypos = 3
	return evidentShape(n) == ShapeCluster || diag.Distance(name, envoyapi.ClusterMessage) <= maxTypos
}

// rejectWhole gives problems to all the resources of a response, or to an entry of their own if there are none.
func (r *reader) rejectWhole(response document.Node, resources []*Resource, problems []diag.Problem) {
	for i := range problems {
		problems[i].Path = diag.Path{}.Field("resources") // any other path would be read as one in the resource
	}

	for _, res := range resources {
		res.Around = slices.Concat(res.Around, problems)
	}
	if len(resources) > 0 {
		return
	}

	res := r.newResource(ShapeCDS)
	res.Absent, res.Node, res.Problems = true, response, problems
	r.add(res)
}

// unwrapped returns the content of a Resource message, and any other entry of a response as it is.
func unwrapped(n document.Node) document.Node {
	if envoyapi.MessageName(envoyjson.TextOf(n, "@type")) == envoyapi.WrapperMessage {
		return envoyjson.Child(n, "resource")
	}
	return n
}

// hasTypePrefix reports whether a type URL has the host and the slash that protobuf requires.
func hasTypePrefix(url string) bool { return strings.LastIndexByte(url, '/') > 0 }
