package plan

import (
	"cmp"
	"slices"
	"sort"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

type kind int

const (
	proxyKind kind = iota
	listenerKind
	routesKind
	clusterKind
	hostsKind
)

// item is a bootstrap, a listener, a route configuration, a cluster or an assignment.
type item struct {
	kind    kind
	name    string
	file    string
	message proto.Message
	at      *position
	order   int // in the input

	// home is the bootstrap that contains or loads it, or nil.
	home *item
	// root is the file that contains or loads it.
	root     *position
	rootName string
	build    *build // nil outside the builds
	// isLoaded is set for routes and hosts that belong to one listener or cluster. The loader of hosts is that cluster.
	isLoaded bool
	loader   *item
	// original is the item itself, or the one that it is a copy of within an environment.
	original *item

	// names returns those of a listener or some routes, or the members of an aggregate cluster.
	names func() deployment.Names

	resource *eds.Resource // of a cluster or hosts
	service  string        // the name that an EDS cluster asks for

	bootstrap                   *eds.Bootstrap // of a proxy
	asksClusters, asksListeners bool           // it gets them from a server, or from a file that is missing

	isAPIListener bool
	isNew         bool // see Record
}

// isServed reports whether nothing but its name leads to an item.
func (i *item) isServed() bool { return i.kind != proxyKind && i.home == nil && !i.isLoaded }

func (i *item) clusters() []string { return i.names().Clusters }

func (i *item) requests() []string { return i.names().Routes }

func (i *item) part() deployment.Part { return deployment.Part{File: i.file, Message: i.message} }

// index has the items of some files.
type index struct {
	items        []*item
	empty        []string // the files without any
	unreadable   []Unreadable
	environments []environment
	isOneScope   bool // see Settings

	locate    func(file string) Place
	readFor   map[*eds.File][]string // see Settings
	roots     map[*eds.File]*position
	positions map[string]*position
	proxies   map[*eds.Bootstrap]*item
}

func newIndex(files []*eds.File, locate func(string) Place, builds ...Build) *index {
	return Settings{}.index(files, locate, builds...)
}

func (s Settings) index(files []*eds.File, locate func(string) Place, builds ...Build) *index {
	x := &index{
		locate: locate, readFor: s.ReadFor, unreadable: s.Unreadable, isOneScope: s.IsOneScope,
		positions: map[string]*position{}, roots: map[*eds.File]*position{}, proxies: map[*eds.Bootstrap]*item{},
	}
	for _, f := range files {
		if len(f.Resources)+len(f.Configs) == 0 {
			continue
		}
		before := len(x.items)
		if x.addFile(f); len(x.items) == before {
			x.empty = append(x.empty, f.Name)
		}
	}
	for n, b := range builds {
		x.addBuild(n, b)
	}
	x.environments = environmentsOf(x.items)
	return x
}

func (x *index) positionOf(file string) *position {
	if x.positions[file] == nil {
		x.positions[file] = newPosition(x.locate(file))
	}
	return x.positions[file]
}

// rootOf returns the position of a file, with only the environments that it was read for.
func (x *index) rootOf(f *eds.File) *position {
	environments := x.readFor[f]
	if environments == nil {
		return x.positionOf(f.Name)
	}

	if x.roots[f] == nil {
		root := new(*x.positionOf(f.Name))
		root.Listings = grouping.Where(root.Listings, func(l Listing) bool { return slices.Contains(environments, l.Environment) })
		root.reading = environments[0]
		x.roots[f] = root
	}
	return x.roots[f]
}

func (x *index) add(f *eds.File, b *eds.Bootstrap, i *item) *item {
	if b != nil {
		i.home = x.proxyOf(f, b)
	}
	i.at = cmp.Or(i.at, x.positionOf(i.file))
	i.root, i.rootName, i.original, i.order = x.rootOf(f), f.Name, i, len(x.items)
	if i.names == nil {
		i.names = func() deployment.Names { return deployment.Names{} }
	}
	x.items = append(x.items, i)
	return i
}

func (x *index) addFile(f *eds.File) {
	for _, b := range f.Bootstraps() {
		x.proxyOf(f, b)
	}

	clusters := map[*eds.Cluster][]*eds.Resource{}
	for _, r := range f.Used() {
		clusters[r.Cluster] = append(clusters[r.Cluster], r)
	}
	for _, r := range f.Used() {
		switch {
		case r.Cluster == nil && r.Kind() == eds.KindAssignment:
			x.addHosts(f, r, nil)
		case r.Cluster != nil && clusters[r.Cluster][0] == r:
			x.addCluster(f, clusters[r.Cluster])
		}
	}

	entries := map[proto.Message]*eds.Resource{}
	for _, c := range f.Configs {
		entries[c.Message] = c.Entry
	}
	for _, l := range f.Listeners() {
		i := routingItem(listenerKind, (&deployment.Chain{Listener: l.Message}).ListenerName(), l.File, l.Message)
		i.at, i.isAPIListener = x.positionIn(f, l.File, entries[l.Message]), l.Message.GetApiListener() != nil
		x.add(f, l.Bootstrap, i)
	}
	for _, rc := range f.RouteConfigs() {
		if f.State().IsRetired(rc.Message.GetName()) {
			continue
		}
		i := routingItem(routesKind, rc.Message.GetName(), rc.File, rc.Message)
		i.at, i.isLoaded = x.positionIn(f, rc.File, entries[rc.Message]), rc.Bootstrap != nil || rc.File != f.Name
		x.add(f, rc.Bootstrap, i)
	}
}

func routingItem(k kind, name, file string, m proto.Message) *item {
	names := sync.OnceValue(func() deployment.Names { return deployment.NamesIn(m) })
	return &item{kind: k, name: name, file: file, message: m, names: names}
}

func (x *index) proxyOf(f *eds.File, b *eds.Bootstrap) *item {
	if known := x.proxies[b]; known != nil {
		return known
	}

	var entry *eds.Resource
	if i := slices.IndexFunc(f.Configs, func(c *eds.Config) bool { return c.Message == b.Message }); i >= 0 {
		entry = f.Configs[i].Entry
	}
	isDumped := slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return r.Shape == eds.ShapeConfigDump && r.Cluster != nil })
	lacksFile := entry != nil && slices.ContainsFunc(entry.Problems, isMissingLDSFile)
	lds := b.Message.GetDynamicResources().GetLdsConfig()

	x.proxies[b] = x.add(f, nil, &item{
		kind: proxyKind, file: b.File, message: b.Message, at: x.positionIn(f, b.File, entry), bootstrap: b,
		asksClusters:  !isDumped && b.HasCDS && b.CDSFile == "",
		asksListeners: !isDumped && lds != nil && (envoyapi.SourceFile(lds) == "" || lacksFile),
	})
	return x.proxies[b]
}

