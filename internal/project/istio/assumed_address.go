package istio

import "net/netip"

// IsAssumedAddress reports whether an address is in the range from which assumed Pods get theirs.
func IsAssumedAddress(address netip.Addr) bool {
	return netip.MustParsePrefix("198.18.0.0/15").Contains(address)
}
