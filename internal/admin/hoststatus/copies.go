package hoststatus

import (
	adminv3 "github.com/envoyproxy/go-control-plane/envoy/admin/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
)

// Copies pairs the endpoints of a cluster with its hosts. An address does not identify a host: a static cluster may list it
// twice, and after a change of its health_check_config, Envoy keeps the old host beside the new one. Every admin page lists such
// copies in the same order, the newest first.
type Copies map[string][]*adminv3.HostStatus

// CopiesOf groups hosts by their canonical address.
func CopiesOf(hosts []*adminv3.HostStatus) Copies {
	copies := make(Copies, len(hosts))
	for _, host := range hosts {
		address := canonical.Address(host.GetAddress())
		copies[address] = append(copies[address], host)
	}
	return copies
}

// Take removes and returns the next host with an address, or nil if none is left.
func (c Copies) Take(address string) *adminv3.HostStatus {
	hosts := c[address]
	if len(hosts) == 0 {
		return nil
	}
	c[address] = hosts[1:]
	return hosts[0]
}
