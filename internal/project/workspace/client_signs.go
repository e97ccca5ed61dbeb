package workspace

import (
	"cmp"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// This file finds what some files show about their client: Envoy, gRPC or both.

// signedFile is an unlinked input.
type signedFile struct {
	*eds.File
	Options             *validate.Options // which AddGRPC changes
	IsBootstrapTemplate bool
}

// clientSigns is what the files of a directory show about their client.
type clientSigns struct {
	APIListener string // the first file with a listener for gRPC clients
	Envoy       string // the first file with something that only Envoy can use
	HasProxy    bool   // that is a bootstrap or a listener

	routed  map[string]bool // the names of the assignments that routes lead to; beside a proxy, only those of API listeners count
	routing map[string]bool // beside a proxy, the files with API listeners or their routes
}

// ChooseGRPC reports whether there is an API listener, and nothing that only Envoy can use.
func (s *clientSigns) ChooseGRPC() bool { return s.APIListener != "" && s.Envoy == "" }

// AreMixed reports whether there is an API listener beside something that only Envoy can use.
func (s *clientSigns) AreMixed() bool { return s.APIListener != "" && s.Envoy != "" }

// AddGRPC has gRPC judge a file of a mixed directory too, apart from the clusters and assignments that no route leads to.
func (s *clientSigns) AddGRPC(f signedFile) {
	isUnrouted := func(r *eds.Resource) bool {
		return (r.Kind() == eds.KindAssignment || r.Cluster != nil) && !s.routed[r.Name]
	}
	isOnlyForProxy := s.HasProxy && len(f.Listeners())+len(f.RouteConfigs()) > 0 && !s.routing[f.Name]
	if !isOnlyForProxy && !slices.ContainsFunc(f.Resources, isUnrouted) {
		f.Options.Clients = []diag.Client{diag.Envoy, diag.GRPC}
		return
	}
	f.Options.OtherClients = func(r *eds.Resource) []diag.Client {
		if s.routed[r.Name] {
			return []diag.Client{diag.GRPC}
		}
		return nil
	}
}

// findClientSigns examines the unlinked files of one directory. requests are those that have been planned for them, if any.
func findClientSigns(files []signedFile, requests []deployment.Request) *clientSigns {
	s := &clientSigns{}
	for _, f := range files {
		if len(f.Bootstraps()) > 0 || f.IsBootstrapTemplate {
			s.Envoy = cmp.Or(s.Envoy, f.Name)
			continue
		}
		for _, l := range f.Listeners() {
			if isEnvoyListener(l.Message) {
				s.Envoy = cmp.Or(s.Envoy, l.File)
			} else if l.Message.GetApiListener() != nil {
				s.APIListener = cmp.Or(s.APIListener, l.File)
			}
		}
	}

	s.HasProxy = s.Envoy != ""
	switch {
	case s.ChooseGRPC():
		routed := routedClusters(files, allChains(files))
		s.Envoy = findEnvoyCluster(files, routed)
		s.routed = assignmentNames(files, routed)
	case s.AreMixed():
		chains := apiChains(files, requests)
		s.routed = assignmentNames(files, routedClusters(files, chains))
		s.routing = map[string]bool{}
		for _, c := range chains {
			for _, part := range c.Parts {
				s.routing[part.File] = true
			}
		}
	}
	return s
}

// SuggestEnvoyToo reports whether a file in gRPC's directory has EDS assignments with localities, none of which has a route or
// the locality weights that gRPC needs.
func (s *clientSigns) SuggestEnvoyToo(f signedFile) (found bool) {
	hasWeight := func(group *endpointv3.LocalityLbEndpoints) bool { return group.GetLoadBalancingWeight() != nil }
	for _, r := range f.Resources {
		groups := r.Assignment.GetEndpoints()
		if len(groups) == 0 || r.Source.InLoadAssignment() {
			continue
		}
		if s.routed[r.Name] || slices.ContainsFunc(groups, hasWeight) {
			return false
		}
		found = true
	}
	return found
}

func isEnvoyListener(l *listenerv3.Listener) bool {
	isForMobile := l.GetApiListener().GetApiListener().MessageName().Name() == "EnvoyMobileHttpConnectionManager"
	mayBeForServer := strings.Contains(l.GetName(), "/") // Envoy's listeners, too, are often named after their addresses
	isOtherSocket := l.GetApiListener() == nil && !mayBeForServer
	return isForMobile || isOtherSocket || served.LacksAPIListener(l)
}

// findEnvoyCluster returns the first file with a cluster that gRPC rejects and that no route names, or "".
func findEnvoyCluster(files []signedFile, routed map[string]deployment.Usage) string {
	for _, f := range files {
		for _, r := range clusterEntries(f) {
			if _, isRouted := routed[r.Cluster.Message.GetName()]; isRouted {
				continue
			}
			judged := validate.Judge(r, *f.Options)
			if obstacle.OwnVerdicts(&judged)[diag.GRPC].Kind == diag.Rejected {
				return r.File
			}
		}
	}
	return ""
}

// allChains has every route of some files, because a misspelt name may have detached it from its listener.
func allChains(files []signedFile) (chains []*deployment.Chain) {
	for _, f := range files {
		chains = append(chains, deployment.Chains(f.Listeners(), f.RouteConfigs(), unlinked)...)
	}
	return chains
}

// apiChains returns the API listeners of some files, and all versions of the routes that they ask for, except those that are paired
// only with other listeners.
func apiChains(files []signedFile, requests []deployment.Request) []*deployment.Chain {
	var listeners []eds.Listener
	var routes []eds.RouteConfig
	for _, f := range files {
		listeners = append(listeners, f.Listeners()...)
		routes = append(routes, f.RouteConfigs()...)
	}
	listeners = grouping.Where(listeners, func(l eds.Listener) bool { return isGRPCListener(l.Message) })

	isPaired, isForGRPC := map[proto.Message]bool{}, map[proto.Message]bool{}
	for _, r := range requests {
		isPaired[r.Routes.Message] = true
		isForGRPC[r.Routes.Message] = isForGRPC[r.Routes.Message] || isGRPCListener(r.Listener.Message.(*listenerv3.Listener))
	}

	chains := deployment.Chains(listeners, nil, unlinked)
	isRequested := map[string]bool{}
	for _, c := range chains {
		if rds := c.HTTP.GetRds(); rds != nil {
			isRequested[rds.GetRouteConfigName()] = true
		}
	}
	routes = grouping.Where(routes, func(rc eds.RouteConfig) bool {
		return isForGRPC[rc.Message] || !isPaired[rc.Message] && isRequested[rc.Message.GetName()]
	})
	return append(chains, deployment.Chains(nil, routes, unlinked)...)
}

func isGRPCListener(l *listenerv3.Listener) bool {
	return l.GetApiListener() != nil && !isEnvoyListener(l)
}

// unlinked finds the routes of no listener.
func unlinked(string) *eds.RouteConfig { return nil }

// routedClusters returns the clusters that some chains lead to, also through the aggregate clusters of some files.
func routedClusters(files []signedFile, chains []*deployment.Chain) map[string]deployment.Usage {
	var aggregates []*eds.Cluster
	for _, f := range files {
		for _, r := range clusterEntries(f) {
			if r.IsAggregate() {
				aggregates = append(aggregates, r.Cluster)
			}
		}
	}
	return deployment.Usages(chains, aggregates)
}

// assignmentNames returns the names that some clusters ask for. One that the files lack is taken to ask for its own name.
func assignmentNames(files []signedFile, clusters map[string]deployment.Usage) map[string]bool {
	asksFor := map[string]string{}
	for _, f := range files {
		for _, r := range clusterEntries(f) {
			asksFor[r.Cluster.Message.GetName()] = envoyapi.EDSName(r.Cluster.Message)
		}
	}

	names := map[string]bool{}
	for cluster := range clusters {
		names[cmp.Or(asksFor[cluster], cluster)] = true
	}
	return names
}

// clusterEntries returns the resources that stand for a file's own clusters.
func clusterEntries(f signedFile) (entries []*eds.Resource) {
	for _, r := range f.Resources {
		if r.Cluster != nil && !r.Cluster.FromFlag {
			entries = append(entries, cmp.Or(r.NamedBy, r))
		}
	}
	return slices.Compact(entries)
}
