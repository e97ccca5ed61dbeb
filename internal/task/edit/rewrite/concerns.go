package rewrite

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

type concernKind int

// The gate objects to the kinds up to warmUpHarm.
const (
	moreFailures concernKind = iota
	overload
	warmUpHarm
	warmUpPanic
	warmUpFailover
	unselectedHost
	mildRisk // makes sync take smaller steps, but is not worth a warning
)

// concernCodes are the codes of the warnings.
var concernCodes = [mildRisk]string{
	moreFailures: "more-failures", overload: "overload", warmUpHarm: "warm-up-harm", warmUpPanic: "warm-up-panic",
	warmUpFailover: "warm-up-failover", unselectedHost: "unselected-host",
}

// concern is a way in which an update harms the requests of one viewpoint.
type concern struct {
	kind concernKind
	text string
	size float64 // compares concerns of one kind
	view viewpoint
}

// concerns judges an update whose new version has the traffic after.
func (v rehearsedView) concerns(u *hostload.Update, after *simulate.Result, limit float64) (found []concern, err error) {
	if !v.before.Accepted() || !after.Accepted() {
		return nil, nil
	}

	var harm *RefusedError
	var states []hostload.WarmUp
	wait := parallel.Go(func() { harm = harmOf(v.before, after, limit) })
	if v.client == diag.Envoy {
		states, err = u.WarmUps(v.before, after, v.options)
	}
	wait()

	if harm != nil {
		found = append(found, v.lastingConcern(harm, u, after))
	}
	for _, state := range states {
		found = append(found, v.warmUpConcerns(state, limit)...)
	}
	return found, err
}

// lastingConcern describes the harm that remains when an update has taken full effect.
func (v viewpoint) lastingConcern(harm *RefusedError, u *hostload.Update, after *simulate.Result) concern {
	text := harm.Reason
	if v.client == diag.Envoy && len(u.Kept) > 0 {
		text += " once the removed hosts stop"
	}

	if harm.Allowance > 0 {
		return concern{overload, text, harm.Allowance, v}
	}
	return concern{moreFailures, text, outage.LossOf(after).Total(), v}
}

// warmUpConcerns judges a state in which the new hosts do not yet take their share.
func (v rehearsedView) warmUpConcerns(state hostload.WarmUp, limit float64) (found []concern) {
	add := func(kind concernKind, text string, size float64) {
		found = append(found, concern{kind, text, size, v.viewpoint})
	}

	var harm *RefusedError
	wait := parallel.Go(func() { harm = harmOf(v.before, state.Traffic, limit) })
	if text := state.Harm(true); text != "" {
		add(warmUpHarm, text, outage.LossOf(state.Traffic).Total())
	}
	wait()

	switch {
	case state.ReplacesAll: // its harm says where the requests go
	case state.Unchecked > 0:
		add(warmUpPanic, state.PanicNote(), state.Unchecked)
	case v.failsOver(state.Traffic):
		add(warmUpFailover, "some requests fail over until the new hosts pass their first health check", 0)
	case harm != nil:
		add(mildRisk, harm.Reason, 0)
	}
	return found
}

// summarize describes the worst concern of each kind, and names the other subsets that share it.
func summarize(all []concern) (warnings diag.Notes) {
	for kind := range mildRisk {
		same := grouping.Where(all, func(c concern) bool { return c.kind == kind })
		if len(same) == 0 {
			continue
		}
		certain := grouping.Preferring(same, func(c concern) bool { return !c.view.assumed })
		worst := slices.MaxFunc(certain, func(a, b concern) int { return cmp.Compare(a.size, b.size) })
		if slices.ContainsFunc(same, func(c concern) bool {
			return c.text == worst.text && c.view.mode != "" && c.view.mode != worst.view.mode
		}) {
			worst.view.mode = ""
		}
		text := worst.view.introduction() + worst.text
		if kind == warmUpPanic || kind == warmUpFailover {
			text += "; add hosts only once they answer"
		}
		others := grouping.Where(same, func(c concern) bool { return c.view.requests() != worst.view.requests() })
		if names := grouping.Map(others, func(c concern) string { return c.view.requests() }); len(names) > 0 {
			text += "; this also affects " + phrase.List(slices.Compact(names), phrase.Few)
		}
		warnings = append(warnings, diag.Note{Code: concernCodes[kind], Text: text, Size: worst.size})
	}
	return warnings
}

// modeConditions says when a result for one locality mode holds.
var modeConditions = map[Mode]string{
	DefaultMode:  "if the cluster ignores locality weights",
	WeightedMode: "if the cluster uses locality weights",
}

// requests names the requests of a viewpoint.
func (v viewpoint) requests() string {
	switch {
	case v.client != diag.Envoy:
		return "gRPC clients"
	case v.subset != "":
		return "subset " + v.subset
	}
	return "Envoy's other requests"
}

// introduction begins a sentence about the requests of a viewpoint.
func (v viewpoint) introduction() string {
	switch {
	case v.client != diag.Envoy:
		return "for gRPC clients, "
	case v.mode != "":
		return modeConditions[v.mode] + ", "
	case v.assumed:
		return "in subset " + v.subset + ", which may be in use, "
	case v.subset != "":
		return "in subset " + v.subset + " (route " + phrase.List(v.routes, 1) + "), "
	}
	return ""
}
