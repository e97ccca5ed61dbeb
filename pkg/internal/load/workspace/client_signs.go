package workspace

import (
	"cmp"
	"slices"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/obstacle"
	"github.com/edsctl/edsctl/pkg/internal/engine/served"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/validate"
)

// clientSigns is what the files of a directory show about their client.
type clientSigns struct {
	apiListener string // the first file with a listener for gRPC clients
	envoy       string // the first file with something that only Envoy can use
	hasProxy    bool   // that is a bootstrap or a listener, so no further file can change the client
}

func (s *clientSigns) chooseGRPC() bool { return s.apiListener != "" && s.envoy == "" }

// findClientSigns examines the unlinked files of one directory.
func findClientSigns(files []*File) *clientSigns {
	s := &clientSigns{}
	for _, f := range files {
		if len(f.Bootstraps()) > 0 || f.isBootstrapTemplate() {
			s.envoy = cmp.Or(s.envoy, f.Name)
			continue
		}
		for _, l := range f.Listeners() {
			if isEnvoyListener(l.Message) {
				s.envoy = cmp.Or(s.envoy, l.File)
			} else if l.Message.GetApiListener() != nil {
				s.apiListener = cmp.Or(s.apiListener, l.File)
			}
		}
	}

	s.hasProxy = s.envoy != ""
	if s.chooseGRPC() {
		s.envoy = findEnvoyCluster(files)
	}
	return s
}

func (f *File) isBootstrapTemplate() bool {
	return f.Unevaluated() && containsAny(f.Data, "static_resources", "dynamic_resources")
}

func isEnvoyListener(l *listenerv3.Listener) bool {
	isForMobile := l.GetApiListener().GetApiListener().MessageName().Name() == "EnvoyMobileHttpConnectionManager"
	mayBeForServer := strings.Contains(l.GetName(), "/") // Envoy's listeners, too, are often named after their addresses
	isOtherSocket := l.GetApiListener() == nil && !mayBeForServer
	return isForMobile || isOtherSocket || served.LacksAPIListener(l)
}

// findEnvoyCluster returns the first file with a cluster that gRPC rejects and that no route names, or "".
func findEnvoyCluster(files []*File) string {
	routed := routedClusters(files)
	for _, f := range files {
		for _, r := range clusterEntries(f) {
			if _, isRouted := routed[r.Cluster.Message.GetName()]; isRouted {
				continue
			}
			judged := validate.Judge(r, f.Profile.Validation)
			if obstacle.OwnVerdicts(&judged)[diag.GRPC].Kind == diag.Rejected {
				return r.File
			}
		}
	}
	return ""
}

// routedClusters counts every route of some files, because a misspelt name may have detached it from its listener.
func routedClusters(files []*File) map[string]deployment.Usage {
	var chains []*deployment.Chain
	var aggregates []*eds.Cluster
	unlinked := func(string) *eds.RouteConfig { return nil }
	for _, f := range files {
		chains = append(chains, deployment.Chains(f.Listeners(), f.RouteConfigs(), unlinked)...)
		for _, r := range clusterEntries(f) {
			if r.IsAggregate() {
				aggregates = append(aggregates, r.Cluster)
			}
		}
	}
	return deployment.Usages(chains, aggregates)
}

// clusterEntries returns the resources that stand for a file's own clusters.
func clusterEntries(f *File) (entries []*eds.Resource) {
	for _, r := range f.Resources {
		if r.Cluster != nil && !r.Cluster.FromFlag {
			entries = append(entries, cmp.Or(r.NamedBy, r))
		}
	}
	return slices.Compact(entries)
}
