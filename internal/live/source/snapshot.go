package source

import (
	"cmp"
	"slices"
	"sync"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/project/applied"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/traffic/served"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Snapshot is what a control plane serves or a client holds at one time.
type Snapshot struct {
	Assignments []Held
	// Dump, if set, is an Envoy's pages, combined like saved ones. The assignments are among its resources.
	Dump *eds.File
	// State is what a running client says about itself. It is nil for other sources.
	State *admindump.State
	// Subjects are the names under which the client reports on what was asked for. They are empty if that is everything.
	Subjects []string
	// StatsError says why State lacks what the statistics of an Envoy show.
	StatsError error
	// Clients are the xDS clients of a gRPC process, with their resources of all types.
	Clients []xds.ClientConfig
	// Served, if set, has the listeners, routes and clusters of a control plane or a gRPC client.
	Served *served.Set
	// Loading says how File decodes them.
	Loading eds.Options
	// Unread says why a control plane did not supply some types.
	Unread map[served.Type]string
	// ClusterRequest says why assignments of a control plane may lack their clusters.
	ClusterRequest ClusterRequest
	// IsRefusalReported makes the notes about a server's refusal of clusters routine, because the command's report says as much.
	IsRefusalReported bool

	knownNames []string  // of all that a client holds, whichever were asked for
	unnarrowed *eds.File // Dump before narrowDump, or nil

	isTorn        bool // the pages of an Envoy disagree
	hasNoClusters bool // a server has answered the request for all clusters with none
	// allClusters is the CDS response that came with named assignments, for which Served is not set.
	allClusters []served.Resource

	proxy  *Proxy    // set with Served
	linked *eds.File // Served and the assignments, from the first call of File
	named  sync.Once // both sides of a diff may be the same snapshot
}

// Held is one assignment of a Snapshot. Its Assignment is nil if it could not be decoded.
type Held struct {
	xds.Resource
	// Admin is set if the source is an Envoy.
	Admin *applied.AdminAssignment
	// shared are further clusters that use the same assignment.
	shared []*clusterv3.Cluster
}

// ClusterName returns the name of the assignment's cluster, or "" if it is unknown.
func (h *Held) ClusterName() string {
	switch {
	case h.Admin != nil:
		return h.Admin.Cluster
	case h.Assignment != nil && h.Assignment.Cluster != nil:
		return h.Assignment.Cluster.Message.GetName()
	}
	return ""
}

// PendingRemoval returns the addresses that EDS has removed but that Envoy still uses, sorted. It does not use those
// that were draining.
func (h *Held) PendingRemoval() []string {
	if h.Admin == nil {
		return nil
	}
	var addresses []string
	for _, host := range h.Admin.Resource.Hosts {
		if health := host.GetHealthStatus(); health.GetPendingDynamicRemoval() && health.GetEdsHealthStatus() != corev3.HealthStatus_DRAINING {
			addresses = append(addresses, canonical.Address(host.GetAddress()))
		}
	}
	slices.Sort(addresses)
	return addresses
}

func (h Held) isEmptyEDS() bool {
	return !h.Inline && h.Assignment.Cluster != nil && len(h.Assignment.Assignment.GetEndpoints()) == 0
}

// markNeverReceived finds the assignments that Envoy dumps as empty although it never got them. They count as not asked
// for, so that they are neither validated nor shown as updates.
func (s *Snapshot) markNeverReceived() {
	for i, held := range s.Assignments {
		if held.isEmptyEDS() {
			s.Assignments[i].Asked = s.State.Find(held.subject(), admindump.NoAssignment) == nil
		}
	}
}

// NeverReceived returns the names of the assignments that an Envoy is known to have requested in vain.
func (s *Snapshot) NeverReceived() []string {
	var names []string
	for _, held := range s.Assignments {
		if held.Admin != nil && !held.Asked {
			names = append(names, held.Name)
		}
	}
	return names
}

func heldResource(version string, r *eds.Resource) xds.Resource {
	return xds.Resource{Name: r.Name, Version: version, Asked: true, Assignment: r, Any: &anypb.Any{TypeUrl: xds.AssignmentURL(xds.V3)}}
}

// FromTracker returns what a control plane has sent, in the order of the names.
func FromTracker(t *xds.Tracker) *Snapshot {
	users := map[string][]*clusterv3.Cluster{}
	for _, c := range t.Clusters() {
		if c.Err == nil {
			users[c.Service] = append(users[c.Service], c.Message)
		}
	}
	names := t.Names()
	s := &Snapshot{Assignments: make([]Held, 0, len(names))}
	for _, name := range names {
		if a := t.Answer(name); a != nil && a.Resource != nil {
			held := Held{Resource: *a.Resource}
			if r := held.Assignment; r != nil && r.Cluster == nil && len(users[name]) > 0 { // the cluster came late
				r.Cluster = &eds.Cluster{Message: users[name][0]}
			}
			held.shared = slices.DeleteFunc(users[name], func(c *clusterv3.Cluster) bool { return c.GetName() == held.ClusterName() })
			s.Assignments = append(s.Assignments, held)
		}
	}
	return s
}

// FromAdmin returns the assignments that an Envoy has applied.
func FromAdmin(admin *applied.Admin) *Snapshot {
	s := &Snapshot{}
	for i := range admin.Assignments {
		a := &admin.Assignments[i]
		held := Held{Resource: heldResource("", a.Resource), Admin: a}
		held.Inline = !a.IsEDS()
		s.Assignments = append(s.Assignments, held)
	}
	return s
}

// fromCSDS returns what the xDS clients of a gRPC process hold. names select by assignment or cluster; none selects all.
func fromCSDS(configs []xds.ClientConfig, names []string) *Snapshot {
	s := &Snapshot{}
	seen := map[string]*eds.Resource{} // each channel has its own client, and most hold the same
	if len(names) == 0 && len(configs) > 0 {
		s.Served = servedToClients(configs)
		s.proxy = NewProxy(configs[0].Node, nil)
	}

	for _, c := range configs {
		proxy := s.proxy
		if proxy == nil || !proto.Equal(c.Node, configs[0].Node) {
			proxy = NewProxy(c.Node, nil)
		}

		for _, r := range c.Resources {
			var held Held
			if r.Resource != nil {
				held.Resource = heldResource(r.Version, r.Resource)
			}
			if len(names) > 0 && !slices.Contains(names, r.Name) && !slices.Contains(names, held.ClusterName()) {
				continue
			}

			if other := seen[r.Name]; r.Resource != nil && (other == nil || !proto.Equal(other.Assignment, r.Resource.Assignment)) {
				seen[r.Name] = r.Resource
				proxy.attach(r.Resource)
				s.Assignments = append(s.Assignments, held)
			}
		}
	}
	return s
}

// servedToClients returns one listener, route configuration and cluster of each name that a gRPC process holds.
func servedToClients(configs []xds.ClientConfig) *served.Set {
	held := func(t served.Type) (resources []served.Resource) {
		seen := map[string]bool{}
		for _, c := range configs {
			for _, r := range c.Resources {
				if r.Any.GetTypeUrl() == string(t) && !seen[r.Name] {
					seen[r.Name] = true
					resources = append(resources, served.Decode(t, r.Name, r.Version, r.Any))
				}
			}
		}
		return resources
	}
	set := &served.Set{Listeners: held(served.Listeners), Routes: held(served.Routes), Clusters: held(served.Clusters)}
	set.Missing = served.Unusable(set.Listeners)
	return set
}

// Undelivered returns the names that a gRPC process does not know, or under which it still lacks a resource of any type.
func Undelivered(configs []xds.ClientConfig, names []string) []string {
	known, lacking := map[string]bool{}, map[string]bool{}
	for _, c := range configs {
		for _, r := range c.Resources {
			known[r.Name] = true
			isAnswered := r.Status == "ACKED" || r.Status == "NACKED"
			if r.Resource == nil && r.Version == "" && !isAnswered {
				lacking[r.Name] = true
			}
		}
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return known[name] && !lacking[name] })
}

