package kube_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	gorilla "github.com/gorilla/websocket"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/cli"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/live/kube"
)

// token must never be printed.
const token = "CANARY"

// fakeCluster is an API server with pages of two objects. conformance/e2e runs the same situations on a real one.
type fakeCluster struct {
	t                  *testing.T
	objects            map[string][]unstructured.Unstructured // by the path of their collection
	ports              map[string]string                      // loopback addresses by POD:PORT
	intercept          func(http.ResponseWriter, *http.Request) bool
	kubeconfig, caFile string
	tls                *tls.Config
}

func newFakeCluster(t *testing.T) *fakeCluster {
	t.Helper()
	c := &fakeCluster{t: t, objects: map[string][]unstructured.Unstructured{}, ports: map[string]string{}}
	server := httptest.NewUnstartedServer(c)
	server.EnableHTTP2 = true
	server.StartTLS()
	t.Cleanup(server.Close)
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	c.tls, c.caFile = server.TLS, writeFile(t, filepath.Join(t.TempDir(), "ca.pem"), string(ca))
	c.kubeconfig = writeFile(t, filepath.Join(t.TempDir(), ".kube", "config"), fmt.Sprintf(`
current-context: test
clusters: [{name: test, cluster: {server: %q, certificate-authority-data: %s}}]
users: [{name: test, user: {token: %s}}, {name: expired, user: {token: old-%[3]s}}]
contexts: [{name: test, context: {cluster: test, user: test}}, {name: expired, context: {cluster: test, user: expired}}]
`, server.URL+"/prefix", base64.StdEncoding.EncodeToString(ca), token))
	return c
}

func writeFile(t *testing.T, name, content string) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o700), os.WriteFile(name, []byte(content), 0o600)); err != nil {
		t.Fatal(err)
	}
	return name
}

// add creates a collection, with objects in YAML.
func (c *fakeCluster) add(collection string, objects ...string) {
	c.objects[collection] = slices.Grow(c.objects[collection], 1)
	for _, text := range objects {
		var o unstructured.Unstructured
		if err := yaml.Unmarshal([]byte(text), &o.Object); err != nil {
			c.t.Fatal(err)
		}
		c.objects[collection] = append(c.objects[collection], o)
	}
}

func refuse(w http.ResponseWriter, code int, message string) bool {
	w.WriteHeader(code)
	_ = json.NewEncoder(w).Encode(map[string]string{"kind": "Status", "message": message})
	return true
}

func (c *fakeCluster) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimPrefix(r.URL.Path, "/prefix")
	switch {
	case r.Header.Get("Authorization") != "Bearer "+token:
		refuse(w, http.StatusUnauthorized, "Unauthorized")
	case c.intercept != nil && c.intercept(w, r):
	case path.Base(name) == "portforward":
		c.forward(w, r, path.Base(path.Dir(name)))
	case r.Method != http.MethodGet || name == r.URL.Path:
		c.t.Errorf("unexpected request: %s %s", r.Method, r.URL)
	case c.objects[name] != nil:
		c.list(w, r, c.objects[name])
	default:
		for _, o := range c.objects[path.Dir(name)] {
			if o.GetName() == path.Base(name) {
				_ = json.NewEncoder(w).Encode(o.Object)
				return
			}
		}
		refuse(w, http.StatusNotFound, fmt.Sprintf("%q not found", path.Base(name)))
	}
}

func (c *fakeCluster) list(w http.ResponseWriter, r *http.Request, objects []unstructured.Unstructured) {
	selector, err := labels.Parse(r.FormValue("labelSelector"))
	if err != nil || r.FormValue("limit") == "" {
		c.t.Errorf("%s: no limit, or %v", r.URL, err)
		return
	}
	var items []any
	for _, o := range objects {
		if selector.Matches(labels.Set(o.GetLabels())) {
			items = append(items, o.Object)
		}
	}
	start, _ := strconv.Atoi(r.FormValue("continue"))
	end, next := min(start+2, len(items)), ""
	if end < len(items) {
		next = strconv.Itoa(end)
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"metadata": map[string]string{"continue": next}, "items": items[start:end]})
}

