package diagnose_test

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/pkg/diag"
)

// istiod stands in for edsctl-istio. The workloads in the namespaces "bank" and "shop" each get a route for one host, which has
// the name of their namespace, to a cluster with that name. complaints are further fields of the reply, in which OBJECT stands for
// the index of the object named "a".
func istiod(bank, shop string, complaints ...string) *istio.Options {
	sidecar := func(name, cluster string) string {
		in := strings.NewReplacer("shop", name, "127.0.0.1", "0.0.0.0").Replace(listener("outbound", 80, routes(routeTo("/", "shop"))))
		r := rig{listeners: []string{lds("active", in)}, clusters: []string{cluster}, complete: true}
		return "{config: " + r.pages(nil)["config_dump.json"] + "}"
	}
	type requestObject struct {
		Body struct{ Metadata struct{ Name string } }
	}
	translate := func(_ context.Context, _ string, _ []string, body []byte) ([]byte, error) {
		var request struct {
			Protocol int
			Objects  []requestObject
		}
		if err := json.Unmarshal(body, &request); err != nil {
			return nil, err
		}
		index := slices.IndexFunc(request.Objects, func(o requestObject) bool { return o.Body.Metadata.Name == "a" })
		fields := []string{
			fmt.Sprint("protocol: ", request.Protocol), `istio: "1.31"`, "sidecars: " + list(sidecar("bank", bank), sidecar("shop", shop)),
		}
		reply := object(append(fields, complaints...)...)
		return yaml.YAMLToJSON([]byte(strings.ReplaceAll(reply, "OBJECT", fmt.Sprint(index))))
	}
	return &istio.Options{Workloads: []istio.Workload{{Namespace: "bank"}, {Namespace: "shop"}}, Companion: translate}
}

func TestCallersInAMesh(t *testing.T) {
	const service = "{apiVersion: v1, kind: Service, metadata: {name: web, namespace: shop}, spec: {ports: [{name: http, port: 80}]}}"
	rule := files{"mesh.yaml": "{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {name: a, namespace: shop}, spec: {}}"}
	route := files{"mesh.yaml": "{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: a, namespace: shop}, " +
		"spec: {parentRefs: [{group: '', kind: Service, name: web}], rules: [{backendRefs: [{name: cart, port: 80}]}]}}\n---\n" + service}
	unknownHost := files{"mesh.yaml": "{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: a, namespace: shop}, " +
		"spec: {host: web.shop}}\n---\n" + service}
	bank, shop := clusterOf("bank", host(1)), clusterOf("shop", host(2))
	condition := func(reason string) string {
		return "conditions: [{index: OBJECT, type: ResolvedRefs, reason: " + reason + ", message: bad}]"
	}
	const refusedRoute = " istio-gateway-condition HTTPRoute shop/a"
	runScenarios(t, []scenario{
		{name: "every caller", files: rule, mesh: istiod(emptyCluster("bank"), shop), causes: []string{"requests_fail no-hosts bank"}},
		{name: "the caller that knows the host", files: rule, mesh: istiod(emptyCluster("bank"), shop), route: "shop/"},
		{
			name: "no caller knows it", files: rule, mesh: istiod(bank, shop), route: "other/",
			causes: []string{"requests_fail no-route | bank | !of shop"},
		},
		{
			name: "sidecars are Envoys", files: rule, mesh: istiod(clusterOf("bank", host(1, unhealthy)), shop), clients: diag.Clients[:],
			causes: []string{"requests_fail panic bank | !with Envoy"},
		},
		{name: "a warning", files: unknownHost, mesh: istiod(bank, shop), causes: []string{"warning istio-host-unknown DestinationRule shop/a"}},
		{
			name: "an invalid object", files: rule, mesh: istiod(bank, shop, "refused: [{index: OBJECT, message: bad}]"),
			causes: []string{"not_applied istio-object-invalid Sidecar shop/a"},
		},
		{
			name: "a refused route", files: route, mesh: istiod(bank, shop, condition("RefNotPermitted")),
			causes: []string{"requests_fail" + refusedRoute},
		},
		{
			name: "its Service may be elsewhere", files: route, mesh: istiod(bank, shop, condition("BackendNotFound")),
			causes: []string{"warning" + refusedRoute},
		},
		{
			name: "a request that works all the same", files: route, mesh: istiod(bank, shop, condition("RefNotPermitted")), route: "shop/",
			causes: []string{"warning" + refusedRoute},
		},
		{
			name: "a request that fails", files: route, mesh: istiod(bank, shop, condition("RefNotPermitted")), route: "other/",
			causes: []string{"requests_fail" + refusedRoute, "requests_fail no-route"},
		},
	})
}
