package envoyapi

import (
	"iter"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
)

// Addresses yields a listener's address, which may be nil, at index 0, and then its additional addresses.
func Addresses(l *listenerv3.Listener) iter.Seq2[int, *corev3.Address] {
	return func(yield func(int, *corev3.Address) bool) {
		if !yield(0, l.GetAddress()) {
			return
		}
		for i, additional := range l.GetAdditionalAddresses() {
			if !yield(i+1, additional.GetAddress()) {
				return
			}
		}
	}
}