func (c *fakeCluster) forward(w http.ResponseWriter, r *http.Request, pod string) {
	var failures httpstream.Stream
	streams := make(chan func(), 2)
	accept := func(s httpstream.Stream, replied <-chan struct{}) error {
		streams <- func() {
			if <-replied; s.Headers().Get("streamType") == "error" {
				failures = s
				return
			}
			if err := relay(s, c.ports[pod+":"+s.Headers().Get("port")]); err != nil {
				_, _ = io.WriteString(failures, err.Error())
			}
			_, _ = s.Close(), failures.Close()
		}
		return nil
	}
	var session httpstream.Connection
	if r.Method == http.MethodPost {
		session = spdy.NewResponseUpgrader().UpgradeResponse(w, r, accept)
	} else if conn, err := (&gorilla.Upgrader{Subprotocols: []string{"SPDY/3.1+portforward.k8s.io"}}).Upgrade(w, r, nil); err == nil {
		session, _ = spdy.NewServerConnection(kube.WebSocketConn(conn), accept)
	}
	for session != nil {
		select {
		case serve := <-streams:
			serve()
		case <-session.CloseChan():
			_ = session.Close()
			return
		}
	}
}

func relay(stream io.ReadWriter, address string) error {
	if address == "" {
		return errors.New("connection refused")
	}
	conn, err := net.Dial("tcp", address)
	if err != nil {
		return err
	}
	go func() {
		_, _ = io.Copy(conn, stream)
		_ = conn.Close()
	}()
	_, _ = io.Copy(stream, conn)
	return nil
}

// startEnvoy serves the admin pages of a proxy that has the hosts 192.0.2.N:8080 in its cluster cart.shop.
func startEnvoy(t *testing.T, hosts ...int) string {
	var endpoints, statuses []string
	for _, n := range hosts {
		address := fmt.Sprintf(`"address": {"socket_address": {"address": "192.0.2.%d", "port_value": 8080}}`, n)
		endpoints = append(endpoints, `{"endpoint": {`+address+`}, "health_status": "HEALTHY"}`)
		statuses = append(statuses, `{`+address+`, "weight": 1, "health_status": {"eds_health_status": "HEALTHY"}}`)
	}
	pages := map[string]string{
		"/config_dump": `{"configs": [{"@type": "type.googleapis.com/envoy.admin.v3.ClustersConfigDump", "dynamic_active_clusters": [{"cluster": {
			"@type": "type.googleapis.com/envoy.config.cluster.v3.Cluster", "name": "cart.shop", "type": "EDS", "eds_cluster_config": {"eds_config": {"ads": {}}}}}]},
			{"@type": "type.googleapis.com/envoy.admin.v3.EndpointsConfigDump", "dynamic_endpoint_configs": [{"endpoint_config": {
			"@type": "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment", "cluster_name": "cart.shop",
			"endpoints": [{"lb_endpoints": [` + strings.Join(endpoints, ",") + `]}]}}]}]}`,
		"/clusters": `{"cluster_statuses": [{"name": "cart.shop", "added_via_api": true, "host_statuses": [` + strings.Join(statuses, ",") + `]}]}`,
		"/stats":    "control_plane.connected_state: 1\ncluster.cart.shop.update_rejected: 0\n",
	}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet || r.Header.Get("Authorization") != "" {
			t.Errorf("the proxy received %s %s with %v", r.Method, r.URL, r.Header)
		}
		_, _ = io.WriteString(w, pages[r.URL.Path])
	}))
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// run runs edsctl with only the given environment, and checks its exit code. The output must contain each text, or lack it
// if the text begins with "!".
func run(t *testing.T, environment map[string]string, args string, code int, texts ...string) {
	t.Helper()
	var stdout, stderr bytes.Buffer
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	got := cli.Main(ctx, console.Env{
		Stdin: strings.NewReader(""), Stdout: &stdout, Stderr: &stderr, Getenv: func(name string) string { return environment[name] },
		UserConfigDir: func() (string, error) { return "", errors.New("none") },
	}, strings.Fields(args))
	output := stdout.String() + stderr.String()
	var problems []string
	for _, text := range append(texts, "!"+token) {
		if wanted, negated := strings.CutPrefix(text, "!"); strings.Contains(strings.Join(strings.Fields(output), " "), wanted) == negated {
			problems = append(problems, text)
		}
	}
	if got != code || len(problems) > 0 {
		t.Errorf("edsctl %s: exit code %d, want %d; unmet: %q\n%s", args, got, code, problems, output)
	}
}

func (c *fakeCluster) run(args string, code int, texts ...string) {
	c.t.Helper()
	run(c.t, map[string]string{"KUBECONFIG": c.kubeconfig}, args, code, texts...)
}
