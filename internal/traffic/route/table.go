// Package route follows requests from a listener to the clusters that receive them, as Envoy and grpc-go do. The outcome
// is a simulate.Split. Where the choice depends on something that is not modelled, the split says so and leaves the
// affected share untraced.
package route

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
)

// Table holds the routing of one proxy.
type Table struct{ chains []*chain }

type chain struct {
	*deployment.Chain

	// first is the first of the table's chains with this route configuration and these HTTP filters, which may be this one.
	// It is nil if no other chain has them.
	first *chain
	// isOnlyForEnvoy is set for a socket listener beside an API listener. Without one, its routes may stand for those of gRPC.
	isOnlyForEnvoy bool

	findUnchecked  sync.Once // so that the routes are not searched again for each flow
	unchecked      []grpcFilterType
	grpcRejections sync.Map // why each library rejects the routes, or ""
}

// NewTable returns the table of a proxy's chains.
func NewTable(chains []*deployment.Chain) *Table {
	t := &Table{}
	hasAPIListener := slices.ContainsFunc(chains, func(c *deployment.Chain) bool { return c.Listener.GetApiListener() != nil })
	for _, c := range chains {
		isSocket := c.Listener != nil && c.Listener.GetApiListener() == nil
		t.chains = append(t.chains, &chain{Chain: c, isOnlyForEnvoy: isSocket && hasAPIListener})
	}
	linkChains(t.chains)
	return t
}

func (c *chain) isHTTP() bool { return c.HTTP != nil || c.Config != nil }

func (c *chain) socketType() protoreflect.Name {
	return fieldclass.ConfigType(c.Filters.GetTransportSocket().GetTypedConfig()).Name()
}

func (c *chain) isTLS() bool {
	return c.socketType() == "DownstreamTlsContext" || c.socketType() == "QuicDownstreamTransport"
}

// isPlain is not the opposite of isTLS, because other transport sockets may wrap TLS.
func (c *chain) isPlain() bool {
	return c.Filters.GetTransportSocket() == nil || c.socketType() == "RawBuffer"
}

func (c *chain) listensOn(port string) bool {
	return slices.ContainsFunc(listenerPorts(c.Listener), func(own uint32) bool { return own != 0 && fmt.Sprint(own) == port })
}

// port is the port that clients connect to, or "" if there is none.
func (c *chain) port() string {
	port := cmp.Or(c.Filters.GetFilterChainMatch().GetDestinationPort().GetValue(), c.Listener.GetAddress().GetSocketAddress().GetPortValue())
	if port == 0 {
		return ""
	}
	return fmt.Sprint(port)
}

// calledBy reports whether a value of --listener refers to the chain. The empty value refers to all.
func (c *chain) calledBy(name string) bool {
	switch name {
	case "", c.Name, c.Listener.GetName(), c.Address(), c.port():
		return true
	}
	return c.listensOn(name)
}

// Listeners returns the names that select each filter chain.
func (t *Table) Listeners() []string {
	names := make([]string, len(t.chains))
	for i, c := range t.chains {
		names[i] = c.Name
	}
	return names
}
