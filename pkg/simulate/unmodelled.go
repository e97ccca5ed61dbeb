package simulate

import (
	"slices"
	"strings"

	overridev3 "github.com/envoyproxy/go-control-plane/envoy/extensions/load_balancing_policies/override_host/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/policy"
)

// noteUnmodelled names the settings and filters of a cluster that can change Envoy's shares.
func (s *run) noteUnmodelled(config *policy.Config) {
	c := s.cluster()
	names := fieldclass.Unmodelled(c)
	if i := slices.Index(names, "override_host_sources"); i >= 0 {
		names = slices.Delete(names, i, i+1)
		s.result.note("override_host", "override_host lets a request name its endpoint in %s; the shares are for requests that do not", strings.Join(s.overrideSources(), " or "))
	}
	s.noteOtherProxy()
	s.noteLoadReports(config)
	s.noteFailingSettings()
	s.noteMissingHostnames(config.Picker().Hash)
	names = slices.Concat(names, fieldclass.UnmodelledFilters(c.GetFilters()), fieldclass.UnmodelledFilters(envoyapi.HTTPOptions(c).GetHttpFilters()))
	if len(names) > 0 {
		s.result.note("unmodelled", "these settings can change the shares and are not modelled: %s", strings.Join(names, ", "))
	}
}

// usage is zero if the listeners are not known.
func (s *run) usage() deployment.Usage {
	if listeners, known := s.o.Clusters.(interface{ Usage(string) deployment.Usage }); known {
		return listeners.Usage(s.cluster().GetName())
	}
	return deployment.Usage{}
}

func (s *run) noteOtherProxy() {
	if kind := s.usage().OtherProxy; kind != "" {
		s.result.note("unmodelled", "a %s proxy uses this cluster and is not modelled; it may hash keys differently and ignore drops", kind)
	}
}

func (s *run) overrideSources() (sources []string) {
	envoyapi.Walk(s.cluster().GetLoadBalancingPolicy(), nil, func(v envoyapi.Visit) bool {
		switch source, ok := v.Message.(*overridev3.OverrideHost_OverrideHostSource); {
		case ok && source.GetHeader() != "":
			sources = append(sources, "the header "+source.GetHeader())
		case ok:
			sources = append(sources, "the metadata "+source.GetMetadata().GetKey())
		}
		return true
	})
	return sources
}

// noteMissingHostnames gives the cause of the hash ties between endpoints that are hashed by an empty hostname.
func (s *run) noteMissingHostnames(hash *policy.HashConfig) {
	if hash == nil || !hash.UseHostname || s.kind == kindStrictDNS {
		return
	}
	unnamed := 0
	for _, group := range s.assignment().GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			if e.GetEndpoint().GetHostname() == "" && hashKey(e.GetMetadata()) == "" {
				unnamed++
			}
		}
	}
	if unnamed > 1 {
		s.result.note("hash-tie", "use_hostname_for_hashing gives the same hash key to the %d endpoints without a hostname", unnamed)
	}
}

func (s *run) noteLoadReports(config *policy.Config) {
	if name := config.Picker().Name; name == "ring_hash" || name == "maglev" {
		return // a hash policy overrides load_aware_locality
	}
	if policy := config.Find("client_side_weighted_round_robin", "weighted_round_robin", "load_aware_locality"); policy != nil {
		s.result.note("load-reports", "%s follows the load that endpoints report (ORCA); the shares assume that there are no load reports", policy.Name)
	}
}