// Resolve returns the names of the assignments that a name selects.
func (s *Snapshot) Resolve(name string) (assignments []string) {
	for _, h := range s.Assignments {
		if h.Name == name || h.ClusterName() == name {
			assignments = append(assignments, h.Name)
		}
	}
	return grouping.Distinct(assignments)
}

// Suggest returns hints for those of the names that a client does not know at all.
func (s *Snapshot) Suggest(names ...string) (hints []string) {
	for _, name := range without(names, s.knownNames) {
		hints = append(hints, suggest.Hints(name, s.knownNames)...)
	}
	return grouping.Distinct(hints)
}

// learnNames records the names of a client's clusters and assignments.
func (s *Snapshot) learnNames(resources []*eds.Resource) {
	for _, r := range resources {
		s.knownNames = append(s.knownNames, r.Name, r.ClusterName())
	}
}

// isWarming reports whether a resource is a warming cluster with this name, or one that asks for an assignment with it.
func isWarming(r *eds.Resource, name string) bool {
	return r.Kind() == eds.KindWarming && r.HasName(name)
}

// IsEmpty reports whether the snapshot has no assignment, no other served resource, no warming cluster and no rejected or
// warming listener.
func (s *Snapshot) IsEmpty() bool {
	if set := s.Served; set != nil && len(set.Listeners)+len(set.Routes)+len(set.Clusters)+len(set.Missing)+len(set.Shadowed)+len(set.Unrequested) > 0 {
		return false
	}
	dump := cmp.Or(s.Dump, &eds.File{})
	return len(s.Assignments) == 0 && !slices.ContainsFunc(dump.Configs, func(c *eds.Config) bool { return c.Inactive }) &&
		!slices.ContainsFunc(dump.Resources, func(r *eds.Resource) bool { return r.Kind() == eds.KindWarming })
}

