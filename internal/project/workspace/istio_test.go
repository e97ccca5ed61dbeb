package workspace

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/traffic/route"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

const meshObjects = `apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: cart}
spec:
  host: cart
  trafficPolicy: {loadBalancer: {localityLbSetting: {}}}
---
apiVersion: networking.istio.io/v1
kind: DestinationRule
metadata: {name: other}
spec: {host: other} # edsctl:ignore istio-host-unknown
`

// istiodReply is a short form of what edsctl-istio answers to meshObjects and a Service. It takes further members of the reply.
func istiodReply(more string) istio.Companion {
	const (
		cart    = "outbound|8080||cart.shop.svc.cluster.local"
		prefix  = "type.googleapis.com/envoy."
		cluster = `{"cluster": {"@type": "` + prefix + `config.cluster.v3.Cluster", "name": %q, %s}}`
		tcp     = `{"active_state": {"listener": {"@type": "` + prefix + `config.listener.v3.Listener", "name": %q,
			"address": {"socket_address": {"address": %q, "port_value": %d}}, "filter_chains": [{"filters": [{"name": "tcp", "typed_config":
			{"@type": "` + prefix + `extensions.filters.network.tcp_proxy.v3.TcpProxy", "stat_prefix": "a", "cluster": %q}}]}]}}}`
	)
	dump := `{"configs": [
		{"@type": "` + prefix + `admin.v3.BootstrapConfigDump", "bootstrap": {"node": {"id": "sidecar~a", "cluster": "a"},
			"dynamic_resources": {"cds_config": {"ads": {}}, "ads_config": {"api_type": "GRPC"}}}},
		{"@type": "` + prefix + `admin.v3.ClustersConfigDump", "dynamic_active_clusters": [` +
		fmt.Sprintf(cluster, cart, `"type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}`) + "," +
		fmt.Sprintf(cluster, "PassthroughCluster", `"type": "ORIGINAL_DST", "lb_policy": "CLUSTER_PROVIDED"`) + `]},
		{"@type": "` + prefix + `admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs": [{"version_info": "1", "client_status": "ACKED",
			"endpoint_config": {"@type": "` + prefix + `config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "` + cart + `"}}]},
		{"@type": "` + prefix + `admin.v3.ListenersConfigDump", "dynamic_listeners": [` +
		fmt.Sprintf(tcp, "any", "0.0.0.0", 8080, "PassthroughCluster") + "," + fmt.Sprintf(tcp, "cart", "198.18.0.1", 8080, cart) + "," +
		fmt.Sprintf(tcp, "virtualOutbound", "0.0.0.0", 15001, "PassthroughCluster") + `]}]}`
	return func(context.Context, string, []string, []byte) ([]byte, error) {
		return []byte(`{"protocol": 2, "istio": "1.31", ` + more + ` "sidecars": [{"config": ` + dump + `, "services": [{"host": "cart.shop.svc.cluster.local",
			"namespace": "shop", "addresses": ["198.18.0.1"], "ports": ["8080"], "visible": true, "rules": ["shop/cart"]}]}]}`), nil
	}
}

