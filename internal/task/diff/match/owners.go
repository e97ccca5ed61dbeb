package match

import (
	"sync"

	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
)

// HostOwners returns the names of the assignments that have an address.
type HostOwners func(address string) []string

// OwnersAmong indexes some assignments on first use.
func OwnersAmong(assignments func() []workspace.Assignment) HostOwners {
	index := sync.OnceValue(func() map[string][]string {
		owners := map[string][]string{}
		for _, a := range assignments() {
			for _, h := range hostload.HostsOf(a.Resource) {
				owners[h.Address()] = append(owners[h.Address()], a.Name)
			}
		}
		return owners
	})
	return func(address string) []string { return index()[address] }
}