// Missing returns the names that are neither held, rejected nor warming in Dump.
func (s *Snapshot) Missing(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		if len(s.Resolve(name)) > 0 {
			return true
		}
		if slices.ContainsFunc(s.NACKs(), func(f *admindump.Fact) bool { return f.IsAbout(name) }) {
			return true
		}
		return s.Dump != nil && slices.ContainsFunc(s.Dump.Resources, func(r *eds.Resource) bool { return isWarming(r, name) })
	})
}

// Response returns the snapshot as if a server had sent it.
func (s *Snapshot) Response() *xds.Event {
	ev := &xds.Event{Kind: xds.Received, TypeURL: xds.AssignmentURL(xds.V3)}
	for _, held := range s.Assignments {
		ev.Resources = append(ev.Resources, held.Resource)
	}
	return ev
}

// narrowDump leaves in Dump the assignments, the warming clusters with the given names, and the state of the whole proxy.
func (s *Snapshot) narrowDump(names []string) {
	s.unnarrowed = new(*s.Dump)
	s.unnarrowed.Resources = slices.Clone(s.Dump.Resources)
	s.unnarrowed.Configs = slices.Clone(s.Dump.Configs)

	held := map[*eds.Resource]bool{}
	for _, h := range s.Assignments {
		held[h.Assignment] = true
	}
	s.Dump.Resources = slices.DeleteFunc(s.Dump.Resources, func(r *eds.Resource) bool {
		return !held[r] && !slices.ContainsFunc(names, func(name string) bool { return isWarming(r, name) })
	})
	s.Dump.Configs = slices.DeleteFunc(s.Dump.Configs, func(c *eds.Config) bool { return !c.Inactive || c.Message != nil })
}

// File returns the snapshot as if it had been loaded from a file, with one resource for each cluster.
func (s *Snapshot) File(name string) *eds.File {
	f := s.resourceFile(name)
	f.Unread = slices.Concat(s.Notes(name), s.State.Notes(name), admindump.NotesOnLeftOut(name, s.factsMissingFrom(f)))
	if s.isGRPCClient() {
		s.addClientState(f)
	}
	return f
}

