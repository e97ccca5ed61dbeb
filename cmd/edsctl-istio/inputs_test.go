package main

import "testing"

func TestNamespacesThatAreNotAskedTogether(t *testing.T) {
	const istio, cart = "networking.istio.io/v1alpha3", "cart.shop.svc.cluster.local"
	for name, rule := range map[string]object{
		"sourceNamespace": newObject(istio, "VirtualService", "shop", "a", `"spec": {"hosts": ["cart"], "http": [
			{"match": [{"sourceNamespace": "b"}], "directResponse": {"status": 503}}, {"route": [{"destination": {"host": "cart"}}]}]}`),
		"Sidecar": newObject(istio, "Sidecar", "b", "a", `"spec": {"outboundTrafficPolicy": {"mode": "REGISTRY_ONLY"}}`),
		"EnvoyFilter": newObject(istio, "EnvoyFilter", "b", "a", `"spec": {"configPatches": [
			{"applyTo": "CLUSTER", "patch": {"operation": "MERGE", "value": {"connect_timeout": "1s"}}}]}`),
		"DestinationRule": newObject(istio, "DestinationRule", "b", "a", `"spec": {"host": "`+cart+`", "subsets": [{"name": "v1"}]}`),
		"consumer route": newObject(gatewayAPIGroup+"/v1", "HTTPRoute", "b", "a", `"spec": {
			"parentRefs": [{"group": "", "kind": "Service", "namespace": "shop", "name": "cart"}],
			"rules": [{"timeouts": {"request": "1s"}, "backendRefs": [{"namespace": "shop", "name": "cart", "port": 80}]}]}`),
	} {
		req := request{Merge: true, Objects: []object{newService("shop", "cart", "198.18.0.1"), rule}}
		for _, namespace := range []string{"a", "b", "c"} {
			req.Sidecars = append(req.Sidecars, sidecar{Namespace: namespace, IP: "192.0.2.1"})
		}
		rep := mustTranslate(t, req)
		if b, c := rep.Sidecars[1].SameAs, rep.Sidecars[2].SameAs; len(rep.Refused) > 0 || b != nil || c == nil || *c != 0 {
			t.Errorf("%s: b is the same as %v and c as %v; refused: %v", name, b, c, rep.Refused)
		}
	}
}
