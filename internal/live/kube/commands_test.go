package kube_test

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/live/kube"
	"github.com/edsctl/edsctl/internal/task/serve/server"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/eds"
)

const pods = "/api/v1/namespaces/shop/pods"

func pod(name, app, container, phase, ready string) string {
	return fmt.Sprintf(`{metadata: {name: %s, namespace: shop, labels: {app: %s}}, spec: {containers: [%s]},
		status: {phase: %s, conditions: [{type: Ready, status: %q}]}}`, name, app, container, phase, ready)
}

// newShop returns a cluster in which web-0 and web-1 are in sync with the service cart, while web-2 lacks an endpoint.
func newShop(t *testing.T) *fakeCluster {
	t.Parallel()
	c := newFakeCluster(t)
	const sidecar = "{name: istio-proxy}"
	c.add(pods,
		pod("db", "db", "{name: db, ports: [{name: admin, containerPort: 81}]}", "Running", "True"),
		pod("web-0", "web", sidecar, "Running", "False"), pod("web-1", "web", sidecar, "Running", "True"),
		pod("web-2", "web", sidecar, "Running", "True"), pod("web-3", "web", sidecar, "Pending", "False"))
	c.add("/apis/apps/v1/namespaces/shop/deployments", "{metadata: {name: web}, spec: {selector: {matchExpressions: [{key: app, operator: In, values: [web]}]}}}")
	c.add("/api/v1/namespaces/shop/services", "{metadata: {name: web}, spec: {selector: {app: web}}}", "{metadata: {name: external}}")
	c.add("/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices",
		"{metadata: {name: a, namespace: shop, labels: {kubernetes.io/service-name: cart}}, addressType: IPv4, ports: [{port: 8080}], endpoints: [{addresses: [192.0.2.1]}]}",
		"{metadata: {name: b, namespace: shop, labels: {kubernetes.io/service-name: db}}, addressType: IPv4, ports: [{port: 5432}], endpoints: [{addresses: [192.0.2.9]}]}",
		"{metadata: {name: c, namespace: shop, labels: {kubernetes.io/service-name: cart}}, addressType: IPv4, ports: [{port: 8080}], endpoints: [{addresses: [192.0.2.2]}]}")
	current := startEnvoy(t, 1, 2)
	c.ports = map[string]string{"web-0:15000": current, "web-1:15000": current, "web-2:15000": startEnvoy(t, 1), "web-2:7000": current, "db:81": current}
	return c
}

func TestStatus(t *testing.T) {
	c := newShop(t)
	for _, source := range []string{"k8s://shop?selector=app=web", "k8s://shop/deployment/web", "k8s://shop/svc/web", "k8s://shop/web-2 k8s://shop/deploy/web"} {
		c.run("status --against k8s://shop "+source, 1, "2 in sync", "1 stale", "k8s://shop/web-2", "192.0.2.2:8080", `not running: "web-3"`, "!db")
	}
	c.run("status k8s://shop -o json", 1, `"message": "skipped pods without a proxy: \"db\""`)
	c.run("status k8s://shop/web-1 k8s://shop/web-2:7000 k8s://shop/db --against k8s://shop/cart", 0, "3 in sync")
	c.run("status k8s://shop/web-1 k8s://shop/gone --against k8s://shop", 3, "1 in sync", `no pod "gone" in namespace "shop" of context "test"`, "!did you mean")
	c.run("status k8s://shop/web-1:1", 3, "forward port 1: connection refused")
	c.run("status k8s://shop/web-3", 3, `not running: "web-3"`)
	c.run("status k8s://shop/web-1:other", 3, `without a port named "other"`)
	c.run("status k8s://shop?selector=app=none", 3, "no pods found")
	c.run("status k8s://shop/service/external", 3, `"external" has no selector`)
	c.run("status k8s://shop/web-1 --against k8s://shop/none", 3, "k8s://shop/none: no EndpointSlice found")
	c.run("status k8s://shop/web-1 --against k8s://shop/deployment/web", 2, "for EndpointSlices, use")
	c.run("status k8s://shop?label=x", 2, `unknown parameter "label"`)
	c.run("status k8s://shop?objects", 2, "objects are not a proxy")
}

