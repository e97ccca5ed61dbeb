package eds

import (
	"cmp"
	"slices"
	"sync"

	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
)

// runningProxy is the pages of one proxy in a file. admindump finds the facts in them, and this type gives each fact a place.
type runningProxy struct {
	root      document.Node // of the dump; invalid if there is none
	pages     admindump.Pages
	resources []*Resource

	state   *admindump.State
	entries []*Config // for the facts that belong to no resource and that another page may change
	spans   map[mention]diag.Span
}

// isServed reports whether the dump was saved from a server by fetch, and not from a proxy.
func (p *runningProxy) isServed() bool {
	return slices.ContainsFunc(dumpEntries(envoyjson.Items(envoyjson.Child(p.root, "configs")), "cluster", dumpClusterLists), isAsServed)
}

// mention is a place where a dump records the state of a resource.
type mention struct{ field, name string }

// State returns what the admin pages in the file say about their proxy, or a gRPC process's status about that process. It is nil
// for other files. The problems of the file's resources and configs have the same facts.
func (f *File) State() *admindump.State {
	if len(f.proxies) == 0 {
		return f.client
	}
	if len(f.proxies) == 1 {
		return f.proxies[0].state
	}
	all := &admindump.State{Unchecked: f.proxies[0].state.Unchecked}
	for _, p := range f.proxies {
		for _, fact := range p.state.Facts {
			*all.Add(fact.Code, fact.Subject) = *fact
		}
	}
	return all
}

// addDump inspects all or part of a config dump, from which the given resources were read.
func (r *reader) addDump(root document.Node, resources []*Resource) {
	for _, p := range r.file.proxies {
		if slices.Contains(envoyjson.Items(envoyjson.Child(p.root, "configs")), root) { // a section of a known dump
			return
		}
	}
	p := &runningProxy{root: root, resources: slices.Clone(resources)}
	p.pages.Dump = admindump.FromNode(root, len(r.src))
	r.file.proxies = append(r.file.proxies, p)
	r.file.inspect(p)
}

// findDump inspects n if it is a dump, or a part of one that records a state, and reports whether it is.
func (f configFinder) findDump(n document.Node) bool {
	isSection := func(n document.Node) bool {
		if envoyjson.Has(n, "dynamic_listeners", "dynamic_warming_secrets", "dynamic_route_configs", "warming_state") {
			return true
		}
		if f.running && envoyjson.Has(n, "error_state") {
			return true
		}
		return envoyjson.Has(envoyjson.Child(n, "error_state"), "failed_configuration")
	}

	switch {
	case slices.ContainsFunc(f.file.proxies, func(p *runningProxy) bool { return p.root.Target() == n.Target() }):
	case isSection(n) || slices.ContainsFunc(envoyjson.Items(envoyjson.Child(n, "configs")), isSection):
		f.addDump(n, nil)
	default:
		return false
	}
	return true
}

// listedHosts returns the entries of /clusters that the resources have, or nil.
func listedHosts(resources []*Resource) *hoststatus.Report {
	listed := &adminv3.Clusters{}
	for _, r := range resources {
		if r.status != nil {
			listed.ClusterStatuses = append(listed.ClusterStatuses, r.status)
		}
	}
	if len(listed.ClusterStatuses) == 0 {
		return nil
	}
	return &hoststatus.Report{Clusters: listed}
}

// inspect turns the facts of a proxy into problems, in place of those that fewer of its pages showed.
func (f *File) inspect(p *runningProxy) {
	f.withdrawFacts(p)
	earlier := cmp.Or(p.state, &admindump.State{})
	p.pages.Hosts = listedHosts(p.resources)
	p.state = admindump.Inspect(&p.pages)

	clusters := map[string]*Resource{}
	for _, r := range p.resources {
		if r.Cluster != nil || r.status != nil || r.Kind() == KindAssignment {
			clusters[r.ClusterName()] = r
			stats := p.state.ClusterStats(r.ClusterName())
			r.noteRuntime(p.state.Overrides, stats[admindump.MaintenanceRefused])
			r.noteDrops(stats)
		}
	}

	isServed := sync.OnceValue(p.isServed)
	for _, fact := range p.state.Facts {
		problem := diag.Problem{Rule: fact.Code.Names().Rule, Message: fact.Message}
		switch r := clusters[fact.Name]; {
		case problem.Rule == "":
		case fact.Code == admindump.ClusterMissing && isServed(): // validating the routes reports it
		case fact.Code == admindump.Rejected && earlier.Find(fact.Subject, fact.Code) != nil:
			fact.Line = earlier.Find(fact.Subject, fact.Code).Line
		case fact.Code == admindump.SomeListenersStopped:
			for _, r := range clusters {
				r.addStateNote(problem.Rule, problem.Message)
			}
		case fact.Kind == admindump.OfCluster && r != nil:
			fact.Line = r.takeFact(fact, problem).Start.Line
		default:
			problem.Span = p.spanOf(fact)
			fact.Line = problem.Span.Start.Line
			f.addEntry(p, fact, problem)
		}
	}
}

