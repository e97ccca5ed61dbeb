package istio

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/document"
)

func TestDefinedElsewhere(t *testing.T) {
	const (
		inShop    = "a Helm chart in namespace shop may create it"
		flux      = `{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: %s}, spec: {%s}}`
		argo      = `{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: a}, spec: {destination: {namespace: shop}, %s}}`
		kustomize = `{apiVersion: kustomize.config.k8s.io/v1beta1, kind: Kustomization, namespace: shop, helmCharts: [{name: a}]}`
		k3s       = `{apiVersion: helm.cattle.io/v1, kind: HelmChart, metadata: {name: a, namespace: b}, spec: {targetNamespace: shop}}`
		kibana    = `{apiVersion: kibana.k8s.elastic.co/v1, kind: Kibana, metadata: {name: logs}}`
		tracing   = `{apiVersion: v1, kind: Service, metadata: {name: tracing, namespace: istio-system}, spec: {ports: [{port: 80}]}}`
		search    = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: search, namespace: other},
  spec: {template: {metadata: {labels: {app: search}}}}}`
	)
	values := []Release{{Name: "grafana", File: "grafana-values.yaml"}}
	for _, tt := range []struct {
		name, host, object string
		releases           []Release
		want               string
	}{
		{name: "nothing else creates Services", host: "login.shop"},
		{name: "empty namespace", host: "login.other", want: "the input has no Services of namespace other"},
		{name: "workload without its Service", host: "search.other", object: search},
		{name: "wrong namespace", host: "cart.shpo"},
		{name: "Flux", host: "login.shop", object: fmt.Sprintf(flux, "a", ""), want: inShop},
		{name: "Flux in another namespace", host: "login.shop", object: fmt.Sprintf(flux, "login", "targetNamespace: b")},
		{name: "misspelled beside a chart", host: "crat.shop", object: fmt.Sprintf(flux, "a", "")},
		{name: "release with a similar name", host: "cars.shop", object: fmt.Sprintf(flux, "cars", ""), want: inShop},
		{name: "Argo CD", host: "login.shop", object: fmt.Sprintf(argo, "source: {chart: a}"), want: inShop},
		{name: "Argo CD's sources", host: "login.shop", object: fmt.Sprintf(argo, "sources: [{ref: a}, {chart: a}]"), want: inShop},
		{name: "Argo CD without a chart", host: "login.shop", object: fmt.Sprintf(argo, "source: {path: a}")},
		{name: "Kustomize", host: "login.shop", object: kustomize, want: inShop},
		{name: "K3s", host: "login.shop", object: k3s, want: inShop},
		{name: "operator", host: "logs-kb.shop", object: kibana, want: "the operator of Kibana logs may create it"},
		{name: "operator of another name", host: "logstash.shop", object: kibana},
		{name: "Terraform", host: "login.shop", releases: []Release{{Namespace: "shop"}}, want: inShop},
		{name: "values", host: "a-grafana.shop", releases: values, want: "the Helm chart that goes with grafana-values.yaml may create it"},
		{name: "values of another name", host: "grafanas.shop", releases: values},
		{
			name: "add-ons", host: "kiali.istio-system", object: tracing,
			want: "the cluster's add-ons have further Services in namespace istio-system",
		},
		{name: "misspelled add-on", host: "tracnig.istio-system", object: tracing},
	} {
		t.Run(tt.name, func(t *testing.T) {
			_, translation := translateFor(t, Options{Releases: tt.releases}, manifest(t, "a.yaml", cartService, tt.object))
			if got := translation.cluster.definedElsewhere(tt.host + serviceSuffix); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
	t.Run("a cluster lists its add-ons", func(t *testing.T) {
		_, translation := translateFor(t, Options{}, manifest(t, "k8s://?objects", tracing))
		for _, host := range []string{"kiali.istio-system" + serviceSuffix, "example.com"} {
			if got := translation.cluster.definedElsewhere(host); got != "" {
				t.Errorf("%s: got %q", host, got)
			}
		}
	})
}

func TestServicesInTemplates(t *testing.T) {
	const object = "apiVersion: v1\nkind: %s\nmetadata: {name: %q}\nspec: {ports: [{port: 80}]}\n"
	plain := fmt.Sprintf(object, "Service", "db") + "---\n"
	for text, want := range map[string]string{
		plain + fmt.Sprintf(object, "Service", "{{ .Name }}"):        "a template such as b.yaml may create it",
		plain + fmt.Sprintf(object, "ServiceAccount", "{{ .Name }}"): "",
	} {
		_, translation := translateFor(t, Options{}, Scan("b.yaml", []byte(text), document.Limits{}))
		if got := translation.cluster.definedElsewhere("login.shop" + serviceSuffix); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

const terraform = `resource "helm_release" "a" {
  set {
    name = "replicas"
  }
  name      = "monitoring"
  namespace = kubernetes_namespace.istio_system.metadata[0].name
}
resource "kubernetes_secret" "b" {
  name = "secret"
}
resource "helm_release" "c" {
  name      = "${var.prefix}-db"
  namespace = "data"
}
resource "helm_release" "d" {
  name      = "vault"
  namespace = "app-${var.stage}"
}
`

const script = `# helm install old chart -n old
helm repo add a b
helm upgrade --install vmks vm/stack \
  --namespace=metrics --wait
