package subscription

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

func (l *List) entries() []Entry {
	return slices.Concat([]Entry{l.Clusters}, l.Assignments, []Entry{l.Listeners}, l.Routes)
}

// MainServer returns the server of ADS, or else the first that a subscription names, or nil.
func (l *List) MainServer() *corev3.ApiConfigSource { return cmp.Or(l.apis()...) }

// HasServer reports whether ADS or any subscription names a cluster as its server.
func (l *List) HasServer(cluster string) bool {
	return ServerName(l.ads) == cluster || slices.ContainsFunc(l.entries(), func(e Entry) bool { return ServerName(e.API()) == cluster })
}

// Servers returns the addresses to which the client sends its node, beginning with those of the main server. If no subscription
// names a server, a cluster in a CDS file may still name any static cluster, so it returns their hosts.
func (l *List) Servers() (addresses []string) {
	for _, api := range l.apis() {
		for _, name := range api.GetClusterNames() {
			addresses = append(addresses, hostsOf(l.static[name])...)
		}
		for _, service := range api.GetGrpcServices() {
			addresses = append(addresses, hostsOf(l.static[service.GetEnvoyGrpc().GetClusterName()])...)
			if target := service.GetGoogleGrpc().GetTargetUri(); target != "" {
				addresses = append(addresses, Address(target))
			}
		}
	}

	if l.MainServer() == nil {
		for _, name := range slices.Sorted(maps.Keys(l.static)) {
			addresses = append(addresses, hostsOf(l.static[name])...)
		}
	}
	return addresses
}

// apis returns the server of ADS and that of each subscription. Any of them may be nil.
func (l *List) apis() []*corev3.ApiConfigSource {
	apis := []*corev3.ApiConfigSource{l.ads}
	for _, e := range l.entries() {
		apis = append(apis, e.API())
	}
	return apis
}

// SelectServer records the gRPC target that edsctl asks, and reports whether that is the main server. An address that the
// bootstrap does not have is taken for another way to the main server, such as a forwarded port.
func (l *List) SelectServer(target string) (isMain bool) {
	target = Address(target)
	main := l.address(l.MainServer())
	if main == "" || l.IsHostOfMainServer(target) {
		return true
	}
	for _, e := range l.entries() {
		if l.address(e.API()) == target {
			l.asked = target
		}
	}
	for _, name := range slices.Sorted(maps.Keys(l.static)) { // a served cluster may name any of them
		if hosts := hostsOf(l.static[name]); slices.Contains(hosts, target) {
			l.asked = hosts[0]
		}
	}
	return l.asked == main
}

// IsHostOfMainServer reports whether a gRPC target is one of the hosts in the main server's cluster.
func (l *List) IsHostOfMainServer(target string) bool {
	return slices.Contains(hostsOf(l.static[ServerName(l.MainServer())]), Address(target))
}

// OtherServer returns the address of a subscription's server if that is known not to be the one that edsctl asks, or else "".
func (l *List) OtherServer(e Entry) string {
	if e.Assumed || !e.IsRemote() || l.asked == "" {
		return ""
	}
	if address := l.address(cmp.Or(e.API(), l.ads)); address != l.asked {
		return address
	}
	return ""
}

// IsOwed reports whether the client is known to send a subscription to the server that edsctl asks.
func (l *List) IsOwed(e Entry) bool {
	isServerKnown := e.API() == nil || l.asked != ""
	return l.Asks(e) && !e.Assumed && isServerKnown
}

// ServerName returns the cluster or the target by which a config source names its server, or "" for nil.
func ServerName(api *corev3.ApiConfigSource) string {
	if services := api.GetGrpcServices(); len(services) > 0 {
		return cmp.Or(services[0].GetEnvoyGrpc().GetClusterName(), services[0].GetGoogleGrpc().GetTargetUri())
	}
	return cmp.Or(api.GetClusterNames()...)
}

// address identifies a server, so that two clusters which lead to it count as one. It is empty if the cluster is unknown.
func (l *List) address(api *corev3.ApiConfigSource) string {
	if services := api.GetGrpcServices(); len(services) > 0 && services[0].GetGoogleGrpc() != nil {
		return Address(ServerName(api))
	}
	return cmp.Or(hostsOf(l.static[ServerName(api)])...)
}

// hostsOf returns the addresses in a cluster, sorted.
func hostsOf(c *clusterv3.Cluster) (addresses []string) {
	for _, host := range Hosts(c) {
		addresses = append(addresses, Address(host.Target))
	}
	slices.Sort(addresses)
	return addresses
}

// Address returns one spelling for gRPC targets such as dns:///localhost:18000 and 127.0.0.1:18000.
func Address(target string) string {
	if path, ok := strings.CutPrefix(target, "unix:"); ok {
		return "unix:" + strings.TrimPrefix(path, "//")
	}
	target = strings.ToLower(target[strings.LastIndex(target, "/")+1:])
	if port, ok := strings.CutPrefix(target, "localhost:"); ok {
		return "127.0.0.1:" + port
	}
	return target
}
