package rewrite

import (
	"cmp"
	"fmt"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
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
	m := &hostModel{weights: neighbours(mapped(peers, endpointOf)).weights(), values: map[label]*structpb.Value{}, isMachine: isMachine}
	if len(peers) == 0 {
		return m
	}
	others := mapped(preferring(peers, (*syncedHost).isListed), endpointOf)
	first := others[0].GetEndpoint()
	config := first.GetHealthCheckConfig()
	fitsHost := isMachine || config.GetAddress() == nil
	if fitsHost && every(others, func(e *endpointv3.LbEndpoint) bool {
		return proto.Equal(e.GetEndpoint().GetHealthCheckConfig(), config)
	}) {
		m.healthCheck = config
	}
	if isMachine && every(others, func(e *endpointv3.LbEndpoint) bool { return e.GetEndpoint().GetHostname() == first.GetHostname() }) {
		m.hostname = first.GetHostname()
	}
	m.labels = neighbours(others).commonLabels()
	for _, l := range m.labels {
		if value := l.valueIn(others[0]); every(others, func(e *endpointv3.LbEndpoint) bool { return proto.Equal(l.valueIn(e), value) }) {
			m.values[l] = value
		}
	}
	return m
}

// complete gives a new endpoint the settings of its peers, where the list has none.
func (p *syncPlan) complete(h *syncedHost, m *hostModel) *endpointv3.LbEndpoint {
	e := proto.CloneOf(h.listed.Endpoint)
	e.GetEndpoint().HealthCheckConfig = m.healthCheck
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
			p.advise(mayBeCanary, "uneven-weights", "the weights in (%s) range from %s, so new hosts get the most common, %d; to choose, give the list a weight column",
				describeGroup(p.groups[h.to]), m.weights, m.weights.usual)
		}
	}
	for _, l := range m.labels {
		value, listed := m.values[l], l.textIn(e)
		isInherited := m.isMachine || l.namespace == transportNamespace
		switch {
		case value != nil && listed == fmt.Sprint(value.AsInterface()): // a list has only text, and a subset may match on a boolean
			setMetadata(e, l.namespace, l.key, value)
		case listed != "":
			setMetadata(e, l.namespace, l.key, typedLike(value, listed))
		case value != nil && isInherited:
			setMetadata(e, l.namespace, l.key, value)
		case l.affectsRequests():
			p.advise(true, "missing-label", "new hosts lack %s, which all their neighbours have; give the list a column with exactly that name", l.column())
		}
	}
	return e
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
