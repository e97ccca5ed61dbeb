package selector

import endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

const funcKey = "match"

// Func returns a selector that matches the endpoints for which match returns true. The name appears in messages.
func Func(name string, match func(*endpointv3.LocalityLbEndpoints, *endpointv3.LbEndpoint) bool) Selector {
	return Selector{text: name, terms: []term{{key: funcKey, match: match}}}
}
