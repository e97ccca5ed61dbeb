package istio

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/simulate"
)

const (
	cartService    = `{apiVersion: v1, kind: Service, metadata: {name: cart}, spec: {selector: {app: cart}, ports: [{port: 80, targetPort: web}]}}`
	cartDeployment = `{apiVersion: apps/v1, kind: Deployment, metadata: {name: cart}, spec: {replicas: 3, selector: {matchLabels: {app: cart}},
  template: {metadata: {labels: {app: cart}}, spec: {containers: [{name: app, ports: [{name: web, containerPort: 8080}]}]}}}}`
	livePod = `{apiVersion: v1, kind: Pod, metadata: {name: cart-1, labels: {app: cart}}, spec: {nodeName: n1, containers: [{ports: [{name: web, containerPort: 81}]}]},
  status: {phase: Running, podIP: 192.0.2.1, conditions: [{type: Ready, status: "True"}]}}`
	liveSlice = `{apiVersion: discovery.k8s.io/v1, kind: EndpointSlice, metadata: {name: cart-x, labels: {kubernetes.io/service-name: cart}},
  ports: [{port: 82}], endpoints: [{addresses: [192.0.2.1], nodeName: n1, targetRef: {kind: Pod, name: cart-1}}]}`
	node = `{apiVersion: v1, kind: Node, metadata: {name: n1, labels: {topology.kubernetes.io/region: west, topology.kubernetes.io/zone: w}}}`
	rule = `{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: cart}, spec: {host: cart}}`
)

func manifest(t *testing.T, name string, objects ...string) *Manifest {
	t.Helper()
	m := Scan(name, []byte(strings.Join(objects, "\n---\n")), document.Limits{})
	if m == nil || !m.Complete() {
		t.Fatalf("%s cannot be read: %+v", name, m)
	}
	m.Live = strings.HasPrefix(name, "k8s://")
	return m
}

// recorder is a companion that keeps the request and returns empty translations.
type recorder struct {
	request struct {
		Mesh    string
		Objects []struct {
			Kind string
			Body json.RawMessage
		}
		Sidecars         []requestSidecar
		UnknownEndpoints []string
	}
	env []string
}

func (r *recorder) run(_ context.Context, command string, env []string, stdin []byte) ([]byte, error) {
	if command == "variables" {
		return []byte(`{"PILOT_FLAG": "bool", "PILOT_DELAY": "time.Duration"}`), nil
	}
	r.env = env
	if err := json.Unmarshal(stdin, &r.request); err != nil {
		return nil, err
	}
	return json.Marshal(map[string]any{"protocol": protocol, "istio": "1.31", "sidecars": make([]struct{}, len(r.request.Sidecars))})
}

// endpoints lists the published endpoints as NODE:PORT.
func (r *recorder) endpoints(t *testing.T) string {
	t.Helper()
	var out []string
	for _, o := range r.request.Objects {
		var slice endpointSlice
		if o.Kind != "EndpointSlice" {
			continue
		}
		if err := json.Unmarshal(o.Body, &slice); err != nil {
			t.Fatal(err)
		}
		for _, e := range slice.Endpoints {
			out = append(out, fmt.Sprintf("%s:%d", strings.TrimPrefix(e.NodeName, "assumed."), slice.Ports[0].Port))
		}
	}
	return strings.Join(out, " ")
}

func translateFor(t *testing.T, o Options, manifests ...*Manifest) (*recorder, *Translation) {
	t.Helper()
	r := &recorder{}
	o.Companion = r.run
	if o.Workloads == nil && !o.All {
		o.Workloads = inShop("")
	}
	translation, err := Translate(t.Context(), manifests, &o)
	if err != nil {
		t.Fatal(err)
	}
	return r, translation
}

func inShop(name string) []Workload { return []Workload{{Namespace: "shop", Name: name}} }

func zones(names ...string) []simulate.LocalityID {
	var out []simulate.LocalityID
	for _, name := range names {
		out = append(out, splitLocality(name))
	}
	return out
}

