package rewrite

import (
	"errors"
	"maps"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// viewpoint is a class of requests whose traffic is judged.
type viewpoint struct {
	user    *workspace.Assignment
	client  diag.Client
	options *simulate.Options
	subset  string // its labels, or "" for the requests that the options describe
	assumed bool   // no route is known to select the subset
	mode    Mode   // DefaultMode or WeightedMode if the locality mode is unknown

	routes         []string // that select the subset
	hasOwnHosts    bool     // the subset does not fall back to others
	knowsAllRoutes bool     // no request selects a subset that lacks a viewpoint
}

func (v viewpoint) simulate(cla *endpointv3.ClusterLoadAssignment) (*simulate.Result, error) {
	return simulate.FromResource(withAssignment(v.user.Resource, cla), v.client, v.options)
}

func (v viewpoint) simulateBoth(before, after *endpointv3.ClusterLoadAssignment) (was, now *simulate.Result, err error) {
	var oldErr error
	wait := parallel.Go(func() { was, oldErr = v.simulate(before) })
	now, err = v.simulate(after)
	wait()
	return was, now, errors.Join(oldErr, err)
}

// qualify adds to a sentence which requests it is about.
func (v viewpoint) qualify(text string) string {
	if v.subset != "" {
		text += " in subset " + v.subset
	}
	if v.client != diag.Envoy {
		text += " for gRPC clients"
	}
	return text
}

func (f *File) viewpoints(settings Settings, users []*workspace.Assignment) (all []viewpoint) {
	for _, a := range users {
		for _, client := range a.Validation.Clients {
			// The edit is validated later, and a mistake in another file must not switch off the guards.
			v := viewpoint{user: a, client: client, options: hostload.WithoutValidation(settings(a))}
			switch {
			case simulate.LocalityModeUnknown(a.Resource, client, v.options):
				v.mode = DefaultMode
				all = append(all, v, viewpoint{user: a, client: client, options: v.options.WithLocalityWeights(), mode: WeightedMode})
			case client == diag.Envoy && a.HasSubsets() && len(v.options.MetadataMatch) == 0:
				all = append(all, v.subsetsInUse(append(f.ws.ClusterDeployments(), a.Deployment))...)
			default:
				all = append(all, v)
			}
		}
	}
	return all
}

// subsetsInUse returns a viewpoint for each subset that a route selects, or for all of them if the routes do not tell.
func (v viewpoint) subsetsInUse(proxies []*deployment.Deployment) (all []viewpoint) {
	subsets, routes, isComplete := v.subsetsOfRoutes(proxies)
	labelled := hostload.LabelledSubsets(v.user.Cluster.Message, hostload.HostsOf(v.user.Resource), v.options.EnvoyVersion)
	if !isComplete {
		maps.Copy(subsets, labelled)
	}

	for _, name := range slices.Sorted(maps.Keys(subsets)) {
		options := *v.options
		options.MetadataMatch = subsets[name]
		all = append(all, viewpoint{
			user:           v.user,
			client:         v.client,
			options:        &options,
			subset:         name,
			assumed:        name != "" && routes[name] == nil,
			routes:         slices.Compact(slices.Sorted(slices.Values(routes[name]))),
			hasOwnHosts:    labelled[name] != nil,
			knowsAllRoutes: isComplete,
		})
	}
	return all
}

// subsetsOfRoutes returns the subsets that routes select, and the routes of each. isComplete is set if no request selects another.
func (v viewpoint) subsetsOfRoutes(proxies []*deployment.Deployment) (subsets hostload.Subsets, routes map[string][]string, isComplete bool) {
	cluster := v.user.Cluster.Message.GetName()
	subsets, routes = hostload.Subsets{}, map[string][]string{}
	isComplete = true
	for _, d := range proxies {
		if d == nil || d.Assignment(cluster) == nil {
			continue
		}

		selections := route.SelectedIn(d, v.user.Resource, v.options)
		if len(d.Chains())+len(selections.Routes) == 0 { // it has only the cluster
			continue
		}

		isComplete = isComplete && selections.IsComplete
		for _, selection := range selections.Routes {
			for _, subset := range selection.Subsets {
				name := route.SubsetName(subset.Match)
				subsets[name] = subset.Match
				routes[name] = append(routes[name], selection.Name)
			}
		}
	}
	return subsets, routes, isComplete && len(routes) > 0
}
