package impact

import (
	"testing"
)

func TestLostRequests(t *testing.T) {
	t.Parallel()
	shop := func(others string) fileSet {
		return proxyWith(to("/", "cluster: web"), cluster("web", "", group("", "1"))).
			edited(`{name: all, domains: ["*"], `, `{name: rest, domains: ["*"], routes: [`+others+`]}, {name: shop, domains: [shop.example], `)
	}
	const notFound = "{match: {prefix: /}, direct_response: {status: 404}}"
	misspelt := func(name, others, want string) verdictCase {
		return verdictCase{name, shop(others), shop(others).edited("shop.example", "shpo.example"), want}
	}
	web := webOf("", "1")
	renamed := web.edited("eds_cluster_config: {", "eds_cluster_config: {service_name: next, ")
	checkVerdicts(t, []verdictCase{
		misspelt("catch-all error", notFound, "fail failures"),
		misspelt("catch-all with a health page", "{match: {path: /up}, direct_response: {status: 200}}, "+notFound, "fail failures domains"),
		misspelt("catch-all that forwards", to("/", "cluster: web"), "review domains+domains"),
		{"service_name without its assignment", web, renamed, "fail failures assignment-unused"},
		{"service_name with its assignment", web, renamed.edited("cluster_name: web", "cluster_name: next"), "review name eds_cluster_config"},
	})
}
