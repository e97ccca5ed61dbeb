package simulate

import (
	"fmt"
	"slices"
	"strconv"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// noteInput says which cluster was used, and what the input lacks or the client ignores. r is the resource as it was loaded.
func (s *run) noteInput(r *eds.Resource) {
	if r.Cluster == nil {
		s.noteMissingCluster(r)
	} else {
		s.noteCluster(r)
	}
	s.noteIgnoredText(r)
	if s.client == diag.Envoy && slices.ContainsFunc(r.Assignment.GetEndpoints(), func(g *endpointv3.LocalityLbEndpoints) bool {
		return g.GetLedsClusterLocalityConfig() != nil
	}) {
		s.result.note("leds", "endpoints that come from LEDS are not in the input and are left out; simulate admin://HOST:PORT to include them")
	}
}

func (s *run) noteCluster(r *eds.Resource) {
	name, b := r.Cluster.Message.GetName(), r.Surroundings()
	hasOtherName := r.NamedBy != nil && name != r.Name
	isObvious := r.Cluster.File == r.File && !hasOtherName
	if file := r.Cluster.File; file != "" && !isObvious {
		s.result.noteSource("cluster-source", "cluster "+strconv.Quote(name), file)
	}

	if b == nil || b.File == r.Cluster.File || r.Origin != eds.OriginCDS {
		return
	}
	if r.Bootstrap == nil {
		s.result.noteSource("node-source", "the node and runtime", b.File)
	}
	if len(b.Named(name)) > 0 {
		s.result.note("static-cluster-wins", "Envoy ignores this CDS cluster, because %s has a static cluster named %q", b.File, name)
	}
}

func (s *run) noteMissingCluster(r *eds.Resource) {
	for _, p := range r.Problems {
		if p.Rule == "cluster-ambiguous" {
			s.result.ask(diag.NeedsCluster, p.Rule, "%s", p.Message)
		}
	}

	groups := r.Assignment.GetEndpoints()
	isOneGroupOfSeveral := len(groups) == 1 && len(groups[0].GetLbEndpoints()) > 1
	switch {
	case !r.Shows().Has(eds.ShowsPolicy): // noteShape covers it
	case LocalityModeUnknown(r, s.client, s.o):
		s.result.ask(diag.NeedsLocalityMode, "no-cluster",
			"no cluster was given, and the default settings ignore locality weights")
	case len(groups) > 1 || isOneGroupOfSeveral:
		s.result.AddNotes(diag.Note{
			Code: "no-cluster", Text: "no cluster was given, so default settings are assumed", Needs: diag.NeedsCluster, Routine: true,
		})
	}
}

// noteIgnoredText mentions text that has no effect although the client accepts the resource, such as a misspelt field.
func (s *run) noteIgnoredText(r *eds.Resource) {
	problems := slices.Concat(r.Problems, r.Around)
	if r.Cluster != nil {
		problems = append(problems, r.Cluster.Problems...)
	}
	rules := []string{
		"unknown-field", "enum-name-unknown", "merge-key", "duplicate-key", "field-both-spellings", "multi-document",
		"load-balancer-endpoints-ignored",
	}
	problems = slices.DeleteFunc(problems, func(p diag.Problem) bool { return !slices.Contains(rules, p.Rule) })
	if len(problems) == 0 {
		return
	}
	more := ""
	if len(problems) > 1 {
		more = fmt.Sprintf(" (and %d more)", len(problems)-1)
	}
	s.result.note("ignored-text", "part of the input is ignored: %s%s; run 'edsctl validate' for details", problems[0].Message, more)
}

// noteEnvoyContext names what Envoy takes from the request or the bootstrap, where the input does not supply it.
func (s *run) noteEnvoyContext(in *envoy.Input, config *policy.Config) {
	if (in.Policy.Subset != nil || in.Policy.Inside != nil) && s.o.MetadataMatch == nil {
		s.result.ask(diag.NeedsMetadata, "no-metadata-match", "the cluster has subsets, and these shares are for requests without a metadata match")
	}

	b := s.resource.Surroundings()
	isExternal := func(l *bootstrapv3.RuntimeLayer) bool { return l.GetDiskLayer() != nil || l.GetRtdsLayer() != nil }
	if b != nil && len(s.o.Runtime) == 0 && slices.ContainsFunc(b.Message.GetLayeredRuntime().GetLayers(), isExternal) {
		s.result.ask(diag.NeedsRuntime, "runtime-unknown", "runtime values from disk or RTDS are not in the input")
	}

	if in.NodeLocality == nil {
		s.noteUnknownZone(in, config)
	}
}

// noteUnknownZone asks for the proxy's locality if the cluster could prefer its zone.
func (s *run) noteUnknownZone(in *envoy.Input, config *policy.Config) {
	localities, hosts := map[envoy.Locality]bool{}, 0
	for i, g := range in.Groups {
		if g.Priority == 0 && g.Locality != nil {
			localities[*g.Locality] = true
			hosts += s.hostsInGroup(in, i)
		}
	}
	if len(localities) < 2 || hashes(in) || in.Policy.LocalityWeighted {
		return
	}

	lacksBootstrap := s.resource.Surroundings() == nil && s.result.Cluster != nil
	isConfigured := config.Picker().ZoneAware.Path != nil
	mayBeZoneAware := isConfigured || uint64(hosts) >= minClusterSize(in)
	switch {
	case in.Local != nil || in.Policy.Name == envoy.LoadAwareLocality:
		s.result.ask(diag.NeedsLocality, "no-node-locality", "the node's locality is not known, so no zone is preferred")
	case lacksBootstrap && mayBeZoneAware:
		s.result.AddNotes(diag.Note{
			Code: "no-bootstrap", Text: "no bootstrap was given, so zone-aware routing is assumed to be off",
			Needs: diag.NeedsZones, Routine: !isConfigured,
		})
	}
}