// openMesh returns a workspace in which the file mesh.yaml has a text. A nil companion stands for a run without a workload.
func openMesh(t *testing.T, text string, companion istio.Companion, levels map[string]diag.Severity) (*Workspace, []string) {
	t.Helper()
	t.Chdir(t.TempDir())
	if err := os.WriteFile("mesh.yaml", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	c := Config{Profile: Profile{Validation: validate.Options{RuleLevels: levels}}}
	if companion != nil {
		c.Istio = &istio.Options{Companion: companion, Workloads: []istio.Workload{{Namespace: "shop"}}}
	}
	w, err := Open(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return w, []string{"mesh.yaml"}
}

func TestSidecarInventory(t *testing.T) {
	// The comment makes the file one that has to be searched for Envoy's configuration too.
	for _, text := range []string{meshObjects, meshObjects + "# cluster_name\n"} {
		w, args := openMesh(t, text, istiodReply(""), nil)
		inv, err := w.Inventory(t.Context(), args)
		if err != nil || len(inv.Sidecars) != 1 || len(inv.Skipped) != 0 || len(inv.Notes) != 1 {
			t.Fatalf("got %+v, %v", inv, err)
		}
		for _, in := range []*Inventory{inv, inv.Sidecars[0].Inventory} {
			if a := in.Assignments; len(a) != 1 || a[0].File != "Istio 1.31 sidecar of shop" || a[0].Start().Line != 0 || a[0].Source != "sotw" || len(in.Proxies()) != 1 {
				t.Fatalf("got the assignments %+v and %d proxies", a, len(in.Proxies()))
			}
		}
		if w.PartlyTranslated(inv.Files[0]) || inv.Mesh.Environments[0].Translation == nil {
			t.Error("the file was not translated completely")
		}
	}
}

func TestSidecarListeners(t *testing.T) {
	w, args := openMesh(t, meshObjects, istiodReply(""), nil)
	inv, err := w.Inventory(t.Context(), args)
	if err != nil {
		t.Fatal(err)
	}
	p := inv.Proxies()[0]
	for _, tt := range []struct{ host, listener, want, note string }{
		{"cart:8080", "", "cart", ""},
		{"cart.shop.svc:8080", "", "cart", ""},
		{"198.18.0.1:8080", "", "cart", ""},
		{"cart:8080", "any", "any", "generates no route"},
		{"cart.other:8080", "", "any", "is called cart.other"},
		{"cart", "", "virtualOutbound", "no TCP port 80"},
	} {
		request := route.Request{Host: tt.host, Path: "/"}
		flow, err := p.Find(request, tt.listener)
		if err != nil {
			t.Fatal(err)
		}
		got, note := flow.Split(diag.Envoy, nil, p.SimulationOptions(nil)).Route.Listener, strings.Join(p.ExplainCatchAll(request, flow).Format(nil), "")
		if got != tt.want || !strings.Contains(note, tt.note) || (note == "") != (tt.note == "") {
			t.Errorf("%s takes listener %s with the note %q", tt.host, got, note)
		}
	}
	if all, named := p.Flows(""), p.Flows("any"); len(all) != 1 || all[0].Name != "cart" || len(named) != 1 {
		t.Errorf("got %d flows, and %d for a named listener", len(all), len(named))
	}
}

func TestMeshFindings(t *testing.T) {
	const locality = "istio-locality-without-outlier-detection"
	for level, want := range map[diag.Severity][]string{diag.Off: nil, diag.Error: {"mesh.yaml:6:34 error " + locality}} {
		w, args := openMesh(t, meshObjects, istiodReply(""), map[string]diag.Severity{locality: level})
		v, err := w.Validate(t.Context(), args)
		var got []string
		for _, f := range v.Findings {
			got = append(got, fmt.Sprintf("%s:%s %s %s", f.File, f.Span.Start, f.Severity, f.Rule))
		}
		if err != nil || !slices.Equal(got, want) || v.Ignored != 1 || v.Files != 1 {
			t.Errorf("got %q, %d ignored, %d files, %v", got, v.Ignored, v.Files, err)
		}
	}
}

func TestMeshFailures(t *testing.T) {
	w, args := openMesh(t, meshObjects, istiodReply(`"refused": [{"index": 1, "message": "no"}],`), nil)
	if inv, err := w.Inventory(t.Context(), args); len(inv.Assignments) != 1 || err == nil || !strings.HasPrefix(err.Error(), "mesh.yaml:9:7: DestinationRule shop/other") {
		t.Errorf("got %v for a refused object", err)
	}
	crash := errors.New("crashed")
	w, args = openMesh(t, meshObjects, func(context.Context, string, []string, []byte) ([]byte, error) { return nil, crash }, nil)
	if _, err := w.Inventory(t.Context(), args); !errors.Is(err, crash) {
		t.Errorf("Inventory: got %v", err)
	}
	if v, err := w.Validate(t.Context(), args); !errors.Is(err, crash) || v.Files != 0 {
		t.Errorf("Validate: got %v", err)
	}
}

func TestObjectsThatAreNotTranslated(t *testing.T) {
	w, args := openMesh(t, meshObjects, nil, nil)
	inv, _ := w.Inventory(t.Context(), args) // a named file without assignments is an error
	if ok := len(inv.Mesh.Environments) > 0; ok || len(inv.Mesh.Unevaluated.Notes("")) != 1 {
		t.Errorf("without a workload: got %t and %q", ok, inv.Mesh.Unevaluated.Notes("").Format(nil))
	}
	const template = "apiVersion: v1\nkind: Service\nmetadata: {name: '{{ .Name }}'}\n"
	w, args = openMesh(t, template, istiodReply(""), nil)
	inv, _ = w.Inventory(t.Context(), args)
	if partly := w.PartlyTranslated(inv.Files[0]); !partly || len(inv.Sidecars) != 0 || len(inv.Mesh.Notes) != 2 {
		t.Errorf("for a template: got %t and %q", partly, inv.Mesh.Notes.Format(nil))
	}
}
