package side

import (
	"cmp"
	"slices"
	"sync"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Index is a Side with the tables in which a comparison looks up its files, proxies and clusters.
type Index struct {
	Side
	Places       map[proto.Message]Place           // of the bootstraps, listeners and route configurations
	RootNamed    map[string]*workspace.File        // the roots, by name
	Contents     map[string]*FileContent           // of the roots and the files that they reference, by name
	Mounts       map[string][]Mount                // by file
	NewName      func(file string) string          // of a file of the old side, or ""; nil for the new side
	AllProxies   []*Proxy                          // unlike Proxies, also those that have only a bootstrap
	ProxyOf      map[*deployment.Deployment]*Proxy // the same, by deployment
	Clusters     []*eds.Resource                   // one for each cluster in the files
	SeenClusters map[ClusterID]bool                // those that are compared or reported with an assignment
	// PairedByName has the clusters whose EDS file is missing and that were given an assignment from another file, by the
	// file of the cluster. They are no longer among the resources of that file.
	PairedByName map[string][]*eds.Resource
	Entries      map[*workspace.File][]Entry // of the roots, before the comparison lends clusters or replaces messages

	sharedHosts  map[assignmentID]*SharedHosts
	equalProxies map[*Proxy]*Proxy                             // nil until FirstEqual needs it
	doubts       map[*workspace.File]map[entryID]*diag.Finding // for the roots that DoubtAbout has validated
}

// NewIndex indexes a side. routing has the options with which its routes are simulated.
func NewIndex(in Side, routing *simulate.Options) *Index {
	s := &Index{
		Side: in, RootNamed: map[string]*workspace.File{}, Mounts: map[string][]Mount{},
		Places: map[proto.Message]Place{}, ProxyOf: map[*deployment.Deployment]*Proxy{},
		doubts: map[*workspace.File]map[entryID]*diag.Finding{},
	}
	s.Contents = contentsOf(s.Roots())
	s.SeenClusters = map[ClusterID]bool{}
	s.Entries = map[*workspace.File][]Entry{}
	for _, f := range s.Roots() {
		s.RootNamed[f.Name], s.Mounts[f.Name] = f, mountsOf(f.File)
		for _, m := range f.Manifests {
			s.Mounts[m.Name] = mountsOf(m)
		}
		s.Entries[f] = entriesOf(f)
		for _, c := range f.Configs {
			for _, e := range configEntries(c) {
				s.Places[e.Message] = e.At
			}
		}
	}

	s.addProxies(routing)
	s.addClusters()
	s.addHostUsers()
	return s
}

// addProxies adds a proxy for each deployment that has routing or a bootstrap.
func (s *Index) addProxies(base *simulate.Options) {
	routed := map[*deployment.Deployment]*routing.Proxy{}
	for _, p := range s.Proxies() {
		routed[p.Deployment] = p
	}

	for _, d := range s.Deployments {
		p := &Proxy{Deployment: d, Routing: routed[d]}
		p.Clients = workspace.ClientsOf(s.RootNamed[d.File])
		if p.Routing != nil {
			p.Clients = p.Routing.Validation.Clients
			p.Options = p.Routing.SimulationOptions(base)
			p.Options.MayBeElsewhere = func(cluster string) bool { return slices.Contains(s.OutsideClusters, cluster) }
			p.Runtime = route.Runtime(p.Bootstrap, p.Options)
			p.targets = map[TargetKey]*simulate.Result{}
		} else if s.BootstrapOf(p) == nil {
			continue
		}
		p.Splits, p.texts = sync.OnceValue(p.splitRoutes), sync.OnceValue(p.mentionedTexts)
		p.routed = sync.OnceValue(p.routedLabels)
		s.AllProxies = append(s.AllProxies, p)
		s.ProxyOf[d] = p
	}
}

// addClusters lists each cluster once, for the side and for its proxy.
func (s *Index) addClusters() {
	seen := map[ClusterID]bool{}
	s.PairedByName = map[string][]*eds.Resource{}
	for _, f := range s.Roots() {
		for _, r := range f.Used() {
			if r.Cluster == nil || r.Cluster.FromFlag || seen[ClusterIDOf(r)] {
				continue
			}
			seen[ClusterIDOf(r)] = true

			s.Clusters = append(s.Clusters, r)
			if entry := r.NamedBy; entry != nil && slices.ContainsFunc(entry.Problems, IsMissingEDSFile) {
				s.PairedByName[entry.File] = append(s.PairedByName[entry.File], entry)
			}
			if p := s.ProxyOf[f.Deployments.Of(r)]; p != nil {
				p.Clusters = append(p.Clusters, r)
			}
		}
	}
}

// PairedName returns the name that a file has or would have on the new side.
func (s *Index) PairedName(file string) string {
	if s.NewName == nil {
		return file
	}
	return cmp.Or(s.NewName(file), file)
}

// BootstrapOf returns the bootstrap of a proxy, which may be nil, if the input has all of it.
func (s *Index) BootstrapOf(p *Proxy) *bootstrapv3.Bootstrap {
	if p == nil || p.Bootstrap == nil || s.Places[p.Bootstrap.Message].Resource == nil {
		return nil
	}
	return p.Bootstrap.Message
}

// IsDumped reports whether a proxy, which may be nil, comes from a config dump.
func (s *Index) IsDumped(p *Proxy) bool {
	b := s.BootstrapOf(p)
	return b != nil && s.Places[b].Resource.Shape == eds.ShapeConfigDump
}

// OwnFile returns the file that holds or references all the routing of a proxy, and no other proxy. It may return nil.
func (s *Index) OwnFile(p *Proxy) *workspace.File {
	if p == nil || !p.Complete() {
		return nil
	}
	f := s.RootNamed[p.File]
	hasText := f != nil && len(f.Data) > 0
	if !hasText || len(f.Bootstraps()) != 1 || HasDump(f) {
		return nil
	}

	elsewhere := func(name string) bool { return name != f.Name && !slices.Contains(f.Followed, name) }
	for _, ch := range p.Chains() {
		if slices.ContainsFunc(ch.Parts, func(part deployment.Part) bool { return elsewhere(part.File) }) {
			return nil
		}
	}
	return f
}

// NotReceived returns the entries of the resources that the side's clients ask for in vain.
func (s *Index) NotReceived() (entries []*eds.Resource) {
	for _, f := range s.Files {
		for _, c := range f.Configs {
			if c.Inactive && c.Entry.Problems[0].Rule == admindump.ResourceNotReceived {
				entries = append(entries, c.Entry)
			}
		}
	}
	return entries
}
