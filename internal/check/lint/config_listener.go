package lint

import (
	"fmt"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/text/envoyjson"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// staticListeners checks the listeners of a bootstrap, and that they have different names and addresses.
func (k configCheck) staticListeners(listeners []*listenerv3.Listener, at diag.Path) {
	names, bound := map[string]bool{}, boundSockets{}
	for i, l := range listeners {
		if l.GetName() != "" && names[l.GetName()] {
			k.warn(problemf("listener-invalid", at.Index(i).Field("name"), "an earlier listener is also named %q, so Envoy ignores this one", l.GetName()))
			continue
		}
		names[l.GetName()] = true
		k.walk(l, at.Index(i))
		k.duplicateAddress(l, bound, at.Index(i))
		bound.add(l)
	}
}

// boundSocket is what two listeners cannot share.
type boundSocket struct {
	address, namespace string
	protocol           corev3.SocketAddress_Protocol
}

func socketOf(address *corev3.Address) boundSocket {
	a := address.GetSocketAddress()
	return boundSocket{canonical.SocketAddress(a), a.GetNetworkNamespaceFilepath(), a.GetProtocol()}
}

type boundSockets map[boundSocket]bool

// add records the sockets of a listener. Port 0 stands for any free port, so it can be repeated.
func (bound boundSockets) add(l *listenerv3.Listener) {
	for _, a := range envoyapi.Addresses(l) {
		if a.GetSocketAddress().GetPortValue() != 0 && l.GetApiListener() == nil {
			bound[socketOf(a)] = true
		}
	}
}

// addressPath returns the path of the address that has an index in envoyapi.Addresses.
func addressPath(listener diag.Path, index int) diag.Path {
	if index == 0 {
		return listener.Field("address")
	}
	return listener.Field("additional_addresses").Index(index - 1).Field("address")
}

// duplicateAddress reports the first address of a listener that earlier ones have bound. It may repeat its own.
func (k configCheck) duplicateAddress(l *listenerv3.Listener, bound boundSockets, at diag.Path) {
	if l.GetApiListener() != nil {
		return
	}
	for i, a := range envoyapi.Addresses(l) {
		if s := socketOf(a); bound[s] {
			k.reject(problemf("listener-invalid", addressPath(at, i), "an earlier listener also has the address %s", s.address),
				fmt.Sprintf("error adding listener: '%s' has duplicate address '%s' as existing listener", l.GetName(), addressList(l)))
			return
		}
	}
}

// addressList names the addresses of a listener as Envoy's errors do.
func addressList(l *listenerv3.Listener) string {
	var texts []string
	for _, a := range envoyapi.Addresses(l) {
		texts = append(texts, canonical.Address(a))
	}
	return strings.Join(texts, ",")
}

// mayShareSocket spares most pairs of listeners the formatting of their addresses.
func mayShareSocket(l, other *listenerv3.Listener) bool {
	for _, a := range envoyapi.Addresses(l) {
		for _, b := range envoyapi.Addresses(other) {
			x, y := a.GetSocketAddress(), b.GetSocketAddress()
			if x.GetPortValue() == y.GetPortValue() && x.GetAddress() == y.GetAddress() {
				return true
			}
		}
	}
	return false
}

// dynamicAddress checks that a listener from LDS has another address than those before it in its response and its bootstrap.
func (k configCheck) dynamicAddress(l *listenerv3.Listener, at diag.Path) {
	node := k.c.Resource.Node
	isInResponse := !node.IsValid() || envoyjson.Has(node.Document().Root, "resources", "configs")
	isFromLDS := !k.static && isInResponse
	if !isFromLDS || k.c.Deployment == nil {
		return
	}

	bound := boundSockets{}
	for _, earlier := range k.c.Deployment.Listeners() {
		if earlier.Message == l {
			break
		}
		sharesBootstrap := k.c.Bootstrap != nil && earlier.Bootstrap == k.c.Bootstrap
		isSameProxy := sharesBootstrap || earlier.File == k.c.Resource.File
		if isSameProxy && earlier.Message.GetName() != l.GetName() && mayShareSocket(l, earlier.Message) {
			bound.add(earlier.Message)
		}
	}
	k.duplicateAddress(l, bound, at)
}

// listener checks that a listener can accept connections and choose a filter chain for them.
func (k configCheck) listener(l *listenerv3.Listener, at diag.Path) {
	if l.GetInternalListener() != nil && k.c.Bootstrap != nil && !k.c.Bootstrap.HasInternalListener {
		k.reject(problemf("listener-invalid", at.Field("internal_listener"), "an internal listener needs the bootstrap extension envoy.bootstrap.internal_listener"),
			fmt.Sprintf("error adding listener named '%s': InternalListener bootstrap extension is mandatory", l.GetName()))
	}
	if l.GetApiListener() != nil || l.GetInternalListener() != nil {
		return
	}

	if l.GetAddress() == nil {
		k.reject(problemf("listener-invalid", at, "the listener has no address"), fmt.Sprintf("error adding listener named '%s': address is necessary", l.GetName()))
	}
	for i, a := range envoyapi.Addresses(l) {
		k.listenAddress(a, addressPath(at, i))
		if a.GetSocketAddress().GetProtocol() != l.GetAddress().GetSocketAddress().GetProtocol() {
			k.reject(problemf("listener-invalid", addressPath(at, i), "a listener cannot have both TCP and UDP addresses"),
				fmt.Sprintf("listener %s: has different socket type. The listener only support same socket type for all the addresses.", l.GetName()))
		}
	}
	k.adminPort(l, at)
	k.dynamicAddress(l, at)

	socket := l.GetAddress().GetSocketAddress()
	if socket == nil || socket.GetProtocol() != corev3.SocketAddress_TCP || l.GetFcdsConfig() != nil {
		return
	}
	says := "error adding listener '" + addressList(l) + "': "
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
