package impact

import (
	"slices"
	"strings"
	"sync"

	bootstrapv3 "github.com/envoyproxy/go-control-plane/envoy/config/bootstrap/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/internal/engine/route"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// side is a Side with indexes.
type side struct {
	Side
	places       map[proto.Message]place    // of the bootstraps, listeners and route configurations
	files        map[string]*workspace.File // the roots, by name
	contents     map[string]*fileContent    // of the roots and the files that they reference, by name
	mounts       map[string][]mount         // by file
	newNames     map[string]string          // of the files of the old side; nil for the new side
	proxies      []*proxy
	proxyOf      map[*deployment.Deployment]*proxy
	clusters     []*eds.Resource    // one for each cluster in the files
	seenClusters map[clusterID]bool // those that are compared or reported with an assignment
	// pairedByName has the clusters whose EDS file is missing and that were given an assignment from another file, by the
	// file of the cluster. They are no longer among the resources of that file.
	pairedByName map[string][]*eds.Resource
	entries      map[*workspace.File][]entry // of the roots, before the comparison lends clusters or replaces messages
	sharedHosts  map[assignmentID]*sharedHosts
	idleFacts    func() idleFacts
}

// proxy is a deployment with a bootstrap, listeners or routes.
type proxy struct {
	*deployment.Deployment
	routing  *workspace.Proxy // nil if it has no listeners or routes
	clients  []diag.Client
	options  *simulate.Options
	runtime  map[string]*structpb.Value
	clusters []*eds.Resource
	changed  bool                     // one of its assignments or clusters differs
	splits   func() []*simulate.Split // Envoy's, one for each route; only Targets and Untraced are valid
	texts    func() map[string]bool   // see mentionedTexts
	calls    func() calls
	// lacksFactors is true for the changed clusters whose hosts have no load factors.
	lacksFactors map[string]bool
	running      map[string]*eds.Resource // the assignments from which Envoy keeps removed hosts, with those hosts, by cluster

	targets map[targetKey]*simulate.Result // see simulateTarget
	routed  func() map[string][]string     // see routedLabels
}

func newSide(in Side, routing *simulate.Options) *side {
	s := &side{Side: in, files: map[string]*workspace.File{}, mounts: map[string][]mount{}, places: map[proto.Message]place{}, proxyOf: map[*deployment.Deployment]*proxy{}}
	s.contents = contentsOf(s.roots())
	s.seenClusters = map[clusterID]bool{}
	s.entries = map[*workspace.File][]entry{}
	for _, f := range s.roots() {
		s.files[f.Name], s.mounts[f.Name] = f, mountsOf(f.File)
		for _, m := range f.Manifests {
			s.mounts[m.Name] = mountsOf(m)
		}
		s.entries[f] = entriesOf(f)
		for _, c := range f.Configs {
			for _, e := range configEntries(c) {
				s.places[e.message] = e.at
			}
		}
	}

	s.addProxies(routing)
	s.addClusters()
	s.addHostUsers()
	s.idleFacts = sync.OnceValue(s.findIdleFacts)
	return s
}

// addHostUsers records which clusters of which proxies use each assignment.
func (s *side) addHostUsers() {
	s.sharedHosts = map[assignmentID]*sharedHosts{}
	for _, a := range s.Assignments {
		hosts := s.sharedHostsOf(a.Resource)
		hosts.users = append(hosts.users, clusterOfProxy{a.Deployment, a.ClusterName()})
	}
}

// addProxies adds a proxy for each deployment that has routing or a bootstrap.
func (s *side) addProxies(routing *simulate.Options) {
	routed := map[*deployment.Deployment]*workspace.Proxy{}
	for _, p := range s.Proxies() {
		routed[p.Deployment] = p
	}

	for _, d := range s.Deployments {
		p := &proxy{Deployment: d, routing: routed[d], lacksFactors: map[string]bool{}, running: map[string]*eds.Resource{}}
		p.clients = workspace.ClientsOf(s.files[d.File])
		if p.routing != nil {
			p.clients = p.routing.Validation.Clients
			p.options = p.routing.SimulationOptions(routing)
			p.options.MayBeElsewhere = func(cluster string) bool { return slices.Contains(s.outside, cluster) }
			p.runtime = route.Runtime(p.Bootstrap, p.options)
			p.targets = map[targetKey]*simulate.Result{}
		} else if s.bootstrapOf(p) == nil {
			continue
		}
		p.splits, p.texts = sync.OnceValue(p.splitRoutes), sync.OnceValue(p.mentionedTexts)
		p.calls = sync.OnceValue(func() calls { return findCalls(s, p) })
		p.routed = sync.OnceValue(p.routedLabels)
		s.proxies = append(s.proxies, p)
		s.proxyOf[d] = p
	}
}

// addClusters lists each cluster once, for the side and for its proxy.
func (s *side) addClusters() {
	seen := map[clusterID]bool{}
	s.pairedByName = map[string][]*eds.Resource{}
	for _, f := range s.roots() {
		for _, r := range f.Used() {
			if r.Cluster == nil || r.Cluster.FromFlag || seen[idOf(r)] {
				continue
			}
			seen[idOf(r)] = true

			s.clusters = append(s.clusters, r)
			if entry := r.NamedBy; entry != nil && slices.ContainsFunc(entry.Problems, isMissingEDSFile) {
				s.pairedByName[entry.File] = append(s.pairedByName[entry.File], entry)
			}
			if p := s.proxyOf[f.Deployments.Of(r)]; p != nil {
				p.clusters = append(p.clusters, r)
			}
		}
	}
}

// roots returns the files that no other file references.
func (s Side) roots() []*workspace.File {
	return slices.DeleteFunc(slices.Clone(s.Files), func(f *workspace.File) bool { return f.Referenced })
}

func isMissingEDSFile(p diag.Problem) bool { return p.Rule == "eds-path-not-found" }

// configEntries returns the message of a Config, followed by its static listeners if it is a bootstrap.
func configEntries(c *eds.Config) []entry {
	if c.Message == nil {
		return nil
	}
	at := place{file: c.Entry.File, resource: c.Entry}
	b, isBootstrap := c.Message.(*bootstrapv3.Bootstrap)
	if isBootstrap {
		at = at.field("bootstrap")
	}
	entries := []entry{{c.Message, at}}
	for i, l := range b.GetStaticResources().GetListeners() {
		entries = append(entries, entry{l, at.element("static_resources.listeners", i)})
	}
	return entries
}

// bootstrapOf returns the bootstrap of a proxy, which may be nil, if the input has all of it.
func (s *side) bootstrapOf(p *proxy) *bootstrapv3.Bootstrap {
	if p == nil || p.Bootstrap == nil || s.places[p.Bootstrap.Message].resource == nil {
		return nil
	}
	return p.Bootstrap.Message
}

// dumped reports whether a proxy, which may be nil, comes from a config dump.
func (s *side) dumped(p *proxy) bool {
	b := s.bootstrapOf(p)
	return b != nil && s.places[b].resource.Shape == eds.ShapeConfigDump
}

func (s *side) hasDump() bool {
	return slices.ContainsFunc(s.clusters, func(r *eds.Resource) bool { return r.Shape == eds.ShapeConfigDump })
}

type proxyPair = pairing.Pair[proxy]

// matchSides is pairing.Match for keys that depend on the side of an item.
func matchSides[T any](before, after []*T, oldKey, newKey func(*T) pairing.Key) []pairing.Pair[T] {
	keys := map[*T]pairing.Key{}
	for _, item := range before {
		keys[item] = oldKey(item)
	}
	for _, item := range after {
		keys[item] = newKey(item)
	}
	return pairing.Match(before, after, func(item *T) pairing.Key { return keys[item] })
}

func (s *side) proxyKey(p *proxy) pairing.Key {
	key := pairing.Key{File: s.pairedName(p.File)}
	if b := p.Bootstrap; b != nil {
		key.Owner = b.NodeCluster + "/" + b.NodeID
	}
	if b := s.bootstrapOf(p); b != nil {
		key.File = s.pathOf(s.places[b].resource)
	}
	return key
}

// untouched reports whether a pair of proxies is certain to be the same, as most in a repository are. Each must be described
// completely by one file and those that it references.
func (c *comparison) untouched(p proxyPair) bool {
	was, now := c.was.ownFile(p.Old), c.now.ownFile(p.New)
	if was == nil || now == nil {
		return false
	}
	return !p.Old.changed && !p.New.changed && sameText(was, now)
}

// ownFile returns the file that holds or references all the routing of a proxy, and no other proxy. It may return nil.
func (s *side) ownFile(p *proxy) *workspace.File {
	if p == nil || !p.Complete() {
		return nil
	}
	f := s.files[p.File]
	hasText := f != nil && len(f.Data) > 0
	if !hasText || len(f.Bootstraps()) != 1 || hasDump(f) {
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

func (p *proxy) splitRoutes() []*simulate.Split {
	return route.NewTable(p.Chains()).Splits(p.runtime, p.options)
}

// mayUse reports whether anything in a proxy, which may be nil, can send requests to a cluster.
func (p *proxy) mayUse(cluster string) bool {
	routingIsUnknown := p == nil || len(p.splits()) == 0 || p.LacksListeners()
	if routingIsUnknown || p.texts()[cluster] {
		return true
	}
	return slices.ContainsFunc(p.splits(), func(s *simulate.Split) bool {
		return s.Untraced > 0 || slices.ContainsFunc(s.Targets, func(t simulate.Target) bool { return t.Cluster == cluster })
	})
}

// mentionedTexts returns the values in a proxy that can be names of clusters, including the quoted parts of scripts.
func (p *proxy) mentionedTexts() map[string]bool {
	messages := p.settings()
	for _, rc := range p.RouteConfigs() { // also those that an inline one of the same name hides
		messages[rc.Message] = true
	}
	for _, r := range p.clusters {
		messages[r.Cluster.Message] = true
	}

	texts := map[string]bool{}
	add := func(v protoreflect.Value) {
		for part := range strings.FieldsFuncSeq(v.String(), func(r rune) bool { return r == '"' || r == '\'' }) {
			texts[part] = true
		}
	}

	for m := range messages {
		walkSettings(m, func(inner proto.Message) {
			for f, v := range inner.ProtoReflect().Range {
				switch {
				case f.Kind() != protoreflect.StringKind || f.Name() == "name" || f.Name() == "stat_prefix":
				case f.IsList():
					for i := range v.List().Len() {
						add(v.List().Get(i))
					}
				default:
					add(v)
				}
			}
		})
	}
	return texts
}

// walkSettings visits the messages in m, except for the endpoints.
func walkSettings(m proto.Message, visit func(proto.Message)) {
	envoyapi.Walk(m, nil, func(v envoyapi.Visit) bool {
		if _, ok := v.Message.(*endpointv3.ClusterLoadAssignment); ok {
			return false
		}
		visit(v.Message)
		return true
	})
}
