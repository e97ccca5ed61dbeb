package clusters

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
)

// reviewHosts adds the reviews for changes of hosts whose harm the shares would not show.
func (c *Comparer) reviewHosts(r *result.Result, u *update) {
	allPortsChange := slices.ContainsFunc(r.Reasons, func(reason result.Reason) bool { return reason.Kind == result.ReasonPort })
	for _, doubt := range hostload.ReviewHosts(u.Sent, r.Changes, u.after) {
		isAboutEnvoy := doubt.Kind == hostload.LostSessions || doubt.Kind == hostload.NotReady
		needsRequests := doubt.Kind == hostload.LostSessions || doubt.Kind == hostload.NoStandby
		if isAboutEnvoy && !match.IncludesEnvoy(u.Clients()) || needsRequests && r.IsIdle {
			continue
		}
		reason := reasonForDoubt(r, doubt)
		reason.Display.Implied = allPortsChange && doubt.Kind == hostload.OddPort
		r.AddReason(reason)
	}
	c.reviewTakenHosts(r, u.Sent)
}

func reasonForDoubt(r *result.Result, d hostload.Doubt) result.Reason {
	review := func(kind string) result.Reason {
		return result.NewReason(kind, r.Name, d.Change, d.Describe(result.TheSubject)).ForReview(d.Check())
	}

	switch d.Kind {
	case hostload.NoStandby:
		return review(result.ReasonStandby)
	case hostload.NotReady:
		return review(result.ReasonNotReady)
	case hostload.LostSessions:
		return review(result.ReasonSessions).CausedBy(r.HostsEdit())
	case hostload.NewDNSName:
		return review(result.ReasonDNSName).CausedBy(r.HostsEdit())
	default:
		return review(result.ReasonNewHost).CausedBy(r.HostsEdit())
	}
}

// reviewTakenHosts reports the first new host that belonged to another assignment.
func (c *Comparer) reviewTakenHosts(r *result.Result, p diff.Pair) {
	const check = "it runs the service that the cluster's requests are meant for"
	for _, change := range r.Changes {
		if change.Kind != diff.Added || hostload.HostAt(p.New, change.NewPath).LacksAddress() {
			continue
		}
		if owner := c.otherOwner(change.Address, p); owner != "" {
			message := fmt.Sprintf("%s gets the host %s, which belonged to %s", result.TheSubject, change.Address, owner)
			r.AddReason(result.NewReason(result.ReasonTakenHost, r.Name, change, message).ForReview(check).CausedBy(r.HostsEdit()))
			return
		}
	}
}

// otherOwner returns the name of another assignment that had an address on the old side, or "".
func (c *Comparer) otherOwner(address string, p diff.Pair) string {
	names := c.owners(address)
	if len(names) == 0 || slices.Contains(names, p.Old.Name) { // another proxy's copy of the cluster has it already
		return ""
	}
	return names[0]
}

// reviewReplacements reports a new host that gets almost none of the traffic of one that leaves.
func reviewReplacements(r *result.Result, groups []measure.HostGroup) {
	if !slices.ContainsFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Added }) {
		return
	}
	serving := servingInSubsets(groups)
	inSubset := func(address string) bool { return serving[address] }
	for _, g := range groups {
		if found := hostload.UnderusedReplacement(g.Traffic.Before, g.Traffic.After, inSubset); found != nil {
			message := "in " + result.DescribeSubset(result.TheSubject, g.Subset) + ", " + found.Describe()
			r.AskReview(result.ReasonReplacement, r.ChangeOfHost(found.New.Address), message,
				"the new hosts have the weights and labels of the old ones")
			return
		}
	}
}
