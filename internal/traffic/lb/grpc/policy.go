package grpc

import "cmp"

// distribute divides what passed the drops among the endpoints of the active priority.
func (r *Result) distribute(pass float64) {
	p := r.Priorities[r.Active]
	switch {
	case r.m.p.Kind == RingHash:
		r.distributeRing(pass, p)
	case r.m.p.WrrLocality > 0:
		r.distributeLocalities(pass, p)
	default:
		r.pickAmong(pass, r.usable(p.Localities))
	}
	for _, l := range p.Localities {
		for _, share := range r.Endpoints[l] {
			r.Localities[l] += share
		}
	}
}

// distributeLocalities is weighted_target: a random locality among those that are READY, in proportion to their
// weights (weightedaggregator, build), then the child policy. A locality keeps its whole weight with one endpoint left.
func (r *Result) distributeLocalities(pass float64, p Priority) {
	sum := r.weightUp(p)
	for _, l := range p.Localities {
		if r.localityUp(l) {
			r.pickAmong(pass*float64(r.m.a.Localities[l].Weight)/float64(sum), r.usable([]int{l}))
		}
	}
}

// weightUp is the sum of the weights of the localities that are READY.
func (r *Result) weightUp(p Priority) (sum uint64) {
	for _, l := range p.Localities {
		if r.localityUp(l) {
			sum += uint64(r.m.a.Localities[l].Weight)
		}
	}
	return sum
}

func (r *Result) localityUp(l int) bool {
	for j := range r.m.a.Localities[l].Endpoints {
		if r.m.a.Localities[l].Endpoints[j].Up() {
			return true
		}
	}
	return false
}

// usable lists the usable endpoints of localities in document order.
func (r *Result) usable(localities []int) []Ref {
	var refs []Ref
	for _, l := range localities {
		for j := range r.m.a.Localities[l].Endpoints {
			if r.m.a.Localities[l].Endpoints[j].Usable {
				refs = append(refs, Ref{l, j})
			}
		}
	}
	return refs
}

func (r *Result) endpoint(ref Ref) *Endpoint {
	return &r.m.a.Localities[ref.Locality].Endpoints[ref.Endpoint]
}

func (r *Result) give(ref Ref, share float64) {
	r.Endpoints[ref.Locality][ref.Endpoint] += share
	r.Reasons[ref.Locality][ref.Endpoint] = Serves
}

// pickAmong divides a share among usable endpoints, of which at least one is up, by the policy without its localities.
// Round robin, least request on idle endpoints and weighted round robin without load reports give each READY endpoint
// the same, whatever its weight.
func (r *Result) pickAmong(share float64, refs []Ref) {
	if r.m.p.Kind == PickFirst {
		r.pickFirst(share, refs)
		return
	}
	up := r.up(refs)
	for _, ref := range up {
		r.give(ref, share/float64(len(up)))
	}
}

func (r *Result) up(refs []Ref) []Ref {
	up := make([]Ref, 0, len(refs))
	for _, ref := range refs {
		if r.endpoint(ref).Up() {
			up = append(up, ref)
		}
	}
	return up
}

// pickFirst gives everything to the endpoint that connects first. With shuffle_address_list the endpoints are ordered
// by u^(1/w) with u uniform, so that an endpoint is the first of those that answer with probability w / sum of their w
// (A113); one draw per connection list.
func (r *Result) pickFirst(share float64, refs []Ref) {
	for _, ref := range r.up(refs) {
		r.Reasons[ref.Locality][ref.Endpoint] = NotFirst
	}
	if !r.m.p.Shuffle {
		if ref, ok := r.firstToConnect(refs); ok {
			r.give(ref, share)
		}
		return
	}
	up := r.up(refs)
	var sum uint64
	for _, ref := range up {
		sum += uint64(r.weight(ref))
	}
	for _, ref := range up {
		r.give(ref, share*float64(r.weight(ref))/float64(sum))
	}
}

func (r *Result) weight(ref Ref) uint32 { return r.Weights[ref.Locality][ref.Endpoint] }

// firstToConnect is the endpoint of the first address that answers. pick_first tries each address once and alternates
// between the families, so an address ranks by its position in its family, then by when its family first appeared.
func (r *Result) firstToConnect(refs []Ref) (first Ref, ok bool) {
	type rank struct{ position, family int }
	var best rank
	next, seen := map[int]rank{}, map[string]bool{}
	for _, ref := range refs {
		for _, a := range r.endpoint(ref).Addresses {
			if seen[a.Text] {
				continue
			}
			f := family(a.Text)
			own, known := next[f]
			if !known {
				own.family = len(next)
			}
			seen[a.Text], next[f] = true, rank{own.position + 1, own.family}
			if a.Reachable && (!ok || cmp.Or(own.position-best.position, own.family-best.family) < 0) {
				first, best, ok = ref, own, true
			}
		}
	}
	return first, ok
}