func TestMissingObjects(t *testing.T) {
	c := newShop(t)
	c.run("simulate k8s://shop/web", 3, `no pod "web" in namespace "shop" of context "test"; did you mean k8s://shop/deployment/web?`)
	c.run("status k8s://shop/web-7d9f8c6b5-x2x4z", 3, "did you mean k8s://shop/deployment/web?")
	c.run("why k8s://shop/external", 3, "did you mean k8s://shop/service/external?")
	c.run("status k8s://shop/deploy/gone", 3, `no deployment "gone" in namespace "shop" of context "test"`)
	c.run("status k8s://shop?selector=app=none", 3, `no pods found in namespace "shop" of context "test"`)
}

func TestAdminSockets(t *testing.T) {
	c := newShop(t)
	kuma := func(probed int) string {
		return fmt.Sprintf("{name: kuma-sidecar, env: [{name: KUMA_DATAPLANE_MESH, value: prod}], readinessProbe: {httpGet: {port: %d}}}", probed)
	}
	c.add(pods,
		pod("kuma-old", "edge", kuma(9901), "Running", "True"),
		pod("kuma-new", "edge", kuma(9902), "Running", "True"),
		pod("cilium-debug", "edge", "{name: cilium-envoy, ports: [{name: envoy-admin, containerPort: 9901}]}", "Running", "True"),
		`{metadata: {name: cilium, namespace: shop, labels: {app: edge}}, spec: {nodeName: n1, containers: [{name: cilium-envoy}]},
			status: {phase: Running}}`)
	for _, address := range []string{"kuma-old:9901", "cilium-debug:9901", "kuma-new:7000"} {
		c.ports[address] = c.ports["web-1:15000"]
	}
	const kumactl = "kumactl inspect dataplane kuma-new.shop --mesh prod --type config-dump --include-eds >dump.json"
	c.run("status k8s://shop?selector=app=edge --against k8s://shop", 0, "2 in sync", kumactl,
		"--context test", "spec.nodeName=n1", "cilium-dbg envoy admin config >dump.json")
	c.run("simulate k8s://shop/kuma-new", 3, "no proxy can be reached", kumactl)
	c.run("simulate k8s://shop/kuma-new:7000", 0, "192.0.2.2:8080")
}

