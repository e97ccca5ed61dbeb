package simulate

import (
	"fmt"
	"math"
	"slices"

	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
)

// maxSweepPoints bounds a sweep: one point an endpoint up to here, then one a percent.
const maxSweepPoints = 101

// Sweep is the spillover curve of one assignment and client: what happens as more and more of a selection fails.
type Sweep struct {
	Name     string `json:"name"`
	File     string `json:"file"`
	Client   string `json:"client"`
	Selector string `json:"selector"`
	Selected int    `json:"selected"` // endpoints
	// Environments are those of a project's settings that deploy it.
	Environments []string `json:"environments,omitempty"`
	// Priorities are the levels that the points have shares for.
	Priorities []uint32     `json:"priorities"`
	Points     []SweepPoint `json:"points"`
	// Clusters names the cluster of each entry of Priorities. It is set for routes and aggregate clusters.
	Clusters []string   `json:"clusters,omitempty"`
	Notes    diag.Notes `json:"notes,omitempty"`
	WhatIfs  []string   `json:"what_ifs,omitempty"` // as in Result
}

// SweepPoint is the traffic with some endpoints failed.
type SweepPoint struct {
	Failed  int     `json:"failed"`  // endpoints
	Percent float64 `json:"percent"` // of the selection
	// Shares by priority, in the order of Sweep.Priorities.
	Shares      []float64 `json:"shares"`
	Selection   float64   `json:"selection"` // share of the selected endpoints, failed or not
	Dropped     float64   `json:"dropped"`
	Unavailable float64   `json:"unavailable"`
	// Panic lists the priorities that are in panic and get traffic.
	Panic []uint32 `json:"panic"`
	// MaxEndpoint is the largest share of one endpoint.
	MaxEndpoint float64 `json:"max_endpoint"`
	// ToUnhealthy is the share of first attempts that go to unhealthy or unreachable endpoints.
	ToUnhealthy float64 `json:"-"`

	Localities []SweepLocality `json:"localities"`
	LocalReply float64         `json:"local_reply,omitempty"`
	Untraced   float64         `json:"untraced,omitempty"`
	CrossZone  *float64        `json:"cross_zone,omitempty"` // set for a fleet
}

// SweepLocality is the share of one locality at one point of a sweep.
type SweepLocality struct {
	Cluster  string `json:"cluster,omitempty"`
	Priority uint32 `json:"priority"`
	LocalityID
	Share float64 `json:"share"`
	Panic bool    `json:"panic,omitempty"` // its priority is in panic
}

// RunSweep fails 0 to 100 % of the endpoints that a selector picks, on top of the options' own changes. Which endpoints
// fail first: see Change.Count. The assignment must be accepted, or the options force it; otherwise the result says why and
// the sweep is nil. The result is also there when the selector matches nothing, which is an error.
// Each result comes from simulate, which may follow a route or a fleet.
func RunSweep(simulate func(*Options) (*Result, error), o *Options, s selector.Selector) (*Sweep, *Result, error) {
	options := *o
	options.HashKeys, options.Requests, options.Explain = nil, 0, false
	first, err := simulate(&options)
	if err != nil || !first.Accepted() && (!o.Force || first.Verdict == diag.NotApplicable) {
		return nil, first, err
	}
	if len(first.Clusters) == 0 && first.Fleet == nil {
		// The verdict does not depend on health, and hash tables can be reused as long as there is only one policy.
		options.AssumeAccepted, options.tables = true, &envoy.Tables{}
	}
	refs, err := s.Select(first.cla)
	if err != nil {
		return nil, first, err
	}
	counts := sweepCounts(len(refs))
	if err := o.Budget.Check(int64(len(counts)) * charged(first.tableEntries)); err != nil {
		return nil, nil, err
	}
	selection := map[selector.Ref]bool{}
	for _, ref := range refs {
		selection[ref] = true
	}
	out := &Sweep{Name: first.Name, File: first.File, Client: first.Client, Selector: s.String(), Selected: len(refs)}
	for _, p := range first.Priorities {
		out.Priorities = append(out.Priorities, p.Priority)
		if len(first.Clusters) > 0 {
			out.Clusters = append(out.Clusters, p.Cluster)
		}
	}
	out.Notes = first.Notes.WithAdvice(nil)
	seen := slices.Clip(first.Notes)
	for _, n := range counts {
		options.Changes = append(slices.Clone(o.Changes), Change{Kind: Fail, Selector: selector.Checked(s), Count: &n})
		result, err := simulate(&options)
		if err != nil {
			return nil, nil, err
		}
		out.Points = append(out.Points, sweepPoint(result, first.Priorities, selection, n))
		for _, note := range result.Notes {
			if seen.Add(note) {
				out.Notes = append(out.Notes, diag.Notes{note.About(fmt.Sprintf("with %d failed", n))}.WithAdvice(o.Advice)...)
			}
		}
	}
	return out, first, nil
}

// sweepCounts are the numbers of failed endpoints of a selection of n.
func sweepCounts(n int) []int {
	points := min(n+1, maxSweepPoints)
	counts := make([]int, points)
	for i := range counts {
		counts[i] = int(math.Round(float64(i) * float64(n) / float64(max(points-1, 1))))
	}
	return counts
}

func sweepPoint(r *Result, levels []Priority, selection map[selector.Ref]bool, failed int) SweepPoint {
	p := SweepPoint{
		Failed: failed, Percent: 100 * float64(failed) / float64(len(selection)), Panic: []uint32{},
		Dropped: r.Dropped, Unavailable: r.Unavailable, Shares: make([]float64, len(levels)),
		LocalReply: r.LocalReply, Untraced: r.Untraced, Localities: []SweepLocality{},
	}
	if r.Fleet != nil {
		p.CrossZone = &r.Fleet.CrossZone
	}
	for _, level := range r.Priorities {
		if i := slices.IndexFunc(levels, func(l Priority) bool { return l.Cluster == level.Cluster && l.Priority == level.Priority }); i >= 0 {
			p.Shares[i] = level.Share
		}
		for _, l := range level.Localities {
			p.Localities = append(p.Localities, SweepLocality{level.Cluster, level.Priority, l.LocalityID, l.Share, level.Panic})
		}
		reached := level.Cluster == "" || level.Share+level.Unavailable > 0
		if level.Panic && level.Load != (Percents{}) && reached && !slices.Contains(p.Panic, level.Priority) {
			p.Panic = append(p.Panic, level.Priority)
		}
	}
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		p.MaxEndpoint = max(p.MaxEndpoint, e.Share)
		if e.refuses() {
			p.ToUnhealthy += e.Share
		}
		if selection[selector.Ref{Group: e.Group, Index: e.Index}] {
			p.Selection += e.Share
		}
	}
	p.Selection = min(p.Selection, 1)
	return p
}
