package impact

import (
	"slices"
	"strings"
	"testing"
)

const shopTemplate = `node: {id: "${NODE_ID}", cluster: "${NODE_CLUSTER}"}
static_resources:
  listeners:
  - name: front
    address: {socket_address: {address: 0.0.0.0, port_value: ${PORT}}}
    filter_chains:
    - filters:
      - name: http
        typed_config:
          "@type": type.googleapis.com/envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager
          stat_prefix: front
          generate_request_id: ${REQUEST_IDS}
          http_filters: [{name: router, typed_config: {"@type": type.googleapis.com/envoy.extensions.filters.http.router.v3.Router}}]
          route_config:
            virtual_hosts:
            - name: shop
              domains: ["${DOMAIN}"]
              routes:
              - match: {prefix: /api}
                route:
                  weighted_clusters:
                    clusters:
                    - {name: api, weight: 90}
                    - {name: web, weight: ${CANARY}}
              - {match: {prefix: /}, route: {cluster: web}}
            - name: docs
              domains: [docs.example]
              routes:
              - {match: {prefix: "${PREFIX}"}, route: {cluster: web}}
              - {match: {prefix: /old}, route: {cluster: api}}
  clusters:
  - name: web
    connect_timeout: ${TIMEOUT}s
    load_assignment:
      cluster_name: web
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: "${WEB_HOST}", port_value: 80}}}
        - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}
  - name: api
    load_assignment:
      cluster_name: api
      endpoints:
      - lb_endpoints:
        - endpoint: {address: {socket_address: {address: 192.0.2.11, port_value: 80}}}
          load_balancing_weight: ${WEIGHT}
        - endpoint: {address: {socket_address: {address: 192.0.2.12, port_value: 80}}}
`

func TestTemplateIsComparedUnlessAPlaceholderMatters(t *testing.T) {
	t.Parallel()
	const host = "        - endpoint: {address: {socket_address: {address: 192.0.2.2, port_value: 80}}}\n"
	for _, tt := range []struct {
		name, old, new string
		want           Level
		placeholder    string // that the review names
	}{
		{"comment", "static_resources:", "# The edge.\nstatic_resources:", Pass, ""},
		{"host added", host, host + strings.Replace(host, ".2,", ".3,", 1), Pass, ""},
		{"catch-all removed", "              - {match: {prefix: /}, route: {cluster: web}}\n", "", Fail, ""},
		{"destination beside a prefix", "/old}, route: {cluster: api}", "/old}, route: {cluster: web}", Fail, ""},
		{"another variable", "${NODE_ID}", "${POD}", Review, "${POD}"},
		{"another flag", "${REQUEST_IDS}", "${TRACE}", Review, "${TRACE}"},
		{"flag becomes its sample", "${REQUEST_IDS}", "true", Review, "${REQUEST_IDS}"},
		{"port becomes a placeholder", "port_value: 80}", "port_value: ${UP}}", Review, "${UP}"},
		{"weight beside a weight", "weight: 90", "weight: 9000000", Review, "${CANARY}"},
		{"host beside a weight", "192.0.2.12, port_value: 80}}}", "192.0.2.12, port_value: 80}}}\n          load_balancing_weight: 2", Review, "${WEIGHT}"},
		{"match beside a prefix", "prefix: /old", "prefix: /older", Review, "${PREFIX}"},
		{"domain beside a domain", "[docs.example]", "[docs.example, shop.example]", Review, "${DOMAIN}"},
	} {
		before := files{"envoy.yaml.tmpl": shopTemplate}
		v := compareFiles(t, before, before.edited(tt.old, tt.new)).Gate(limitedTo(0.1))
		i := slices.IndexFunc(v.Reasons, func(r Reason) bool { return r.Kind == templateFile })
		if v.Level != tt.want || (i >= 0) != (tt.placeholder != "") || i >= 0 && !strings.Contains(v.Reasons[i].Change.Text, tt.placeholder) {
			t.Errorf("%s: got %s, want %s for %q: %+v", tt.name, v.Level, tt.want, tt.placeholder, v.Reasons)
		}
	}
}
