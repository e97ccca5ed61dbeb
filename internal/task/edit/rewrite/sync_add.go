package rewrite

import (
	"cmp"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/diag"
)

// add places the new hosts, and completes them from their peers.
func (p *syncPlan) add(added []*syncedHost) error {
	if len(added) == 0 {
		return nil
	}
	peers := newPeerIndex(p, added)
	for _, h := range added {
		g, err := p.groupFor(h.listed, peers.groupOfMachine(h.listed.Endpoint))
		if err != nil {
			return err
		}
		if err := p.weighLocality(g, h.listed); err != nil {
			return err
		}
		h.from, h.to = g, g
		h.next = p.complete(h, peers.modelFor(h))
		p.hosts = append(p.hosts, h)
	}
	return nil
}

// hostModel is what the peers of a new host have in common.
type hostModel struct {
	weights     weightRange
	healthCheck *endpointv3.Endpoint_HealthCheckConfig
	labels      []label                   // that all of them have
	values      map[label]*structpb.Value // of the labels on which they agree

	isMachine bool // the peers are other ports of the same machine
	hostname  string
	isDrained bool
}

func newHostModel(peers []*syncedHost, isMachine bool) *hostModel {
	endpointOf := func(h *syncedHost) *endpointv3.LbEndpoint { return restored(h.old) }
	m := &hostModel{weights: neighbours(grouping.Map(peers, endpointOf)).weights(), values: map[label]*structpb.Value{}, isMachine: isMachine}
	if len(peers) == 0 {
		return m
	}
	others := grouping.Map(grouping.Preferring(peers, (*syncedHost).isListed), endpointOf)
	first := others[0].GetEndpoint()
	m.healthCheck = sharedHealthCheck(others, isMachine)
	if isMachine && grouping.Every(others, func(e *endpointv3.LbEndpoint) bool { return e.GetEndpoint().GetHostname() == first.GetHostname() }) {
		m.hostname = first.GetHostname()
	}
	m.labels = neighbours(others).commonLabels()
	for _, l := range m.labels {
		if value := l.valueIn(others[0]); grouping.Every(others, func(e *endpointv3.LbEndpoint) bool { return proto.Equal(l.valueIn(e), value) }) {
			m.values[l] = value
		}
	}
	return m
}

// sharedHealthCheck returns the health check settings that all peers have, or nil. Those that come with an address belong to
// one machine.
func sharedHealthCheck(peers []*endpointv3.LbEndpoint, isMachine bool) *endpointv3.Endpoint_HealthCheckConfig {
	shared := proto.CloneOf(peers[0].GetEndpoint().GetHealthCheckConfig())
	for _, e := range peers {
		config := e.GetEndpoint().GetHealthCheckConfig()
		if config.GetAddress() != nil && !isMachine {
			return nil
		}
		for field, value := range shared.ProtoReflect().Range {
			if !value.Equal(config.ProtoReflect().Get(field)) {
				shared.ProtoReflect().Clear(field)
			}
		}
	}
	if proto.Size(shared) == 0 {
		return nil
	}
	return shared
}

// complete gives a new endpoint the settings of its peers, where its own description has none.
func (p *syncPlan) complete(h *syncedHost, m *hostModel) *endpointv3.LbEndpoint {
	e := proto.CloneOf(h.listed.Endpoint)
	e.GetEndpoint().HealthCheckConfig = proto.CloneOf(m.healthCheck)
	e.GetEndpoint().Hostname = cmp.Or(e.GetEndpoint().GetHostname(), m.hostname)
	if m.isDrained && !h.listed.Overrides(corev3.HealthStatus_DRAINING) {
		e.HealthStatus = corev3.HealthStatus_DRAINING
	}
	if e.LoadBalancingWeight == nil {
		if m.weights.usual > 1 {
			e.LoadBalancingWeight = wrapperspb.UInt32(m.weights.usual)
		}
		if m.weights.lowest != m.weights.highest {
			mayBeCanary := float64(m.weights.usual) > float64(m.weights.lowest)*hostload.DefaultLimit
			p.advise(mayBeCanary, "uneven-weights", "the weights in (%s) range from %s, so new hosts get the most common, %d; to choose, %s",
				canonical.Group(p.groups[h.to]), m.weights, m.weights.usual, p.howToGive(hostfield.Weight))
		}
	}
	for _, l := range m.labels {
		isInherited := m.isMachine || l.Namespace == transportNamespace
		switch value := m.values[l]; {
		case l.valueIn(e) != nil:
		case value != nil && isInherited:
			l.set(e, value)
		case l.affectsRequests():
			p.advise(true, "missing-label", "new hosts lack %s, which the other hosts all have; %s", l.column(), p.howToGive(l.column()))
		}
	}
	h.listed.Write(e, p.around) // its own settings win over those of its peers
	return e
}

// howToGive says how the user gives new hosts a value for a key.
func (p *syncPlan) howToGive(key string) string {
	if p.isAdd {
		return "add them as HOST," + key + "=VALUE"
	}
	return "give the list a " + key + " column"
}

func (p *syncPlan) advise(isWarning bool, code, format string, args ...any) {
	p.advice = withRemark(p.advice, Remark{diag.Notef(code, format, args...), isWarning})
}

func (p *syncPlan) appendAdvice(all []Remark) []Remark {
	for _, r := range p.advice {
		all = withRemark(all, Remark{r.About(p.old.GetClusterName()), r.IsWarning})
	}
	return all
}
