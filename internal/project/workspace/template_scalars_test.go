package workspace

import (
	"fmt"
	"slices"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestScalarPlaceholdersHideNoOtherError(t *testing.T) {
	t.Parallel()
	const bootstrap = `static_resources:
  clusters: [{name: a, load_assignment: {` + chainHosts + `}}, {name: b, load_assignment: {` + chainHosts + `}}]
  listeners:
  - address: {socket_address: {address: 127.0.0.1, port_value: 80}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: in
          %s
          route_config: {virtual_hosts: [{name: all, domains: ["*"], routes: [%s, {match: {prefix: /a}, route: {cluster: a}}]}]}
          http_filters: [%s]
`
	const (
		router   = `{name: r, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}`
		plain    = "{match: {prefix: /b}, route: {cluster: b}}"
		fraction = "{match: {prefix: /, runtime_fraction: {default_value: {numerator: $N}}}, route: {cluster: b}}"
		weights  = "{match: {prefix: /b}, route: {weighted_clusters: {clusters: [{name: a, weight: $A}, {name: b, weight: $B}]}}}"
	)
	for _, tt := range []struct{ setting, route string }{
		{"use_remote_address: $ON", plain},
		{"xff_num_trusted_hops: $N", plain},
		{"", fraction},
		{"generate_request_id: $ON", weights},
	} {
		for filter, want := range map[string][]string{router: nil, "{name: envoy.filters.http.router}": {"typed-config-missing"}} {
			var got []string
			for _, f := range validatePath(t, writeTree(t, "a.yaml.tpl", fmt.Sprintf(bootstrap, tt.setting, tt.route, filter))).Findings {
				if f.Severity >= diag.Warning {
					got = append(got, f.Rule)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("%s, %s, %s: got %q, want %q", tt.setting, tt.route, filter, got, want)
			}
		}
	}
}
