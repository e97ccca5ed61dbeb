package clusters

import (
	"cmp"
	"slices"
	"sync"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/base/stage"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// simulateUpdate adds the traffic of an assignment and what follows from it. If the assignment was rejected before and still
// is, the change needs review. The report then shows the real verdicts, and the gate judges the traffic without the error,
// which takes a second simulation.
func (c *Comparer) simulateUpdate(r *result.Result, u *update) error {
	isUnparsed := u.New != nil && (u.New.Unreadable || u.New.Cluster != nil && u.New.Cluster.Unreadable)
	if isUnparsed && c.ComparesAll() && !match.IncludesEnvoy(u.Clients()) { // gRPC has no shares, and the file's error is reported
		markNotComputed(r)
		return nil
	}

	if f := u.NewObstacle(); f != nil && match.IncludesEnvoy(u.Clients()) && c.IsNewObstacle(u.OldUse.Obstacle(), f) {
		u.after.Judge = u.NewUse.Validator().Whole
	}
	if err := setTraffic(r, u, u.Clients()); err != nil {
		return err
	}
	c.noteGRPCOutage(r, u)
	c.noteGRPCWeights(r, u)
	still := stillRejected(r.Traffic, c.Errors)
	if still == nil {
		return c.judgeUpdate(r, u)
	}
	if f := still.NewCause; f != nil && c.New.Unnamed[f.File] {
		return c.simulateDespiteCluster(r, u, f)
	}

	r.AddReason(r.RejectionReasons(still, r.FirstComputedChange())[0])
	shown := r.Traffic
	u.before.AssumeAccepted, u.after.AssumeAccepted = true, true
	if err := setTraffic(r, u, u.Clients()); err != nil {
		return err
	}
	err := c.judgeUpdate(r, u)
	r.AsAccepted, r.Traffic = r.SettledTraffic(), shown
	return err
}

// noteGRPCOutage mentions an update that Envoy survives and that would fail every call of gRPC, if nothing shows the client.
func (c *Comparer) noteGRPCOutage(r *result.Result, u *update) {
	if u.Old == nil || u.New == nil || u.New.Cluster != nil || !u.NewUse.HasDefaultClient || slices.Contains(u.Clients(), diag.GRPC) {
		return
	}
	if slices.ContainsFunc(r.Traffic, func(t diff.Traffic) bool { return t.NewVerdict != diag.Accept || t.Unavailable.After >= 1 }) {
		return
	}

	var stopped diag.Libraries
	for _, library := range diag.AllLibraries.Selected() {
		if client := (grpclib.Client{Library: library}); client.CanServe(u.Old.Assignment) && !client.CanServe(u.New.Assignment) {
			stopped |= diag.LibrariesOf(library)
		}
	}
	if stopped != 0 {
		c.Report.Notes.Add(diag.Notef("grpc-outage", "the change is judged for Envoy, but would fail every call to %s with %s; if that is a client, use --client all",
			r.Name, phrase.Client(stopped.String())))
	}
}

// noteGRPCWeights mentions changed locality weights that Envoy ignores and gRPC follows, if nothing shows the client.
func (c *Comparer) noteGRPCWeights(r *result.Result, u *update) {
	if u.New == nil || u.New.Cluster == nil || !u.NewUse.HasDefaultClient || slices.Contains(u.Clients(), diag.GRPC) {
		return
	}

	proxy := u.NewUse.Deployment
	showsEnvoy := u.New.Surroundings() != nil || proxy != nil && len(proxy.Listeners()) > 0
	changesWeights := slices.ContainsFunc(r.Changes, func(change diff.Change) bool { return change.Kind == diff.LocalityWeight })
	if config := policy.ForEnvoy(u.New.Cluster.Message, envoyapi.NewestEnvoy); changesWeights && !showsEnvoy && !config.LocalityWeights() {
		c.Report.Notes.Add(diag.Notef("grpc-weights",
			"the change is judged for Envoy, which ignores the locality weights of %s; if gRPC is a client, use --client all", r.Name))
	}
}

// stillRejected returns the traffic of the first client that rejects both versions. It returns nil if there is none, or if any
// client newly rejects the assignment or meets an error that stops its traffic.
func stillRejected(traffic []diff.Traffic, table match.ErrorTable) (first *diff.Traffic) {
	for i, t := range traffic {
		if result.IsAccepted(&t) {
			continue
		}
		rejectsBoth := t.OldVerdict == diag.Rejected && t.NewVerdict == t.OldVerdict
		if !rejectsBoth || table.StopsTraffic(result.ClientOf(&t), t.NewCause, t.OldCause) {
			return nil
		}
		first = cmp.Or(first, &traffic[i])
	}
	return first
}

// simulateDespiteCluster judges an assignment without an error that its cluster has outside the compared paths.
func (c *Comparer) simulateDespiteCluster(r *result.Result, u *update, cause *diag.Finding) error {
	c.Report.Notes.Add(diag.Notef("cluster-context", "the cluster in %s has errors, which are set aside; validate that file to see them", cause.File))
	u.before.AssumeAccepted = true
	u.after.AssumeAccepted = true
	if err := setTraffic(r, u, u.Clients()); err != nil {
		return err
	}
	return c.judgeUpdate(r, u)
}

// setTraffic simulates an update for each client.
func setTraffic(r *result.Result, u *update, clients []diag.Client) error {
	pair, before, after := u.Routed, u.before, u.after
	r.Traffic = []diff.Traffic{}
	for _, client := range clients {
		if err := r.Impact(pair, client, before, after); err != nil {
			return err
		}
		t := &r.Traffic[len(r.Traffic)-1]
		t.AddNotes(measure.ZoneNote(pair.New.Surroundings(), t, after)...)
		if client == diag.Envoy && t.Kept && storesDrops(pair, t.NewCause) {
			t.AddNotes(diag.Notef("drops-stored",
				"Envoy stores drop_overloads before it rejects the update, and applies them the next time the endpoints change"))
		}
	}
	return nil
}

// storesDrops tells whether an update that Envoy refuses changes what it drops: endpoints are looked at after the drops,
// which reach the workers with the next change of the hosts (eds.cc, update).
func storesDrops(pair diff.Pair, cause *diag.Finding) bool {
	was, now := pair.Old.Assignment.GetPolicy().GetDropOverloads(), pair.New.Assignment.GetPolicy().GetDropOverloads()
	isSame := func(a, b *endpointv3.ClusterLoadAssignment_Policy_DropOverload) bool { return proto.Equal(a, b) }
	if cause == nil || pair.New.Source == eds.FromCDS || slices.EqualFunc(was, now, isSame) {
		return false
	}
	rule := lint.Lookup(cause.Rule)
	isAfterDrops := func(at diag.Stage) bool { return at == stage.Host || at == stage.AllHosts }
	return rule != nil && slices.ContainsFunc(rule.Stages[diag.Envoy], isAfterDrops)
}

// lacksShares reports whether the new version cannot be simulated for Envoy, or for the only client, as with a third-party
// load balancer.
func lacksShares(traffic []diff.Traffic) bool {
	return slices.ContainsFunc(traffic, func(t diff.Traffic) bool {
		return t.NewVerdict == diag.NotApplicable && (t.Client == diag.Envoy.String() || len(traffic) == 1)
	})
}

type judgeFunc = func(r *eds.Resource, only ...diag.Client) coverage.Decisions

// setOldSiblingsAside keeps an old error in another resource of the response from hiding what an update does to the traffic.
// If Envoy rejects both versions for such an error, the verdicts stay, and simulateUpdate asks for a review.
func (c *Comparer) setOldSiblingsAside(u *update) {
	judgeNew := u.after.Judge
	isStillRejected := sync.OnceValue(func() bool {
		d := judgeNew(u.New, diag.Envoy)[diag.Envoy]
		return d.Sibling.Decides() && d.Kind == diag.Rejected
	})
	u.before.Judge = withoutSibling(u.before.Judge, func(coverage.Decision) bool { return !isStillRejected() })
	u.after.Judge = withoutSibling(judgeNew, func(d coverage.Decision) bool {
		return d.Kind == diag.Unknown && c.hasOldCounterpart(d.Cause)
	})
}

// hasOldCounterpart reports whether the old version is known to have an error of the new one, or a similar error.
func (c *Comparer) hasOldCounterpart(f *diag.Finding) bool {
	age := c.Errors.AgeOf(diag.Envoy, f)
	if age == match.AgeUnknown { // a file is unchanged then, but a served resource that was not requested was never compared
		return !c.New.IsServed()
	}
	return age != match.AgeNew
}

// withoutSibling returns a judge that accepts a valid resource despite the siblings that isSetAside selects.
func withoutSibling(judge judgeFunc, isSetAside func(coverage.Decision) bool) judgeFunc {
	return func(r *eds.Resource, only ...diag.Client) coverage.Decisions {
		decisions := judge(r, only...)
		if d := decisions[diag.Envoy]; d.Sibling.Decides() && isSetAside(d) {
			decisions[diag.Envoy] = coverage.Decision{Verdict: diag.Verdict{Kind: diag.Accept}, IgnoredWeights: d.IgnoredWeights}
		}
		return decisions
	}
}
