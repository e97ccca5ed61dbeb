package deployment

import (
	"slices"
	"strings"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	"google.golang.org/protobuf/proto"
)

// AreSeparate reports whether it is certain that a new filter chain takes no connection from an old one. Envoy narrows the
// chains one criterion at a time and never goes back, so a chain can block another without matching the connection itself.
func AreSeparate(added, old *listenerv3.FilterChainMatch) bool {
	if a, b := added.GetDestinationPort(), old.GetDestinationPort(); a != nil && b != nil && a.GetValue() != b.GetValue() {
		return true
	}
	if len(added.GetServerNames()) == 0 || len(old.GetServerNames()) == 0 {
		return false
	}

	for _, name := range added.GetServerNames() {
		if slices.ContainsFunc(old.GetServerNames(), func(pattern string) bool { return matchesServerName(pattern, name) }) {
			return false
		}
	}

	earlier := func(m *listenerv3.FilterChainMatch) proto.Message { // the criteria that come before the server name
		return &listenerv3.FilterChainMatch{DestinationPort: m.GetDestinationPort(), PrefixRanges: m.GetPrefixRanges()}
	}
	return proto.Equal(earlier(added), earlier(old))
}

func matchesServerName(pattern, name string) bool {
	if strings.EqualFold(name, pattern) {
		return true
	}
	suffix, isWildcard := strings.CutPrefix(strings.ToLower(pattern), "*")
	return isWildcard && strings.HasSuffix(strings.ToLower(name), suffix)
}
