package hostload

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// UsesDNSNames reports whether any request goes to a DNS name, so that there are no load factors.
func UsesDNSNames(r *simulate.Result) bool {
	return slices.ContainsFunc(r.Endpoints, func(e simulate.Endpoint) bool {
		_, isDNSName := machineOf(e.Address)
		return isDNSName && e.Share > 0
	})
}