func isMissingLDSFile(p diag.Problem) bool {
	return p.Rule == "config-path-not-found" && slices.Contains(p.Path, diag.Step{Name: "lds_config"})
}

// addCluster takes the resources that have one cluster: its entry, or the assignments that it was loaded with.
func (x *index) addCluster(f *eds.File, resources []*eds.Resource) {
	first := resources[0]
	entry, message := first, first.Cluster.Message
	if first.NamedBy != nil && first.NamedBy.Cluster == first.Cluster {
		entry = first.NamedBy
	}

	members := policy.AggregateMembers(message)
	c := x.add(f, first.Surroundings(), &item{
		kind: clusterKind, name: message.GetName(), file: first.Cluster.File, message: message, resource: entry,
		at:    x.positionIn(f, first.Cluster.File, entry),
		names: func() deployment.Names { return deployment.Names{Clusters: members} },
	})
	if deployment.NeedsAssignment(first) {
		c.service = entry.Name
		return
	}
	if entry != first && !first.Embedded {
		c.service = entry.Name
	}

	// A file can have further assignments, which the cluster ignores.
	asked := slices.DeleteFunc(slices.Clone(resources), func(r *eds.Resource) bool { return r.Name != entry.Name })
	if len(asked) == 0 {
		asked = resources[:1]
	}
	for _, r := range grouping.By(asked, func(r *eds.Resource) string { return r.File }) {
		x.addHosts(f, r[len(r)-1], c)
	}
}

