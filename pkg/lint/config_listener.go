package lint

import (
	"fmt"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/read/envoyjson"
)

// staticListeners checks the listeners of a bootstrap, and that they have different names and addresses.
func (k configCheck) staticListeners(listeners []*listenerv3.Listener, at diag.Path) {
	names, bound := map[string]bool{}, map[boundSocket]bool{}
	for i, l := range listeners {
		if l.GetName() != "" && names[l.GetName()] {
			k.warn(problemf("listener-invalid", at.Index(i).Field("name"), "an earlier listener is also named %q, so Envoy ignores this one", l.GetName()))
			continue
		}
		names[l.GetName()] = true
		k.walk(l, at.Index(i))
		s, ok := socketOf(l)
		if ok && bound[s] {
			k.duplicateAddress(l, s, at.Index(i))
		}
		bound[s] = true
	}
}

// boundSocket is what two listeners cannot share.
type boundSocket struct {
	address, namespace string
	protocol           corev3.SocketAddress_Protocol
}

func socketOf(l *listenerv3.Listener) (_ boundSocket, ok bool) {
	a := l.GetAddress().GetSocketAddress()
	if a.GetPortValue() == 0 || l.GetApiListener() != nil {
		return boundSocket{}, false
	}
	return boundSocket{canonical.SocketAddress(a), a.GetNetworkNamespaceFilepath(), a.GetProtocol()}, true
}

func (k configCheck) duplicateAddress(l *listenerv3.Listener, s boundSocket, at diag.Path) {
	k.reject(problemf("listener-invalid", at.Field("address"), "an earlier listener also has the address %s", s.address),
		fmt.Sprintf("error adding listener: '%s' has duplicate address '%s' as existing listener", l.GetName(), s.address))
}

// dynamicAddress checks that a listener from LDS has another address than those before it in its response and its bootstrap.
func (k configCheck) dynamicAddress(l *listenerv3.Listener, at diag.Path) {
	own, ok := socketOf(l)
	node := k.c.Resource.Node
	isInResponse := !node.IsValid() || envoyjson.Has(node.Document().Root, "resources", "configs")
	isFromLDS := !k.static && isInResponse
	if !ok || !isFromLDS || k.c.Deployment == nil {
		return
	}

	for _, earlier := range k.c.Deployment.Listeners() {
		if earlier.Message == l {
			return
		}
		sharesBootstrap := k.c.Bootstrap != nil && earlier.Bootstrap == k.c.Bootstrap
		isSameProxy := sharesBootstrap || earlier.File == k.c.Resource.File
		hasSameHost := earlier.Message.GetAddress().GetSocketAddress().GetAddress() == l.GetAddress().GetSocketAddress().GetAddress()
		if !isSameProxy || !hasSameHost || earlier.Message.GetName() == l.GetName() {
			continue
		}
		if other, _ := socketOf(earlier.Message); other == own {
			k.duplicateAddress(l, own, at)
			return
		}
	}
}

// listener checks that a listener can accept connections and choose a filter chain for them.
func (k configCheck) listener(l *listenerv3.Listener, at diag.Path) {
	if l.GetApiListener() != nil || l.GetInternalListener() != nil {
		return
	}

	if l.GetAddress() == nil {
		k.reject(problemf("listener-invalid", at, "the listener has no address"), fmt.Sprintf("error adding listener named '%s': address is necessary", l.GetName()))
	}
	k.listenAddress(l.GetAddress(), at.Field("address"))
	k.adminPort(l, at)
	k.dynamicAddress(l, at)

	socket := l.GetAddress().GetSocketAddress()
	if socket == nil || socket.GetProtocol() != corev3.SocketAddress_TCP || l.GetFcdsConfig() != nil {
		return
	}
	says := "error adding listener '" + canonical.SocketAddress(socket) + "': "
	if len(l.GetFilterChains()) == 0 && l.GetDefaultFilterChain() == nil {
		k.reject(problemf("listener-invalid", at, "the listener has no filter_chains"), says+"no filter chains specified")
	}

	if l.GetFilterChainMatcher() != nil {
		return // it replaces filter_chain_match
	}
	k.inspectors(l, at)

	first := map[string]int{}
	for i, chain := range l.GetFilterChains() {
		match, _ := proto.Marshal(chain.GetFilterChainMatch()) // it was decoded, so it encodes
		if j, seen := first[string(match)]; seen {
			k.reject(problemf("listener-invalid", at.Field("filter_chains").Index(i), "this filter chain matches the same connections as filter_chains[%d]", j),
				says+fmt.Sprintf("filter chain '%s' has the same matching rules defined as '%s'", chain.GetName(), l.GetFilterChains()[j].GetName()))
			continue
		}
		first[string(match)] = i
	}
}

// listenAddress reports a host name where Envoy needs an IP address to bind to.
func (k configCheck) listenAddress(a *corev3.Address, at diag.Path) {
	s := a.GetSocketAddress()
	if s.GetAddress() == "" || s.GetResolverName() != "" || eds.HasPlaceholder(s.GetAddress()) {
		return
	}
	if strings.HasPrefix(resolveSocket(s).says, "malformed IP address") {
		k.reject(problemf("listener-invalid", at.Field("socket_address.address"), "%q is not a valid IP address to listen on", s.GetAddress()),
			"malformed IP address: "+s.GetAddress())
	}
}
