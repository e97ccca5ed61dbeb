package istio

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file recognizes the differences that come with routine changes and take no traffic from anything else.

// IsNewName reports whether a domain leads to a Service that only the new side has. Nothing could resolve it before.
func (p *Pair) IsNewName(domain string) bool {
	return slices.ContainsFunc(p.New.Services, func(s meshService) bool {
		name := strings.TrimSuffix(strings.TrimPrefix(domain, "*."), ".") // the Pods of a headless Service have names below it
		isName := strings.HasPrefix(s.Host+".", name+".") || slices.Contains(s.Addresses, domain)
		return isName && p.isNewService(s)
	})
}

// ServesAlike reports whether a gateway has the same routes for a domain on both sides. istiod merges equal virtual hosts under
// the name of one of them, so a new host can rename the others.
func (p *Pair) ServesAlike(domain string) bool {
	return p.was.served[domain] != "" && p.was.served[domain] == p.now.served[domain]
}

// OutsideClusters returns the clusters whose Services are probably defined elsewhere and serve requests: those that the old side
// already routes to, and those that replace them. Unseen reports such a replacement.
func (c *Comparison) OutsideClusters(p *Pair) []string {
	before := p.was.targets()
	names := slices.Concat(before, p.now.targets())
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		exists := p.was.digests[origin{place: name}] != ""
		return exists || !p.MayBeElsewhere(name) || !slices.Contains(before, name) && !c.replacesUnknown(name)
	})
}

// MayBeElsewhere reports whether both sides lack a cluster only because its Service is not in the input.
func (p *Pair) MayBeElsewhere(cluster string) bool {
	return p.Old.MayBeElsewhere(cluster) && p.New.MayBeElsewhere(cluster)
}

// replacesUnknown reports whether the changed routes to a cluster's host all led only to Services outside the input before.
func (c *Comparison) replacesUnknown(cluster string) (found bool) {
	d, _ := parseDestination(cluster)
	for _, ch := range c.changes {
		for conditions, targets := range ch.new.targetsByConditions() {
			if !slices.ContainsFunc(k8s.Items(targets), func(target document.Node) bool { return ch.new.hostOf(target) == d.host }) {
				continue
			}
			was := c.predecessor(ch)
			before := k8s.Items(was.targetsByConditions()[conditions])
			isKnown := func(target document.Node) bool { return c.before.hasService(was.hostOf(target)) }
			if len(before) == 0 || slices.ContainsFunc(before, isKnown) {
				return false
			}
			found = true
		}
	}
	return found
}

// predecessor returns the old version of an object, which may have been in another namespace, or nil.
func (c *Comparison) predecessor(ch *change) *Object {
	if ch.old != nil {
		return ch.old
	}
	for _, key := range slices.SortedFunc(maps.Keys(c.changes), objectKey.compare) {
		if other := c.changes[key]; other.new == nil && other.old.Kind == ch.new.Kind && other.old.Name == ch.new.Name {
			return other.old
		}
	}
	return nil
}

// MovesToSharedListener reports whether the requests of a Service's own listener now take the same routes in the one that all
// HTTP Services share on that port. That happens when a port whose protocol was detected is declared as HTTP.
func (p *Pair) MovesToSharedListener(name string) bool {
	address, port, _ := strings.Cut(name, "_")
	return !p.New.IsGateway() && slices.ContainsFunc(p.New.Services, func(s meshService) bool {
		host := origin{place: s.Host + ":" + port}
		was, now := p.was.digests[host], p.now.digests[host]
		keepsRoutes := now != "" && (was == now || was == now+now) // both listeners may have had them
		return keepsRoutes && address != "0.0.0.0" && slices.Contains(s.Addresses, address)
	})
}

// IsNewListener reports whether a sidecar's listener, named ADDRESS_PORT, is for a new Service or for a new port of one.
func (p *Pair) IsNewListener(name string) bool {
	address, port, _ := strings.Cut(name, "_")
	return !p.New.IsGateway() && slices.ContainsFunc(p.New.Services, func(s meshService) bool {
		had := func(old meshService) bool { return old.Host == s.Host && slices.Contains(old.Ports, port) }
		isHeadless := len(s.Addresses) == 0 || slices.Contains(s.Addresses, "0.0.0.0")
		listens := address == "0.0.0.0" || address == "::" || isHeadless || slices.Contains(s.Addresses, address)
		return listens && strings.HasSuffix(s.Host, serviceSuffix) && slices.Contains(s.Ports, port) && !slices.ContainsFunc(p.Old.Services, had)
	})
}

// IsReplicaListener reports whether a sidecar's listener is for one Pod of a workload that has Pods on both sides. Each Pod behind
// a headless Service has one.
func (p *Pair) IsReplicaListener(name string) bool {
	address, _, _ := strings.Cut(name, "_")
	before, after := p.Old.translation.cluster.ownersOfAddresses(), p.New.translation.cluster.ownersOfAddresses()
	owner := cmp.Or(before[address], after[address])
	hasPods := func(owners map[string]*Object) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(owners)), func(o *Object) bool { return o.key() == owner.key() })
	}
	return owner != nil && (before[address] == nil || after[address] == nil) && hasPods(before) && hasPods(after)
}

// IsIdle reports whether a cluster gets no requests after the change: no route or filter of the proxy names it, and neither may
// a route that was left out.
func (p *Pair) IsIdle(cluster string) bool {
	d, ok := parseDestination(cluster)
	t := p.New.translation
	if !ok || t.cluster.partial || bytes.Contains(p.now.routing, []byte(cluster)) {
		return false
	}
	// Without all callers, a service that this one does not use stands for those that do.
	if !t.all && !bytes.Contains(p.now.routing, []byte("|"+d.host)) {
		return false
	}
	return !slices.ContainsFunc(t.cluster.declared, func(o *Object) bool {
		a := t.cluster.audiences[o]
		isCompared := t.all && len(a.missing)+len(a.foreign) == 0
		return !isCompared && o.leadsTo(d)
	})
}

func (p *Pair) isNewService(s meshService) bool {
	return strings.HasSuffix(s.Host, serviceSuffix) && !slices.ContainsFunc(p.Old.Services, func(old meshService) bool { return old.Host == s.Host })
}