func TestServicesOfEndpointSlices(t *testing.T) {
	c := newShop(t)
	c.add("/api/v1/namespaces/shop/services", "{metadata: {name: cart, namespace: shop}, spec: {internalTrafficPolicy: Local}}")
	cluster, err := kube.Open(kube.Config{Kubeconfig: c.kubeconfig, Getenv: func(string) string { return "" }, Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	c.intercept = func(w http.ResponseWriter, r *http.Request) bool {
		return strings.HasSuffix(r.URL.Path, "/services") && refuse(w, http.StatusForbidden, "no")
	}
	for name, want := range map[string]string{"cart": "Local", "": ""} {
		data, err := cluster.EndpointSlices(t.Context(), kube.Ref{Namespace: "shop", Name: name})
		if err != nil {
			t.Fatal(err)
		}
		if slices, err := k8s.ReadSlices(data); err != nil || slices[0].InternalTrafficPolicy != want {
			t.Errorf("%q: got %+v, %v", name, slices, err)
		}
	}
}

func TestOtherCommands(t *testing.T) {
	c := newShop(t)
	c.run("simulate k8s://shop/web-1/cart.shop", 0, "192.0.2.2:8080", "50.00%")
	c.run("simulate k8s://shop/web-1/other", 4, `Envoy has no active cluster for "other"`)
	c.run("validate k8s://shop/deployment/web -o json", 0, "k8s://shop/web-0", "k8s://shop/web-1", "k8s://shop/web-2", `not running: "web-3"`)
	c.run("validate k8s://shop/web-1 k8s://shop/gone", 3, `k8s://shop/gone: no pod "gone"`)
	c.run("diff k8s://shop/web-1/cart.shop k8s://shop/web-2", 1, "192.0.2.2:8080")
	c.run("fetch --admin k8s://shop/deployment/web", 0, "192.0.2.2", "has 3 proxies reading only k8s://shop/web-1")
	c.run("watch --admin k8s://shop/web-1/cart.shop --until size(endpoints)==2", 0, "cart.shop")
	c.run("create --endpoint-slice k8s://shop/service/cart", 0, "cluster_name: cart", "192.0.2.1", "192.0.2.2", "!192.0.2.9")
	c.run("create --endpoint-slice k8s://shop", 3, "several services: shop/cart, shop/db")
	c.run("create a --endpoint 192.0.2.1:1 --context test", 2, "--context: requires --endpoint-slice k8s://")
}

// startServer starts a control plane that has one endpoint for cart.shop. It uses TLS unless config is nil.
func startServer(t *testing.T, config *tls.Config) string {
	const text = "{cluster_name: cart.shop, endpoints: [{lb_endpoints: [{endpoint: {address: {socket_address: {address: 192.0.2.1, port_value: 8080}}}}]}]}"
	srv := server.New(server.Options{})
	lis, err := net.Listen("tcp", "127.0.0.1:0")
	assignment := eds.NewLoader(eds.Options{}).Load("cart.yaml", []byte(text), true).Resources[0].Assignment
	if err := errors.Join(err, srv.Set([]server.Assignment{{Message: assignment}})); err != nil {
		t.Fatal(err)
	}
	if config != nil {
		lis = tls.NewListener(lis, config)
	}
	var wg sync.WaitGroup
	wg.Go(func() { _ = srv.Serve(t.Context(), lis) })
	t.Cleanup(wg.Wait)
	return lis.Addr().String()
}

func TestControlPlaneWithTLS(t *testing.T) {
	c := newShop(t)
	c.add(pods, pod("cp-0", "cp", "", "Running", "True"))
	c.add("/api/v1/namespaces/shop/services", "{metadata: {name: cp}, spec: {selector: {app: cp}, ports: [{port: 443, targetPort: 18000}]}}")
	c.ports["cp-0:18000"] = startServer(t, c.tls) // its certificate is for example.com
	fetch := "fetch cart.shop --server k8s://shop/service/cp --cacert " + c.caFile
	c.run(fetch, 3, "not cp.shop.svc")
	c.run(fetch+" --servername example.com", 0, "192.0.2.1")
}

func TestControlPlane(t *testing.T) {
	c := newShop(t)
	c.add(pods, pod("cp-0", "cp", "", "Running", "False"), pod("cp-1", "cp", "{ports: [{name: grpc, containerPort: 18000}]}", "Running", "True"))
	c.add("/api/v1/namespaces/shop/services", "{metadata: {name: cp}, spec: {selector: {app: cp}, ports: [{name: xds, port: 80, targetPort: grpc}, {port: 81, targetPort: 1}]}}")
	c.ports["cp-1:18000"] = startServer(t, nil)
	for _, address := range []string{"service/cp:80", "service/cp:xds", "cp-1:18000", "cp-1?port=grpc"} {
		c.run("fetch cart.shop --plaintext --server k8s://shop/"+address, 0, "192.0.2.1")
	}
	c.run("watch cart.shop --plaintext --server k8s://shop/service/cp:80 --until size(endpoints)==1", 0, "cart.shop")
	c.run("status k8s://shop/web-1 k8s://shop/web-2 --against xds:// --server k8s://shop/service/cp:80 --plaintext -H authorization:x", 1, "1 in sync", "1 stale")
	c.run("fetch --plaintext --server k8s://shop/service/cp", 3, "add one of the service's ports as NAME:PORT: 80 (xds), 81")
	c.run("fetch --plaintext --server k8s://shop/service/cp:81", 3, "k8s://shop/service/cp:81: ")
	c.run("fetch --plaintext --server k8s://shop/cp-1", 3, "no port given")
}

func TestRefusals(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	for name, tt := range map[string]struct {
		path, method string
		reply        func(http.ResponseWriter, *http.Request) bool
		code         int
		texts        []string
	}{
		"list is forbidden":    {pods, "", status(403, "no"), 3, []string{"list pods: no"}},
		"forward is forbidden": {"portforward", "", status(403, "no"), 3, []string{"create pods/portforward: no", "3 unreachable"}},
		"pod disappears":       {"web-2/portforward", "", status(404, "not found"), 3, []string{"the pod is gone", "2 in sync"}},
		"only WebSockets pass": {"portforward", http.MethodPost, status(400, "upgrade required"), 1, []string{"2 in sync", "1 stale"}},
		"error page": {pods, "", func(w http.ResponseWriter, _ *http.Request) bool {
			http.Error(w, token, http.StatusBadGateway)
			return true
		}, 3, []string{"list pods: HTTP 502 Bad Gateway"}},
		"redirect": {pods, "", func(w http.ResponseWriter, r *http.Request) bool {
			http.Redirect(w, r, "/elsewhere", http.StatusFound)
			return true
		}, 3, []string{"HTTP 302"}},
		"endless list": {pods, "", func(w http.ResponseWriter, _ *http.Request) bool {
			_, _ = fmt.Fprint(w, `{"metadata": {"continue": "x"}}`)
			return true
		}, 3, []string{"the same page twice"}},
		"busy at first": {pods, "", func(w http.ResponseWriter, _ *http.Request) bool {
			w.Header().Set("Retry-After", "0")
			return requests.Add(1) <= 3 && refuse(w, http.StatusTooManyRequests, "busy")
		}, 1, []string{"2 in sync"}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newShop(t)
			c.intercept = func(w http.ResponseWriter, r *http.Request) bool {
				return strings.HasSuffix(r.URL.Path, tt.path) && (tt.method == "" || tt.method == r.Method) && tt.reply(w, r)
			}
			c.run("status k8s://shop?selector=app=web --against k8s://shop", tt.code, tt.texts...)
		})
	}
}

func status(code int, message string) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, _ *http.Request) bool { return refuse(w, code, message) }
}

