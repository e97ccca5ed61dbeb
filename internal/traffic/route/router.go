package route

import (
	"slices"

	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
)

// AnswersNothing reports whether a connection manager, which may be nil, has no filter at all, so that requests hang.
func AnswersNothing(m *hcmv3.HttpConnectionManager) bool {
	hasOwnFilters := func(u *hcmv3.HttpConnectionManager_UpgradeConfig) bool { return len(u.GetFilters()) > 0 }
	return m != nil && len(m.GetHttpFilters()) == 0 && !slices.ContainsFunc(m.GetUpgradeConfigs(), hasOwnFilters)
}