// withdrawFacts keeps the rejections that the dump records. No other page changes them, and Load has removed their secrets.
func (f *File) withdrawFacts(p *runningProxy) {
	if p.state == nil {
		return
	}
	f.Configs = slices.DeleteFunc(f.Configs, func(c *Config) bool { return c.Inactive && slices.Contains(p.entries, c) })
	p.entries = nil
	placed := map[string]bool{}
	for _, fact := range p.state.Facts {
		placed[fact.Code.Names().Rule] = fact.Code != admindump.Rejected
	}
	for _, r := range p.resources {
		r.Problems = slices.DeleteFunc(slices.Clone(r.Problems), func(problem diag.Problem) bool { return placed[problem.Rule] })
	}
}

// takeFact adds a fact about the resource's cluster and what follows from it for the hosts. It returns where the cluster is.
func (r *Resource) takeFact(fact *admindump.Fact, problem diag.Problem) diag.Span {
	switch {
	case fact.Code == admindump.WarmingCluster:
		r.Absent = true
		r.Assignment = &endpointv3.ClusterLoadAssignment{}
		r.Original = r.Assignment
		r.endpointsKnown()
	case fact.Code == admindump.NoAssignment && r.Kind() != KindWarming:
		r.Absent = false
		r.Node = document.Node{}
		r.Assignment.ClusterName = r.Name
		r.endpointsKnown()
	}
	r.addState(problem.Rule, "%s", problem.Message)
	return r.Problems[len(r.Problems)-1].Span
}

// addEntry adds a problem about a part of the configuration that the proxy does not use.
func (f *File) addEntry(p *runningProxy, fact *admindump.Fact, problem diag.Problem) {
	// In a list of entries, each counts as a proxy, and Envoy repeats a rejected listener in one without a name.
	repeats := func(c *Config) bool { return c.Inactive && c.Entry.Problems[0].Message == problem.Message }
	if len(f.proxies) > 1 && slices.ContainsFunc(f.Configs, repeats) {
		return
	}
	c := f.factConfig(fact, problem)
	f.Configs = append(f.Configs, c)
	if problem.Rule != admindump.UpdateRejected {
		p.entries = append(p.entries, c)
	}
}

func (f *File) factConfig(fact *admindump.Fact, problem diag.Problem) *Config {
	c := ReportedConfig(f.Name, fact.ResourceName(), problem)
	c.Fact = fact
	c.Message = map[admindump.SubjectKind]proto.Message{
		admindump.OfListener: &listenerv3.Listener{Name: fact.Name},
		admindump.OfRoutes:   &routev3.RouteConfiguration{},
		admindump.OfCluster:  &clusterv3.Cluster{},
	}[fact.Kind]
	return c
}

// spanOf returns the name of a fact's subject in the entry that records the fact, if there is one.
func (p *runningProxy) spanOf(fact *admindump.Fact) diag.Span {
	if p.spans == nil && p.root.IsValid() {
		p.spans = map[mention]diag.Span{}
		p.findMentions(p.root, "", 0)
	}
	switch {
	case fact.Code == admindump.Rejected:
		return p.spans[mention{"error_state", fact.Name}]
	case fact.Kind == admindump.OfListener:
		return p.spans[mention{"warming_state", fact.Name}]
	case fact.Kind == admindump.OfSecret:
		return p.spans[mention{"dynamic_warming_secrets", fact.Name}]
	}
	return diag.Span{}
}

// findMentions looks through the items of n, which is the value of a field, down to the entries of a dump's sections.
func (p *runningProxy) findMentions(n document.Node, field string, depth int) {
	record := func(field string, named document.Node) {
		key := mention{field, envoyjson.TextOf(named, "name")}
		p.spans[key] = cmp.Or(p.spans[key], nameSpan(named))
	}
	for _, item := range envoyjson.Items(n) {
		if !envoyjson.IsMapping(item) {
			continue
		}
		if envoyjson.SameField(field, "dynamic_warming_secrets") {
			record("dynamic_warming_secrets", item)
		}
		record("warming_state", envoyjson.Descend(item, "warming_state", "listener"))
		if envoyjson.Has(item, "error_state") {
			record("error_state", item)
			record("error_state", envoyjson.Descend(item, "error_state", "failed_configuration"))
			record("error_state", envoyjson.Child(item, "route_config"))
		}
		for key, value := range keyed(item) {
			if depth < 2 {
				p.findMentions(value, key, depth+1)
			}
		}
	}
}
