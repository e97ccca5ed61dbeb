package rewrite

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/hostlist"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const (
	subsetNamespace    = hostfield.SubsetNamespace
	transportNamespace = hostfield.TransportNamespace
)

// label is a key of an endpoint's metadata.
type label hostfield.Label

func (l label) column() string { return hostfield.Label(l).Field().Name }

func (l label) affectsRequests() bool {
	return l.Namespace == subsetNamespace || l.Namespace == transportNamespace
}

func (l label) valueIn(e *endpointv3.LbEndpoint) *structpb.Value { return hostfield.Label(l).In(e) }

func (l label) set(e *endpointv3.LbEndpoint, value *structpb.Value) { hostfield.Label(l).Set(e, value) }

// textIn returns the value as a list would give it, which is "" if the endpoint has none.
func (l label) textIn(e *endpointv3.LbEndpoint) string {
	if value := l.valueIn(e); value != nil {
		return fmt.Sprint(value.AsInterface())
	}
	return ""
}

// labelsOf returns the labels of an endpoint in order.
func labelsOf(e *endpointv3.LbEndpoint) (labels []label) {
	for namespace, values := range e.GetMetadata().GetFilterMetadata() {
		for key := range values.GetFields() {
			labels = append(labels, label{namespace, key})
		}
	}
	slices.SortFunc(labels, func(a, b label) int { return cmp.Compare(a.column(), b.column()) })
	return labels
}

// subsetLabels returns a text that is equal for endpoints with the same labels for load balancing.
func subsetLabels(e *endpointv3.LbEndpoint) string {
	return fmt.Sprint(e.GetMetadata().GetFilterMetadata()[subsetNamespace].AsMap())
}

// matchedLabels returns the labels with which an assignment's cluster, and the routes to it, compare those of the hosts.
func matchedLabels(a *workspace.Assignment) (matched []*corev3.Metadata) {
	if a.Cluster == nil {
		return nil
	}

	add := func(namespace string, values *structpb.Struct) {
		matched = append(matched, &corev3.Metadata{FilterMetadata: map[string]*structpb.Struct{namespace: values}})
	}
	for _, match := range a.Cluster.Message.GetTransportSocketMatches() {
		add(transportNamespace, match.GetMatch())
	}

	subsets := routedSubsets(a)
	for p := new(policy.ForEnvoy(a.Cluster.Message, envoyapi.NewestEnvoy)); p != nil; p = p.Child {
		if p.Subset != nil {
			subsets = append(subsets, p.Subset.DefaultSubset)
		}
	}
	for _, subset := range subsets {
		values, _ := structpb.NewStruct(subset) // the map was made from a Struct
		add(subsetNamespace, values)
	}
	return matched
}

// routedSubsets returns the metadata_match of each route to an assignment's cluster. A weight of 0 counts too, because a
// canary gets its hosts before its traffic.
func routedSubsets(a *workspace.Assignment) []map[string]any {
	if !a.HasSubsets() {
		return nil
	}
	return route.SelectedIn(a.Deployment, a.Resource, &simulate.Options{}).Matches
}

// surroundingsOf returns what decides the types of labels for the hosts, or the groups, of an assignment.
func surroundingsOf(cla *endpointv3.ClusterLoadAssignment, owner hostfield.Owner, users []*workspace.Assignment) hostfield.Surroundings {
	matched := slices.Concat(grouping.Map(users, matchedLabels)...)

	var present []*corev3.Metadata
	for _, g := range cla.GetEndpoints() {
		if owner == hostfield.Group {
			present = append(present, g.GetMetadata())
		} else {
			present = append(present, grouping.Map(g.GetLbEndpoints(), (*endpointv3.LbEndpoint).GetMetadata)...)
		}
	}
	return hostfield.NewSurroundings(matched, present)
}

// surroundingsInFile is surroundingsOf for an assignment that is edited, with the known clusters that use it.
func surroundingsInFile(cla *endpointv3.ClusterLoadAssignment, owner hostfield.Owner, users []*workspace.Assignment) hostfield.Surroundings {
	around := surroundingsOf(cla, owner, users)
	around.InYAML = slices.ContainsFunc(users, func(a *workspace.Assignment) bool {
		return a.Node.IsValid() && a.Node.Document().Format == document.YAML
	})
	return around
}

// withLabelColumns reads the columns that are named like the hosts' envoy.lb keys as those labels.
func withLabelColumns(list *hostlist.List, cla *endpointv3.ClusterLoadAssignment) (_ *hostlist.List, err error) {
	keys := map[string]*structpb.Value{}
	machines := map[string][]*endpointv3.LbEndpoint{}
	for _, g := range cla.GetEndpoints() {
		for _, e := range g.GetLbEndpoints() {
			maps.Copy(keys, e.GetMetadata().GetFilterMetadata()[subsetNamespace].GetFields())
			machines[machineOf(e)] = append(machines[machineOf(e)], e)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		list, err = list.WithLabel(key, func(h *hostlist.Host, cell string) bool {
			agrees := func(e *endpointv3.LbEndpoint) bool { return label{subsetNamespace, key}.textIn(e) == cell }
			return slices.ContainsFunc(machines[machineOf(h.Endpoint)], agrees)
		})
		if err != nil {
			return nil, err
		}
	}
	return list, nil
}
