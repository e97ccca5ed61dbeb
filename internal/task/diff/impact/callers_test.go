package impact

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testcache"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
)

// recorded returns a companion that replays what edsctl-istio once answered. With UPDATE=1 it asks the program and records the answer.
func recorded(t *testing.T, name string) istio.Companion {
	file := testcache.Path(t, filepath.Join("testdata", "mesh", name+".json.gz"))
	return func(ctx context.Context, command string, env []string, stdin []byte) ([]byte, error) {
		if companion, err := istio.FindCompanion(); err == nil && os.Getenv("UPDATE") != "" {
			reply, err := companion(ctx, command, env, stdin)
			if err != nil {
				return nil, err
			}
			var packed bytes.Buffer
			w := gzip.NewWriter(&packed)
			_, _ = w.Write(reply) // a buffer cannot fail
			_ = w.Close()
			return reply, os.WriteFile(file, packed.Bytes(), 0o600)
		}
		packed, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		r, err := gzip.NewReader(bytes.NewReader(packed))
		if err != nil {
			return nil, err
		}
		return io.ReadAll(r)
	}
}

func meshSide(t *testing.T, recording string, options istio.Options, content fileSet) side.Side {
	t.Helper()
	dir := t.TempDir()
	for name, text := range content {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	options.Companion = recorded(t, recording)
	ws, err := workspace.Open(t.Context(), workspace.Config{Profile: envoyProfile(), Root: dir, Compared: true, Istio: &options})
	must(t, err)
	inv, err := ws.Inventory(t.Context(), []string{dir})
	must(t, err)
	return side.Side{Inventory: inv, Workspace: ws, Tree: input.Disk(nil), Whole: true}
}

func envoyProfile() workspace.Profile {
	return workspace.Profile{Validation: validate.Options{Clients: []diag.Client{diag.Envoy}}}
}

func TestCallers(t *testing.T) {
	data, err := os.ReadFile(testcache.Path(t, "testdata/mesh/objects.yaml"))
	must(t, err)
	base := string(data)
	edit := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(base) }
	smallShift := edit("weight: 95", "weight: 90", "weight: 5", "weight: 10")
	gatewayShift := edit("subset: v1, host", "subset: v2, host")
	afterCanary := edit("weight: 95", "weight: 100", "weight: 5", "weight: 0", "subset: v2}}], timeout", "subset: v1}}], timeout")
	forGateway := strings.Replace(afterCanary, "subset: v1, host", "subset: v2, host", 1)
	retire := func(text string) fileSet {
		return fileSet{"m.yaml": strings.Replace(text, "replicas: 1", "replicas: 0", 1)}
	}
	const (
		services = `{apiVersion: v1, kind: List, items: [
  {apiVersion: v1, kind: Service, metadata: {name: news, namespace: shop}, spec: {selector: {app: cart}, ports: [{name: http, port: 8080}]}},
  {apiVersion: v1, kind: Service, metadata: {name: db, namespace: data}, spec: {selector: {app: db}, ports: [{name: tcp, port: 5432}]}}]}`
		inbound = `{apiVersion: networking.istio.io/v1alpha3, kind: EnvoyFilter, metadata: {name: refuse, namespace: shop},
  spec: {configPatches: [{applyTo: HTTP_FILTER, match: {context: SIDECAR_INBOUND}, patch: {operation: REMOVE}}]}}`
		invalid = "---\n{apiVersion: networking.istio.io/v1, kind: DestinationRule, metadata: {name: bad}, spec: {hots: cart}}"
		canary  = `{apiVersion: flagger.app/v1beta1, kind: Canary, metadata: {name: cart}, spec: {service: {port: 80}}}`
		values  = `{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: istiod}, spec: {values: {meshConfig: {a: 1}}}}`
	)
	for _, tt := range []struct {
		name     string
		onlyShop bool
		before   string // the default is base
		after    fileSet
		want     string // the reasons, with their places
		callers  string // of the last result with changes
	}{
		{name: "gateway-shift", after: fileSet{"m.yaml": gatewayShift}, want: "fail shift m.yaml:50", callers: "shop/gateway/edge"},
		{name: "small-shift", after: fileSet{"m.yaml": smallShift}, callers: "batch shop"},
		{name: "release", after: fileSet{"m.yaml": edit("1.4.0", "1.4.1", "replicas: 2", "replicas: 3")}, want: "fail shift m.yaml:4", callers: "batch shop shop/gateway/edge"},
		{name: "new-services", after: fileSet{"m.yaml": base, "n.yaml": services}},
		{name: "inbound-filter", after: fileSet{"m.yaml": smallShift, "n.yaml": inbound}, want: "review mesh-object n.yaml:1"},
		{name: "unknown-caller", after: fileSet{"m.yaml": strings.Replace(smallShift, "9s", "1s", 1)}, want: "review mesh-object m.yaml:32"},
		{name: "other-caller", onlyShop: true, after: fileSet{"m.yaml": gatewayShift}, want: "review mesh-object m.yaml:50"},
		{name: "loser", after: fileSet{"a.yaml": gatewayShift[strings.LastIndex(base, "apiVersion"):], "m.yaml": base}, want: "review mesh-object a.yaml:1"},
		{
			name: "no-sidecar", want: "review mesh-object m.yaml:14",
			after: fileSet{"m.yaml": edit("{app: report}", `{app: report, sidecar.istio.io/inject: "false"}`)},
		},
		{name: "idle-subset", before: afterCanary, after: retire(afterCanary)},
		{name: "used-by-gateway", onlyShop: true, before: forGateway, after: retire(forGateway), want: "fail failures m.yaml:9, review istio-subset-empty m.yaml:24"},
		{name: "still-invalid", before: base + invalid, after: fileSet{"m.yaml": smallShift + invalid}},
		{name: "newly-invalid", after: fileSet{"m.yaml": base + invalid}, want: "fail rejected m.yaml:52"},
		{name: "generators", after: fileSet{"m.yaml": base, "n.yaml": canary, "o.yaml": values}, want: "review mesh-object n.yaml:1, review mesh-object o.yaml:1"},
		{name: "no-gateway", after: fileSet{"m.yaml": base[:strings.Index(base, "apiVersion: networking.istio.io/v1\nkind: Gateway")]}, want: "fail removed m.yaml:37"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			options := istio.Options{All: true, Merge: true, Callers: istio.AllZones}
			baseName := "base"
			if tt.onlyShop {
				options = istio.Options{Workloads: []istio.Workload{{Namespace: "shop"}}}
				baseName = "base-shop"
			}
			if tt.before != "" {
				baseName = tt.name + "-before"
			}
			before := meshSide(t, baseName, options, fileSet{"m.yaml": cmp.Or(tt.before, base)})
			report, err := CompareAll(before, meshSide(t, tt.name, options, tt.after), match.Options{
				Profile: envoyProfile(), Routing: &simulate.Options{}, Progress: func(float64) {}, Shared: func(string) bool { return true },
				Simulation: func(a *workspace.Assignment) *simulate.Options { return a.SimulationOptions(nil) },
			})
			must(t, err)
			var reasons []string
			for _, r := range gate.Judge(report, limitedTo(0.1)).Reasons {
				reasons = append(reasons, fmt.Sprintf("%s %s %s:%d", r.Level, r.Kind, filepath.Base(r.File), r.Line))
			}
			if got := strings.Join(reasons, ", "); got != tt.want {
				t.Errorf("got the reasons %q, want %q", got, tt.want)
			}
			callers := ""
			for _, r := range report.Results {
				if !r.Same() {
					callers = strings.Join(r.Callers, " ")
				}
			}
			if tt.callers != "" && callers != tt.callers {
				t.Errorf("got the callers %q, want %q", callers, tt.callers)
			}
		})
	}
}
