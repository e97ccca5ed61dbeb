//go:build e2e && ingress && linux

package e2e

import (
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// ingress is a Kubernetes cluster with an ingress controller, its proxies, and backends in the namespace shop.
type ingress struct {
	*cluster
	ingressKind
	env        []string // for kubectl and the controller
	controller *process
	proxies    []*podNetwork // of the pods proxy-1, proxy-2 and so on
	envoy      func(pod string) []string
	bootstrap  string // a file like that of the proxies
	workload   string // of the proxies
	flags      string // with which edsctl connects to the controller
	backends   int
}

func newIngress(t *testing.T, kind ingressKind) *ingress {
	t.Helper()
	in := &ingress{cluster: startCluster(t), ingressKind: kind}
	path := []string{installed(t, "bin"), installed(t, ".conformance/peers/kubectl/bin"), in.peer(t, "bin"), os.Getenv("PATH")}
	in.env = []string{"KUBECONFIG=" + in.kubeconfig, "KUBECACHEDIR=" + t.TempDir(), "PATH=" + strings.Join(path, ":")}
	in.create(t, "/api/v1/namespaces", "metadata: {name: shop}")
	in.create(t, rbac+"clusterroles", documentedRole(t, "role.yaml"))
	in.bind(t, "clusterrolebindings", "reader", "edsctl")
	in.sh(t, "kubectl create --validate=false -R -f '"+in.peer(t, "manifests")+"'; kubectl wait crd --all --for condition=Established --timeout 2m")
	in.sh(t, "kubectl -n shop create secret tls tls --cert '"+in.cert+"' --key '"+strings.TrimSuffix(in.cert, "crt")+"key'")
	kind.install(t, in)
	in.addWorkloadPod(t, "deployments/"+in.preset, "controller", "192.0.2.1")
	in.forward(t, "controller", in.xdsPort, in.xdsPort)
	certs := in.certificates(t, in.clientSecret)
	in.flags += fmt.Sprintf(" --as %s --cacert %s --cert %s --key %s", in.preset,
		writeFile(t, "ca.crt", certs["/certs/ca.crt"]), writeFile(t, "tls.crt", certs["/certs/tls.crt"]), writeFile(t, "tls.key", certs["/certs/tls.key"]))
	waitForPort(t, in.xdsPort)
	return in
}

func (in *ingress) peer(t *testing.T, name string) string {
	t.Helper()
	return installed(t, ".conformance/peers/"+in.preset+"/"+name)
}

func (in *ingress) sh(t *testing.T, script string) string {
	t.Helper()
	return shell(t, script, in.env...)
}

func (in *ingress) start(t *testing.T, command []string) *process {
	t.Helper()
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Env = in.env
	return start(t, cmd)
}

// read decodes an object in the controller's namespace.
func (in *ingress) read(t *testing.T, api, object string, into any) {
	t.Helper()
	if err := json.Unmarshal([]byte(in.get(t, api+"/namespaces/"+in.namespace+"/"+object)), into); err != nil {
		t.Fatal(err)
	}
}

// certificates returns the files of a Secret as they are mounted in a container.
func (in *ingress) certificates(t *testing.T, name string) map[string]string {
	t.Helper()
	var secret struct{ Data map[string][]byte }
	in.read(t, "/api/v1", "secrets/"+name, &secret)
	files := map[string]string{}
	for key, content := range secret.Data {
		files["/certs/"+key] = string(content)
	}
	return files
}

// addWorkloadPod creates a ready pod from the template of a workload, so that edsctl sees what a real installation has.
func (in *ingress) addWorkloadPod(t *testing.T, workload, name, ip string) {
	t.Helper()
	var w struct {
		Spec struct{ Template map[string]map[string]any }
	}
	in.read(t, "/apis/apps/v1", workload, &w)
	w.Spec.Template["metadata"]["name"] = name
	w.Spec.Template["spec"]["nodeName"] = "node"
	pod, err := json.Marshal(w.Spec.Template)
	if err != nil {
		t.Fatal(err)
	}
	pods := "/api/v1/namespaces/" + in.namespace + "/pods"
	in.create(t, pods, string(pod))
	in.setPodStatus(t, pods+"/"+name, ip, "True")
}

// addProxy starts an Envoy, and returns the name of its pod.
func (in *ingress) addProxy(t *testing.T) string {
	t.Helper()
	network := newPodNetwork(t, in.firstProxy+len(in.proxies))
	in.proxies = append(in.proxies, network)
	pod := fmt.Sprint("proxy-", len(in.proxies))
	in.addWorkloadPod(t, in.workload, pod, network.ip)
	in.start(t, slices.Concat(network.enter, in.envoy(pod), []string{"--concurrency", "1", "--disable-hot-restart"}))
	return pod
}

// The states of a backend pod.
type podState int

const (
	podServes podState = iota
	podIsDead          // but Kubernetes has not noticed
	podIsNotReady
)

// addService creates a Service for port 80 with pods that listen on port 3000. They are named NAME-0, NAME-1 and so on.
func (in *ingress) addService(t *testing.T, name string, targetPort int, pods ...podState) {
	t.Helper()
	for i, state := range pods {
		in.addBackend(t, fmt.Sprint(name, "-", i), name, state)
	}
	in.create(t, "/api/v1/namespaces/shop/services",
		fmt.Sprintf("{metadata: {name: %s}, spec: {selector: {app: %[1]s}, ports: [{name: http, port: 80, targetPort: %d}]}}", name, targetPort))
}

// addBackend creates a pod that responds with its address, which it also returns.
func (in *ingress) addBackend(t *testing.T, name, app string, state podState) string {
	t.Helper()
	in.backends++
	ip := fmt.Sprint("192.0.2.", 10+in.backends)
	address := ip + ":3000"
	if state == podServes {
		listener, err := net.Listen("tcp", address)
		if err != nil {
			t.Fatal(err)
		}
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, address) })}
		go func() { _ = server.Serve(listener) }()
		t.Cleanup(func() { _ = server.Close() })
	}
	in.addPod(t, name, app, "app", 10+in.backends)
	if state == podIsNotReady {
		in.setPodStatus(t, shopPods+"/"+name, ip, "False")
	}
	return address
}

