package route

import (
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// upgradeConfig is an entry of upgrade_configs in a route or a connection manager.
type upgradeConfig interface {
	GetUpgradeType() string
	GetEnabled() *wrapperspb.BoolValue
}

// findUpgrade returns the entry for the protocol that a request asks for. r may be nil.
func findUpgrade[C upgradeConfig](configs []C, r *received) (config C, found bool) {
	for _, c := range configs {
		if r != nil && r.upgrade != "" && strings.EqualFold(c.GetUpgradeType(), r.upgrade) {
			return c, true
		}
	}
	return config, false
}

// refusesUpgrade reports whether the request asks for a protocol that neither the route nor the connection manager enables.
func (s *splitter) refusesUpgrade(r *routev3.Route) bool {
	disabled := func(c upgradeConfig) bool { return c.GetEnabled() != nil && !c.GetEnabled().GetValue() }
	if c, found := findUpgrade(r.GetRoute().GetUpgradeConfigs(), s.request); found {
		return disabled(c)
	}
	if c, found := findUpgrade(s.chain.HTTP.GetUpgradeConfigs(), s.request); found {
		return disabled(c)
	}
	return s.request != nil && s.request.upgrade != "" && s.chain.HTTP != nil
}

// httpFilters returns the filters that the request passes. An upgrade may have its own.
func (s *splitter) httpFilters() []*hcmv3.HttpFilter {
	if c, _ := findUpgrade(s.chain.HTTP.GetUpgradeConfigs(), s.request); len(c.GetFilters()) > 0 {
		return c.GetFilters()
	}
	return s.chain.HTTP.GetHttpFilters()
}
