package rewrite

import (
	"cmp"
	"errors"
	"slices"

	"github.com/edsctl/edsctl/internal/check/obstacle"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/lb"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Settings returns the options with which an assignment is simulated.
type Settings func(*workspace.Assignment) *simulate.Options

// addEffects adds to a report how a new version of the file moves the traffic, and a warning for each kind of harm. It returns
// the outages.
func (f *File) addEffects(r *Report, pairs []versions, proposal Proposal) (outages []*Refusal) {
	for _, p := range pairs {
		if p.now == nil {
			continue
		}

		j := judgement{versions: p, settings: proposal.Settings, maxLoad: proposal.MaxLoad, isAccepted: proposal.After == f.accepted}
		err := j.run(f)
		if errors.Is(err, lb.ErrLimit) {
			err = cmp.Or(j.findUnservedWithSmallTables(f), err)
		}
		if err != nil {
			r.Notes.Add(diag.Notef("effect-unknown", "the effect on traffic is unknown: %s: %v", p.was.Name, err))
		}
		r.Notes = append(r.Notes, j.sessionNotes()...)
		r.Effects = append(r.Effects, j.effects...)
		for _, n := range slices.Concat(summarize(j.concerns), j.hostWarnings(), j.reloadWarnings()) {
			r.Remarks = withRemark(r.Remarks, Warning(n.About(p.was.Name)))
		}
		if refusal := j.refuseOutage(f, proposal); refusal != nil {
			outages = append(outages, refusal)
		}
	}
	r.Effects = mergeEffects(r.Effects)
	return outages
}

// judgement compares the versions of an assignment for one cluster.
type judgement struct {
	versions
	settings   Settings
	maxLoad    float64
	isAccepted bool // by every client, so that a large assignment need not be validated again

	changes  *diff.Result
	update   *hostload.Update
	effects  []Effect
	concerns []concern
	doubts   []hostload.Doubt
	unserved []viewpoint // whose requests lose their last host
}

func (j *judgement) pair() diff.Pair { return diff.Pair{Old: j.was.Resource, New: j.now.Resource} }

func (j *judgement) run(f *File) error {
	j.changes = diff.Compare(j.pair())
	if j.changes.Same() {
		return nil
	}
	j.doubts = hostload.ReviewHosts(j.pair(), j.changes.Changes, j.settings(j.now))

	verdicts := coverage.Decisions{{Verdict: diag.Verdict{Kind: diag.Accept}}, {Verdict: diag.Verdict{Kind: diag.Accept}}}
	if !j.isAccepted {
		verdicts = j.settings(j.now).Judge(j.now.Resource)
	}
	setAside := j.now.Obstacle()
	j.update = hostload.NewUpdate(j.was.Resource, j.now.Resource, f.Profile.Validation.EnvoyVersion)

	views := f.viewpoints(j.settings, []*workspace.Assignment{j.was})
	for _, v := range j.affected(views) {
		if v.mode == WeightedMode { // one comparison covers both modes
			continue
		}
		effect, err := j.compare(v)
		if err != nil {
			return err
		}
		if kind := verdicts[v.client].Kind; kind != diag.Accept && kind != diag.NotApplicable {
			effect.NewVerdict = kind
		}
		if setAside != nil {
			effect.AddNotes(obstacle.Note(setAside))
		}
		if !v.assumed {
			j.effects = append(j.effects, effect)
		}
	}
	return j.findUnselected(views)
}

// doubtCodes are the codes of the warnings about changed hosts. Addresses and ports get none, because the user has just given them
// or sees them in the line of the change.
var doubtCodes = map[hostload.DoubtKind]string{
	hostload.OddSocket:    "odd-socket",
	hostload.MovedSocket:  "moved-socket",
	hostload.NoStandby:    "no-standby",
	hostload.LostSessions: "strict-session",
	hostload.NotReady:     "not-ready",
}

// hostWarnings names the side effects for which the gate would ask for a review.
func (j *judgement) hostWarnings() (warnings diag.Notes) {
	for _, doubt := range j.doubts {
		if code, isWarning := doubtCodes[doubt.Kind]; isWarning {
			warnings.Add(diag.Notef(code, "%s; check that %s", doubt.Describe(""), doubt.Check()))
		}
	}
	return warnings
}

// compare records the concerns of a viewpoint, and returns its shares as diff shows them.
func (j *judgement) compare(v viewpoint) (Effect, error) {
	effect := Effect{Assignment: j.was.Name, Subset: v.subset}
	if c := j.now.Cluster; c != nil && c.Message.GetName() != j.was.Name {
		effect.Cluster = c.Message.GetName()
	}
	oldOptions := v.options
	v.options = new(*oldOptions)
	v.options.Clusters = j.settings(j.now).Clusters
	if j.isAccepted {
		v.options.AssumeAccepted = true
	}

	result := *j.changes
	if err := result.Impact(j.pair(), v.client, oldOptions, v.options); err != nil {
		return effect, err
	}

	if slices.ContainsFunc(result.Traffic, func(t diff.Traffic) bool { return losesService(&t) }) {
		v.mode = ""
		j.unserved = append(j.unserved, v)
	}

	modes := result.Traffic[0].Modes()
	for i, t := range modes {
		v.mode = ""
		if len(modes) > 1 {
			v.mode = []Mode{DefaultMode, WeightedMode}[i]
		}
		view := rehearsedView{v, t.Before, func() *simulate.Result { return t.After }}
		found, err := view.concerns(j.update, t.After, j.maxLoad)
		if err != nil {
			return effect, err
		}
		j.concerns = append(j.concerns, found...)
	}

	_, err := j.update.ShowKept(&result, j.was.Resource, oldOptions, v.options)
	effect.Traffic = result.Traffic[0]
	return effect, err
}
