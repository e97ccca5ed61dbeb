package kube_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/edsctl/edsctl/internal/live/kube"
)

func newMesh(t *testing.T) (*fakeCluster, *kube.Cluster) {
	t.Parallel()
	c := newFakeCluster(t)
	c.add("/api/v1/namespaces", "metadata: {name: shop}", "metadata: {name: other}")
	c.add("/api/v1/nodes", "{metadata: {name: n1, managedFields: [{manager: NOISE}]}, status: {images: [NOISE]}}")
	c.add(pods, "metadata: {name: a}", "metadata: {name: b}", "metadata: {name: c, annotations: {kubectl.kubernetes.io/last-applied-configuration: NOISE}}")
	for _, collection := range []string{"/api/v1/*/services", "/apis/discovery.k8s.io/v1/*/endpointslices", "/apis/apps/v1/*/deployments", "/apis/apps/v1/*/statefulsets", "/apis/apps/v1/*/daemonsets"} {
		c.add(strings.Replace(collection, "*", "namespaces/shop", 1))
	}
	c.add("/apis/networking.istio.io/v1beta1/namespaces/shop/destinationrules", "metadata: {name: cart}")
	c.add("/apis/networking.istio.io/v1/namespaces/istio-system/sidecars", "metadata: {name: default}")
	cluster, err := kube.Open(kube.Config{Kubeconfig: c.kubeconfig, Getenv: func(string) string { return "" }, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	return c, cluster
}

func TestObjects(t *testing.T) {
	c, cluster := newMesh(t)
	c.add("/api/v1/namespaces/istio-system/configmaps", "metadata: {name: istio}", "metadata: {name: NOISE}")
	c.add("/apis/argoproj.io/v1alpha1/namespaces/shop/rollouts", "metadata: {name: web}")
	data, notes, err := cluster.Objects(t.Context(), "shop")
	if err != nil {
		t.Fatal(err)
	}
	var list struct {
		Kind  string
		Items []struct {
			APIVersion, Kind string
			Metadata         struct{ Name string }
		}
	}
	if err := json.Unmarshal(data, &list); err != nil || list.Kind != "List" || strings.Contains(string(data), "NOISE") {
		t.Errorf("%v:\n%s", err, data)
	}
	var got []string
	for _, item := range list.Items {
		got = append(got, item.APIVersion+" "+item.Kind+" "+item.Metadata.Name)
	}
	want := []string{
		"v1 Namespace shop", "v1 Node n1", "v1 Pod a", "v1 Pod b", "v1 Pod c",
		"argoproj.io/v1alpha1 Rollout web", "v1 ConfigMap istio",
		"networking.istio.io/v1beta1 DestinationRule cart", "networking.istio.io/v1 Sidecar default",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
	if len(notes) != 1 || notes[0].Code != "one-namespace" {
		t.Errorf("notes: %v", notes)
	}
}

func TestObjectsThatAreMissing(t *testing.T) {
	_, cluster := newMesh(t)
	if _, notes, err := cluster.Objects(t.Context(), "shop"); err != nil || !strings.Contains(fmt.Sprint(notes), "istio-system/istio does not exist") {
		t.Errorf("without a mesh configuration: %v, %v", notes, err)
	}
	if _, _, err := cluster.Objects(t.Context(), "typo"); fmt.Sprint(err) != `get namespaces: "typo" not found` {
		t.Errorf("for an unknown namespace: %v", err)
	}
}

func TestGatewaysThatAreForbidden(t *testing.T) {
	c, cluster := newMesh(t)
	c.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		return strings.HasSuffix(r.URL.Path, "/gateways") && refuse(w, http.StatusForbidden, "no")
	}
	if _, notes, err := cluster.Objects(t.Context(), "shop"); err != nil || !strings.Contains(fmt.Sprint(notes), "lack them: gateways") {
		t.Errorf("got %v, %v", notes, err)
	}
}

func TestObjectsThatAreForbidden(t *testing.T) {
	c, _ := newMesh(t)
	c.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		return strings.HasSuffix(r.URL.Path, "/virtualservices") && refuse(w, http.StatusForbidden, "no")
	}
	c.run("validate k8s://shop?objects", 3, "k8s://shop?objects: list virtualservices: no")
}

func TestNodesThatAreForbidden(t *testing.T) {
	c, cluster := newMesh(t)
	c.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		return strings.HasSuffix(r.URL.Path, "/nodes") && refuse(w, http.StatusForbidden, "no")
	}
	data, notes, err := cluster.Objects(t.Context(), "shop")
	if err != nil || !strings.Contains(string(data), "DestinationRule") || !strings.Contains(fmt.Sprint(notes), "zones of pods are unknown") {
		t.Errorf("got %v, %v\n%s", notes, err, data)
	}
}

