package istio

import (
	"crypto/sha256"
	"maps"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/eds"
)

// origin is a part of a proxy's configuration that comes from one object. The zero owner stands for the whole part.
type origin struct {
	place string
	owner objectKey
}

// origins holds a digest of each part of a proxy's configuration.
type origins struct {
	digests map[origin]string
	routing []byte              // the encoded listeners and routes
	leadsTo map[string][]string // the places after each domain, virtual host or listener
	served  map[string]string   // a digest of the virtual hosts that a gateway has for each domain, without their names
	// hasEndpoints has an entry for each cluster whose endpoints are known.
	hasEndpoints map[string]bool
}

func (o *origins) has(place string) bool { return o.digests[origin{place: place}] != "" }

// targets returns the distinct places that something leads to, in order. The clusters that routes name are among them.
func (o *origins) targets() []string {
	names := slices.Concat(slices.Collect(maps.Values(o.leadsTo))...)
	slices.Sort(names)
	return slices.Compact(names)
}

func digestOf(m proto.Message) string {
	data, _ := proto.MarshalOptions{Deterministic: true}.Marshal(m) // it was decoded before
	sum := sha256.Sum256(data)
	return string(sum[:])
}

func (o *origins) add(place string, m proto.Message, owners ...*Object) {
	sum := digestOf(m)
	o.digests[origin{place: place}] += sum
	for _, owner := range owners {
		if owner != nil {
			o.digests[origin{place, owner.key()}] += sum
		}
	}
}

func (c *cluster) originsOf(s *Sidecar, f *eds.File) *origins {
	o := &origins{digests: map[origin]string{}, leadsTo: map[string][]string{}, served: map[string]string{}, hasEndpoints: map[string]bool{}}
	for _, u := range c.usesIn(s, f) {
		o.add(u.place, u.message, u.sources...)
		if o.leadsTo[u.place] == nil {
			for _, domain := range u.domains {
				o.leadsTo[domain] = slices.Concat(o.leadsTo[domain], []string{u.place}, u.clusters)
			}
		}
		o.leadsTo[u.place] = append(o.leadsTo[u.place], u.clusters...)
	}

	gateways := slices.Concat(s.caller.gateways, slices.DeleteFunc(c.rulesOfKind("ListenerSet"), func(set *Object) bool { return !c.isFor(set, s) }))
	for _, l := range f.Listeners() {
		o.add(l.Message.GetName(), l.Message, gateways...)
		o.routing, _ = proto.MarshalOptions{}.MarshalAppend(o.routing, l.Message) // it was decoded before
	}
	for _, config := range f.RouteConfigs() {
		o.routing, _ = proto.MarshalOptions{}.MarshalAppend(o.routing, config.Message)
	}
	if s.IsGateway() {
		for _, config := range f.RouteConfigs() {
			o.addVirtualHosts(config.Message, gateways)
		}
	}

	o.addClusters(f, c.ownersOfHosts(s), c.ownersOfAddresses())
	return o
}

// addVirtualHosts records what a gateway serves for each domain. Apart from its routes, a virtual host comes from the Gateways.
func (o *origins) addVirtualHosts(config *routev3.RouteConfiguration, gateways []*Object) {
	for _, host := range config.GetVirtualHosts() {
		shell := proto.CloneOf(host)
		shell.Name = ""
		shell.Domains = nil
		content := config.GetName() + digestOf(shell)
		for _, domain := range host.GetDomains() {
			o.served[domain] += content
		}

		shell.Domains = host.GetDomains()
		shell.Routes = nil
		o.add(host.GetName(), shell, gateways...)
	}
}

// addClusters attributes each cluster to the owners of its host, and each endpoint to the owner of its address.
func (o *origins) addClusters(f *eds.File, byHost map[string][]*Object, byAddress map[string]*Object) {
	for _, r := range f.Resources {
		if r.Cluster == nil {
			continue
		}
		name := r.Cluster.Message.GetName()
		d, _ := parseDestination(name)
		o.add(name, r.Cluster.Message, byHost[d.host]...)
		o.add(name, r.Assignment, byHost[d.host]...)
		if r.Kind() == eds.KindAssignment {
			o.hasEndpoints[name] = len(r.Assignment.GetEndpoints()) > 0
		}
		for _, group := range r.Assignment.GetEndpoints() {
			for _, e := range group.GetLbEndpoints() {
				o.add(name, e, byAddress[e.GetEndpoint().GetAddress().GetSocketAddress().GetAddress()])
			}
		}
	}
}

// ownersOfHosts returns the objects that define each service of a proxy, and the DestinationRules that apply to it.
func (c *cluster) ownersOfHosts(s *Sidecar) map[string][]*Object {
	owners := map[string][]*Object{}
	for _, svc := range s.Services {
		for _, ref := range svc.Rules {
			owners[svc.Host] = append(owners[svc.Host], c.object("DestinationRule", ref))
		}
	}
	for _, svc := range all[*service](c) {
		owners[svc.host()] = append(owners[svc.host()], svc.source)
	}
	for _, entry := range c.rulesOfKind("ServiceEntry") {
		for _, host := range k8s.Texts(k8s.Child(entry.spec(), "hosts")) {
			owners[entry.qualify(host)] = append(owners[entry.qualify(host)], entry)
		}
	}
	return owners
}

func (c *cluster) ownersOfAddresses() map[string]*Object {
	owners := map[string]*Object{}
	for _, p := range all[*pod](c) {
		owners[p.Status.PodIP] = p.source
		if p.source == nil {
			owners[p.Status.PodIP] = p.owner.source
		}
	}
	for _, entry := range c.rulesOfKind("WorkloadEntry") {
		owners[k8s.Text(entry.spec(), "address")] = entry
	}
	return owners
}
