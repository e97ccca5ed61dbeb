package impact

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

// reviewHosts adds the reviews for changes of hosts whose harm the shares would not show.
func (c *clusterComparer) reviewHosts(r *Result, u *update) {
	allPortsChange := slices.ContainsFunc(r.reasons, func(reason Reason) bool { return reason.Kind == reasonPort })
	for _, doubt := range hostload.ReviewHosts(u.sent, r.Changes, u.after) {
		isAboutEnvoy := doubt.Kind == hostload.LostSessions || doubt.Kind == hostload.NotReady
		if isAboutEnvoy && !includesEnvoy(u.clients()) {
			continue
		}
		reason := r.reasonForDoubt(doubt)
		reason.Display.Implied = allPortsChange && doubt.Kind == hostload.OddPort
		r.addReason(reason)
	}
	c.reviewTakenHosts(r, u.sent)
}

func (r *Result) reasonForDoubt(d hostload.Doubt) Reason {
	advice := func(kind string) Reason {
		return newReason(kind, r.Name, d.Change, d.Describe(theSubject)).asAdvice(d.Check())
	}

	switch d.Kind {
	case hostload.NoStandby:
		return advice(reasonStandby)
	case hostload.NotReady:
		return advice(reasonNotReady)
	case hostload.LostSessions:
		return advice(reasonSessions).causedBy(r.hostsEdit())
	case hostload.NewDNSName:
		return advice(reasonDNSName).causedBy(r.hostsEdit())
	default:
		return advice(reasonEndpoint).causedBy(r.hostsEdit())
	}
}

// reviewTakenHosts reports the first new host that belonged to another assignment.
func (c *clusterComparer) reviewTakenHosts(r *Result, p diff.Pair) {
	const check = "it runs the service that the cluster's requests are meant for"
	for _, change := range r.Changes {
		if change.Kind != diff.Added || hostload.HostAt(p.New, change.NewPath).LacksAddress() {
			continue
		}
		if owner := c.otherOwner(change.Address, p); owner != "" {
			message := fmt.Sprintf("%s gets the host %s, which belonged to %s", theSubject, change.Address, owner)
			r.addReason(newReason(reasonTaken, r.Name, change, message).asAdvice(check).causedBy(r.hostsEdit()))
			return
		}
	}
}

// otherOwner returns the name of another assignment that had an address on the old side, or "".
func (c *clusterComparer) otherOwner(address string, p diff.Pair) string {
	if len(c.was.Assignments) < 2 {
		return ""
	}
	if c.owners == nil {
		c.owners = map[string][]string{}
		for _, a := range c.was.Assignments {
			for _, h := range hostload.HostsOf(a.Resource) {
				c.owners[h.Address()] = append(c.owners[h.Address()], a.Name)
			}
		}
	}
	names := c.owners[address]
	if len(names) == 0 || slices.Contains(names, p.Old.Name) { // another proxy's copy of the cluster has it already
		return ""
	}
	return names[0]
}