func TestSilentServer(t *testing.T) {
	c := newShop(t)
	c.intercept = func(_ http.ResponseWriter, r *http.Request) bool {
		<-r.Context().Done()
		return true
	}
	c.run("status k8s://shop --timeout 200ms", 4, "no answer within 200ms")
	c.run("simulate k8s://shop --timeout 200ms", 4, "no answer within 200ms")
}

func TestKubeconfig(t *testing.T) {
	c := newShop(t)
	const fetch = "fetch --admin k8s://shop/web-1 "
	home := filepath.Dir(filepath.Dir(c.kubeconfig))
	other := writeFile(t, filepath.Join(home, "other"), "current-context: expired")
	run(t, map[string]string{"HOME": home}, fetch, 0, "192.0.2.2")
	run(t, map[string]string{"KUBECONFIG": other, "EDSCTL_KUBECONFIG": c.kubeconfig}, fetch, 0, "192.0.2.2")
	merged := map[string]string{"KUBECONFIG": other + string(filepath.ListSeparator) + c.kubeconfig}
	run(t, merged, fetch, 3, "does not accept the credentials")
	run(t, merged, fetch+"--context test", 0, "192.0.2.2")
	run(t, nil, fetch, 3, "no cluster is configured")
	c.run(fetch+"--context typo", 3, `context "typo" does not exist`)
	c.run(fetch+"--kubeconfig missing", 3, "kubeconfig: ", "missing")
}

func TestProjectFile(t *testing.T) {
	t.Chdir(t.TempDir())
	for setting, args := range map[string]string{
		"kubeconfig": "validate k8s://shop", "context": "simulate k8s://shop", "against": "status k8s://shop", "admin": "fetch", "server": "watch",
	} {
		writeFile(t, ".edsctl.yaml", "flags: {"+setting+": 'k8s://shop'}")
		run(t, nil, args, 2, setting+`" cannot be set here`)
	}
}

func TestCredentialPlugin(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the plugin is a shell command")
	}
	c := newShop(t)
	config, err := os.ReadFile(c.kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	const version = "client.authentication.k8s.io/v1"
	reply := writeFile(t, filepath.Join(t.TempDir(), "reply"), fmt.Sprintf(`{"apiVersion": %q, "kind": "ExecCredential", "status": {"token": %q}}`, version, token))
	plugin := fmt.Sprintf("exec: {apiVersion: %s, interactiveMode: Never, command: cat, args: [%q]}", version, reply)
	writeFile(t, c.kubeconfig, strings.Replace(string(config), "token: "+token, plugin, 1))
	c.run("fetch --admin k8s://shop/web-1", 0, "192.0.2.2")
}
