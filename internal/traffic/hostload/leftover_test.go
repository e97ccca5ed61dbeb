package hostload

import (
	"fmt"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/pkg/eds"
)

// oneHost has the YAML fields of a host's group, LbEndpoint and Endpoint, each followed by a comma.
type oneHost struct{ group, host, endpoint string }

func (h oneHost) load() *eds.Resource {
	text := fmt.Sprintf("{cluster_name: a, endpoints: [{%s lb_endpoints: [{%s endpoint: {%s "+
		"address: {socket_address: {address: 192.0.2.1, port_value: 80}}}}]}]}", h.group, h.host, h.endpoint)
	return eds.NewLoader(eds.Options{}).Load("a.yaml", []byte(text), true).Resources[0]
}

func TestLeftoversOfChangedHosts(t *testing.T) {
	t.Parallel()
	const (
		standby   = "priority: 1,"
		zone      = "locality: {zone: b},"
		draining  = "health_status: DRAINING,"
		unhealthy = "health_status: UNHEALTHY,"
		named     = "hostname: h,"
		unchecked = "health_check_config: {disable_active_health_check: true},"
	)
	replaced, promoted := []Cause{Replaced}, []Cause{Promoted}
	keeping, forgetting := loadVersion(withChecks, "").Cluster.Message, loadVersion(withoutKeep, "").Cluster.Message

	for name, tt := range map[string]struct {
		was, now oneHost
		version  int
		want     []Cause
	}{
		"hostname":                  {now: oneHost{endpoint: named}, want: replaced},
		"hostname before 1.39":      {now: oneHost{endpoint: named}, version: 38},
		"hostname while drained":    {was: oneHost{host: draining}, now: oneHost{host: draining, endpoint: named}, want: replaced},
		"hostname while unhealthy":  {was: oneHost{host: unhealthy}, now: oneHost{host: unhealthy, endpoint: named}},
		"hostname and zone":         {now: oneHost{group: zone, endpoint: named}},
		"hostname and demotion":     {now: oneHost{group: standby, endpoint: named}},
		"hostname and promotion":    {was: oneHost{group: standby}, now: oneHost{endpoint: named}, want: promoted},
		"check port":                {now: oneHost{endpoint: "health_check_config: {port_value: 81},"}, want: replaced},
		"same check port":           {now: oneHost{endpoint: "health_check_config: {port_value: 80},"}},
		"checks off":                {now: oneHost{endpoint: unchecked}},
		"checks on":                 {was: oneHost{endpoint: unchecked}},
		"checks on and promotion":   {was: oneHost{group: standby, endpoint: unchecked}, want: promoted},
		"zone":                      {now: oneHost{group: zone}},
		"promotion":                 {was: oneHost{group: standby}},
		"zone and demotion":         {now: oneHost{group: zone + standby}},
		"zone and promotion":        {was: oneHost{group: standby}, now: oneHost{group: zone}, want: promoted},
		"promotion while unhealthy": {was: oneHost{group: standby, host: unhealthy}, now: oneHost{group: zone, host: unhealthy}},
	} {
		var got []Cause
		for _, host := range Leftovers(keeping, tt.was.load(), tt.now.load(), tt.version) {
			got = append(got, host.Cause)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got the causes %v, want %v", name, got, tt.want)
		}
		if hosts := Leftovers(forgetting, tt.was.load(), tt.now.load(), tt.version); len(hosts) > 0 {
			t.Errorf("%s: got %v with ignore_health_on_host_removal", name, hosts)
		}
	}
}
