package diff

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// EndpointShift is the shift of an endpoint.
type EndpointShift struct {
	Address string `json:"address"`
	Shift
	// Busy is the shift of its share under load, if that differs.
	Busy Shift `json:"busy_share,omitzero"`
}

// UnderLoad returns Busy, or Shift if the load makes no difference.
func (s *EndpointShift) UnderLoad() Shift { return cmp.Or(s.Busy, s.Shift) }

// addEndpoint adds the shares of an endpoint to the sides whose factor is 1.
func (s *EndpointShift) addEndpoint(e *simulate.Endpoint, before, after float64) {
	s.Busy = s.UnderLoad()
	s.Busy.add(before*e.ShareUnderLoad(), after*e.ShareUnderLoad())
	s.add(before*e.Share, after*e.Share)
	if s.Busy == s.Shift {
		s.Busy = Shift{}
	}
}

// leavesConnections reports whether a host behind a TCP proxy stops getting new connections.
func leavesConnections(was, now *simulate.Result) bool {
	if was.Unit == simulate.UnitRequests || len(now.Clusters) > 0 || !now.Accepted() {
		return false
	}
	shares := make(map[string]float64, len(now.Endpoints))
	for i := range now.Endpoints {
		shares[now.Endpoints[i].Address] += now.Endpoints[i].Share
	}
	return slices.ContainsFunc(was.Endpoints, func(e simulate.Endpoint) bool { return e.Share > 0 && shares[e.Address] == 0 })
}
