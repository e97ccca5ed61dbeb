package route

import (
	"cmp"
	"slices"
	"strings"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	faultv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/fault/v3"
	healthv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/health_check/v3"
	rbacv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/rbac/v3"
	routerv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/http/router/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/pkg/diag"
)

// destination is where some requests are routed, as far as filters depend on it. The zero value means that no route matched.
type destination struct {
	route    *routev3.Route
	weighted *routev3.WeightedCluster_ClusterWeight
	cluster  string
}

// passConnectionFilters records the unmodelled extensions that act before a route is chosen.
func (s *splitter) passConnectionFilters() {
	c := s.chain
	if c.Listener == nil {
		s.note("no-listener", "no listener in the input uses this route configuration, so its filters and path normalization are not known")
	}
	s.filters = slices.Concat(
		fieldclass.UnmodelledFilters(c.Listener.GetListenerFilters()), fieldclass.UnmodelledFilters(c.Filters.GetFilters()),
		fieldclass.UnmodelledFilters(c.HTTP.GetEarlyHeaderMutationExtensions()), fieldclass.UnmodelledFilters(c.HTTP.GetOriginalIpDetectionExtensions()))
}

// passFilters sends a share of the requests through the HTTP filters and returns the share that is not aborted.
func (s *splitter) passFilters(share float64, to destination) float64 {
	if share == 0 {
		return 0
	}

	for _, f := range s.httpFilters() {
		config, enabled := s.filterConfig(f, to)
		if !enabled {
			continue
		}

		known := fieldclass.Filter(f.GetName(), f.GetTypedConfig()) != fieldclass.Shares
		switch strings.TrimPrefix(fieldclass.FilterKind(f.GetName(), f.GetTypedConfig()), "extensions.filters.http.") {
		case "router":
			router, _ := config.(*routerv3.Router)
			s.filters = append(s.filters, fieldclass.UnmodelledFilters(router.GetUpstreamHttpFilters())...)
			s.path = append(s.path, router)
		case "fault":
			fault, readable := config.(*faultv3.HTTPFault)
			var rate float64
			rate, known = s.abortRate(fault, to.cluster)
			hasSettings := f.GetConfigType() != nil || config != nil
			if hasSettings && !readable {
				known = false
				s.abortsUncertain = true
			}
			share -= s.drop(f.GetName(), rate, share)
		case "cors":
			known = !s.request.isPreflight()
		case "health_check":
			check, _ := config.(*healthv3.HealthCheck)
			matches, decided := s.matchHeaders(check.GetHeaders())
			known = decided && !matches
		}

		if !known {
			s.filters = append(s.filters, f.GetName())
		}
	}
	return share
}

// filterConfig returns the most specific configuration of a filter, or nil if its type is unknown.
func (s *splitter) filterConfig(f *hcmv3.HttpFilter, to destination) (config proto.Message, enabled bool) {
	packed, enabled := f.GetTypedConfig(), !f.GetDisabled()
	if to.route != nil {
		levels := []map[string]*anypb.Any{
			s.chain.Config.GetTypedPerFilterConfig(), s.host.GetTypedPerFilterConfig(), to.route.GetTypedPerFilterConfig(), to.weighted.GetTypedPerFilterConfig(),
		}
		if s.client == diag.GRPC { // it does not read those of the route configuration
			levels = levels[1:]
		}
		for _, level := range levels {
			var wrapper routev3.FilterConfig
			switch override := level[f.GetName()]; {
			case override == nil:
			case override.UnmarshalTo(&wrapper) != nil:
				packed, enabled = override, true
			case wrapper.GetConfig().GetTypeUrl() != "":
				packed, enabled = wrapper.GetConfig(), !wrapper.GetDisabled()
			default:
				enabled = !wrapper.GetDisabled()
			}
		}
	}
	config, _ = envoyapi.Unpack(packed) // the filter is then named in the note
	switch c := config.(type) {
	case *rbacv3.RBACPerRoute:
		enabled = enabled && c.GetRbac() != nil
	case interface{ GetDisabled() bool }: // the per-route message of ext_authz, ext_proc, Lua and others
		enabled = enabled && !c.GetDisabled()
	}
	return config, enabled
}

// matchHeaders tests a filter's conditions. They are not decided without a request.
func (s *splitter) matchHeaders(conditions []*routev3.HeaderMatcher) (matches, decided bool) {
	if s.request == nil {
		return true, len(conditions) == 0
	}
	m := s.matcher()
	if slices.ContainsFunc(conditions, func(h *routev3.HeaderMatcher) bool { return !m.header(h) }) {
		return false, true
	}
	return true, len(m.undecided) == 0
}

// isPreflight reports whether a CORS filter may answer the request. r may be nil.
func (r *received) isPreflight() bool {
	if r == nil || !slices.Contains(r.values(":method"), "OPTIONS") {
		return false
	}
	return len(r.values("origin")) > 0 && len(r.values("access-control-request-method")) > 0
}

// noteUnmodelled names the filters and settings that the requests met and that can change the shares.
func (s *splitter) noteUnmodelled() {
	for _, name := range s.filters {
		name = cmp.Or(name, "(unnamed)")
		if !slices.Contains(s.Filters, name) {
			s.Filters = append(s.Filters, name)
		}
	}
	if len(s.Filters) > 0 {
		s.note("filters", "the shares assume that these filters neither answer nor reroute a request: %s", strings.Join(s.Filters, ", "))
	}
	if s.client != diag.Envoy || !differs(s.Untraced, 1) {
		return
	}
	names := fieldclass.Unmodelled(s.path...)
	if s.request != nil {
		for key := range s.runtime {
			if fieldclass.RuntimeKey(key) == fieldclass.Shares {
				names = append(names, key)
			}
		}
	}
	if slices.Sort(names); len(names) > 0 {
		s.note("unmodelled", "these settings can change the shares and are not modelled: %s", strings.Join(names, ", "))
	}
}
