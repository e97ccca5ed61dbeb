package diff

import (
	"cmp"
	"errors"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/model/oldapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Traffic is what a change does under one client. Shares are those of the simulation; Delta is after minus before.
type Traffic struct {
	Client     string           `json:"client"` // envoy, grpc, or a further library of gRPC whose shares differ
	OldVerdict diag.VerdictKind `json:"old_verdict"`
	NewVerdict diag.VerdictKind `json:"new_verdict"`
	OldMessage string           `json:"old_message,omitempty"`
	NewMessage string           `json:"new_message,omitempty"`
	// OldCause and NewCause are the findings that decided the verdicts, as in the result of simulate.
	OldCause, NewCause *diag.Finding `json:"-"`
	// Kept: the client refuses the new assignment and goes on with the old one, so that nothing moves.
	Kept      bool   `json:"kept,omitempty"`
	Policy    string `json:"policy"`
	OldPolicy string `json:"old_policy,omitempty"` // where it is another one
	// Unit is as in the result of simulate.
	Unit  simulate.Unit `json:"unit,omitempty"`
	Notes diag.Notes    `json:"notes,omitempty"`
	// AsDocumented is set if the shares follow the API's documentation where the client does not.
	AsDocumented bool `json:"-"`

	Dropped     Shift `json:"dropped"`
	Unavailable Shift `json:"unavailable"`
	// LocalReply, Untraced and Clusters are set for routes and aggregate clusters, in place of Priorities and Localities.
	LocalReply Shift           `json:"local_reply,omitzero"`
	Untraced   Shift           `json:"untraced,omitzero"`
	Clusters   []ClusterShift  `json:"clusters,omitempty"`
	Priorities []PriorityShift `json:"priorities"`
	Localities []LocalityShift `json:"localities"`
	// Endpoints are those that changed themselves and those whose share moves by more than Threshold, the largest delta
	// first. Others sums up the rest.
	Endpoints []EndpointShift `json:"endpoints"`
	Others    Others          `json:"others"`
	// KeysMoved is the part of the hash space whose endpoint is another one afterwards; null for policies without hash.
	KeysMoved *float64 `json:"keys_moved"`
	// LocalityWeighted is the traffic if the cluster uses locality weights. It is set when the cluster is not in the input
	// and its mode matters; the other fields are then those of Envoy's default, which ignores the weights.
	LocalityWeighted *Traffic `json:"locality_weighted,omitempty"`

	// Before and After hold the complete distributions, including what does not move. Only their shares, verdicts, API versions
	// and the notes that name the files they used are set.
	Before, After *simulate.Result `json:"-"`

	others []Traffic // see OfOtherLibraries
}

// AddNotes appends to Notes.
func (t *Traffic) AddNotes(notes ...diag.Note) { t.Notes = append(slices.Clip(t.Notes), notes...) }

// Threshold is the least difference of a share that is listed for endpoints that did not change themselves: what two
// decimals in percent show.
const Threshold = 0.00005

// Shift is a share before and after.
type Shift struct {
	Before float64 `json:"before"`
	After  float64 `json:"after"`
	Delta  float64 `json:"delta"`
}

// PriorityShift is the shift of a priority.
type PriorityShift struct {
	Priority uint32 `json:"priority"`
	Shift
}

// LocalityShift is the shift of a locality at a priority.
type LocalityShift struct {
	Priority uint32 `json:"priority"`
	simulate.LocalityID
	Shift
}

// Others are the endpoints that are not listed: how many have another share than before, and what they gain or lose
// together.
type Others struct {
	Count int     `json:"count"`
	Delta float64 `json:"delta"`
}

func shift(before, after float64) Shift { return Shift{before, after, after - before} }

// add puts more on both sides.
func (s *Shift) add(before, after float64) { *s = shift(s.Before+before, s.After+after) }

// Impact simulates both versions of a pair for a client and adds the difference to the result, followed by OfOtherLibraries. Nothing is added when
// nothing changed, or when there is only one version. options are those of each side: a resource's verdict depends on how
// its file is read.
func (r *Result) Impact(p Pair, client diag.Client, before, after *simulate.Options) error {
	if r.Same() || r.compared == nil {
		return nil
	}
	p = fillUnknowns(p)
	t, err := r.simulate(p, client, before, after)
	if err != nil {
		return err
	}
	unknown := simulate.LocalityModeUnknown(p.Old, client, before) || simulate.LocalityModeUnknown(p.New, client, after)
	if unknown && t.After.Accepted() && !t.Kept {
		weighted, err := r.simulate(p, client, localityWeighted(before, t.Before), localityWeighted(after, t.After))
		if err != nil {
			return err
		}
		if !t.Before.SameShares(weighted.Before) || !t.After.SameShares(weighted.After) {
			weighted.Notes = nil
			t.LocalityWeighted = &weighted
		}
	}
	t.weighMissingCluster()
	r.Traffic = append(append(r.Traffic, t), t.others...)
	return nil
}

// localityWeighted returns the options for the other locality mode. A version that was accepted need not be validated again.
func localityWeighted(o *simulate.Options, first *simulate.Result) *simulate.Options {
	o = o.WithLocalityWeights()
	o.AssumeAccepted = o.AssumeAccepted || first.Verdict == diag.Accept
	return o
}

// weighMissingCluster makes the note about a missing cluster routine, unless the shares depend on one of its settings.
func (t *Traffic) weighMissingCluster() {
	matters := t.LocalityWeighted != nil || t.Before.UsesPanic() || t.After.UsesPanic()
	for i, n := range t.Notes {
		if n.Code == "no-cluster" {
			t.Notes[i].Routine = !matters
		}
	}
}

func (r *Result) simulate(p Pair, client diag.Client, before, after *simulate.Options) (Traffic, error) {
	var was, now *simulate.Result
	var errs [2]error
	wait := parallel.Go(func() { was, errs[0] = simulate.FromResource(p.Old, client, before) })
	now, errs[1] = simulate.FromResource(p.New, client, after)
	wait()
	if err := errors.Join(errs[:]...); err != nil {
		return Traffic{}, err
	}

	var t Traffic
	if keepsOld(p, was, now) {
		t = keptTraffic(client, was, now)
	} else {
		t = r.traffic(client, was, now)
	}
	t.others = OfOtherLibraries(was, now, r.traffic)
	return t, nil
}

// OfOtherLibraries compares two results for each further library of gRPC whose shares differ from the first one's in either, or
// that accepts a version which another rejects. If both are rejected, the gate compares them as if they were not.
func OfOtherLibraries(was, now *simulate.Result, compare func(client diag.Client, was, now *simulate.Result) Traffic) (traffic []Traffic) {
	if !was.Accepted() && !now.Accepted() {
		return nil
	}
	for _, library := range diag.AllLibraries.Names() {
		before, after := was.OfClient(library), now.OfClient(library)
		if before.Accepted() && after.Accepted() && (before != was || after != now) {
			t := compare(diag.GRPC, before, after)
			t.Client, t.Notes = library, nil
			traffic = append(traffic, t)
		}
	}
	return traffic
}

// Modes returns the traffic under each locality mode that the input allows, Envoy's default first.
func (t *Traffic) Modes() []*Traffic {
	if t.LocalityWeighted == nil {
		return []*Traffic{t}
	}
	return []*Traffic{t, t.LocalityWeighted}
}

// keepsOld tells whether the client goes on with the old assignment because it refuses or ignores the update (eds.cc,
// onConfigUpdate; A88). A bootstrap is no update: it is read when Envoy starts, which then fails.
func keepsOld(p Pair, was, now *simulate.Result) bool {
	return was.Accepted() && (now.Verdict == diag.Rejected || now.Verdict == diag.Ignored) && p.New.Source != eds.FromBootstrap
}

// keptTraffic is the traffic of the old assignment on both sides.
func keptTraffic(client diag.Client, was, now *simulate.Result) Traffic {
	t := Traffic{
		Client: client.String(), OldVerdict: was.Verdict, NewVerdict: now.Verdict, OldMessage: was.Message, NewMessage: now.Message, Kept: true,
		Policy: was.Policy, Dropped: shift(was.Dropped, was.Dropped), Unavailable: shift(was.Unavailable, was.Unavailable),
		Priorities: []PriorityShift{}, Localities: []LocalityShift{}, Endpoints: []EndpointShift{},
		Before: distribution(was), After: distribution(was), OldCause: was.Cause, NewCause: now.Cause,
	}
	t.AddNotes(comparedNotes(was)...)
	t.AsDocumented = oldapi.WasFollowed(t.Notes)
	if was.HasPick() {
		t.KeysMoved = new(0.0)
	}
	return t
}

// distribution copies the shares out of a result, so that its hash rings and tables can be freed.
func distribution(r *simulate.Result) *simulate.Result {
	shares := &simulate.Result{
		Name: r.Name, Verdict: r.Verdict, Dropped: r.Dropped, Unavailable: r.Unavailable, LocalReply: r.LocalReply, Untraced: r.Untraced,
		Clusters: r.Clusters, Priorities: r.Priorities, Endpoints: r.Endpoints, ZoneAware: r.ZoneAware, APIVersion: r.APIVersion,
	}
	for _, note := range r.Notes {
		if note.Source != "" {
			shares.AddNotes(note)
		}
	}
	return shares
}

// changedAddresses are the endpoints that a change names.
func (r *Result) changedAddresses() map[string]bool {
	out := map[string]bool{}
	for _, c := range r.Changes {
		if c.Address != "" {
			out[c.Address] = true
		}
	}
	return out
}

// comparedNotes returns the notes of a result without those that have one of the codes. It also omits the settings that have no
// effect, which say nothing about a change.
func comparedNotes(r *simulate.Result, omitted ...string) diag.Notes {
	omitted = append(omitted, "weights-ignored", "hash-ineffective")
	return slices.DeleteFunc(r.Notes.WithAdvice(nil), func(n diag.Note) bool { return slices.Contains(omitted, n.Code) })
}

// withOneMissingCluster keeps the fuller note about a missing cluster if only one version has locality weights.
func withOneMissingCluster(notes diag.Notes) diag.Notes {
	isFuller := func(n diag.Note) bool { return n.Code == "no-cluster" && !n.Routine }
	if slices.ContainsFunc(notes, isFuller) {
		return slices.DeleteFunc(notes, func(n diag.Note) bool { return n.Code == "no-cluster" && n.Routine })
	}
	return notes
}

func newTraffic(client diag.Client, was, now *simulate.Result) Traffic {
	t := Traffic{
		Client: client.String(), OldVerdict: was.Verdict, NewVerdict: now.Verdict, OldMessage: was.Message, NewMessage: now.Message,
		Policy: cmp.Or(now.Policy, was.Policy), Dropped: shift(was.Dropped, now.Dropped), Unavailable: shift(was.Unavailable, now.Unavailable),
		Priorities: []PriorityShift{}, Localities: []LocalityShift{}, Endpoints: []EndpointShift{},
		Before: distribution(was), After: distribution(now), Unit: now.Unit, OldCause: was.Cause, NewCause: now.Cause,
	}
	if leavesConnections(was, now) {
		t.AddNotes(diag.Note{Code: "open-connections", Text: failover.OpenConnections})
	}
	lines := t.Notes.Format(nil)
	// A circuit breaker of zero in the old version would read as an outage of the new one.
	for _, note := range withOneMissingCluster(slices.Concat(comparedNotes(was, "circuit-breaker", simulate.CodeLibrariesDiffer), comparedNotes(now))) {
		if line := note.Format(nil); !slices.Contains(lines, line) {
			lines = append(lines, line)
			t.AddNotes(note)
		}
	}
	t.AsDocumented = oldapi.WasFollowed(t.Notes)

	// A rejected version balances nothing, and its policy may only be the default in place of a misspelt name.
	switch {
	case now.Verdict == diag.Rejected && was.Accepted():
		t.Policy = cmp.Or(was.Policy, now.Policy)
	case was.Verdict == diag.Rejected && now.Accepted(): // Policy is the new one already
	case was.Policy != now.Policy:
		t.OldPolicy = was.Policy
	}
	return t
}

func (r *Result) traffic(client diag.Client, was, now *simulate.Result) Traffic {
	if len(was.Clusters)+len(now.Clusters) > 0 {
		return Between(client, was, now)
	}
	t := newTraffic(client, was, now)
	t.levels(was, now)
	t.endpoints(r.shifts(was, now), r.changedAddresses())
	if was.HasPick() && now.HasPick() {
		t.KeysMoved = new(was.KeysMoved(now))
	}
	return t
}

// levels adds up priorities and localities; only those that move are listed.
func (t *Traffic) levels(was, now *simulate.Result) {
	priorities := map[uint32]*Shift{}
	localities := map[place]*Shift{}
	collect := func(r *simulate.Result, before, after float64) {
		for i := range r.Priorities {
			p := &r.Priorities[i]
			if priorities[p.Priority] == nil {
				priorities[p.Priority] = &Shift{}
			}
			priorities[p.Priority].add(before*p.Share, after*p.Share)
			for _, l := range p.Localities {
				key := place{p.Priority, l.LocalityID}
				if localities[key] == nil {
					localities[key] = &Shift{}
				}
				localities[key].add(before*l.Share, after*l.Share)
			}
		}
	}
	collect(was, 1, 0)
	collect(now, 0, 1)
	for priority, s := range priorities {
		if moves(*s) {
			t.Priorities = append(t.Priorities, PriorityShift{priority, *s})
		}
	}
	slices.SortFunc(t.Priorities, func(a, b PriorityShift) int { return cmp.Compare(a.Priority, b.Priority) })
	for p, s := range localities {
		if moves(*s) {
			t.Localities = append(t.Localities, LocalityShift{p.priority, p.locality, *s})
		}
	}
	slices.SortFunc(t.Localities, func(a, b LocalityShift) int {
		return cmp.Or(cmp.Compare(math.Abs(b.Delta), math.Abs(a.Delta)), place{a.Priority, a.LocalityID}.compare(place{b.Priority, b.LocalityID}))
	})
}

// moves tells a difference from what rounding leaves.
func moves(s Shift) bool { return math.Abs(s.Delta) > 1e-9 }

// shifts pairs the endpoints of two simulations as they were matched. Both list all endpoints in document order, or none
// when the client does not take the assignment.
func (r *Result) shifts(was, now *simulate.Result) []EndpointShift {
	pair := func(address string, before, after int) EndpointShift {
		s := EndpointShift{Address: address}
		if before >= 0 && before < len(was.Endpoints) {
			s.addEndpoint(&was.Endpoints[before], 1, 0)
		}
		if after >= 0 && after < len(now.Endpoints) {
			s.addEndpoint(&now.Endpoints[after], 0, 1)
		}
		return s
	}
	out := make([]EndpointShift, 0, max(len(was.Endpoints), len(now.Endpoints)))
	for i := range r.compared.was {
		if e := &r.compared.was[i]; e.match < 0 {
			out = append(out, pair(e.address, i, -1))
		}
	}
	for i := range r.compared.now {
		e := &r.compared.now[i]
		out = append(out, pair(e.address, int(e.match), i))
	}
	return out
}

// endpoints lists the shifts of endpoints that changed themselves or move by more than Threshold.
func (t *Traffic) endpoints(shifts []EndpointShift, changed map[string]bool) {
	for _, s := range shifts {
		switch {
		case changed[s.Address] || math.Abs(s.Delta) >= Threshold || math.Abs(s.Busy.Delta) >= Threshold:
			t.Endpoints = append(t.Endpoints, s)
		case s.Delta != 0:
			t.Others.Count++
		}
	}
	slices.SortFunc(t.Endpoints, func(a, b EndpointShift) int {
		return cmp.Or(cmp.Compare(math.Abs(b.Delta), math.Abs(a.Delta)), cmp.Compare(a.Address, b.Address))
	})
	// The total of the rest is what the listed ones, the dropped and the unavailable leave.
	listed := 0.0
	for _, e := range t.Endpoints {
		listed += e.Delta
	}
	if t.Others.Count > 0 {
		t.Others.Delta = -(listed + t.Dropped.Delta + t.Unavailable.Delta + t.LocalReply.Delta + t.Untraced.Delta)
	}
}
