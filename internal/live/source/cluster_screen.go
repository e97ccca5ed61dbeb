package source

import (
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// JudgeClustersOf is JudgeClusters for the clusters of the named assignments. The others matter only if one makes Envoy reject
// the whole response, so they are judged only if one fails a much cheaper screen.
func JudgeClustersOf(names []string, ev *xds.Event, source string, o validate.Options) ([]*eds.Resource, []validate.Fault) {
	all := clustersIn(ev)
	loading := eds.Options{EnvoyVersion: o.EnvoyVersion}
	if o.UnknownFields == "strict" || !passScreen(all) {
		return judgeClusters(all, source, loading, o)
	}

	isNamed := grouping.Set(names, func(name string) string { return name })
	var chosen []served.Resource
	var indexes []int
	for i, c := range served.Messages[*clusterv3.Cluster](all) {
		if e, _ := subscription.OfCluster(c); isNamed[e.Name] || isNamed[c.GetName()] {
			chosen = append(chosen, all[i])
			indexes = append(indexes, i)
		}
	}

	entries, faults := judgeClusters(chosen, source, loading, o)
	for i := range faults {
		faults[i].Index = indexes[faults[i].Index]
	}
	return entries, faults
}

// passScreen reports whether Envoy decodes all clusters of a response without an error, and their names differ.
func passScreen(clusters []served.Resource) bool {
	seen := make(map[string]bool, len(clusters))
	for _, r := range clusters {
		c, isDecoded := r.Message.(*clusterv3.Cluster)
		switch {
		case !isDecoded, seen[c.GetName()], len(r.Problems) > 0, hasTextProblems(r.FromJSON):
			return false
		case c.Validate() != nil, hasRefusedValue(c.ProtoReflect()):
			return false
		}
		seen[c.GetName()] = true
	}
	return true
}

// hasTextProblems reports whether anything is wrong with the JSON that a cluster came as, if it did.
func hasTextProblems(r *eds.Resource) bool {
	if r == nil {
		return false
	}
	return r.Cluster == nil || len(r.Around)+len(r.Problems)+len(r.Cluster.Problems) > 0
}

// hasRefusedValue looks for what Envoy refuses while it decodes a message, although no constraint forbids it. Like Envoy at that
// stage, it does not unpack extensions.
func hasRefusedValue(m protoreflect.Message) bool {
	switch known := m.Interface().(type) {
	case *durationpb.Duration:
		return policy.DurationError(known) != ""
	case *corev3.ApiConfigSource:
		if known.GetApiType() == 0 {
			return true
		}
	}

	for field, value := range m.Range {
		switch {
		case field.Message() == nil, field.IsMap():
		case field.IsList():
			for i := range value.List().Len() {
				if hasRefusedValue(value.List().Get(i).Message()) {
					return true
				}
			}
		case hasRefusedValue(value.Message()):
			return true
		}
	}
	return false
}
