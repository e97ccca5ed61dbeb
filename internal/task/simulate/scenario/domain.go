package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Domain is a kind of thing that fails as a whole.
type Domain string

// The failure domains.
const (
	Zone     Domain = "zone"
	Region   Domain = "region"
	Priority Domain = "priority"
	Endpoint Domain = "endpoint"
)

// Domains returns the names of the failure domains.
func Domains() []string {
	return []string{string(Zone), string(Region), string(Priority), string(Endpoint)}
}

// fault is one failure to simulate. The text of its selector is its name.
type fault struct {
	selector   selector.Selector
	equivalent []string
	member     *simulate.Endpoint // one of the endpoints that fail
	model      *fault             // an earlier fault that does the same damage, if one is known

	damage damage
	notes  diag.Notes
}

// faults lists the members of the domain in a result, in the order of its endpoints.
func (d Domain) faults(r *simulate.Result) []fault {
	switch d {
	case Priority:
		return priorityFaults(r)
	case Endpoint:
		return endpointFaults(r)
	default:
		return localityFaults(r, d)
	}
}

func localityFaults(r *simulate.Result, d Domain) []fault {
	place := func(group *endpointv3.LocalityLbEndpoints) simulate.LocalityID {
		return d.place(simulate.LocalityOf(group.GetLocality()))
	}
	var faults []fault
	seen := map[simulate.LocalityID]bool{}
	for i := range r.Endpoints {
		group, _ := r.Definition(&r.Endpoints[i])
		id := place(group)
		if seen[id] {
			continue
		}
		seen[id] = true
		name := cmp.Or(id.Region, "(unset)")
		if d == Zone {
			name = strings.TrimPrefix(id.Region+"/", "/") + cmp.Or(id.Zone, "(unset)")
		}
		faults = append(faults, fault{member: &r.Endpoints[i], selector: selector.Func(string(d)+" "+name, func(g *endpointv3.LocalityLbEndpoints, _ *endpointv3.LbEndpoint) bool {
			return place(g) == id
		})})
	}
	return faults
}

// host identifies a server. When it fails, it fails in every cluster and for every caller.
type host struct {
	address string
	port    uint32
}

func hostOf(_ *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) host {
	address := e.GetEndpoint().GetAddress()
	if socket := address.GetSocketAddress(); socket != nil {
		return host{socket.GetAddress(), socket.GetPortValue()}
	}
	return host{address: simulate.EnvoyAddress(address)}
}

func priorityFaults(r *simulate.Result) []fault {
	var faults []fault
	members := map[level]map[host]bool{}
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		if e.Class == simulate.ClassDuplicate {
			continue
		}
		key := level{e.Cluster, e.Priority}
		if members[key] == nil {
			hosts := map[host]bool{}
			members[key] = hosts
			name := strings.TrimSpace(fmt.Sprintf("%s priority %d", e.Cluster, e.Priority))
			faults = append(faults, fault{member: e, selector: selector.Func(name, func(g *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
				return hosts[hostOf(g, e)]
			})})
		}
		members[key][hostOf(r.Definition(e))] = true
	}
	return faults
}

// endpointClass is everything about an endpoint that a symmetric policy can see.
type endpointClass struct {
	level
	locality                   simulate.LocalityID
	health, labels             string
	weight                     uint32
	share, slowStart           float64
	dead, unreachable, checked bool
}

// classOf returns the class of an endpoint, without its locality.
func classOf(r *simulate.Result, e *simulate.Endpoint) endpointClass {
	_, definition := r.Definition(e)
	check := definition.GetEndpoint().GetHealthCheckConfig()
	class := endpointClass{
		level: level{e.Cluster, e.Priority}, health: e.Class, weight: e.Weight, share: e.Share, slowStart: e.SlowStart,
		dead: IsDead(e), unreachable: e.Unreachable, checked: !check.GetDisableActiveHealthCheck() && check.GetAddress() == nil,
	}
	if labels := definition.GetMetadata().GetFilterMetadata()["envoy.lb"]; labels != nil && (r.Subset != nil || len(r.Clusters) > 0) {
		class.labels = fmt.Sprintf("%#v", labels.AsMap())
	}
	return class
}

// endpointFaults returns one fault for each class of interchangeable endpoints.
func endpointFaults(r *simulate.Result) []fault {
	listed := map[host]int{}
	for i := range r.Endpoints {
		listed[hostOf(r.Definition(&r.Endpoints[i]))]++
	}

	var faults []fault
	localitiesMatter := usesLocalities(r)
	symmetric, classes, seen := isSymmetric(r), map[endpointClass]int{}, map[host]bool{}
	for i := range r.Endpoints {
		e := &r.Endpoints[i]
		group, definition := r.Definition(e)
		h, name := hostOf(group, definition), cmp.Or(e.Name, e.Address)
		if seen[h] {
			continue
		}
		seen[h] = true

		if symmetric && listed[h] == 1 {
			class := classOf(r, e)
			if localitiesMatter {
				class.locality = e.Locality
			}
			if first, ok := classes[class]; ok {
				faults[first].equivalent = append(faults[first].equivalent, name)
				continue
			}
			classes[class] = len(faults)
		}

		faults = append(faults, fault{member: e, selector: selector.Func(name, func(g *endpointv3.LocalityLbEndpoints, e *endpointv3.LbEndpoint) bool {
			return hostOf(g, e) == h
		})})
	}
	return faults
}

// usesLocalities reports whether an endpoint's locality may affect its traffic. It errs on the side of true.
func usesLocalities(r *simulate.Result) bool {
	plain := r.Client == diag.Envoy.String() && slices.Contains([]string{"round_robin", "least_request", "random"}, r.Policy)
	isCombined := r.Fleet != nil || len(r.Clusters) > 0
	if !plain || isCombined || r.ZoneAware.Mode != "off" {
		return true
	}

	return slices.ContainsFunc(r.Priorities, func(p simulate.Priority) bool {
		// EffectiveWeight shows that locality weights are in use, but only for the healthy endpoints of the first subset.
		hidden := p.Degraded > 0 || r.Subset != nil
		return slices.ContainsFunc(p.Localities, func(l simulate.Locality) bool {
			mayHaveHiddenWeight := hidden && l.Weight > 0
			return l.EffectiveWeight > 0 || mayHaveHiddenWeight
		})
	})
}

// isSymmetric reports whether two endpoints with the same settings can trade places without changing the outcome.
// Hash policies tell endpoints apart by address, and pick_first by position. So does random once traffic is split
// between priorities, because one random number picks both the priority and the endpoint.
func isSymmetric(r *simulate.Result) bool {
	policies := []string{r.Policy}
	for _, c := range r.Clusters {
		policies = append(policies, c.Policy)
	}
	return !slices.ContainsFunc(policies, func(chain string) bool {
		switch chain[strings.LastIndexByte(chain, ' ')+1:] {
		case "ring_hash", "maglev", "pick_first":
			return true
		case "random":
			return len(r.Priorities) > 1 || r.Fleet != nil // a caller may have more priorities than the sum shows
		}
		return false
	})
}
