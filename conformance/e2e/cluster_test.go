//go:build e2e

package e2e

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// cluster is a real API server with the EndpointSlice controller, on loopback. Its pods are only objects; testdata/kubelet
// forwards their ports to processes of the test. Each user's token is the user's name.
type cluster struct {
	url, cert, kubeconfig string
	ports                 string // the directory that the kubelet reads
	client                *http.Client
}

func startCluster(t *testing.T) *cluster {
	t.Helper()
	command := func(name string, args ...string) *exec.Cmd {
		return exec.Command(installed(t, ".conformance/peers/kubernetes/bin/"+name), args...)
	}
	dir, etcd, api, kubelet := t.TempDir(), "http://"+loopback(freePort(t)), freePort(t), freePort(t)
	c := &cluster{url: "https://" + loopback(api), cert: filepath.Join(dir, "apiserver.crt"), ports: t.TempDir()}
	start(t, command("etcd", "--data-dir", filepath.Join(dir, "etcd"), "--listen-client-urls", etcd, "--advertise-client-urls", etcd,
		"--listen-peer-urls", "http://"+loopback(freePort(t))))
	accountKey := writeKey(t)
	start(t, command("kube-apiserver", "--etcd-servers", etcd, "--bind-address", "127.0.0.1", "--secure-port", strconv.Itoa(api),
		"--advertise-address", "127.0.0.1", "--endpoint-reconciler-type", "none", "--service-cluster-ip-range", "198.51.100.0/24",
		"--cert-dir", dir, "--authorization-mode", "RBAC", "--disable-admission-plugins", "ServiceAccount",
		"--token-auth-file", writeFile(t, "tokens.csv", "admin,admin,1,system:masters\nreader,reader,2\nviewer,viewer,3\nnobody,nobody,4\n"),
		"--service-account-issuer", "test", "--service-account-key-file", accountKey, "--service-account-signing-key-file", accountKey))
	waitForPort(t, api)
	cert, err := os.ReadFile(c.cert)
	if err != nil {
		t.Fatal(err)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(cert)
	c.client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}}, Timeout: patience}
	eventually(t, "the API server", func() bool { return c.get(t, "/readyz") == "ok" })
	c.kubeconfig = writeKubeconfig(t, c.url, c.cert)
	start(t, command("kube-controller-manager", "--kubeconfig", c.kubeconfig, "--controllers", "endpointslice-controller",
		"--leader-elect=false", "--secure-port", "0"))
	start(t, command("port-forwarder", "-listen", loopback(kubelet), "-dir", c.ports, "-cert", c.cert, "-key", filepath.Join(dir, "apiserver.key")))
	waitForPort(t, kubelet)
	c.create(t, "/api/v1/nodes", fmt.Sprintf(`{metadata: {name: node},
  status: {addresses: [{type: InternalIP, address: 127.0.0.1}], daemonEndpoints: {kubeletEndpoint: {Port: %d}}}}`, kubelet))
	return c
}

func writeKey(t *testing.T) string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalECPrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return writeFile(t, "key.pem", string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: der})))
}

// writeKubeconfig writes a context for each user.
func writeKubeconfig(t *testing.T, url, cert string) string {
	t.Helper()
	var users, contexts string
	for _, user := range []string{"admin", "reader", "viewer", "nobody"} {
		users += fmt.Sprintf("- {name: %s, user: {token: %[1]s}}\n", user)
		contexts += fmt.Sprintf("- {name: %s, context: {cluster: test, user: %[1]s}}\n", user)
	}
	return writeFile(t, "kubeconfig", fmt.Sprintf("current-context: admin\nclusters: [{name: test, cluster: {server: %q, certificate-authority: %q}}]\nusers:\n%scontexts:\n%s",
		url, cert, users, contexts))
}

// send makes a request as the administrator. A request other than GET must succeed.
func (c *cluster) send(t *testing.T, method, path, contentType, body string) string {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, c.url+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header = http.Header{"Authorization": {"Bearer admin"}, "Content-Type": {contentType}}
	resp, err := c.client.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = resp.Body.Close() }()
	reply, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode/100 != 2 && method != http.MethodGet {
		t.Fatalf("%s %s: %v: %s", method, path, err, reply)
	}
	return string(reply)
}

func (c *cluster) get(t *testing.T, path string) string {
	t.Helper()
	return c.send(t, http.MethodGet, path, "", "")
}

func (c *cluster) create(t *testing.T, collection, object string) {
	t.Helper()
	c.send(t, http.MethodPost, collection, "application/yaml", object)
}

const shopPods = "/api/v1/namespaces/shop/pods"

// addPod creates a ready pod with the IP 192.0.2.n.
func (c *cluster) addPod(t *testing.T, name, app, container string, n int) {
	t.Helper()
	c.create(t, shopPods, fmt.Sprintf("{metadata: {name: %s, labels: {app: %s}}, spec: {nodeName: node, containers: [{name: %s, image: none}]}}", name, app, container))
	c.setPodStatus(t, shopPods+"/"+name, fmt.Sprint("192.0.2.", n), "True")
}

// setPodStatus marks the pod at a path as running. ready is "True" or "False".
func (c *cluster) setPodStatus(t *testing.T, path, ip, ready string) {
	t.Helper()
	c.send(t, http.MethodPatch, path+"/status", "application/merge-patch+json", fmt.Sprintf(
		`{"status": {"phase": "Running", "podIP": %q, "podIPs": [{"ip": %[1]q}], "conditions": [{"type": "Ready", "status": %q}]}}`, ip, ready))
}

func (c *cluster) deletePod(t *testing.T, name string) {
	t.Helper()
	c.send(t, http.MethodDelete, shopPods+"/"+name+"?gracePeriodSeconds=0", "", "")
}

// forward sends connections for a pod's port to a loopback port.
func (c *cluster) forward(t *testing.T, pod string, port, to int) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(c.ports, fmt.Sprintf("%s.%d", pod, port)), []byte(loopback(to)), 0o600); err != nil {
		t.Fatal(err)
	}
}

// args returns a command line that runs as a user.
func (c *cluster) args(user, line string) []string {
	return append(strings.Fields(line), "--kubeconfig", c.kubeconfig, "--context", user)
}

func (c *cluster) edsctl(t *testing.T, user, line string) result {
	t.Helper()
	return edsctl(t, c.args(user, line)...)
}