func TestEndpoints(t *testing.T) {
	edit := strings.Replace
	for _, tt := range []struct {
		name       string
		live, file []string
		want, note string
		unknown    bool
	}{
		{name: "replicas take the zones in turn", file: []string{cartService, cartDeployment}, want: "east.a:8080 east.b:8080 east.a:8080", note: "3 of shop/cart"},
		{name: "no replicas", file: []string{cartService, edit(cartDeployment, "replicas: 3", "replicas: 0", 1)}},
		{name: "DaemonSet", file: []string{cartService, edit(cartDeployment, "Deployment", "DaemonSet", 1)}, want: "east.a:8080 east.b:8080"},
		{
			name: "autoscaler", want: "east.a:8080 east.b:8080",
			file: []string{cartService, edit(cartDeployment, "replicas: 3,", "", 1),
				`{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: a}, spec: {minReplicas: 2, scaleTargetRef: {kind: Deployment, name: cart}}}`},
		},
		{
			name: "nodeSelector", want: "east.b:8080 east.b:8080 east.b:8080",
			file: []string{cartService, edit(cartDeployment, "containers", "nodeSelector: {topology.kubernetes.io/zone: b}, containers", 1)},
		},
		{
			name: "a patch does not replace its Deployment", want: "east.a:8080 east.b:8080 east.a:8080",
			file: []string{cartService, cartDeployment, `{apiVersion: apps/v1, kind: Deployment, metadata: {name: cart}, spec: {replicas: 9}}`},
		},
		{name: "real Pods are not assumed again", file: []string{cartService, cartDeployment, livePod, node}, want: "n1:81"},
		{name: "slices are used as given", file: []string{cartService, livePod, liveSlice}, want: "n1:82", note: "the Pods on n1 are in no zone"},
		{name: "a live Deployment has the Pods that it has", live: []string{cartService, cartDeployment}, note: "nothing in the input matches"},
		{name: "the same Service keeps its slices", live: []string{cartService, livePod, liveSlice}, file: []string{cartService}, want: "n1:82"},
		{name: "a changed Service gets new ones", live: []string{cartService, livePod, liveSlice}, file: []string{edit(cartService, "web", "99", 1)}, want: "n1:99"},
		{name: "Service alone", file: []string{cartService}, unknown: true},
		{name: "slices without their Pods", file: []string{cartService, liveSlice}, want: "n1:82", unknown: true},
		{name: "two definitions", file: []string{rule, edit(rule, "host: cart", "host: b", 1)}, note: "last definition is used: DestinationRule shop/cart (a.yaml:3)"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var manifests []*Manifest
			for name, objects := range map[string][]string{"a.yaml": tt.file, "k8s://shop?objects": tt.live} { // in any order
				if len(objects) > 0 {
					manifests = append(manifests, manifest(t, name, objects...))
				}
			}
			r, translation := translateFor(t, Options{Zones: zones("east/a", "east/b")}, manifests...)
			if got := r.endpoints(t); got != tt.want {
				t.Errorf("endpoints %q, want %q", got, tt.want)
			}
			if got := len(r.request.UnknownEndpoints) > 0; got != tt.unknown {
				t.Errorf("unknown endpoints: %q", r.request.UnknownEndpoints)
			}
			if notes := strings.Join(translation.Notes.Format(nil), "\n"); !strings.Contains(notes, tt.note) {
				t.Errorf("no %q in the notes:\n%s", tt.note, notes)
			}
		})
	}
}

func TestFilesReplaceLiveObjects(t *testing.T) {
	live := manifest(t, "k8s://shop?objects", strings.Replace(rule, "name: cart", "name: cart, creationTimestamp: 2020-01-01T00:00:00Z", 1))
	file := manifest(t, "a.yaml", strings.Replace(rule, "host: cart", "host: edited", 1), strings.Replace(rule, "name: cart", "name: added", 1))
	r, translation := translateFor(t, Options{}, file, live)
	var got []string
	for _, o := range r.request.Objects {
		var rule opaque
		if err := json.Unmarshal(o.Body, &rule); err != nil {
			t.Fatal(err)
		}
		got = append(got, fmt.Sprintf("%s %s %s", rule.Metadata.Name, rule.Metadata.CreationTimestamp.Format("2006 05"), rule.Spec))
	}
	if want := []string{`cart 2020 00 {"host":"edited"}`, `added 2020 01 {"host":"cart"}`}; !slices.Equal(got, want) || len(translation.Notes) != 1 {
		t.Errorf("got %q and the notes %q", got, translation.Notes.Format(nil))
	}
}

func TestAssumedAddressesAreStable(t *testing.T) {
	addresses := func(objects ...string) (out []string) {
		_, translation := translateFor(t, Options{}, manifest(t, "a.yaml", objects...))
		for _, p := range all[*pod](translation.cluster) {
			if p.owner.Metadata.Name == "cart" {
				out = append(out, p.Status.PodIP)
			}
		}
		return out
	}
	before := addresses(cartDeployment)
	after := addresses(strings.ReplaceAll(cartDeployment, "cart", "other"), strings.Replace(cartDeployment, "replicas: 3", "replicas: 4", 1))
	if len(before) != 3 || len(after) != 4 || !slices.Equal(before, after[:3]) {
		t.Errorf("before %q, after %q", before, after)
	}
}

