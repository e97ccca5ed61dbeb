package rewrite

import (
	"fmt"
	"maps"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// add places the new hosts, and completes them from their neighbours.
func (p *syncPlan) add(added []*syncedHost) error {
	if len(added) == 0 {
		return nil
	}
	machines := map[string]*endpointv3.LocalityLbEndpoints{} // a new port of a known machine is in the same locality
	staying := map[*endpointv3.LbEndpoint]bool{}
	for _, h := range p.hosts {
		if socket := h.old.GetEndpoint().GetAddress().GetSocketAddress(); socket != nil {
			group := p.groups[h.from]
			if other, seen := machines[socket.GetAddress()]; seen && other != group {
				group = nil
			}
			machines[socket.GetAddress()] = group
		}
		staying[h.old] = h.listed != nil
	}
	models := map[int]*hostModel{}
	for _, h := range added {
		g, err := p.groupFor(h.listed, machines[h.listed.Socket().GetAddress()])
		if err != nil {
			return err
		}
		if err := p.weighLocality(g, h.listed); err != nil {
			return err
		}
		if models[g] == nil {
			models[g] = p.modelFor(g, staying)
		}
		h.from, h.to = g, g
		h.next = p.complete(h.listed.Endpoint, models[g])
		p.hosts = append(p.hosts, h)
	}
	return nil
}

// hostModel is what the neighbours of a new host have in common.
type hostModel struct {
	group       string
	weights     weightRange
	healthCheck *endpointv3.Endpoint_HealthCheckConfig
	labels      [][2]string // the namespace and key of the metadata that Envoy acts on
}

func (p *syncPlan) modelFor(g int, staying map[*endpointv3.LbEndpoint]bool) *hostModel {
	others := neighboursOf(p.groups[g], p.groups, func(*endpointv3.LbEndpoint) bool { return true })
	m := &hostModel{group: describeGroup(p.groups[g]), weights: others.weights()}
	if rest := slices.DeleteFunc(slices.Clone(others), func(e *endpointv3.LbEndpoint) bool { return !staying[e] }); len(rest) > 0 {
		others = rest
	}
	if len(others) == 0 {
		return m
	}
	config := others[0].GetEndpoint().GetHealthCheckConfig()
	checkedOtherwise := func(e *endpointv3.LbEndpoint) bool {
		return !proto.Equal(e.GetEndpoint().GetHealthCheckConfig(), config)
	}
	if config != nil && config.GetAddress() == nil && !slices.ContainsFunc(others, checkedOtherwise) {
		m.healthCheck = config
	}
	for _, namespace := range []string{"envoy.lb", "envoy.transport_socket_match"} {
		for _, key := range slices.Sorted(maps.Keys(others[0].GetMetadata().GetFilterMetadata()[namespace].GetFields())) {
			label := [2]string{namespace, key}
			if !slices.ContainsFunc(others, func(e *endpointv3.LbEndpoint) bool { return !hasLabel(e, label) }) {
				m.labels = append(m.labels, label)
			}
		}
	}
	return m
}

func hasLabel(e *endpointv3.LbEndpoint, label [2]string) bool {
	return e.GetMetadata().GetFilterMetadata()[label[0]].GetFields()[label[1]] != nil
}

// complete gives a new endpoint the usual weight, and the health check settings without which it might never pass a check.
func (p *syncPlan) complete(listed *endpointv3.LbEndpoint, m *hostModel) *endpointv3.LbEndpoint {
	e := proto.CloneOf(listed)
	e.GetEndpoint().HealthCheckConfig = m.healthCheck
	if e.LoadBalancingWeight == nil {
		if m.weights.usual > 1 {
			e.LoadBalancingWeight = wrapperspb.UInt32(m.weights.usual)
		}
		if m.weights.lowest != m.weights.highest {
			p.advise(false, "the weights in (%s) range from %s, so new hosts get the most common, %d; to choose, give the list a weight column",
				m.group, m.weights, m.weights.usual)
		}
	}
	for _, label := range m.labels {
		if !hasLabel(e, label) {
			p.advise(true, "new hosts lack metadata.%s.%s, which all their neighbours have; give the list that column", label[0], label[1])
		}
	}
	return e
}

func (p *syncPlan) advise(isWarning bool, format string, args ...any) {
	if r := (Remark{isWarning, fmt.Sprintf(format, args...)}); !slices.Contains(p.advice, r) {
		p.advice = append(p.advice, r)
	}
}
