package impact

import (
	"errors"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
)

// hasRenderings reports whether both sides have the same ones. Otherwise a rendering may be compared with any other input.
func (d *division) hasRenderings() bool {
	before, after := d.sides[0], d.sides[1]
	return before.Parts != nil && after.Parts != nil && slices.Equal(before.Workspace.Renderings().Names(), after.Workspace.Renderings().Names())
}

// renderingPairs pairs each rendering with the one of the same name.
func (d *division) renderingPairs() []scopePair {
	if !d.hasRenderings() {
		return nil
	}
	return grouping.Map(d.sides[1].Workspace.Renderings().Names(), func(name string) scopePair {
		return scopePair{compare: func() (*result.Report, error) { return d.compareRendering(name) }}
	})
}

func (d *division) compareRendering(name string) (*result.Report, error) {
	before, after, o := d.sides[0], d.sides[1], d.options
	if failure := after.Workspace.Renderings().Named(name).Excused; failure != nil {
		return &result.Report{Results: []*result.Result{retiredCommand(name, failure)}}, nil
	}

	o.Submodules, o.Checkout = nil, nil
	before, after = narrowed(before, before.Parts[name]), narrowed(after, after.Parts[name])
	failure := before.Workspace.Renderings().Named(name).Excused
	if failure == nil {
		return compareSides(before, after, o)
	}

	report := findRejections(before, after, o)
	report.Results = append(report.Results, unrenderedBase(name, failure))
	return report, nil
}

func narrowed(s side.Side, part *workspace.Inventory) side.Side {
	s.Inventory = part
	return s
}

// unrenderedBase returns the result for a rendering whose old side is not known.
func unrenderedBase(name string, failure *rendering.Error) *result.Result {
	u := result.Uncompared{Field: result.ReasonBaseUnrendered, Text: "the old version cannot be rendered: " + failure.Err.Error(), File: name}
	advice := ""
	if errors.Is(failure, rendering.ErrPlainFiles) {
		advice = "before you approve it, run the gate without --render, which compares those files"
	}
	return u.ReviewWith(name, result.TheSubject+" was not compared, because "+u.Text, "its new output is what you intend", advice)
}

// retiredCommand returns the result for a rendering whose new side is not known, because only the command of the base may run.
func retiredCommand(name string, failure *rendering.Error) *result.Result {
	u := result.Uncompared{Field: result.ReasonUnrendered, Text: "its old command fails on the new version: " + failure.Err.Error(), File: name}
	const advice = "check that the new command renders what you intend, or that none is needed"
	r := u.ReviewWith(name, result.TheSubject+" was not compared, because "+u.Text, "", advice)
	if !failure.IsFromRename {
		r.Reasons[0].Level = result.Fail // or a change could escape every limit and assertion under --gate harm
	}
	return r
}

// namePlaces adds the template and the object to the places in renderings.
func namePlaces(r *result.Result, was, now rendering.Outputs) {
	place := func(file string, line int, inOld bool) string {
		if inOld {
			return was.Place(file, line)
		}
		return now.Place(file, line)
	}
	for i, change := range r.Changes {
		r.Changes[i].File = place(change.File, change.Line, change.InOld)
	}
	for i, reason := range r.Reasons {
		r.Reasons[i].File = place(reason.File, reason.Line, reason.InOld)
	}
}
