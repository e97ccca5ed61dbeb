package measure

import (
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// SocketsOf returns the addresses and the ports of the hosts of an assignment.
func SocketsOf(r *eds.Resource) (hosts map[string]bool, ports map[uint32]bool) {
	hosts, ports = map[string]bool{}, map[uint32]bool{}
	for _, h := range hostload.HostsOf(r) {
		if socket := h.Socket(); socket.GetPortValue() != 0 {
			hosts[socket.GetAddress()], ports[socket.GetPortValue()] = true, true
		}
	}
	return hosts, ports
}

// Overlap reports whether two sets have a member in common.
func Overlap[K comparable](a, b map[K]bool) bool {
	for key := range a {
		if b[key] {
			return true
		}
	}
	return false
}

// ShareChangingAddress returns the share of some traffic that goes to another address, or to an unknown one.
func ShareChangingAddress(t *diff.Traffic) float64 {
	share := t.After.Untraced
	before := SharesByAddress(t.Before)
	for address, after := range SharesByAddress(t.After) {
		share += max(0, after-before[address])
	}
	return share
}

// SharesByAddress adds up the shares of the endpoints with the same address.
func SharesByAddress(r *simulate.Result) map[string]float64 {
	shares := map[string]float64{}
	for i := range r.Endpoints {
		shares[r.Endpoints[i].Address] += r.Endpoints[i].Share
	}
	return shares
}
