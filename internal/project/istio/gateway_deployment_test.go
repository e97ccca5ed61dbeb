package istio

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestServiceThatAGatewayNames(t *testing.T) {
	for address, want := range map[string]objectKey{
		"{type: Hostname, value: ingress.infra.svc.cluster.local}": {"Service", "infra", "ingress"},
		"{type: IPAddress, value: 192.0.2.1}":                      {"Service", "shop", "edge-istio"},
	} {
		gateway := manifest(t, "a.yaml", replacedOnce(t, apiGateway, "listeners:", "addresses: ["+address+"], listeners:")).Objects[0]
		gateway.Namespace = "shop"
		if got := gatewayService(gateway); got != want {
			t.Errorf("%s: got %v, want %v", address, got, want)
		}
	}
}

func TestOnlyDeployedServicesGetListenerPorts(t *testing.T) {
	for selector, want := range map[string][]uint16{labelGatewayName + ": edge": {80, 443}, "app: proxy": {80}} {
		svc := "{apiVersion: v1, kind: Service, metadata: {name: edge-istio}, spec: {selector: {" + selector + "}, ports: [{port: 80}]}}"
		_, translation := translateFor(t, edge(), manifest(t, "a.yaml", apiGateway, svc))
		var got []uint16
		for _, port := range all[*service](translation.cluster)[0].Spec.Ports {
			got = append(got, port.Port)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got the ports %v, want %v", selector, got, want)
		}
	}
}

func TestEachGatewayIsDeployed(t *testing.T) {
	inner := replacedOnce(t, apiGateway, "name: edge}", "name: inner}")
	toInner := replacedOnce(t, rule, "host: cart", "host: inner-istio")
	_, translation := translateFor(t, edge(), manifest(t, "a.yaml", apiGateway, inner, toInner))
	var got []string
	for _, s := range all[*service](translation.cluster) {
		got = append(got, s.Metadata.Name+s.Metadata.Annotations["networking.istio.io/exportTo"])
	}
	// Sidecars see only the Service that a rule mentions.
	if want := []string{"edge-istio~", "inner-istio"}; !slices.Equal(got, want) {
		t.Errorf("got the Services %q, want %q", got, want)
	}
}

func TestCertificateAuthoritiesAreAssumed(t *testing.T) {
	const validation = "tls: {frontend: {default: {validation: {caCertificateRefs: [{kind: ConfigMap, name: roots}, {kind: Vault, name: v}]}}}}"
	r, _ := translateFor(t, edge(), manifest(t, "a.yaml", replacedOnce(t, apiGateway, "listeners:", validation+", listeners:")))
	if !strings.Contains(r.sent("ConfigMap"), `"name":"roots"`) || r.sent("Vault") != "" || strings.Count(r.sent("Secret"), `"name"`) != 1 {
		t.Errorf("sent %q, %q and %q, want one ConfigMap and one Secret", r.sent("ConfigMap"), r.sent("Vault"), r.sent("Secret"))
	}
}

func TestAssumedProxyOfAnIstioGateway(t *testing.T) {
	const front = `{apiVersion: v1, kind: Service, metadata: {name: front, namespace: infra},
  spec: {selector: {istio: ingressgateway, tier: public}, ports: [{port: 80}]}}`
	for want, objects := range map[string][]string{
		"istio-system map[app:istio-egressgateway istio:egressgateway]":        {replacedOnce(t, classicGateway, "ingress", "egress")},
		"infra map[app:istio-ingressgateway istio:ingressgateway tier:public]": {classicGateway, front},
	} {
		r, _ := translateFor(t, edge(), manifest(t, "a.yaml", objects...))
		if sent := r.request.Sidecars[0]; fmt.Sprint(sent.Namespace, " ", sent.Labels) != want {
			t.Errorf("sent %+v, want %s", sent, want)
		}
	}
}

func TestNoteAboutAssumedSecrets(t *testing.T) {
	withCredential := replacedOnce(t, classicGateway, "selector:", "servers: [{tls: {credentialName: edge-tls}}], selector:")
	for gateway, want := range map[string]bool{classicGateway: false, withCredential: true, apiGateway: true} {
		_, translation := translateFor(t, edge(), manifest(t, "a.yaml", gateway))
		if notes := notesJoined(translation.cluster); strings.Contains(notes, "TLS Secrets are valid") != want {
			t.Errorf("%s: got the notes %q", gateway, notes)
		}
	}
}

func TestSuggestedWorkload(t *testing.T) {
	names := []string{"shop/cart-with-a-long-suffix", "warehouse/gateway/edge", "shop/checkout"}
	for given, want := range map[string]string{"cart": names[0], "edge": names[1], "chekout": names[2], "recommendations": ""} {
		if got, ok := nearestName(Workload{Namespace: "shop", Name: given}, names); ok != (want != "") || ok && got != want {
			t.Errorf("shop/%s: got %q, %t, want %q", given, got, ok, want)
		}
	}
}
