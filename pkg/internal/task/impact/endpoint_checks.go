package impact

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/engine/hostload"
)

// checkPorts fails the gate if an assignment keeps hosts but none of its ports. That is not a replacement of hosts, and
// nothing shows that they listen on the new port.
func (r *Result) checkPorts(p diff.Pair) {
	oldHosts, oldPorts := socketsOf(p.Old)
	hosts, ports := socketsOf(p.New)
	added := slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Added })
	if added >= 0 && overlap(oldHosts, hosts) && !overlap(oldPorts, ports) {
		message := fmt.Sprintf("every endpoint of %s gets another port", theSubject)
		r.addReason(newReason(reasonPort, r.Name, r.Changes[added], message).causedBy(r.hostsEdit()))
	}
}

func socketsOf(r *eds.Resource) (hosts map[string]bool, ports map[uint32]bool) {
	hosts, ports = map[string]bool{}, map[uint32]bool{}
	for _, h := range hostload.HostsOf(r) {
		if socket := h.Socket(); socket.GetPortValue() != 0 {
			hosts[socket.GetAddress()], ports[socket.GetPortValue()] = true, true
		}
	}
	return hosts, ports
}

func overlap[K comparable](a, b map[K]bool) bool {
	for key := range a {
		if b[key] {
			return true
		}
	}
	return false
}

// checkLabels asks for a review if a label for subsets is gone from an assignment whose cluster is not in the input. The
// shares are then those of a cluster without subsets, and do not show that one is empty.
func (r *Result) checkLabels(p diff.Pair) {
	if p.New.Cluster != nil {
		return
	}
	var keys []string
	remains := labelsOf(p.New)
	for label := range labelsOf(p.Old) {
		if key := label[0]; !remains[label] && key != "hash_key" {
			keys = append(keys, key)
		}
	}
	if len(keys) > 0 {
		message := fmt.Sprintf("a value of the label %s is gone from %s, and the input does not show whether a route selects it", slices.Min(keys), theSubject)
		r.addReason(newReason(reasonRemoved, r.Name, r.Changes[0], message).forReview("no route selects that subset"))
	}
}

// labelsOf returns the keys and values that can select a subset.
func labelsOf(r *eds.Resource) map[[2]string]bool {
	labels := map[[2]string]bool{}
	for _, h := range hostload.HostsOf(r) {
		for key, value := range h.GetMetadata().GetFilterMetadata()["envoy.lb"].GetFields() {
			labels[[2]string{key, value.String()}] = true
		}
	}
	return labels
}
