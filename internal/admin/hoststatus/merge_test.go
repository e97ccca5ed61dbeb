package hoststatus_test

import (
	"fmt"
	"strings"
	"testing"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/admin/hoststatus"
	"github.com/edsctl/edsctl/internal/base/canonical"
)

func TestMerge(t *testing.T) {
	t.Parallel()
	const page = `web::observability_name::web
web::192.0.2.1:80::hostname::db.test
web::192.0.2.1:80::health_flags::/failed_active_hc
web::[2001:db8::1]:80::hostname::db.test
web::[2001:db8::1]:80::health_flags::healthy
`
	report, err := hoststatus.Parse([]byte(page))
	if err != nil {
		t.Fatal(err)
	}
	for configured, want := range map[string]string{
		"2001:DB8:0::1 192.0.2.1":         "a [2001:db8::1]:80 HEALTHY, a 192.0.2.1:80 UNHEALTHY, same true",
		"db.test gone.test":               "a 192.0.2.1:80 UNHEALTHY, a [2001:db8::1]:80 HEALTHY, same true",
		"192.0.2.1":                       "a 192.0.2.1:80 UNHEALTHY,  [2001:db8::1]:80 HEALTHY, same false",
		"192.0.2.1 192.0.2.1 2001:db8::1": "a 192.0.2.1:80 UNHEALTHY, a [2001:db8::1]:80 HEALTHY, same false",
		"192.0.2.1 192.0.2.2 2001:db8::1": "a 192.0.2.1:80 UNHEALTHY, a [2001:db8::1]:80 HEALTHY, same false",
	} {
		group := &endpointv3.LocalityLbEndpoints{Locality: &corev3.Locality{Zone: "a"}}
		for _, host := range strings.Fields(configured) {
			socket := &corev3.SocketAddress{Address: host, PortSpecifier: &corev3.SocketAddress_PortValue{PortValue: 80}}
			endpoint := &endpointv3.Endpoint{Address: &corev3.Address{Address: &corev3.Address_SocketAddress{SocketAddress: socket}}}
			group.LbEndpoints = append(group.LbEndpoints, &endpointv3.LbEndpoint{HostIdentifier: &endpointv3.LbEndpoint_Endpoint{Endpoint: endpoint}})
		}
		cla := &endpointv3.ClusterLoadAssignment{Endpoints: []*endpointv3.LocalityLbEndpoints{group}}
		merged, same := hoststatus.Merge(cla, report.GetClusterStatuses()[0].GetHostStatuses(), hoststatus.EffectiveHealth)
		var got strings.Builder
		for _, g := range merged.GetEndpoints() {
			for _, e := range g.GetLbEndpoints() {
				fmt.Fprintf(&got, "%s %s %s, ", g.GetLocality().GetZone(), canonical.Address(e.GetEndpoint().GetAddress()), e.GetHealthStatus())
			}
		}
		if fmt.Fprint(&got, "same ", same); got.String() != want {
			t.Errorf("%s: got %q, want %q", configured, got.String(), want)
		}
	}
}