func TestMeshSettingsOfRevisions(t *testing.T) {
	sidecar := func(revision, variable, value string) string {
		return fmt.Sprintf(`{metadata: {name: web, annotations: {istio.io/rev: %s}},
			spec: {containers: [{name: istio-proxy, env: [{name: %s, value: %q}]}]}}`, revision, variable, value)
	}
	for name, tt := range map[string]struct {
		label, pod string
		want       []string // ConfigMaps, then Sidecars
		note       string
	}{
		"label of the namespace": {"canary", "", []string{"istio-canary", "default", "in-root"}, ""},
		"tag":                    {"stable", sidecar("canary", "CA_ADDR", "csr.certs.svc:443"), []string{"istio-canary", "default", "in-root"}, ""},
		"AKS": {
			"asm-1", sidecar("asm-1", "PROXY_CONFIG", `{"discoveryAddress":"istiod-asm-1.aks-istio-system.svc:15012"}`),
			[]string{"istio-asm-1", "istio-shared-configmap-asm-1", "in-aks"}, "",
		},
		"missing":   {"old", "", []string{"default"}, "istio-system/istio-old does not exist"},
		"forbidden": {"secret", "", []string{"default"}, "istio-system/istio-secret may not be read"},
	} {
		t.Run(name, func(t *testing.T) {
			c, cluster := newMesh(t)
			c.objects["/api/v1/namespaces"][0].SetLabels(map[string]string{"istio.io/rev": tt.label})
			if tt.pod != "" {
				c.add(pods, tt.pod)
			}
			c.add("/api/v1/namespaces/istio-system/configmaps",
				"metadata: {name: istio}", "{metadata: {name: istio-canary}, data: {mesh: 'rootNamespace: root'}}")
			c.add("/api/v1/namespaces/aks-istio-system/configmaps",
				"metadata: {name: istio-asm-1}", "metadata: {name: istio-shared-configmap-asm-1}")
			c.add("/apis/networking.istio.io/v1/namespaces/root/sidecars", "metadata: {name: in-root}")
			c.add("/apis/networking.istio.io/v1/namespaces/aks-istio-system/sidecars", "metadata: {name: in-aks}")
			c.intercept = func(w http.ResponseWriter, r *http.Request) bool {
				return strings.HasSuffix(r.URL.Path, "/istio-secret") && refuse(w, http.StatusForbidden, "no")
			}
			data, notes, err := cluster.Objects(t.Context(), "shop")
			var list unstructured.UnstructuredList
			if err != nil || list.UnmarshalJSON(data) != nil {
				t.Fatalf("%v:\n%s", err, data)
			}
			var got []string
			for _, o := range list.Items {
				if o.GetKind() == "ConfigMap" || o.GetKind() == "Sidecar" {
					got = append(got, o.GetName())
				}
			}
			if diff := cmp.Diff(tt.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
			if text := fmt.Sprint(notes); !strings.Contains(text, tt.note) || strings.Contains(text, "ConfigMap") != (tt.note != "") {
				t.Errorf("notes: %s", text)
			}
		})
	}
}
