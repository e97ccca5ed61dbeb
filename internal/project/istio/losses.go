package istio

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/k8s"
)

// This file says what a change takes away, and whether that is certain. What the old side had and the new side lacks is gone,
// although the same absence proves nothing in a single translation.

// Loss is a Service, one of its ports or its last endpoint, which only the old side has.
type Loss struct {
	Service string // NAMESPACE/NAME
	Cluster string // the first that is affected
	Message string
	// Check, if set, is what a reviewer has to make sure of, because the input does not show that requests fail.
	Check string
}

// RemovedClusters returns a cluster name for each port of a Service that only the old side has.
func (p *Pair) RemovedClusters() (names []string) {
	for _, gone := range p.removed {
		names = append(names, destination{port: gone.port, host: gone.Host}.name())
	}
	return names
}

// Removal returns the removed Service or port that a listener, virtual host, domain or cluster belongs to, or nil.
func (p *Pair) Removal(name string) *Loss {
	if p == nil {
		return nil
	}

	i := slices.IndexFunc(p.removed, func(port servicePortName) bool { return port.owns(name, !p.Old.IsGateway()) })
	if i < 0 {
		return nil
	}
	gone, c := p.removed[i], p.changedCluster
	if gone.hasListener(name) && p.now.has(name) { // another Service has it too
		return nil
	}

	was := p.Old.translation.cluster.serviceFor(gone.Host)
	if was == nil || was.source == nil {
		return nil
	}
	d := destination{port: gone.port, host: gone.Host}
	loss := &Loss{Service: was.source.Ref(), Message: fmt.Sprintf("%s no longer has port %s", was.source, gone.port)}
	user := c.userOf(d)
	if c.serviceFor(gone.Host) == nil {
		d.port = gone.Ports[0]
		loss.Message = fmt.Sprintf("%s is removed", was.source)
		user = cmp.Or(c.routesTo[gone.Host]...)
	}
	loss.Cluster = d.name()
	if user == nil {
		loss.Check = "no client still calls it"
		return loss
	}
	loss.Message += fmt.Sprintf(", but %s still leads to it", user.withPlace())
	loss.Check = cmp.Or(c.doubtAboutService(gone.Host), c.unreadDoubt("", "Service")).asCheck()
	return loss
}

// userOf returns a route that names a port of a Service, or nil. A destination without a port follows the Service.
func (c *cluster) userOf(d destination) *Object {
	for _, o := range c.routesTo[d.host] {
		found := len(o.backendsFor(d)) > 0
		k8s.Walk(o.spec(), func(f k8s.Field) {
			if o.qualify(k8s.Text(f.Value, "host")) == d.host && k8s.Text(f.Value, "port", "number") == d.port {
				found = true
			}
		})
		if found {
			return o
		}
	}
	return nil
}

// asCheck words a doubt, which may be nil, so that it completes "check that".
func (d *doubt) asCheck() string {
	if d == nil {
		return ""
	}
	return "this is harmless, because " + d.String()
}

// LosesTrack reports whether the endpoints of a cluster are known only on the old side. The loss is nil if it had none.
func (p *Pair) LosesTrack(cluster string) (loss *Loss, ok bool) {
	if p == nil {
		return nil, false
	}

	had, wasKnown := p.was.hasEndpoints[cluster]
	_, isKnown := p.now.hasEndpoints[cluster]
	if !wasKnown || isKnown || !p.now.has(cluster) {
		return nil, false
	}
	if !had {
		return nil, true
	}
	d, _ := parseDestination(cluster)
	name, namespace, _ := splitServiceHost(d.host)
	return &Loss{
		Service: namespace + "/" + name, Cluster: cluster, Message: fmt.Sprintf("%s no longer has any Pod in the input", d),
		Check: p.changedCluster.doubtAboutEndpoints(d.host).asCheck(),
	}, true
}

