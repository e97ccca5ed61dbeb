package impact

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
	"github.com/edsctl/edsctl/pkg/internal/read/hostfield"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// host is an endpoint with its locality.
type host struct {
	*endpointv3.LbEndpoint
	group *endpointv3.LocalityLbEndpoints
}

func hostsOf(r *eds.Resource) (hosts []host) {
	for _, group := range r.Assignment.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			hosts = append(hosts, host{e, group})
		}
	}
	return hosts
}

// hostAt returns the host at the OldPath or NewPath of a change, or the zero value.
func hostAt(r *eds.Resource, endpointPath string) host {
	path, groups := parsePath(endpointPath), r.Assignment.GetEndpoints()
	if len(path) != 4 || path[1].Index >= len(groups) || path[3].Index >= len(groups[path[1].Index].GetLbEndpoints()) {
		return host{}
	}
	group := groups[path[1].Index]
	return host{group.GetLbEndpoints()[path[3].Index], group}
}

func (h host) address() string { return simulate.EnvoyAddress(h.GetEndpoint().GetAddress()) }

func (h host) socket() *corev3.SocketAddress { return h.GetEndpoint().GetAddress().GetSocketAddress() }

func (h host) lacksAddress() bool {
	if socket := h.socket(); socket != nil {
		return socket.GetAddress() == ""
	}
	return h.GetEndpoint().GetAddress().GetAddress() == nil
}

// port is empty for a host that is not reached through a port.
func (h host) port() string {
	if h.socket() == nil {
		return ""
	}
	return cmp.Or(h.socket().GetNamedPort(), strconv.FormatUint(uint64(h.socket().GetPortValue()), 10))
}

// healthCheckPort is empty if the host is checked on its own port.
func (h host) healthCheckPort() string {
	config := h.GetEndpoint().GetHealthCheckConfig()
	port := cmp.Or(config.GetPortValue(), config.GetAddress().GetSocketAddress().GetPortValue())
	if port == 0 || port == h.socket().GetPortValue() {
		return ""
	}
	return strconv.FormatUint(uint64(port), 10)
}

// transportLabel is the metadata that selects a transport socket. Envoy tries that of the locality next.
func (h host) transportLabel() string {
	var labels []string
	for _, m := range []hostfield.Message{h.LbEndpoint, h.group} {
		fields := hostfield.SocketLabels(m)
		if len(fields) == 0 { // sorting allocates even for no keys, and this runs for every host
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(fields)) {
			if label := fmt.Sprintf("%s=%v", key, fields[key].AsInterface()); !slices.Contains(labels, label) {
				labels = append(labels, label)
			}
		}
	}
	return strings.Join(labels, " ")
}

func (h host) hasDNSName() bool {
	_, err := netip.ParseAddr(h.socket().GetAddress())
	return h.socket() != nil && err != nil
}

// network tells a host on the proxy's own machine, such as one left over from a test, from the others.
func (h host) network() string {
	address, _ := netip.ParseAddr(h.socket().GetAddress()) // the zero value is not a loopback address
	if address.IsLoopback() || h.socket().GetAddress() == "localhost" || h.socket() == nil {
		return "local"
	}
	return "remote"
}

const socketCheck = "the transport socket that it now gets, with or without TLS, suits it"

// traits are the settings that the hosts of a cluster usually share.
var traits = []struct {
	name, check string
	of          func(host) string
}{
	{portTrait, "it listens on that port", host.port},
	{"kind of address", "every proxy reaches the service at that address", host.network},
	{"health-check port", "it answers health checks on that port", host.healthCheckPort},
	{"transport label", socketCheck, host.transportLabel},
}

// hostChange is the addition, move or removal of a host.
type hostChange struct {
	host
	change diff.Change
}

// reviewHosts adds the reviews for new hosts that may not work although the shares assume that they do.
func (c *comparison) reviewHosts(r *Result, p diff.Pair) {
	var added, removed []hostChange
	for _, change := range r.Changes {
		switch change.Kind {
		case diff.Added:
			added = append(added, hostChange{hostAt(p.New, change.NewPath), change})
		case diff.Removed:
			removed = append(removed, hostChange{hostAt(p.Old, change.OldPath), change})
		}
	}
	added = slices.DeleteFunc(added, hostChange.lacksAddress)
	if len(added) == 0 {
		return
	}

	old := hostsOf(p.Old)
	allPortsChange := slices.ContainsFunc(r.reasons, func(reason Reason) bool { return reason.Kind == reasonPort })
	for _, trait := range traits {
		if trait.name == portTrait && haveOwnPorts(old) {
			continue
		}
		if odd, usual := firstOddHost(old, added, removed, trait.of); odd != nil {
			message := fmt.Sprintf("the new host %s of %s has another %s than the old ones: %s -> %s",
				odd.change.Address, theSubject, trait.name, usual, cmp.Or(trait.of(odd.host), "(unset)"))
			reason := r.adviceOnHost(reasonEndpoint, odd, message, trait.check)
			reason.Display.Implied = allPortsChange && trait.name == portTrait
			r.addReason(reason)
		}
	}
	r.reviewDNSNames(old, added, removed)

	for _, h := range added {
		if owner := c.otherOwner(h.change.Address, p); owner != "" {
			message := fmt.Sprintf("%s gets the host %s, which belonged to %s", theSubject, h.change.Address, owner)
			r.addReason(r.adviceOnHost(reasonTaken, &h, message, "it runs the service that the cluster's requests are meant for"))
			break
		}
	}
}

