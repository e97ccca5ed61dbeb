package impact

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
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
	const namedHost = `        - endpoint: {address: {socket_address: {address: "${WEB_HOST}", port_value: 80}}}` + "\n"
	const listener = "  - {name: back, address: {socket_address: {address: 0.0.0.0, port_value: 8080}}, filter_chains: [{filters: []}]}\n"
	for _, tt := range []struct {
		name, old, new string
		want           result.Level
		placeholder    string // that the review names
	}{
		{"comment", "static_resources:", "# The edge.\nstatic_resources:", result.Pass, ""},
		{"host added, above the limit", host, host + strings.Replace(host, ".2,", ".3,", 1), result.Fail, ""},
		{"catch-all removed", "              - {match: {prefix: /}, route: {cluster: web}}\n", "", result.Fail, ""},
		{"destination beside a prefix", "/old}, route: {cluster: api}", "/old}, route: {cluster: web}", result.Fail, ""},
		{"another variable", "${NODE_ID}", "${POD}", result.Review, "${POD}"},
		{"another flag", "${REQUEST_IDS}", "${TRACE}", result.Review, "${TRACE}"},
		{"flag becomes its sample", "${REQUEST_IDS}", "true", result.Review, "${REQUEST_IDS}"},
		{"port becomes a placeholder", "port_value: 80}", "port_value: ${UP}}", result.Review, "${UP}"},
		{"weight beside a weight", "weight: 90", "weight: 9000000", result.Review, "${CANARY}"},
		{"host beside a weight", "192.0.2.12, port_value: 80}}}", "192.0.2.12, port_value: 80}}}\n          load_balancing_weight: 2", result.Review, "${WEIGHT}"},
		{"match beside a prefix", "prefix: /old", "prefix: /older", result.Review, "${PREFIX}"},
		{"listener beside a port", "  clusters:\n  - name: web\n", listener + "  clusters:\n  - name: web\n", result.Review, "${PORT}"},
		{"all hosts removed", namedHost + host, "", result.Fail, "${WEB_HOST}"},
		{"domain beside a domain", "[docs.example]", "[docs.example, shop.example]", result.Review, "${DOMAIN}"},
	} {
		before := fileSet{"envoy.yaml.tmpl": shopTemplate}
		v := gate.Judge(compareFiles(t, before, before.edited(tt.old, tt.new)), limitedTo(0.1))
		i := slices.IndexFunc(v.Reasons, func(r result.Reason) bool { return r.Kind == result.ReasonTemplate })
		if v.Level != tt.want || (i >= 0) != (tt.placeholder != "") || i >= 0 && !strings.Contains(v.Reasons[i].Change.Text, tt.placeholder) {
			t.Errorf("%s: got %s, want %s for %q: %+v", tt.name, v.Level, tt.want, tt.placeholder, v.Reasons)
		}
	}
}

func TestSampleWeightGivesNoShares(t *testing.T) {
	t.Parallel()
	before := fileSet{"envoy.yaml.tmpl": shopTemplate}
	checkVerdicts(t, []verdictCase{
		{"route", before, before.edited("weight: 90", "weight: 0"), "review template"},
		{"host", before, before.edited("192.0.2.12, port_value: 80}}}", "192.0.2.12, port_value: 80}}}\n          load_balancing_weight: 2"), "review template"},
	})
}

func TestChangedVariableOfATemplateNeedsReview(t *testing.T) {
	t.Parallel()
	const jinja = "static_resources:\n  clusters:\n  {% for name in backends %}\n  - {name: {{ name }}, connect_timeout: {{ pay_timeout | default(1) }}s}\n  {% endfor %}\n"
	const withDefault = "static_resources: {clusters: [{name: web, connect_timeout: '${TIMEOUT:-1}s'}]}\n"
	const review = "review template"
	for _, tt := range []struct{ name, template, file, text, want string }{
		{"env file", shopTemplate, ".env", "WEB_HOST=old\n", review},
		{"another variable", shopTemplate, ".env", "WEB_HOST=web\nDB_WEB_HOST=old\n", "pass"},
		{"comment", shopTemplate, ".env", "WEB_HOST=web\n# WEB_HOST=old\n", "pass"},
		{"variable with a default", withDefault, ".env", "TIMEOUT=old\n", review},
		{"Compose", shopTemplate, "compose.yaml", "services:\n  envoy:\n    environment:\n    - WEB_HOST=old\n", review},
		{"the next item", shopTemplate, "compose.yaml", "services:\n  envoy:\n    environment:\n    - WEB_HOST=web\n    - LOG=old\n", "pass"},
		{"example", shopTemplate, "compose.example.yaml", "WEB_HOST: old\n", "pass"},
		{"Pod", shopTemplate, "pod.yaml", "apiVersion: v1\nkind: Pod\nmetadata: {name: envoy}\nspec:\n  containers:\n  - name: envoy\n    env:\n    - name: PORT\n      value: old\n", review},
		{"Ansible value", jinja, "defaults/main.yml", "pay_timeout: old\n", review},
		{"Ansible list", jinja, "defaults/main.yml", "backends:\n- web\n- old\n", review},
		{"plain word inside another file", jinja, "ci.yml", "jobs:\n  test:\n    name: old\n", "pass"},
	} {
		before := fileSet{"envoy.yaml.tmpl": tt.template, tt.file: tt.text}
		after := fileSet{"envoy.yaml.tmpl": tt.template, tt.file: strings.Replace(tt.text, "old", "new", 1)}
		checkVerdict(t, tt.name, compareFiles(t, before, after), tt.want)
	}
}

func TestSampleThatIsReplacedDecidesNothing(t *testing.T) {
	t.Parallel()
	const drop = "      cluster_name: web\n      policy: {drop_overloads: [{category: a, drop_percentage: {numerator: ${RATE}, denominator: MILLION}}]}\n"
	before := fileSet{"envoy.yaml.tmpl": shopTemplate}.edited("      cluster_name: web\n", drop)
	for placeholder, value := range map[string]string{"${RATE}": "500000", "${WEIGHT}": "3", "${TIMEOUT}": "1"} {
		report := compareFiles(t, before, before.edited(placeholder, value))
		if v := gate.Judge(report, limitedTo(0.1)); v.Level != result.Review || v.LargestShift > 0 {
			t.Errorf("%s: got %q, want a review without a shift", placeholder, summarized(v))
		}
		for _, c := range changesOf(report.Results) {
			if c.Limit != "" || c.Field == "drop_overloads" {
				t.Errorf("%s: %+v rests on the sample", placeholder, c)
			}
		}
	}
}
