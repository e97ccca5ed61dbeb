package istio

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"
)

// This file recognizes the differences that come with routine changes and take no traffic from anything else.

// IsRoutineDomain reports whether a domain can go to another virtual host without taking requests from any route.
func (p *Pair) IsRoutineDomain(domain string) bool {
	return p != nil && (p.IsNewName(domain) || p.ServesAlike(domain))
}

// IsNewName reports whether a domain leads to a Service that only the new side has. Nothing could resolve it before.
func (p *Pair) IsNewName(domain string) bool {
	return slices.ContainsFunc(p.added, func(s servicePortName) bool { return s.whole && s.hasDomain(domain) })
}

// ServesAlike reports whether a gateway has the same routes for a domain on both sides. istiod merges equal virtual hosts under
// the name of one of them, so a new host can rename the others.
func (p *Pair) ServesAlike(domain string) bool {
	return p.was.served[domain] != "" && p.was.served[domain] == p.now.served[domain]
}

// MovesToSharedListener reports whether the requests of a Service's own listener now take the same routes in the one that all
// HTTP Services share on that port. That happens when a port whose protocol was detected is declared as HTTP.
func (p *Pair) MovesToSharedListener(name string) bool {
	address, port, _ := strings.Cut(name, "_")
	return p != nil && !p.New.IsGateway() && slices.ContainsFunc(p.New.Services, func(s meshService) bool {
		host := origin{place: s.Host + ":" + port}
		was, now := p.was.digests[host], p.now.digests[host]
		keepsRoutes := now != "" && (was == now || was == now+now) // both listeners may have had them
		return keepsRoutes && address != "0.0.0.0" && slices.Contains(s.Addresses, address)
	})
}

// IsNewListener reports whether a sidecar's listener is for a new Service or for a new port of one.
func (p *Pair) IsNewListener(name string) bool {
	return p != nil && !p.New.IsGateway() && slices.ContainsFunc(p.added, func(s servicePortName) bool { return s.hasListener(name) })
}

// IsReplicaListener reports whether a sidecar's listener is for one Pod of a workload that has Pods on both sides. Each Pod behind
// a headless Service has one.
func (p *Pair) IsReplicaListener(name string) bool {
	if p == nil {
		return false
	}

	address, _, _ := strings.Cut(name, "_")
	before, after := p.Old.translation.cluster.ownersOfAddresses(), p.New.translation.cluster.ownersOfAddresses()
	owner := cmp.Or(before[address], after[address])
	onBothSides := before[address] != nil && after[address] != nil
	if owner == nil || onBothSides {
		return false
	}

	hasPods := func(owners map[string]*Object) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(owners)), func(o *Object) bool { return o.key() == owner.key() })
	}
	return hasPods(before) && hasPods(after)
}

// IsIdle reports whether a cluster gets no requests after the change: no route or filter of the proxy names it, and neither may
// a route that was left out.
func (p *Pair) IsIdle(cluster string) bool {
	d, ok := parseDestination(cluster)
	if p == nil || !ok {
		return false
	}

	t := p.New.translation
	if t.cluster.unreadDoubt("", "VirtualService", "HTTPRoute") != nil || bytes.Contains(p.now.routing, []byte(cluster)) {
		return false
	}
	// Without all callers, a service that this one does not use stands for those that do.
	if !t.all && !bytes.Contains(p.now.routing, []byte("|"+d.host)) {
		return false
	}

	return !slices.ContainsFunc(t.cluster.definitions, func(o *Object) bool {
		a, isApplied := t.cluster.audiences[o]
		allCallersAsked := t.all && len(a.missing) == 0 && len(a.foreign) == 0
		isCompared := isApplied && !o.leftOut && allCallersAsked
		return !isCompared && !o.manifest.Unused && o.leadsTo(d)
	})
}
