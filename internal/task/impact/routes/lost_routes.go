package routes

import (
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/engine/diff"
	"github.com/edsctl/edsctl/internal/task/impact/result"
	"github.com/edsctl/edsctl/internal/task/impact/side"
)

// losesRoutes reports whether a filter chain still asks for a route configuration that the change removes from the tree. One
// that has only moved out of the listener's reach is not lost. Either version of the chain may be nil.
func (c *Comparer) losesRoutes(was, now *chain) bool {
	if !c.keepsAsking(was, now) || now.config != nil || c.losesPathTo(was) {
		return false
	}
	return c.hasFewerRouteConfigs(was.config.GetName())
}

// fallsToOtherRoutes reports whether the routes of a filter chain are removed, and it is left with a namesake that was there before.
// Either version of the chain may be nil.
func (c *Comparer) fallsToOtherRoutes(was, now *chain) bool {
	if !c.keepsAsking(was, now) || now.config == nil {
		return false
	}

	name, oldFile, newFile := was.config.GetName(), c.Old.PairedName(was.routes.File), c.New.PairedName(now.routes.File)
	if oldFile == newFile || c.New.HasRouteConfig(oldFile, name) || !c.Old.HasRouteConfig(newFile, name) {
		return false
	}
	return c.hasFewerRouteConfigs(name)
}

// losesName reports whether a listener still asks for a route configuration by its old name.
func (c *Comparer) losesName(was, now *routev3.RouteConfiguration) bool {
	return was.GetName() != now.GetName() && c.Old.HasOwnListener(was) && c.New.AsksForRoutes(was.GetName())
}

// hasFewerRouteConfigs tells a removal from a move to another file.
func (c *Comparer) hasFewerRouteConfigs(name string) bool {
	return c.New.CountRouteConfigs(name) < c.Old.CountRouteConfigs(name)
}

// keepsAsking reports whether a filter chain had its routes by RDS, and still asks for them on a side that would show them.
func (c *Comparer) keepsAsking(was, now *chain) bool {
	if was == nil || now == nil || !c.BothWhole() || c.AssignmentsOnly {
		return false
	}
	return was.config != nil && was.rds != nil && side.AskAlike(was.rds, now.rds)
}

// losesPathTo reports whether the path to a chain's routes no longer leads to a file, which has a reason of its own.
func (c *Comparer) losesPathTo(was *chain) bool {
	file := was.routes.File
	if c.Unlinked.LedTo(file, c.removalOfRoutes(was).Line) {
		return true
	}
	old := c.Old.Contents[file]
	return old != nil && old.IsReferenced() && c.New.Contents[c.SamePath(file)] == nil
}

func (c *Comparer) removalOfRoutes(was *chain) diff.Change {
	return c.Located(diff.Change{Kind: diff.RouteRemoved, Old: "route configuration", Effect: diff.Computed}, was.routes, side.Place{})
}

// reportLostRoutes reports a route configuration once, however many filter chains ask for it.
func (c *Comparer) reportLostRoutes(was, now *chain) {
	r := result.New(was.config.GetName(), was.routes.File, "", c.removalOfRoutes(was))
	isSame := func(other *result.Result) bool {
		return other.Name == r.Name && other.OldFile == r.OldFile && len(other.Changes) == 1 && other.Changes[0].Kind == diff.RouteRemoved
	}
	if slices.ContainsFunc(c.Report.Results, isSame) {
		return
	}

	if now.config == nil {
		r.Fail(result.ReasonRemoved, r.Changes[0], "route configuration %s is removed, but it is still in use", result.TheSubject)
	} else {
		message := "route configuration " + result.TheSubject + " is removed, and its listener keeps the one in " + now.routes.File +
			", which may be another environment's"
		r.AskReview(result.ReasonRemoved, r.Changes[0], message, "no proxy gets the removed version, or declare the environments")
	}
	c.Add(r)
}
