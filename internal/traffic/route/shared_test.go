package route

import (
	"testing"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestChainsShareByRoutesAndFilters(t *testing.T) {
	t.Parallel()
	const routes = `{virtual_hosts: [{name: v, domains: ["*"], routes: [{match: {prefix: /}, route: {cluster: a}}]}]}`
	shared := decode(t, routes, &routev3.RouteConfiguration{})
	other := decode(t, routes, &routev3.RouteConfiguration{})
	abort := httpFilter("f", "fault.v3.HTTPFault", "abort: {percentage: {numerator: 50}}")
	chainWith := func(name string, config *routev3.RouteConfiguration, filter string) *deployment.Chain {
		manager := decode(t, "{rds: {}, stat_prefix: "+name+", http_filters: ["+filter+"]}", &hcmv3.HttpConnectionManager{})
		return &deployment.Chain{Name: name, HTTP: manager, Config: config, Parts: []deployment.Part{{Message: config}}}
	}
	table := NewTable([]*deployment.Chain{
		chainWith("a", shared, ""), chainWith("b", shared, abort), chainWith("c", other, ""), chainWith("d", shared, ""), chainWith("e", shared, abort),
	})

	firsts := grouping.Map(table.chains, func(c *chain) string { return c.representative().Name })
	if diff := cmp.Diff([]string{"a", "b", "c", "a", "b"}, firsts); diff != "" {
		t.Errorf("links (-want +got):\n%s", diff)
	}

	shares := grouping.Map(table.Splits(nil, &simulate.Options{}), func(s *simulate.Split) float64 { return s.Targets[0].Share })
	if diff := cmp.Diff([]float64{1, 0.5, 1, 1, 0.5}, shares); diff != "" {
		t.Errorf("shares (-want +got):\n%s", diff)
	}
}

func TestTargetsThatShareRoutesKeepTheirVirtualHosts(t *testing.T) {
	t.Parallel()
	config := decode(t, `{virtual_hosts: [
		{name: shop, domains: [shop], routes: [{match: {prefix: /}, route: {cluster: a}}]},
		{name: blog, domains: [blog], routes: [{match: {prefix: /}, route: {cluster: b}}]}]}`, &routev3.RouteConfiguration{})
	chains := grouping.Map([]string{"shop", "blog", "unmatched"}, func(target string) *deployment.Chain {
		return &deployment.Chain{
			Name: target, Config: config, Parts: []deployment.Part{{Message: config}},
			Listener: decode(t, "{api_listener: {}}", &listenerv3.Listener{}),
			HTTP:     decode(t, "{rds: {}}", &hcmv3.HttpConnectionManager{}),
		}
	})

	unavailable := map[string]float64{}
	for _, f := range NewTable(chains).GRPCFlows("", 0) {
		unavailable[f.Name] = f.Split(diag.GRPC, nil, &simulate.Options{}).Unavailable
	}
	want := map[string]float64{"shop > shop > routes[0]": 0, "blog > blog > routes[0]": 0, "unmatched": 1}
	if diff := cmp.Diff(want, unavailable); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
