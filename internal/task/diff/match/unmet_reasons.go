package match

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// This file gives each unmet resource one reason.

// Needs reports whether a proxy of the new side cannot do without the removed resources of a cluster.
func (c *Comparison) Needs(p *side.Proxy, cluster string, removed ...Ref) bool {
	if !c.ShowsUnmet() {
		return p.Uses(cluster)
	}
	return p.SendsTo(cluster) && !slices.ContainsFunc(removed, func(ref Ref) bool { return c.unmet.mayBeMet[ref] })
}

// IsUnmet reports whether a proxy may lack a resource that it got.
func (c *Comparison) IsUnmet(ref Ref) bool { return c.unmet.byRef[ref] != nil }

// Claim reports whether a proxy is certain to lack a resource that it got. The caller then has to give the reason.
func (c *Comparison) Claim(ref Ref) bool {
	u := c.unmet.byRef[ref]
	if u == nil || u.proxy == nil {
		return false
	}
	u.isReported = true
	return true
}

// ExplainUnmet gives the result for a removal its reason, and reports whether any of the removed resources is still asked for.
func (c *Comparison) ExplainUnmet(r *result.Result, removed ...Ref) bool {
	var found []*unmet
	for _, ref := range removed {
		if u := c.unmet.byRef[ref]; u != nil {
			u.isReported, found = true, append(found, u)
		}
	}
	if len(found) == 0 {
		return false
	}

	r.AddReason(grouping.Preferring(found, func(u *unmet) bool { return u.proxy != nil })[0].reason(r))
	return true
}

// ReportUnmet adds a result for each resource that no step has reported as removed.
func (c *Comparison) ReportUnmet() error {
	for _, u := range grouping.Where(c.unmet.all, func(u *unmet) bool { return !u.isReported }) {
		change := diff.Change{Kind: u.Removal, Old: u.Name, Effect: diff.Computed}
		if u.Removal == diff.RouteRemoved {
			change.Old = "route configuration"
		}

		r := result.New(u.Name, u.File, "", c.Located(change, u.at, side.Place{}))
		r.AddReason(u.reason(r))
		c.Add(r)
	}
	return nil
}

func (u *unmet) reason(r *result.Result) result.Reason {
	subject := result.TheSubject
	if u.Removal == diff.RouteRemoved {
		subject = "route configuration " + subject
	}
	reasonFor := func(message string) result.Reason {
		return result.NewReason(result.ReasonRemoved, r.Name, r.Changes[0], message)
	}

	switch {
	case u.isSeparated:
		return reasonFor(subject + " is no longer deployed with " + u.proxy.File).ForReview("that proxy gets it from elsewhere")
	case u.proxy == nil && u.departure.Kept != "":
		asker := map[diff.Kind]string{diff.RouteRemoved: "listener", result.KindClusterRemoved: "route", diff.AssignmentRemoved: "cluster"}[u.Removal]
		reason := reasonFor(fmt.Sprintf("%s is removed, and its %s keeps the one in %s, which may be another environment's", subject, asker, u.departure.Kept))
		return reason.ForReview("no proxy gets the removed version, or declare the environments")
	case u.proxy == nil && u.departure.MovedTo == "":
		return reasonFor(subject + " is removed, but requests may still be sent to it").ForReview("nothing outside the input uses it")
	case u.proxy == nil:
		reason := reasonFor(subject + " is now in " + u.departure.MovedTo + ", which may not be deployed where " + u.File + " was")
		reason.Display.Advice = "if it is, add " + deployment.Declaration(map[string][]string{"NAME": u.departure.Declared}) + " to .edsctl.yaml"
		return reason.ForReview("the same proxies get it from there")
	case u.asked != u.Name:
		return reasonFor(fmt.Sprintf("the proxy asks for %q in place of %s, but no file has that name", u.asked, subject))
	case u.cluster == "":
		return reasonFor(subject + " is removed, but it is still in use")
	}
	return reasonFor(subject + " is removed, but it is still in use").CausedBy(u.proxy.RemovalOf(u.cluster))
}
