package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func newObject(apiVersion, kind, namespace, name, rest string) object {
	body := fmt.Sprintf(`{"apiVersion": %q, "kind": %q, "metadata": {"namespace": %q, "name": %q}, %s}`, apiVersion, kind, namespace, name, rest)
	return object{APIVersion: apiVersion, Kind: kind, Body: json.RawMessage(body)}
}

func newService(namespace, name, ip string) object {
	return newObject("v1", "Service", namespace, name, fmt.Sprintf(`"spec": {"clusterIP": %q, "ports": [{"name": "http", "port": 80, "protocol": "TCP"}]}`, ip))
}

func newRule(name, spec string) object {
	return newObject("networking.istio.io/v1", "DestinationRule", "shop", name, `"spec": `+spec)
}

func mustTranslate(t *testing.T, req request) reply {
	t.Helper()
	req.Protocol = protocol
	if req.Sidecars == nil {
		req.Sidecars = []sidecar{{Namespace: "shop", IP: "192.0.2.1"}}
	}
	in, err := json.Marshal(req)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := runTranslate(bytes.NewReader(in), &out); err != nil {
		t.Fatal(err)
	}
	var rep reply
	if err := json.Unmarshal(out.Bytes(), &rep); err != nil {
		t.Fatal(err)
	}
	return rep
}

func TestTranslate(t *testing.T) {
	admitted := newRule("newer-istio", `{"host": "cart", "fieldOfANewerRelease": 1}`)
	admitted.Admitted = true
	rep := mustTranslate(t, request{
		UnknownEndpoints: []string{"pay.shop.svc.cluster.local"},
		Objects: []object{
			newService("shop", "cart", "198.18.0.1"), newService("shop", "pay", "198.18.0.2"), admitted,
			newRule("misspelt", `{"host": "cart", "subset": []}`),
			newRule("no-host", `{}`),
			newObject("security.istio.io/v1", "RequestAuthentication", "shop", "keys", `"spec": {}`),
		},
	})
	var refused []int
	for _, r := range rep.Refused {
		refused = append(refused, r.Index)
	}
	if !slices.Equal(refused, []int{3, 4, 5}) {
		t.Errorf("refused %+v, want objects 3, 4 and 5", rep.Refused)
	}
	got := rep.Sidecars[0]
	if cart := got.Services[0]; !cart.Visible || !slices.Equal(cart.Rules, []string{"shop/newer-istio"}) || !slices.Equal(cart.Addresses, []string{"198.18.0.1"}) {
		t.Errorf("cart is %+v", cart)
	}
	for text, want := range map[string]bool{
		`"cluster_name":"outbound|80||cart.shop.svc.cluster.local"`: true,
		`"name":"outbound|80||pay.shop.svc.cluster.local"`:          true,
		`"cluster_name":"outbound|80||pay.shop.svc.cluster.local"`:  false,
		"virtualInbound": false,
	} {
		if bytes.Contains(got.Config, []byte(text)) != want {
			t.Errorf("the dump contains %s: %t, want %t", text, !want, want)
		}
	}
}

func TestMerge(t *testing.T) {
	private := newRule("private", `{"host": "cart", "exportTo": ["."], "subsets": [{"name": "v1", "labels": {"version": "v1"}}]}`)
	req := request{Merge: true, Objects: []object{newService("shop", "cart", "198.18.0.1"), newService("a", "news", "198.18.0.2"), private}}
	for _, namespace := range []string{"a", "shop", "b"} {
		req.Sidecars = append(req.Sidecars, sidecar{Namespace: namespace, IP: "192.0.2.1"})
	}
	for _, s := range req.Sidecars {
		s.Locality.Zone = "other"
		req.Sidecars = append(req.Sidecars, s)
	}
	got := mustTranslate(t, req).Sidecars
	if got[3].SameAs != nil || got[4].SameAs != nil || got[5].SameAs == nil || *got[5].SameAs != 3 {
		t.Error("the sidecars in the second zone are not merged like those in the first")
	}
	if got[0].SameAs != nil || got[1].SameAs != nil {
		t.Error("the sidecar that sees the private rule is merged with another")
	}
	if got[2].SameAs == nil || *got[2].SameAs != 0 {
		t.Error("two sidecars that differ only in short names are not merged")
	}
}