// reviewMovedHosts reports a host that may get another transport socket from the labels of its new locality.
func (r *Result) reviewMovedHosts(p diff.Pair) {
	for _, change := range r.Changes {
		if change.Kind != diff.Moved {
			continue
		}
		moved := hostChange{hostAt(p.New, change.NewPath), change}
		was, now := hostAt(p.Old, change.OldPath).transportLabel(), moved.transportLabel()
		if was == now {
			continue
		}
		if p.Old.Reported() || p.New.Reported() { // a proxy does not report the metadata of localities
			return
		}

		message := fmt.Sprintf("the moved host %s of %s gets another transport label: %s -> %s",
			change.Address, theSubject, cmp.Or(was, "(unset)"), cmp.Or(now, "(unset)"))
		r.addReason(r.adviceOnHost(reasonEndpoint, &moved, message, socketCheck))
		return
	}
}

// haveOwnPorts reports whether hosts get their ports from a scheduler, so that a new one says nothing. Two could be chance.
func haveOwnPorts(hosts []host) bool {
	return len(hosts) >= 3 && len(grouping.Set(hosts, host.port)) == len(hosts)
}

func (r *Result) adviceOnHost(kind string, h *hostChange, message, check string) Reason {
	return newReason(kind, r.Name, h.change, message).asAdvice(check).causedBy(r.hostsEdit())
}

// firstOddHost returns a new host with a value of a trait that no old host had, or that takes the place of another value.
// usual lists the values that it is compared with.
func firstOddHost(old []host, added, removed []hostChange, trait func(host) string) (odd *hostChange, usual string) {
	had := grouping.Set(old, trait)
	balance := grouping.Growth(removed, added, func(h hostChange) string { return trait(h.host) })
	lost := maps.Clone(had)
	maps.DeleteFunc(lost, func(value string, _ bool) bool { return balance[value] >= 0 })

	i := slices.IndexFunc(added, func(h hostChange) bool {
		value := trait(h.host)
		isNewValue := len(had) > 0 && !had[value]
		replacesValue := len(lost) > 0 && balance[value] > 0
		return isNewValue || replacesValue
	})
	if i < 0 {
		return nil, ""
	}

	if len(lost) > 0 {
		had = lost
	}
	values := grouping.Map(slices.Sorted(maps.Keys(had)), func(value string) string { return cmp.Or(value, "(unset)") })
	return &added[i], phrase.List(values, phrase.Many)
}

// reviewDNSNames reports a host that is replaced by one with another name. A name that is only added is harmless until it
// resolves.
func (r *Result) reviewDNSNames(old []host, added, removed []hostChange) {
	if len(removed) == 0 {
		return
	}
	known := grouping.Set(old, func(h host) string { return strings.ToLower(h.socket().GetAddress()) })
	former := removed[max(0, slices.IndexFunc(removed, hostChange.hasDNSName))]
	for _, h := range added {
		if name := h.socket().GetAddress(); !known[strings.ToLower(name)] && (h.hasDNSName() || former.hasDNSName()) {
			message := fmt.Sprintf("a DNS name of %s changes: %s -> %s", theSubject, former.change.Address, h.change.Address)
			r.addReason(r.adviceOnHost(reasonDNSName, &h, message, "the proxies resolve it to the intended service"))
			return
		}
	}
}

// otherOwner returns the name of another assignment that had an address on the old side, or "".
func (c *comparison) otherOwner(address string, p diff.Pair) string {
	if len(c.was.Assignments) < 2 {
		return ""
	}
	if c.owners == nil {
		c.owners = map[string][]string{}
		for _, a := range c.was.Assignments {
			for _, h := range hostsOf(a.Resource) {
				c.owners[h.address()] = append(c.owners[h.address()], a.Name)
			}
		}
	}
	names := c.owners[address]
	if len(names) == 0 || slices.Contains(names, p.Old.Name) { // another proxy's copy of the cluster has it already
		return ""
	}
	return names[0]
}

// reviewStandby reports that the priority which serves the requests is the only one left that could.
func (r *Result) reviewStandby(p diff.Pair) {
	before, after := usablePriorities(p.Old), usablePriorities(p.New)
	if len(before) < 2 || len(after) != 1 {
		return
	}
	ofStandby := func(c diff.Change) bool { return c.Priority != nil && *c.Priority != after[0] }
	at := r.Changes[max(0, slices.IndexFunc(r.Changes, ofStandby))]
	message := fmt.Sprintf("%s no longer has a standby: only priority %d has hosts that can serve", theSubject, after[0])
	r.advise(reasonStandby, at, message, "the cluster can do without failover")
}

func usablePriorities(r *eds.Resource) (priorities []uint32) {
	for _, h := range hostsOf(r) {
		if !hostload.IsDown(h.GetHealthStatus().String()) && !slices.Contains(priorities, h.group.GetPriority()) {
			priorities = append(priorities, h.group.GetPriority())
		}
	}
	return priorities
}

const portTrait = "port"
