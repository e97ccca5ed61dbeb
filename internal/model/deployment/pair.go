package deployment

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/read/admindump"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// pairAssignments gives each assignment without a cluster the EDS clusters that ask for it.
func (s *Set) pairAssignments(resources []*eds.Resource) {
	var clusters, assignments, referenced []*eds.Resource
	for _, r := range resources {
		switch {
		case lacksCluster(r):
			assignments = append(assignments, r)
		case needsAssignment(r):
			clusters = append(clusters, r)
		case r.NamedBy != nil && !r.Embedded:
			referenced = append(referenced, r)
		}
	}

	s.hasHostsIn = grouping.Set(assignments, func(a *eds.Resource) clusterInFolder { return clusterInFolder{s.locate(a.File).dir, a.Name} })
	s.lastResorts = s.findLastResorts(resources)
	rest := s.pairWithin(sameLabel, assignments, clusters)
	// A labelled file that has found its own endpoints is a deployment by itself and supplies no other file.
	clusters = slices.DeleteFunc(clusters, func(c *eds.Resource) bool { return s.HasHosts(c) && s.locationOf(c).label != "" })
	rest = s.pairWithin(parentDirectory, rest, clusters)
	s.shareUnlabelled(assignments, clusters)
	s.pairVersions(rest, referenced)
}

func lacksCluster(r *eds.Resource) bool { return r.Cluster == nil && r.Kind() == eds.KindAssignment }

// needsAssignment reports whether r is an EDS cluster whose endpoints may be in another input.
func needsAssignment(r *eds.Resource) bool {
	if r.Cluster == nil || r.NamedBy != nil {
		return false
	}
	stateIsKnown := r.Kind() == eds.KindAssignment || r.Kind() == eds.KindWarming
	return !stateIsKnown && policy.ClusterType(r.Cluster.Message) == policy.TypeEDS
}

// pairVersions treats an assignment as another version of a referenced one of the same name, if it may replace that file.
func (s *Set) pairVersions(assignments, referenced []*eds.Resource) {
	if len(assignments) == 0 {
		return
	}
	byName := index[*eds.Resource]{}
	for _, r := range referenced {
		byName.add(r.NamedBy.Name, s.locationOf(r), r)
	}

	for _, a := range assignments {
		originals, _ := byName.nearest(a.Name, s.locationOf(a), parentDirectory)
		originals = slices.DeleteFunc(originals, func(r *eds.Resource) bool { return !s.mayReplace(a, r) })
		distinct, _ := distinctClusters(grouping.Map(originals, func(r *eds.Resource) *eds.Resource { return r.NamedBy }))
		for _, c := range distinct {
			s.replaced[a] = append(s.replaced[a], attachCluster(a, c))
			s.contested[c] = true
			s.addVersion(c, a)
		}
	}
}

// mayReplace reports whether an assignment may be deployed in place of a referenced one. File-based EDS is updated by moving a file
// such as eds-next.yaml over eds.yaml, and an overlay gives its key to another file.
func (s *Set) mayReplace(a, referenced *eds.Resource) bool {
	if s.locationOf(a).dir == s.locationOf(referenced).dir {
		return true
	}

	build := s.buildOf(a.File)
	takesItsKey := slices.Contains(build.Replacements, Replacement{filepath.Clean(referenced.File), filepath.Clean(a.File)})
	return takesItsKey && !build.file(referenced.NamedBy.File).IsReplaced
}

// pairWithin pairs the assignments that have a cluster within reach, and returns the others.
func (s *Set) pairWithin(limit reach, assignments, clusters []*eds.Resource) (rest []*eds.Resource) {
	if len(assignments) == 0 || len(clusters) == 0 {
		return assignments
	}

	byName := index[*eds.Resource]{}
	for _, c := range clusters {
		byName.add(c.Name, s.locationOf(c), c)
	}

	found := map[*eds.Resource][]*eds.Resource{} // the assignments of each cluster
	var sharings []sharing
	for _, a := range assignments {
		candidates, passedOver := byName.nearest(a.Name, s.locationOf(a), limit)
		if len(candidates) == 0 && limit == parentDirectory {
			candidates = s.lastResorts[a.Name]
		}

		distinct, agree := distinctClusters(candidates)
		switch {
		case !agree:
			s.leaveUnpaired(a, "the clusters that ask for %q in %s differ, and none is closest", candidates)
		case len(distinct) > 0:
			for _, c := range distinct {
				attached := attachCluster(a, c)
				s.replaced[a], s.replaced[c] = append(s.replaced[a], attached), nil
				found[c] = append(found[c], attached)
				s.addVersion(c, a)
				sharings = append(sharings, sharingsOf(a, attached, candidates)...)
			}
		case len(passedOver) > 0:
			s.leaveUnpaired(a, "a cluster asks for %q in %s, but the file name suggests another deployment", passedOver)
		default:
			rest = append(rest, a)
		}
	}

	for c, hosts := range found {
		s.contested[c] = s.HasHosts(c) || len(hosts) > 1
		switch {
		case s.HasHosts(c): // nearer pairs take precedence
		case len(hosts) > 1:
			s.ambiguous[c] = true
		default:
			s.paired[c] = hosts[0]
		}
	}
	s.share(sharings)
	return rest
}