func (x *index) addHosts(f *eds.File, r *eds.Resource, loader *item) {
	hosts := &item{kind: hostsKind, name: r.Name, file: r.File, message: r.Assignment, resource: r, at: x.positionIn(f, r.File, r)}
	hosts.isLoaded, hosts.loader = loader != nil, loader
	x.add(f, nil, hosts)
	if loader != nil {
		hosts.home = loader.home
	}
}

// positionIn places a resource, which may be nil, within its file. Those in one document are nearer than those in one file, and
// the Kubernetes object around them counts as a document too.
func (x *index) positionIn(f *eds.File, file string, r *eds.Resource) *position {
	at, docs := x.positionOf(file), f.Docs
	if r == nil || !r.Embedded && (file != f.Name || len(docs) < 2) {
		return at
	}
	if i := slices.IndexFunc(f.FollowedDocs, func(text eds.FollowedFile) bool { return text.Name == file }); i >= 0 && file != f.Name {
		docs = grouping.Where(f.FollowedDocs[i].Docs, func(doc *document.Document) bool { return !doc.Host().IsValid() })
	}

	line := r.Start().Line
	if r.Cluster != nil && r.Kind() != eds.KindAssignment {
		line = r.Cluster.Node.Span().Start.Line
	}
	outer := sort.Search(len(docs), func(i int) bool { return docs[i].Span().Start.Line > line })
	at = at.within(outer)
	if !r.Embedded || outer == 0 {
		return at
	}

	at = at.within(slices.Index(f.Embedded, r.Node.Document()))
	at.namespace = envoyjson.TextOf(envoyjson.Child(docs[outer-1].Root, "metadata"), "namespace")
	return at
}

// openItems leaves out the proxies that can take nothing from other files, as most can. That spares reading their routes.
func (x *index) openItems() []*item {
	type name struct {
		kind kind
		name string
	}
	isServed, hasServedRoutes := map[name]bool{}, false
	for _, i := range x.items {
		if i.isServed() {
			isServed[name{i.kind, i.name}] = true
			hasServedRoutes = hasServedRoutes || i.kind == routesKind
		}
	}

	requestsServed := func(routes string) bool { return isServed[name{routesKind, routes}] }
	isOpen := map[*item]bool{nil: true}
	for _, i := range x.items {
		switch {
		case i.kind == proxyKind:
			isOpen[i] = i.asksClusters || i.asksListeners || i.isListed()
		case i.isListed(), i.kind == clusterKind && isServed[name{hostsKind, i.service}]:
			isOpen[i.home] = true
		case i.kind == listenerKind && hasServedRoutes && slices.ContainsFunc(i.requests(), requestsServed):
			isOpen[i.home] = true
		}
	}
	return grouping.Where(x.items, func(i *item) bool { return isOpen[i.home] })
}

// ofKind returns those of some items that have one of the kinds.
func ofKind(items []*item, kinds ...kind) []*item {
	return grouping.Where(items, func(i *item) bool { return slices.Contains(kinds, i.kind) })
}

// byName groups items under each of their names.
func byName(items []*item, names func(*item) []string) map[string][]*item {
	groups := map[string][]*item{}
	for _, i := range items {
		for _, name := range names(i) {
			groups[name] = append(groups[name], i)
		}
	}
	return groups
}

func ownName(i *item) []string { return []string{i.name} }