// Untraced returns the clusters that routes lead to and that a proxy may have, although its translation lacks them.
func (p *Pair) Untraced() (before, after []string) {
	before = slices.DeleteFunc(p.was.targets(), func(name string) bool { return p.was.has(name) || !p.Old.MayBeElsewhere(name) })
	after = slices.DeleteFunc(p.now.targets(), func(name string) bool {
		if loss := p.Removal(name); loss != nil {
			return loss.Check == ""
		}
		return p.now.has(name) || !p.New.MayBeElsewhere(name)
	})
	return before, after
}

// Unserved returns a loss for each cluster that may have existed, and that the objects of the new side certainly lack. That
// happens if a Service moves into the input without the port or subset that the routes lead to.
func (p *Pair) Unserved() []Loss {
	before, after := p.Untraced()
	var losses []Loss
	for _, name := range p.now.targets() {
		d, ok := parseDestination(name)
		if !ok || p.now.has(name) {
			continue
		}
		if slices.Contains(before, name) && !slices.Contains(after, name) {
			losses = append(losses, Loss{Cluster: name, Message: fmt.Sprintf("routes lead to %s, which the new objects do not define", d)})
		}
	}
	return losses
}

// Check returns what a reviewer has to make sure of if a difference rests on a guess, or "". names are as for Cause.
func (p *Pair) Check(names ...string) string {
	var d *doubt
	if ch := p.cause(names); ch != nil {
		d = doubtOf(ch.new, ch.old)
	}
	for _, name := range names {
		host, _ := splitAuthority(name, false)
		if d == nil && p.New != nil && p.was.served[host] != "" {
			d = p.New.doubtAboutRoutes(host, p.changedCluster)
		}
	}
	return d.asCheck()
}

// withChangedTemplates returns the new side's objects with only the templates that the change touches. The others cannot
// replace what it removes.
func (c *Comparison) withChangedTemplates() *cluster {
	after := *c.after.cluster
	after.unread = slices.DeleteFunc(slices.Clone(after.unread), c.wasUnread)
	return &after
}

// wasUnread reports whether the old side has the same template or invalid file.
func (c *Comparison) wasUnread(m *Manifest) bool {
	return c.before != nil && slices.ContainsFunc(c.before.cluster.unread, func(old *Manifest) bool { return bytes.Equal(old.unread, m.unread) })
}

// servicePortName is a port of a Service that only one of two proxies has.
type servicePortName struct {
	meshService
	port  string
	whole bool // the other proxy lacks the Service
}

// portsOnlyIn returns the ports of Kubernetes Services that one proxy has and the other lacks.
func portsOnlyIn(one, other *Sidecar) []servicePortName {
	known := map[string][]string{}
	for _, s := range other.Services {
		known[s.Host] = append(known[s.Host], s.Ports...)
	}
	var ports []servicePortName
	for _, s := range one.Services {
		for _, port := range s.Ports {
			if others, exists := known[s.Host]; strings.HasSuffix(s.Host, serviceSuffix) && !slices.Contains(others, port) {
				ports = append(ports, servicePortName{s, port, !exists})
			}
		}
	}
	return ports
}

// owns reports whether a name is that of the port's cluster or, in a sidecar, of its listener, virtual host or domain.
func (s servicePortName) owns(name string, inSidecar bool) bool {
	if d, ok := parseDestination(name); ok {
		return d.host == s.Host && d.port == s.port
	}
	if !inSidecar {
		return false
	}

	isVirtualHost := name == s.Host+":"+s.port
	isDomain := s.whole && s.hasDomain(name)
	return s.hasListener(name) || isVirtualHost || isDomain
}

// hasListener takes a name of the form ADDRESS_PORT.
func (s servicePortName) hasListener(name string) bool {
	address, port, _ := strings.Cut(name, "_")
	if port != s.port {
		return false
	}

	isHeadless := len(s.Addresses) == 0 || slices.Contains(s.Addresses, "0.0.0.0")
	return isHeadless || slices.Contains(wildcardAddresses, address) || slices.Contains(s.Addresses, address)
}

func (s servicePortName) hasDomain(domain string) bool {
	name := strings.TrimSuffix(strings.TrimPrefix(domain, "*."), ".") // the Pods of a headless Service have names below it
	return strings.HasPrefix(s.Host+".", name+".") || slices.Contains(s.Addresses, domain)
}