helm install "$NAME" chart -n 'shop'
helm install db chart -n app-$STAGE
`

func TestFindReleases(t *testing.T) {
	for _, tt := range []struct {
		file, text string
		want       []string // as NAMESPACE/NAME
	}{
		{"main.tf", terraform, []string{"istio-system/monitoring", "data/", "/vault"}},
		{"up.sh", script, []string{"metrics/vmks", "shop/", "/db"}},
		{"up.bash", strings.ReplaceAll(script, "\n", "\r\n"), []string{"metrics/vmks", "shop/", "/db"}},
		{"crlf.tf", strings.ReplaceAll(terraform, "\n", "\r\n"), []string{"istio-system/monitoring", "data/", "/vault"}},
		{"README.md", script, nil},
		{"helmfile.yaml", "releases: [{name: db, namespace: data}]", []string{"data/db"}},
		{"a/kube-prom-values.yml", "", []string{"/kube-prom"}},
		{"a/grafana/values.yaml", "", []string{"/grafana"}},
		{"a/values-loki.yaml", "", []string{"/a", "/loki"}},
		{"a/values.json", "", nil},
		{"a/service.yaml", "", nil},
	} {
		var got []string
		for _, r := range FindReleases(tt.file, []byte(tt.text)) {
			got = append(got, r.Namespace+"/"+r.Name)
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: got %q, want %q", tt.file, got, tt.want)
		}
	}
}

func FuzzFindReleases(f *testing.F) {
	f.Add("main.tf", terraform)
	f.Add("up.sh", script)
	f.Add("helmfile.yaml", "releases: [{name: db}]")
	f.Fuzz(func(t *testing.T, file, text string) {
		for _, r := range FindReleases(file, []byte(text)) {
			if r.File != file {
				t.Errorf("%+v is not from %s", r, file)
			}
		}
	})
}

func TestConditionSeverities(t *testing.T) {
	backend := statusCondition{Type: "ResolvedRefs", Reason: "BackendNotFound", Message: "backend(cart.shop.svc.cluster.local) not found"}
	parent := statusCondition{Type: "Accepted", Reason: "NoMatchingParent", Parent: "edge", Message: `parent service: "edge" not found`}
	hostname := func(name string) statusCondition {
		return statusCondition{Type: "Accepted", Reason: "NoMatchingListenerHostname", Message: "no hostnames matched " + name}
	}
	other := strings.Replace(cartService, "name: cart", "name: login", 1)
	withVariable := strings.Replace(httpRoute, "rules:", `hostnames: ["a.${DOMAIN}"], rules:`, 1)
	for _, tt := range []struct {
		name, object string
		condition    statusCondition
		want         string
	}{
		{"backend in an empty namespace", "", backend, "info"},
		{"backend among other Services", other, backend, "warning"},
		{"parent in an empty namespace", "", parent, "info"},
		{"parent among other Services", other, parent, "warning"},
		{"hostname", "", hostname("a.example"), "error"},
		{"variable in the listener", "", hostname(`"*.${DOMAIN}"`), "info"},
		{"variable in the route", withVariable, hostname("a.example"), "info"},
		{"parameters", "", statusCondition{Reason: "InvalidParameters", Message: "ConfigMap shop/a does not exist"}, "warning"},
		{"kind of parameters", "", statusCondition{Reason: "InvalidParameters", Message: "unknown kind"}, "error"},
	} {
		_, translation := translateFor(t, edge(), manifest(t, "a.yaml", apiGateway, httpRoute, tt.object))
		c := translation.cluster
		if p := c.explain(c.object("HTTPRoute", "shop/cart"), tt.condition); p.Severity.String() != tt.want {
			t.Errorf("%s: got %s: %s", tt.name, p.Severity, p.Message)
		}
	}
}

func TestGatewayParameters(t *testing.T) {
	gateway := strings.Replace(apiGateway, "listeners:", "infrastructure: {parametersRef: {kind: ConfigMap, name: options}}, listeners:", 1)
	for _, tt := range []struct {
		file, metadata string
		sent           bool
	}{
		{"a.yaml", "name: options", true},
		{"a.yaml", "name: other", false},
		{"a.yaml", "name: options, namespace: other", false},
		{"k8s://shop?objects", "name: other", true},
	} {
		r, _ := translateFor(t, edge(), manifest(t, tt.file, gateway, "{apiVersion: v1, kind: ConfigMap, metadata: {"+tt.metadata+"}}"))
		if got := r.sent("ConfigMap"); strings.Contains(got, `"options"`) != tt.sent {
			t.Errorf("%s with %s: sent %q", tt.file, tt.metadata, got)
		}
	}
}