func (s *Snapshot) resourceFile(name string) *eds.File {
	if s.Served != nil {
		return s.servedFile(name)
	}

	s.named.Do(func() { s.setFileName(name) })
	if s.Dump != nil {
		return dumpFile(name, s.Dump)
	}

	f := &eds.File{Name: name}
	add := func(r eds.Resource) { f.Resources = append(f.Resources, inSource(name, r)) }
	for _, held := range s.Assignments {
		r := *cmp.Or(held.Assignment, held.Broken)
		add(r)
		for _, c := range held.shared {
			r.Cluster = &eds.Cluster{Message: c}
			add(r)
		}
	}
	linkToClusters(f.Resources, s.rejectedClusters(name))
	return f
}

// Unnarrowed returns all that was read of an Envoy whose File has only the named clusters, and nil for other sources.
// Clusters that those do not depend on may lack their hosts.
func (s *Snapshot) Unnarrowed(name string) *eds.File {
	if s.unnarrowed == nil {
		return nil
	}
	s.named.Do(func() { s.setFileName(name) })
	return dumpFile(name, s.unnarrowed)
}

func dumpFile(name string, dump *eds.File) *eds.File {
	f := &eds.File{Name: name, Configs: withoutRetiredRoutes(dump)}
	for _, r := range dump.Resources {
		if r.Kind() != eds.KindEmpty && r.Kind() != eds.KindUnreadable {
			f.Resources = append(f.Resources, inSource(name, *r))
		}
	}

	state := dump.State()
	f.RetiredRoutes = slices.DeleteFunc(dump.RouteConfigs(), func(rc eds.RouteConfig) bool { return !state.IsRetired(rc.Message.GetName()) })
	return f
}

// setFileName places the bootstraps and other configuration of the snapshot in a file that has no positions.
func (s *Snapshot) setFileName(name string) {
	for _, held := range s.Assignments {
		if r := held.Assignment; r != nil && r.Dumped != nil {
			r.Dumped.File = name
		}
	}
	if dump := cmp.Or(s.unnarrowed, s.Dump); dump != nil {
		for _, c := range dump.Configs {
			c.Entry.File = name
			c.Entry.Problems = withoutPositions(c.Entry.Problems)
		}
	}
}

func (s *Snapshot) servedFile(name string) *eds.File {
	s.named.Do(func() {
		var assignments []*eds.Resource
		for _, held := range s.Assignments {
			r := inSource(name, *cmp.Or(held.Assignment, held.Broken))
			r.Name = cmp.Or(held.Name, r.Name)
			assignments = append(assignments, r)
		}
		s.linked = s.proxy.file(eds.NewLoader(s.Loading), name, s.Served, assignments)
	})
	f := &eds.File{Name: name, Configs: slices.Clone(s.linked.Configs), AllClusters: s.linked.AllClusters}
	for _, r := range s.linked.Resources {
		f.Resources = append(f.Resources, new(*r))
	}
	return f
}

// inSource returns a resource of the named source. Positions would refer to the text of a reply, which the user does not see.
func inSource(name string, r eds.Resource) *eds.Resource {
	r.File = name
	r.Node = document.Node{}
	r.Problems = withoutPositions(r.Problems)
	if r.Cluster != nil {
		r.Cluster = &eds.Cluster{File: name, Message: r.Cluster.Message}
	}
	return &r
}

// withoutPositions removes the positions from the problems about a proxy's state.
func withoutPositions(problems []diag.Problem) []diag.Problem {
	problems = slices.Clone(problems)
	for i, p := range problems {
		if admindump.IsStateRule(p.Rule) {
			problems[i].Span = diag.Span{}
		}
	}
	return problems
}

// ClusterResource returns the resource for a cluster of a CDS response and its inline assignment, if any.
func ClusterResource(m *clusterv3.Cluster, index int) *eds.Resource {
	assignment := cmp.Or(m.GetLoadAssignment(), &endpointv3.ClusterLoadAssignment{})
	return &eds.Resource{
		Name: m.GetName(), APIVersion: envoyapi.V3, Shape: eds.ShapeCDS, Source: eds.FromCDS, Origin: eds.OriginCDS,
		Assignment: assignment, Original: assignment, Absent: m.GetLoadAssignment() == nil, Cluster: &eds.Cluster{Message: m, Index: index},
	}
}