// distinctClusters returns one candidate per cluster name, and whether the candidates that share a name are equivalent.
func distinctClusters(candidates []*eds.Resource) (distinct []*eds.Resource, agree bool) {
	first := map[string]*eds.Resource{}
	for _, c := range candidates {
		name := c.Cluster.Message.GetName()
		if other := first[name]; other == nil {
			first[name], distinct = c, append(distinct, c)
		} else if !areEquivalent(other, c) {
			return nil, false
		}
	}
	return distinct, true
}

func areEquivalent(a, b *eds.Resource) bool {
	return proto.Equal(a.Cluster.Message, b.Cluster.Message) && balanceAlike(a.Surroundings(), b.Surroundings())
}

// balanceAlike reports whether the same cluster is certain to get the same traffic under both bootstraps, which may be nil.
func balanceAlike(a, b *eds.Bootstrap) bool {
	if a == b {
		return true
	}

	zoneAware := func(b *eds.Bootstrap) bool { return b != nil && b.LocalClusterName != "" }
	if zoneAware(a) || zoneAware(b) {
		return false
	}
	return maps.EqualFunc(a.Runtime(), b.Runtime(), func(x, y *structpb.Value) bool { return proto.Equal(x, y) })
}

// leaveUnpaired reports why none of the candidates was used. format takes the assignment's name and the candidates' files.
func (s *Set) leaveUnpaired(a *eds.Resource, format string, candidates []*eds.Resource) {
	var files []string
	for _, c := range candidates {
		files = append(files, c.File)
	}
	list := phrase.List(slices.Compact(files), phrase.Few)
	out := *a
	out.Problems = append(slices.Clip(a.Problems), diag.Problem{
		Rule: "cluster-ambiguous", Path: diag.Path{}.Field("cluster_name"),
		Message: "ambiguous cluster: " + fmt.Sprintf(format, a.Name, list), Hint: "choose one with --cluster FILE",
	})
	s.replaced[a] = []*eds.Resource{&out}
}

// attachCluster returns a copy of an assignment as the cluster of an entry receives it.
func attachCluster(a, entry *eds.Resource) *eds.Resource {
	if a.Reported() && len(entry.ProxyState()) > 0 { // the assignment supplies what a dump without include_eds lacks
		entry = new(*entry)
		entry.Around = slices.DeleteFunc(slices.Clone(entry.Around), func(p diag.Problem) bool { return p.Rule == admindump.DumpWithoutEndpoints })
	}
	out := *a
	out.NamedBy, out.Cluster, out.Origin = entry, entry.Cluster, entry.Origin
	out.Bootstrap, out.Dumped = entry.Bootstrap, cmp.Or(entry.Dumped, a.Dumped)
	out.Source = SourceOf(&out)
	if a.Alternative != nil {
		out.Alternative = attachCluster(a.Alternative, entry)
	}
	return &out
}

// SourceOf returns how an assignment reaches its cluster. A file may only stand for what a control plane sends.
func SourceOf(a *eds.Resource) eds.Source {
	isAssumedFile := a.Source == eds.FromFile && !a.SourceGiven
	if !isAssumedFile || a.Unreadable || a.Cluster == nil {
		return a.Source
	}

	config := a.Cluster.Message.GetEdsClusterConfig().GetEdsConfig()
	api, b := config.GetApiConfigSource().GetApiType(), a.Surroundings()
	switch {
	case api == corev3.ApiConfigSource_REST:
		return eds.FromREST
	case api == corev3.ApiConfigSource_DELTA_GRPC, config.GetAds() != nil && b != nil && b.ADSIsDelta:
		return eds.FromDelta
	case api == corev3.ApiConfigSource_GRPC, config.GetAds() != nil:
		return eds.FromSotW
	}
	return eds.FromFile
}
