package validate

import (
	"cmp"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Responses groups resources by the EDS or CDS response that they came in, so that the verdict on one of them can take the
// others into account. Each response is judged once, when it is first needed. The zero value is empty.
type Responses struct {
	byKey map[responseKey]*response
}

// responseKey keeps the clusters and assignments of one file apart, because a control plane would send them separately.
type responseKey struct {
	id   eds.ResponseID
	kind coverage.Kind // Cluster or Assignment
}

// slot is the place of a resource in a response.
type slot struct {
	responseKey
	index int
}

type response struct {
	kind    coverage.Kind
	members []member

	mu     sync.Mutex
	faults map[bool][]Fault // by whether the members are read as documented
}

type member struct {
	resource *eds.Resource
	index    int
	options  *Options
}

// Fault is the error for which Envoy rejects one resource of a response.
type Fault struct {
	Resource *eds.Resource
	Index    int // in the response
	// Early is set if Envoy finds the error while it decodes the response, before it has applied any resource.
	Early   bool
	Message string // Envoy's own
	Cause   *diag.Finding

	kind coverage.Kind
}

// Add records resources with the options that apply to them, and whatever else a server has sent in their responses. It must
// not be called once the responses are in use.
func (s *Responses) Add(resources []*eds.Resource, o Options) {
	added := s.add(resources, &o)
	completed := map[eds.ResponseID]bool{}
	complete := func(r *eds.Resource) {
		if r != nil && r.Response != nil && !completed[r.Response.ID()] {
			completed[r.Response.ID()] = true
			s.add(restOfResponse(r, added), &o)
		}
	}
	for _, r := range resources {
		complete(r)
		complete(r.NamedBy)
	}
}

// restOfResponse returns what a server has sent together with r, apart from the slots that were added.
func restOfResponse(r *eds.Resource, added map[slot]bool) (rest []*eds.Resource) {
	for _, sent := range r.Response.Sent {
		if !slices.ContainsFunc(slotsOf(sent), func(at slot) bool { return added[at] }) {
			other := *sent
			other.File, other.Origin = r.File, r.Origin // Envoy decodes all of a response with the same settings
			rest = append(rest, &other)
		}
	}
	return rest
}

func (s *Responses) add(resources []*eds.Resource, o *Options) (added map[slot]bool) {
	if s.byKey == nil {
		s.byKey = map[responseKey]*response{}
	}

	added = make(map[slot]bool, len(resources))
	for _, r := range resources {
		for _, at := range slotsOf(r) {
			group := s.byKey[at.responseKey]
			if group == nil {
				group = &response{kind: at.kind, faults: map[bool][]Fault{}}
				s.byKey[at.responseKey] = group
			}
			group.members = append(group.members, member{r, at.index, o})
			added[at] = true
		}
	}
	return added
}

// slotsOf returns the places of a resource's cluster and of its assignment, as far as they came in responses.
func slotsOf(r *eds.Resource) (slots []slot) {
	entry := cmp.Or(r.NamedBy, r)
	isFromCDS := entry.Cluster != nil && entry.Source == eds.FromCDS && !entry.Cluster.FromFlag
	mayBeCluster := entry.Cluster == nil && entry.Absent
	if entry.Response.ID().IsValid() && (isFromCDS || mayBeCluster) {
		slots = append(slots, slotIn(entry.Response, coverage.Cluster))
	}
	if r.Response.ID().IsValid() && !r.Source.InLoadAssignment() {
		slots = append(slots, slotIn(r.Response, coverage.Assignment))
	}
	return slots
}

func slotIn(r *eds.Response, kind coverage.Kind) slot {
	return slot{responseKey{r.ID(), kind}, r.Index}
}

// Faults returns the errors that Envoy meets in the response of an added assignment or cluster, the early ones first.
func (s *Responses) Faults(r *eds.Resource) []Fault {
	slots := slotsOf(r)
	if len(slots) == 0 {
		return nil
	}
	group := s.byKey[slots[len(slots)-1].responseKey]
	if group == nil {
		return nil
	}
	return group.judge(group.members[0].options.AsDocumented, nil)
}

// judge finds the faults of the response. It does not judge the members again whose own verdicts are known.
func (g *response) judge(asDocumented bool, known map[*eds.Resource]*Resource) []Fault {
	g.mu.Lock()
	defer g.mu.Unlock()
	if faults, ok := g.faults[asDocumented]; ok {
		return faults
	}

	byMember := make([]*Fault, len(g.members))
	parallel.For(len(g.members), g.members[0].options.Workers, func(i int) {
		m := g.members[i]
		judged := known[m.resource]
		if judged == nil {
			judged = m.judge(g.kind, asDocumented)
		}
		byMember[i] = m.fault(g.kind, judged)
	})

	var early, late []Fault
	byMember = slices.DeleteFunc(byMember, func(f *Fault) bool { return f == nil })
	slices.SortStableFunc(byMember, func(a, b *Fault) int { return cmp.Compare(a.Index, b.Index) })
	for _, f := range slices.CompactFunc(byMember, isSameFault) {
		if f.Early {
			early = append(early, *f)
		} else {
			late = append(late, *f)
		}
	}
	if g.kind == coverage.Assignment {
		// Envoy applies assignments in no fixed order, so the report should not depend on the server's.
		slices.SortStableFunc(late, func(a, b Fault) int { return cmp.Compare(a.Resource.Name, b.Resource.Name) })
	}

	g.faults[asDocumented] = slices.Concat(early, late)
	return g.faults[asDocumented]
}

// isSameFault is true for the copies that result if one resource is a member several times, as for each of its clusters.
func isSameFault(a, b *Fault) bool {
	return a.Index == b.Index && a.Early == b.Early && usesADS(a.Resource.Cluster) == usesADS(b.Resource.Cluster)
}

func (m member) judge(kind coverage.Kind, asDocumented bool) *Resource {
	r := m.resource
	if kind == coverage.Cluster {
		r = cmp.Or(r.NamedBy, r)
	}
	if asDocumented {
		r = oldapi.Resolve(r)
	}

	options := *m.options
	options.verdictsOnly, options.EnvoyOnly = true, true
	return new(judge(r, options, func(found) {}))
}

// fault returns nil unless Envoy meets an error in the member while it handles a response of the given kind.
func (m member) fault(kind coverage.Kind, judged *Resource) *Fault {
	subject := judged.Subjects[diag.Envoy]
	own := coverage.Decision{Verdict: judged.Verdicts[diag.Envoy], Cause: subject.Cause}
	if subject.Obstacle != nil {
		own = subject.Own
	}
	if rank(own.Kind) < rank(diag.Rejected) || dependsOnTemplate(m.resource, own.Cause) {
		return nil
	}

	at := own.Cause.Clients[diag.Envoy].Stage
	switch {
	case m.resource.Cluster != nil && subject.OwnIsAboutCluster != (kind == coverage.Cluster):
		return nil
	case kind == coverage.Assignment && m.resource.Response.Unrequested && !checksUnrequested(judged.Source, at):
		return nil
	}
	return &Fault{Resource: m.resource, Index: m.index, Early: at < stage.Watch, Message: own.Message, Cause: own.Cause, kind: kind}
}

// dependsOnTemplate reports whether an error in a file may be gone once its placeholders are filled in.
func dependsOnTemplate(r *eds.Resource, f *diag.Finding) bool {
	isFromServer := r.Response != nil && r.Response.Sent != nil
	if isFromServer || !f.Span.IsKnown() {
		return false
	}
	return f.Rule == "template-unrendered" || eds.HasPlaceholder(f.Message)
}

// checksUnrequested reports whether a resource that nobody requested gets as far as a stage. In delta, it is never decoded.
func checksUnrequested(source eds.Source, at diag.Stage) bool {
	if source == eds.FromDelta {
		return at < stage.Unpack
	}
	return at < stage.Watch
}
