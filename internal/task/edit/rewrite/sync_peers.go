package rewrite

import (
	"fmt"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// peerIndex finds the hosts of the file from which a new host takes its settings.
type peerIndex struct {
	plan     *syncPlan
	hosts    []*syncedHost
	machines map[string][]*syncedHost
	columns  []label // for which the list has values
	labelled map[labelText][]*syncedHost
	retired  map[label][]string    // the values in the file that no row has
	models   map[string]*hostModel // by what their peers were chosen for
}

type labelText struct {
	label
	text string
}

func newPeerIndex(p *syncPlan, added []*syncedHost) *peerIndex {
	x := &peerIndex{
		plan: p, hosts: p.hosts, retired: map[label][]string{},
		machines: map[string][]*syncedHost{}, labelled: map[labelText][]*syncedHost{}, models: map[string]*hostModel{},
	}
	listed := map[labelText]bool{}
	for _, h := range grouping.Where(slices.Concat(p.hosts, added), (*syncedHost).isListed) {
		for _, l := range labelsOf(h.listed.Endpoint) {
			listed[labelText{l, l.textIn(h.listed.Endpoint)}] = true
			if !slices.Contains(x.columns, l) {
				x.columns = append(x.columns, l)
			}
		}
	}
	for _, h := range p.hosts {
		machine := machineOf(h.old)
		x.machines[machine] = append(x.machines[machine], h)
		for _, l := range x.columns {
			key := labelText{l, l.textIn(h.old)}
			x.labelled[key] = append(x.labelled[key], h)
		}
	}
	for key := range x.labelled {
		if key.Namespace == subsetNamespace && key.text != "" && !listed[key] {
			x.retired[key.label] = append(x.retired[key.label], key.text)
		}
	}
	return x
}

// groupOfMachine returns the group that has all other ports of an endpoint's machine, or nil.
func (x *peerIndex) groupOfMachine(e *endpointv3.LbEndpoint) *endpointv3.LocalityLbEndpoints {
	ports := x.machines[machineOf(e)]
	if len(ports) == 0 || !grouping.Every(ports, func(h *syncedHost) bool { return h.from == ports[0].from }) {
		return nil
	}
	return x.plan.groups[ports[0].from]
}

// modelFor describes the same machine on other ports, else the hosts with the same labels, else the locality.
func (x *peerIndex) modelFor(added *syncedHost) *hostModel {
	labels := x.labelsFor(added.listed.Endpoint)
	machine := machineOf(added.listed.Endpoint)
	if x.machines[machine] == nil {
		machine = ""
	}
	key := fmt.Sprintf("%d %q %q", added.to, machine, labels)
	if x.models[key] == nil {
		ports := x.machines[machine]
		m := x.modelOfPeers(added.to, ports, labels)
		m.isDrained = len(ports) > 0 && grouping.Every(ports, func(h *syncedHost) bool { return isDrainedByUser(h.old) })
		x.models[key] = m
	}
	return x.models[key]
}

// modelOfPeers falls back to all hosts for the first host of a priority. Their weights do not count, because they do not
// compete with it.
func (x *peerIndex) modelOfPeers(group int, ports []*syncedHost, labels []labelText) *hostModel {
	peers, isMachine := x.peersOf(group, ports, labels)
	if len(peers) > 0 {
		return newHostModel(peers, isMachine)
	}

	m := newHostModel(x.hosts, isMachine)
	m.weights = neighbours(nil).weights()
	return m
}

// labelsFor returns the labels of a new endpoint that hosts in the file have too. A new value stands for the only one that
// leaves, as when the canary gets a new version.
func (x *peerIndex) labelsFor(e *endpointv3.LbEndpoint) (labels []labelText) {
	var replaced []labelText
	for _, l := range x.columns {
		if key := (labelText{l, l.textIn(e)}); x.labelled[key] != nil {
			labels = append(labels, key)
		} else if key.text != "" && len(x.retired[l]) == 1 {
			replaced = append(replaced, labelText{l, x.retired[l][0]})
		}
	}
	return append(labels, grouping.Where(replaced, func(key labelText) bool { return x.labelled[key][0].hasLabels(labels) })...)
}

func (h *syncedHost) hasLabels(labels []labelText) bool {
	return grouping.Every(labels, func(l labelText) bool { return l.textIn(h.old) == l.text })
}

func (x *peerIndex) peersOf(group int, ports []*syncedHost, labels []labelText) (peers []*syncedHost, isMachine bool) {
	hasLabels := func(h *syncedHost) bool { return h.hasLabels(labels) }
	isReplaced := func(h *syncedHost) bool { return !h.isListed() }
	// A port that stays, with other labels, is another service of that machine, such as the stable one beside a canary.
	if ports = grouping.Where(ports, func(h *syncedHost) bool { return hasLabels(h) || isReplaced(h) }); len(ports) > 0 {
		return grouping.Preferring(grouping.Preferring(ports, hasLabels), isReplaced), true
	}
	inPriority := func(h *syncedHost) bool {
		return x.plan.groups[h.from].GetPriority() == x.plan.groups[group].GetPriority()
	}
	if len(labels) > 0 {
		rarest := slices.MinFunc(labels, func(a, b labelText) int { return len(x.labelled[a]) - len(x.labelled[b]) })
		peers = grouping.Preferring(grouping.Preferring(x.labelled[rarest], hasLabels), inPriority)
	} else {
		peers = grouping.Where(x.hosts, inPriority)
	}
	return grouping.Preferring(peers, func(h *syncedHost) bool { return h.from == group }), false
}
