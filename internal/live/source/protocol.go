package source

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Protocol is one way to ask a server for assignments.
type Protocol struct {
	TransportVersion, ResourceVersion xds.Version
	Transport                         xds.Transport
	Service                           xds.Service
}

func (p Protocol) isREST() bool { return p.Transport == xds.REST }
func (p Protocol) isGRPC() bool { return !p.isREST() }

func isPolled(t xds.Transport) bool { return t == xds.REST || t == xds.Unary }

// OpenChoices are the parts of the protocol that no flag, preset or bootstrap has chosen, so that each value is tried.
type OpenChoices struct{ TransportVersion, ResourceVersion, Transport, Service bool }

// protocols returns what to try, in order. REST is last, because a gRPC port answers it with a reset that can end a forwarded
// port.
func (s *Server) protocols() []Protocol {
	var list []Protocol
	for _, p := range s.versions() {
		for _, p.Transport = range s.transports() {
			for _, p.Service = range s.services(p.Transport) {
				list = append(list, p)
			}
		}
	}
	return slices.Concat(only(list, Protocol.isGRPC), only(list, Protocol.isREST))
}

// versions returns protocols that have only their versions.
func (s *Server) versions() []Protocol {
	list := []Protocol{{TransportVersion: s.TransportVersion, ResourceVersion: s.ResourceVersion}}
	if !s.Open.TransportVersion {
		return list
	}
	for _, v := range []xds.Version{xds.V2, xds.V3Alpha} {
		if s.Open.ResourceVersion || s.ResourceVersion == v {
			list = append(list, Protocol{TransportVersion: v, ResourceVersion: v})
		}
	}
	return list
}

func (s *Server) transports() []xds.Transport {
	switch {
	case !s.Open.Transport:
		return []xds.Transport{cmp.Or(s.Transport, xds.SotW)}
	case s.Service == xds.ServiceADS: // it has no unary method
		return []xds.Transport{xds.SotW, xds.Delta, xds.REST}
	}
	return []xds.Transport{xds.SotW, xds.Delta, xds.Unary, xds.REST}
}

func (s *Server) services(t xds.Transport) []xds.Service {
	switch {
	case !s.Open.Service || isPolled(t):
		return []xds.Service{s.Service}
	case len(s.Names) > 0 && !s.IsGRPCNode:
		return []xds.Service{xds.ServiceEDS, xds.ServiceADS}
	}
	return []xds.Service{xds.ServiceADS, xds.ServiceEDS}
}

// use makes p the protocol of the next requests. oneStream is the user's setting.
func (s *Server) use(p Protocol, oneStream bool) {
	s.TransportVersion = p.TransportVersion
	s.ResourceVersion = p.ResourceVersion
	s.Transport = p.Transport
	s.Service = p.Service

	// Neither a gRPC client nor a poll has a stream for each subscription.
	s.Proxy.Subscriptions.OneStream = oneStream || s.Client == diag.GRPC || isPolled(p.Transport)
}

func only(list []Protocol, keep func(Protocol) bool) []Protocol {
	return slices.DeleteFunc(slices.Clone(list), func(p Protocol) bool { return !keep(p) })
}