func TestSidecars(t *testing.T) {
	for _, tt := range []struct {
		name    string
		options Options
		objects []string
		want    string
	}{
		{"first replica", Options{Workloads: inShop("cart")}, []string{cartDeployment}, "1.31 sidecar of shop/cart in east/a: 2"},
		{"each zone", Options{Workloads: inShop("cart"), Callers: AllReplicas}, []string{cartDeployment}, "1.31 sidecar of shop/cart in east/a: 2, 1.31 sidecar of shop/cart in east/b: 1"},
		{"Pod", Options{Workloads: inShop("cart-1")}, []string{livePod, node}, "1.31 sidecar of shop/cart-1 in west/w: 1"},
		{"bare zone", Options{Workloads: inShop("cart-1"), Localities: zones("b")}, []string{livePod, node}, "1.31 sidecar of shop/cart-1 in east/b: 1"},
		{"all zones", Options{Workloads: inShop("cart-1"), Callers: AllZones}, []string{livePod}, "1.31 sidecar of shop/cart-1 in east/a: 1, 1.31 sidecar of shop/cart-1 in east/b: 1"},
		{
			"zones that only a rule names", Options{Callers: PossibleReplicas},
			[]string{strings.Replace(rule, "host: cart", `trafficPolicy: {loadBalancer: {localityLbSetting: {distribute: [{from: east/*}, {from: east/c/*}, {from: "*"}]}}}`, 1)},
			"1.31 sidecar of shop in east/a: 1, 1.31 sidecar of shop in east/b: 1, 1.31 sidecar of shop in east/c: 1",
		},
		{"generic", Options{}, []string{rule}, "1.31 sidecar of shop: 1"},
		{"generic in each zone", Options{Callers: AllReplicas}, []string{rule}, "1.31 sidecar of shop in east/a: 1, 1.31 sidecar of shop in east/b: 1"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			tt.options.Zones = zones("east/a", "east/b")
			r, translation := translateFor(t, tt.options, manifest(t, "a.yaml", tt.objects...))
			var got []string
			for i, s := range translation.Sidecars {
				got = append(got, fmt.Sprintf("%s: %d", strings.TrimPrefix(s.Name, "Istio "), s.Replicas))
				if sent := r.request.Sidecars[i]; sent.Locality != s.Locality || (sent.Labels["app"] == "cart") != (tt.options.Workloads != nil) {
					t.Errorf("sent %+v for %s", sent, s.Name)
				}
			}
			if strings.Join(got, ", ") != tt.want {
				t.Errorf("got %q, want %s", got, tt.want)
			}
		})
	}
}

func TestOptionErrors(t *testing.T) {
	for want, o := range map[string]Options{
		"no Pod or Deployment shop/car":      {Workloads: inShop("car")},
		`region of zone "a" is unknown`:      {Zones: zones("a")},
		`has no variable "LD_PRELOAD"`:       {Env: []string{"LD_PRELOAD=x"}},
		`must be true or false, not "maybe"`: {Env: []string{"PILOT_DELAY=1s", "PILOT_FLAG=maybe"}},
	} {
		r := &recorder{}
		o.Companion = r.run
		if o.Workloads == nil && !o.All {
			o.Workloads = inShop("")
		}
		_, err := Translate(t.Context(), []*Manifest{manifest(t, "a.yaml", cartDeployment)}, &o)
		if !errors.As(err, new(outcome.ArgumentError)) || !strings.Contains(err.Error(), want) || r.env != nil {
			t.Errorf("got %v and the environment %q, want %s", err, r.env, want)
		}
	}
}

func TestObjectsWithoutAValidKind(t *testing.T) {
	_, translation := translateFor(t, Options{}, manifest(t, "a.yaml",
		strings.Replace(rule, "kind: DestinationRule,", "", 1), strings.Replace(rule, "DestinationRule", "DestinatonRule", 1),
		`{apiVersion: v2, name: chart}`, `{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: edge}}`))
	want := `a.yaml:1:2: object shop/cart is not valid and is left out: it needs an apiVersion and a kind
a.yaml:3:44: DestinatonRule shop/cart is not valid and is left out: networking.istio.io has no kind "DestinatonRule"`
	if got := fmt.Sprint(InvalidError(translation.Invalid)); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestMeshSettingsAndInvalidObjects(t *testing.T) {
	r, translation := translateFor(t, Options{}, manifest(t, "a.yaml",
		`{apiVersion: v1, kind: ConfigMap, metadata: {name: istio-canary}, data: {mesh: "rootNamespace: mesh"}}`,
		strings.Replace(cartService, "port: 80", "port: http", 1)))
	if r.request.Mesh != `{"rootNamespace":"mesh"}` || len(r.request.Objects) != 0 {
		t.Errorf("sent %+v", r.request)
	}
	if err := InvalidError(translation.Invalid); err == nil || !strings.HasPrefix(err.Error(), "a.yaml:3:24: Service shop/cart is not valid and is left out: spec.ports[0].port: expected a number") {
		t.Errorf("got %v", err)
	}
}
