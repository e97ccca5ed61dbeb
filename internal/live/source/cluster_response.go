package source

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// JudgeClusters returns the clusters of a CDS response as validate reads them from the named source, and Envoy's errors in them.
func JudgeClusters(ev *xds.Event, source string, o validate.Options) ([]*eds.Resource, []validate.Fault) {
	return judgeClusters(clustersIn(ev), source, eds.Options{EnvoyVersion: o.EnvoyVersion}, o)
}

func clustersIn(ev *xds.Event) (clusters []served.Resource) {
	for _, item := range ev.Resources {
		if item.Any != nil {
			clusters = append(clusters, decode(served.Clusters, item, ev))
		}
	}
	return clusters
}

func judgeClusters(clusters []served.Resource, source string, loading eds.Options, o validate.Options) ([]*eds.Resource, []validate.Fault) {
	set := &served.Set{Clusters: clusters}
	entries := set.File(eds.NewLoader(loading), source, nil, nil).Resources
	if len(entries) == 0 {
		return nil, nil
	}

	var responses validate.Responses
	responses.Add(entries, o)
	return entries, responses.Faults(entries[0])
}

// rejectedClusters returns the clusters that came with named assignments, if Envoy rejects their response as a whole.
func (s *Snapshot) rejectedClusters(source string) []*eds.Resource {
	if passScreen(s.allClusters) {
		return nil
	}

	entries, faults := judgeClusters(s.allClusters, source, s.Loading, validate.Options{EnvoyVersion: s.Loading.EnvoyVersion})
	if len(faults) == 0 || !faults[0].Early {
		return nil
	}
	return entries
}

// linkToClusters makes the verdicts on some assignments depend on all entries of a CDS response.
func linkToClusters(assignments, entries []*eds.Resource) {
	byName := map[string]*eds.Resource{}
	for _, entry := range entries {
		entry.Response.Sent = entries
		if !entry.Superseded {
			byName[entry.Cluster.Message.GetName()] = entry
		}
	}

	for _, r := range assignments {
		if r.Cluster == nil || r.Origin == eds.OriginBootstrap {
			continue
		}
		switch entry := byName[r.Cluster.Message.GetName()]; {
		case entry == nil:
		case r.Source.InLoadAssignment():
			r.Response = entry.Response
		default:
			r.NamedBy, r.Cluster = entry, entry.Cluster
		}
	}
}

// responseProblems returns what Envoy finds wrong with an entry of a CDS response before it decodes it.
func responseProblems(item xds.Resource, ev *xds.Event) []diag.Problem {
	switch url := item.Any.GetTypeUrl(); {
	case url != ev.TypeURL && item.FromJSON == nil:
		return []diag.Problem{{
			Rule: "any-type-mismatch", Message: fmt.Sprintf("type %q does not match the response's type_url", url), Envoy: stage.Any.Says(""),
		}}
	case ev.IsDelta() && (item.Passed || slices.Contains(ev.Removed, item.Name)):
		return []diag.Problem{{
			Rule: "resource-duplicate-name", Message: fmt.Sprintf("the name %q occurs more than once in the response", item.Name),
			Envoy: stage.Delta.With(diag.Reject),
		}}
	}
	return nil
}

// markOversized adds a problem to each requested cluster of a response that gRPC cannot receive.
func markOversized(sent []served.Resource, requested []string) {
	var wanted []*served.Resource
	surplus := 0
	for i := range sent {
		if slices.Contains(requested, sent[i].Name) {
			wanted = append(wanted, &sent[i])
		} else {
			surplus += proto.Size(sent[i].Any)
		}
	}

	for _, r := range wanted {
		if p, isTooLarge := served.TooLarge(served.Clusters, proto.Size(r.Any), surplus); isTooLarge {
			r.Problems = append(r.Problems, p)
		}
	}
}
