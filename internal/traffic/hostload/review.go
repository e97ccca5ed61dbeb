package hostload

import (
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// ReviewHosts returns at most one doubt of each kind about the changes between two versions of an assignment. The options are
// those of the new version.
func ReviewHosts(p diff.Pair, changes []diff.Change, o *simulate.Options) []Doubt {
	return slices.Concat(
		reviewNewHosts(p, changes), reviewMovedHosts(p, changes), reviewStandby(p, changes),
		reviewSessions(p, changes, o), reviewReadiness(p, changes, o),
	)
}

// traits are the settings that the hosts of a cluster usually share.
var traits = []struct {
	kind DoubtKind
	of   func(Host) string
}{
	{OddPort, Host.port},
	{OddNetwork, Host.network},
	{OddCheckPort, Host.healthCheckPort},
	{OddSocket, Host.transportLabel},
}

// hostChange is the addition or removal of a host.
type hostChange struct {
	Host
	change *diff.Change
}

// reviewNewHosts finds new hosts that may not work although the shares assume that they do.
func reviewNewHosts(p diff.Pair, changes []diff.Change) (doubts []Doubt) {
	var added, removed []hostChange
	for i := range changes {
		switch change := &changes[i]; change.Kind {
		case diff.Added:
			added = append(added, hostChange{HostAt(p.New, change.NewPath), change})
		case diff.Removed:
			removed = append(removed, hostChange{HostAt(p.Old, change.OldPath), change})
		}
	}
	added = slices.DeleteFunc(added, hostChange.LacksAddress)
	if len(added) == 0 {
		return nil
	}

	old := HostsOf(p.Old)
	for _, trait := range traits {
		if trait.kind == OddPort && haveOwnPorts(old) {
			continue
		}
		odd, usual := firstOddHost(old, added, removed, trait.of)
		if odd == nil {
			continue
		}

		doubt := Doubt{Kind: trait.kind, Change: *odd.change, was: usual, now: trait.of(odd.Host)}
		for _, h := range added {
			if trait.of(h.Host) == doubt.now {
				doubt.hosts = append(doubt.hosts, h.change.Address)
			}
		}
		doubts = append(doubts, doubt)
	}
	return append(doubts, reviewDNSNames(old, added, removed)...)
}

// haveOwnPorts reports whether hosts get their ports from a scheduler, so that a new one says nothing. Two could be chance.
func haveOwnPorts(hosts []Host) bool {
	return len(hosts) >= 3 && len(grouping.Set(hosts, Host.port)) == len(hosts)
}

// firstOddHost returns a new host with a value of a trait that no old host had, or that takes the place of another value.
// usual lists the values that it is compared with.
func firstOddHost(old []Host, added, removed []hostChange, trait func(Host) string) (odd *hostChange, usual []string) {
	had := grouping.Set(old, trait)
	balance := grouping.Growth(removed, added, func(h hostChange) string { return trait(h.Host) })
	lost := maps.Clone(had)
	maps.DeleteFunc(lost, func(value string, _ bool) bool { return balance[value] >= 0 })

	i := slices.IndexFunc(added, func(h hostChange) bool {
		value := trait(h.Host)
		isNewValue := len(had) > 0 && !had[value]
		replacesValue := len(lost) > 0 && balance[value] > 0
		return isNewValue || replacesValue
	})
	if i < 0 {
		return nil, nil
	}

	if len(lost) > 0 {
		had = lost
	}
	return &added[i], slices.Sorted(maps.Keys(had))
}

// reviewDNSNames finds a host that is replaced by one with another name. A name that is only added is harmless until it
// resolves.
func reviewDNSNames(old []Host, added, removed []hostChange) []Doubt {
	if len(removed) == 0 {
		return nil
	}

	nameOf := func(h Host) string { return strings.ToLower(h.Socket().GetAddress()) }
	known := grouping.Set(old, nameOf)
	former := removed[max(0, slices.IndexFunc(removed, hostChange.hasDNSName))]
	for _, h := range added {
		involvesDNS := h.hasDNSName() || former.hasDNSName()
		if involvesDNS && !known[nameOf(h.Host)] {
			return []Doubt{{Kind: NewDNSName, Change: *h.change, was: []string{former.change.Address}, now: h.change.Address}}
		}
	}
	return nil
}

// reviewMovedHosts finds the hosts that may get another transport socket from the labels of their new localities.
func reviewMovedHosts(p diff.Pair, changes []diff.Change) []Doubt {
	if p.Old.Reported() || p.New.Reported() { // a proxy does not report the metadata of localities
		return nil
	}

	labels := func(c diff.Change) (was, now string) {
		return HostAt(p.Old, c.OldPath).transportLabel(), HostAt(p.New, c.NewPath).transportLabel()
	}
	var relabelled []diff.Change
	for _, change := range changes {
		if change.Kind != diff.Moved {
			continue
		}
		if was, now := labels(change); was != now {
			relabelled = append(relabelled, change)
		}
	}
	if len(relabelled) == 0 {
		return nil
	}

	was, now := labels(relabelled[0])
	return []Doubt{{Kind: MovedSocket, Change: relabelled[0], was: []string{was}, now: now, hosts: changedAddresses(relabelled)}}
}

// reviewSessions finds the hosts that leave service although a strict stateful_session may pin requests to them.
func reviewSessions(p diff.Pair, changes []diff.Change, o *simulate.Options) []Doubt {
	if p.New.Cluster == nil || len(changes) == 0 {
		return nil
	}
	front := route.FrontOf(p.New.Cluster.Message.GetName(), diag.Envoy, o)
	if !front.PinsStrictly {
		return nil
	}

	endsSessions := func(c diff.Change) bool {
		if c.Kind != diff.Health {
			return c.Kind == diff.Removed
		}
		health := HostAt(p.New, c.NewPath).GetHealthStatus()
		return outage.IsDown(health.String()) && !front.KeepsSessionsOn(health)
	}
	var leaving []diff.Change
	for _, change := range changes {
		wasUp := !outage.IsDown(HostAt(p.Old, change.OldPath).GetHealthStatus().String())
		if wasUp && endsSessions(change) {
			leaving = append(leaving, change)
		}
	}
	if len(leaving) == 0 {
		return nil
	}
	return []Doubt{{Kind: LostSessions, Change: leaving[0], hosts: changedAddresses(leaving)}}
}

func changedAddresses(changes []diff.Change) []string {
	return grouping.Map(changes, func(c diff.Change) string { return c.Address })
}

// reviewStandby finds out whether the priority that serves the requests is the only one left that could.
func reviewStandby(p diff.Pair, changes []diff.Change) []Doubt {
	before, after := UsablePriorities(p.Old), UsablePriorities(p.New)
	losesStandby := len(before) > 1 && len(after) == 1
	if !losesStandby || len(changes) == 0 {
		return nil
	}

	ofStandby := func(c diff.Change) bool { return c.Priority != nil && *c.Priority != after[0] }
	at := changes[max(0, slices.IndexFunc(changes, ofStandby))]
	return []Doubt{{Kind: NoStandby, Change: at, priority: after[0]}}
}

// UsablePriorities returns the priorities that have a host which is not down.
func UsablePriorities(r *eds.Resource) (priorities []uint32) {
	for _, h := range HostsOf(r) {
		if !outage.IsDown(h.GetHealthStatus().String()) && !slices.Contains(priorities, h.group.GetPriority()) {
			priorities = append(priorities, h.group.GetPriority())
		}
	}
	return priorities
}
