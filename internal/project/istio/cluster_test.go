package istio

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/text/document"
)

func TestServicesWithoutPorts(t *testing.T) {
	for spec, want := range map[string]int{
		"{selector: {app: cart}}":                              0, // a patch
		"{selector: {app: cart}, clusterIP: None}":             1,
		"{type: ExternalName, externalName: cart.example.com}": 1,
	} {
		m := manifest(t, "a.yaml", "{apiVersion: v1, kind: Service, metadata: {name: cart}, spec: "+spec+"}")
		if got := len(all[*service](apply([]*Manifest{m}, "shop"))); got != want {
			t.Errorf("%s: got %d Services, want %d", spec, got, want)
		}
	}
}

func TestNamespacesAreLabelledWithTheirName(t *testing.T) {
	m := manifest(t, "a.yaml", "{apiVersion: v1, kind: Namespace, metadata: {name: shop}}", node)
	c := apply([]*Manifest{m}, "shop")
	for i, want := range []string{"shop", ""} {
		if h := c.objects[i].head(); h.Metadata.Labels["kubernetes.io/metadata.name"] != want {
			t.Errorf("the %s has the labels %v, want the name %q", h.Kind, h.Metadata.Labels, want)
		}
	}
}

func TestApplyKeepsAssignedAddresses(t *testing.T) {
	live := manifest(t, "k8s://shop", replacedOnce(t, cartService, "selector:", "clusterIP: 192.0.2.100, selector:"), livePod)
	for fields, want := range map[string]string{
		"":                 "192.0.2.100",
		"clusterIP: None,": "None",
		"type: ExternalName, externalName: cart.example.com,": "",
	} {
		file := manifest(t, "a.yaml", replacedOnce(t, cartService, "selector:", fields+" selector:"))
		if got := all[*service](apply([]*Manifest{live, file}, "shop"))[0].Spec.ClusterIP; got != want {
			t.Errorf("with %q, the Service has the address %q, want %q", fields, got, want)
		}
	}
	file := manifest(t, "a.yaml", "{apiVersion: v1, kind: Pod, metadata: {name: cart-1, labels: {app: till}}}")
	p := all[*pod](apply([]*Manifest{live, file}, "shop"))[0]
	if p.Status.PodIP != "192.0.2.1" || p.Spec.NodeName != "n1" || p.Metadata.Labels["app"] != "till" {
		t.Errorf("got %+v, want the file's labels with the live address and Node", p)
	}
}

func TestWhichManifestsHaveObjects(t *testing.T) {
	for text, want := range map[string]bool{
		cartService:               true,
		"apiVersion: v1\nkind: [": true, // it may have some
		"{apiVersion: v1, kind: ServiceAccount, metadata: {name: cart}}": false,
	} {
		if got := HasObjects([]*Manifest{Scan("a.yaml", []byte(text), document.Limits{})}); got != want {
			t.Errorf("%s: got %t", text, got)
		}
	}
}

func TestBracesThatArePlaceholders(t *testing.T) {
	const head = "apiVersion: v1\nkind: Service\nmetadata: {name: cart, annotations: {summary: '{{ .Value }}'}}\n"
	for spec, complete := range map[string]bool{
		"spec: {ports: [{port: 80}, {port: 81}]}": true,
		"spec: {ports: [{port: {{ port }} }]}":    false,
	} {
		if m := Scan("a.yaml", []byte(head+spec), document.Limits{}); m.Complete() != complete {
			t.Errorf("%s: Complete() = %t", spec, m.Complete())
		}
	}
}

func TestPlaceSeenFromAnotherObject(t *testing.T) {
	own := manifest(t, "a.yaml", cartService, rule).Objects
	foreign := manifest(t, "b.yaml", cartService).Objects[0]
	for from, want := range map[*Object]string{own[0]: " (line 3)", foreign: " (a.yaml:3)"} {
		if got := own[1].seenFrom(from); !strings.HasSuffix(got, want) {
			t.Errorf("from %s, got %q, want the place %q", from.manifest.File, got, want)
		}
	}
}