func TestConditions(t *testing.T) {
	const api = gatewayAPIGroup + "/v1"
	rep := mustTranslate(t, request{Objects: []object{
		newObject("v1", "Secret", "shop", "tls", `"type": "Opaque"`),
		newObject(api, "Gateway", "shop", "edge", `"spec": {"gatewayClassName": "istio", "listeners": [
			{"name": "https", "protocol": "HTTPS", "port": 443, "tls": {"certificateRefs": [{"name": "tls"}]}}]}`),
		newObject(api, "GRPCRoute", "shop", "cart", `"spec": {"parentRefs": [{"name": "edge"}], "rules": [{"backendRefs": [{"name": "cart", "port": 80}]}]}`),
		newObject(api, "HTTPRoute", "shop", "misspelt", `"spec": {"parentRef": {"name": "edge"}}`),
	}})
	if got := rep.Conditions; len(got) != 1 || got[0].Index != 2 || got[0].Reason != "BackendNotFound" || got[0].Parent != "edge" {
		t.Errorf("got the conditions %+v", got)
	}
	if len(rep.Refused) != 1 || rep.Refused[0].Index != 3 {
		t.Errorf("refused %+v", rep.Refused)
	}
}

func TestDiscoverySelectors(t *testing.T) {
	rep := mustTranslate(t, request{
		Mesh: "discoverySelectors: [{matchLabels: {mesh: 'on'}}]",
		Objects: []object{
			newObject("v1", "Namespace", "", "outside", `"spec": {}`),
			newService("outside", "a", "198.18.0.1"), newService("shop", "b", "198.18.0.2"),
		},
	})
	if services := rep.Sidecars[0].Services; len(services) != 1 || services[0].Namespace != "shop" {
		t.Errorf("got %+v, want only the service whose Namespace is unknown", services)
	}
}

func TestInvalidMesh(t *testing.T) {
	if rep := mustTranslate(t, request{Mesh: "connectTimeout: soon"}); rep.MeshError == "" || rep.RootNamespace != "istio-system" {
		t.Errorf("got error %q and root namespace %q", rep.MeshError, rep.RootNamespace)
	}
}

func TestOtherProtocol(t *testing.T) {
	if err := runTranslate(strings.NewReader(`{"protocol": 0}`), &bytes.Buffer{}); err == nil || !strings.Contains(err.Error(), "same release") {
		t.Errorf("got %v", err)
	}
}

func goList(t *testing.T, args ...string) string {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", append([]string{"list"}, args...)...).Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestIstioVersion(t *testing.T) {
	if got := strings.TrimSpace(readFile(t, filepath.Join(goList(t, "-m", "-f", "{{.Dir}}", "istio.io/istio"), "VERSION"))); got != istioVersion {
		t.Errorf("go.mod pins Istio %s, but istioVersion is %s", got, istioVersion)
	}
}

func TestNoCloudDetection(t *testing.T) {
	for _, pkg := range strings.Fields(goList(t, "-deps", "-test", "./...")) {
		if pkg == "istio.io/istio/pkg/bootstrap/platform" || strings.HasPrefix(pkg, "cloud.google.com/") {
			t.Errorf("%s is linked, and can probe metadata servers", pkg)
		}
	}
}

// The modules share a build cache only for dependencies of the same version, which saves minutes.
func TestSharedVersions(t *testing.T) {
	large := regexp.MustCompile(`(?m)^\t(k8s\.io/client-go|google\.golang\.org/(?:grpc|protobuf)|github\.com/envoyproxy/go-control-plane/envoy) (\S+)`)
	own := readFile(t, "go.mod")
	for _, match := range large.FindAllStringSubmatch(readFile(t, "../../go.mod"), -1) {
		if !strings.Contains(own, match[0]) {
			t.Errorf("edsctl has %s %s, but this module has another version", match[1], match[2])
		}
	}
}
