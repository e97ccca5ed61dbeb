package impact

import (
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestGateOnGatewayChanges(t *testing.T) {
	const (
		cart = `{apiVersion: v1, kind: Service, metadata: {name: cart, namespace: shop}, spec: {ports: [{name: http, port: 80}]}}
---
`
		gateway = `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: edge, namespace: infra},
  spec: {gatewayClassName: istio, listeners: [{name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}]}}
---
`
		route = `{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: cart, namespace: shop},
  spec: {parentRefs: [{name: edge, namespace: infra}], hostnames: [a.example.com], rules: [{backendRefs: [{name: cart, port: 80}]}]}}
---
`
		namesake = `{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: edge, namespace: infra},
  spec: {selector: {istio: ingressgateway}, servers: [{port: {number: 80, name: http, protocol: HTTP}, hosts: ["*"]}]}}
---
{apiVersion: networking.istio.io/v1, kind: VirtualService, metadata: {name: cart, namespace: shop},
  spec: {hosts: [a.example.com], gateways: [infra/edge], http: [{route: [{destination: {host: cart}}], timeout: 2s}]}}
---
`
		base = cart + gateway + route
	)
	closed := strings.Replace(gateway, "from: All", "from: Same", 1)
	unplaced := strings.Replace(gateway, ", namespace: infra", "", 1)
	secondParent := strings.Replace(route, "infra}]", "infra}, {name: edge, namespace: infra, sectionName: none}]", 1)
	misdirected := strings.Replace(route, "namespace: infra", "namespace: infar", 1)
	for _, tt := range []struct {
		name, before, after string
		want                result.Level
		reason              string
	}{
		{"namesakes", base + namesake, namesake + base, result.Pass, ""},
		{"new-namesake", base, namesake + base, result.Pass, ""},
		{"lost-namesake", base + namesake, base, result.Fail, "infra/gateway/edge is removed"},
		{"detached", base, cart + closed + route, result.Fail, "lose their route: istiod reports NotAllowedByListeners"},
		{"deleted-route", base, cart + gateway, result.Fail, "fail: 0% -> 100%"},
		{"never-attached", cart + closed, cart + closed + route, result.Review, "not computed"},
		{"second-parent", base, cart + gateway + secondParent, result.Review, "not computed"},
		{"other-guess", cart + unplaced + route, cart + unplaced + misdirected, result.Review, "not computed"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			options := istio.Options{All: true, Merge: true, Callers: istio.AllZones}
			beforeName := "gateway-" + tt.name + "-before"
			if tt.before == base {
				beforeName = "gateway-base"
			}
			before := meshSide(t, beforeName, options, fileSet{"m.yaml": tt.before})
			after := meshSide(t, "gateway-"+tt.name, options, fileSet{"m.yaml": tt.after})
			report, err := CompareAll(before, after, match.Options{
				Profile: envoyProfile(), Routing: &simulate.Options{}, Progress: func(float64) {},
				Shared:     func(string) bool { return true },
				Simulation: func(a *workspace.Assignment) *simulate.Options { return a.SimulationOptions(nil) },
			})
			must(t, err)
			verdict := gate.Judge(report, limitedTo(0.1))
			isWanted := func(r result.Reason) bool { return strings.Contains(r.Message, tt.reason) }
			if verdict.Level != tt.want || tt.want != result.Pass && !slices.ContainsFunc(verdict.Reasons, isWanted) {
				t.Errorf("got %s with %+v, want %s with %q", verdict.Level, verdict.Reasons, tt.want, tt.reason)
			}
		})
	}
}