// responses sends requests through a proxy, and counts them by backend address, or else by status or as "closed".
func (in *ingress) responses(t *testing.T, proxy *podNetwork, url string, header http.Header, n int) map[string]int {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	req.Header = header
	req.URL.Host = net.JoinHostPort(proxy.ip, in.listenerPorts[req.URL.Scheme])
	const connections = 20
	transport := &http.Transport{MaxIdleConnsPerHost: connections, TLSClientConfig: &tls.Config{ServerName: req.Host, InsecureSkipVerify: true}}
	defer transport.CloseIdleConnections()
	client := &http.Client{Timeout: patience, Transport: transport}
	all := make(chan string)
	for first := range connections {
		go func() {
			for i := first; i < n; i += connections {
				all <- responseTo(client, req.Clone(req.Context()))
			}
		}()
	}
	counts := map[string]int{}
	for range n {
		counts[<-all]++
	}
	return counts
}

func responseTo(client *http.Client, req *http.Request) string {
	resp, err := client.Do(req)
	if err != nil {
		return "closed"
	}
	defer func() { _ = resp.Body.Close() }()
	if body, err := io.ReadAll(resp.Body); err == nil && resp.StatusCode == http.StatusOK {
		return string(body)
	}
	return strconv.Itoa(resp.StatusCode)
}

// awaitResponse waits until every proxy gives a response to some requests.
func (in *ingress) awaitResponse(t *testing.T, url, response string) {
	t.Helper()
	for _, proxy := range in.proxies {
		eventually(t, response+" from "+url, func() bool { return in.responses(t, proxy, url, nil, 40)[response] > 0 })
	}
}

// expand replaces the words that stand for the installation's sources in a command line.
func (in *ingress) expand(line string) string {
	prefix := "k8s://" + in.namespace + "/"
	return strings.NewReplacer(
		"PROXIES", prefix+in.workload, "PROXY", prefix+"proxy-",
		"SERVER", fmt.Sprintf("--server %sservice/%s:%d %s", prefix, in.preset, in.xdsPort, in.flags),
		"SERVICE", fmt.Sprintf("%sservice/%s:%d %s", prefix, in.preset, in.xdsPort, in.flags),
		"LOOPBACK", "xds://"+loopback(in.xdsPort)+" "+in.flags,
	).Replace(line)
}

// ask runs edsctl with only the role in the manual.
func (in *ingress) ask(t *testing.T, line string) result {
	t.Helper()
	r := in.edsctl(t, "reader", in.expand(line))
	if !strings.HasSuffix(line, "json") {
		t.Logf("edsctl %s: exit code %d\n%s%s", line, r.code, r.stdout, r.stderr)
	}
	return r
}
