//go:build e2e && ingress && linux

package e2e

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"testing"
)

// ingressKind is what differs between the controllers.
type ingressKind struct {
	name, preset, namespace string
	clientSecret            string
	xdsPort, adminPort      int
	listenerPorts           map[string]string // of a proxy, by scheme
	firstProxy              int               // the last byte of its address

	// webCluster selects the cluster of the site web.example.com.
	webCluster string

	// install starts the controller, and says how to start its proxies.
	install func(*testing.T, *ingress)

	routeKind, routes string // routes is the API's collection
	// route returns the spec of the object for a site.
	route func(ingressSite) string
	// removePromo is the command that retires the TLS host promo.example.com.
	removePromo string
}

// ingressSite is the host NAME.example.com.
type ingressSite struct {
	name         string
	rules        []ingressRule
	tls, invalid bool
}

type ingressRule struct {
	backends string // in the form that both APIs share
	prefix   string
	canary   bool // it needs the header x-canary: 1
	retries  bool
}

var contour = ingressKind{
	name: "Contour", preset: "contour", namespace: "projectcontour", clientSecret: "envoycert",
	xdsPort: 8001, adminPort: 9001, listenerPorts: map[string]string{"http": "8080", "https": "8443"}, firstProxy: 10,
	install: installContour, route: httpProxySpec, webCluster: "shop/web/http",
	routeKind: "HTTPProxy", routes: "/apis/projectcontour.io/v1/namespaces/shop/httpproxies",
	removePromo: "kubectl -n shop delete httpproxy promo",
}

func installContour(t *testing.T, in *ingress) {
	t.Helper()
	in.sh(t, `contour certgen --kube --kubeconfig "$KUBECONFIG" --secrets-format compact --namespace projectcontour`)
	in.controller = in.start(t, inContainer(t, in.certificates(t, "contourcert"),
		"contour", "serve", "--kubeconfig", in.kubeconfig, "--disable-leader-election", "--xds-address", "0.0.0.0",
		"--contour-cafile", "/certs/ca.crt", "--contour-cert-file", "/certs/tls.crt", "--contour-key-file", "/certs/tls.key"))
	in.bootstrap = writeFile(t, "envoy.json", "")
	in.sh(t, fmt.Sprintf("contour bootstrap '%s' --xds-address contour --resources-dir '%s' --envoy-cafile '%s' --envoy-cert-file '%[3]s' --envoy-key-file '%[3]s'",
		in.bootstrap, t.TempDir(), in.cert))
	in.workload = "daemonsets/envoy"
	in.envoy = func(pod string) []string {
		const script = `contour bootstrap /config/envoy.json --xds-address contour --xds-port 8001 --resources-dir /config/resources \
			--envoy-cafile /certs/ca.crt --envoy-cert-file /certs/tls.crt --envoy-key-file /certs/tls.key
			exec "$0" "$@"`
		return inContainer(t, in.certificates(t, in.clientSecret), "sh", "-ec", script,
			os.Getenv("EDSCTL_ENVOY"), "-c", "/config/envoy.json", "--service-cluster", in.namespace, "--service-node", pod)
	}
}

func httpProxySpec(s ingressSite) string {
	var routes []string
	for _, r := range s.rules {
		prefix := cmp.Or(r.prefix, onlyIf(s.invalid, "no-slash"), "/")
		routes = append(routes, fmt.Sprintf("{conditions: [{prefix: %s}%s], services: [%s]%s}",
			prefix, onlyIf(r.canary, `, {header: {name: x-canary, exact: "1"}}`), r.backends, onlyIf(r.retries, ", retryPolicy: {count: 2}")))
	}
	return fmt.Sprintf("{virtualhost: {fqdn: %s.example.com%s}, routes: [%s]}", s.name, onlyIf(s.tls, ", tls: {secretName: tls}"), strings.Join(routes, ", "))
}

var envoyGateway = ingressKind{
	name: "Envoy Gateway", preset: "envoy-gateway", namespace: "envoy-gateway-system", clientSecret: "envoy",
	xdsPort: 18000, adminPort: 19000, listenerPorts: map[string]string{"http": "10080", "https": "10443"}, firstProxy: 20,
	install: installEnvoyGateway, route: httpRouteSpec, webCluster: "httproute/shop/web/rule/0",
	routeKind: "HTTPRoute", routes: "/apis/gateway.networking.k8s.io/v1/namespaces/shop/httproutes",
	removePromo: `kubectl -n shop patch gateway edge --type json -p '[{"op": "remove", "path": "/spec/listeners/2"}]'
		kubectl -n shop delete httproute promo`,
}

func installEnvoyGateway(t *testing.T, in *ingress) {
	t.Helper()
	fixtures := installed(t, "conformance/e2e/testdata/ingress")
	in.sh(t, `kubectl create namespace envoy-gateway-system
		envoy-gateway certgen --disable-topology-injector
		kubectl -n envoy-gateway-system create deployment envoy-gateway --image none
		kubectl -n envoy-gateway-system create service clusterip envoy-gateway --tcp 18000:18000
		kubectl create --validate=false -f '`+fixtures+`/gateways.yaml'`)
	in.controller = in.start(t, inContainer(t, in.certificates(t, "envoy-gateway"), "envoy-gateway", "server", "--config-path", fixtures+"/envoy-gateway.yaml"))
	var deployments struct {
		Items []struct {
			Metadata struct{ Name string }
			Spec     struct {
				Template struct {
					Spec struct{ Containers []struct{ Args []string } }
				}
			}
		}
	}
	eventually(t, "the Deployment of the proxies", func() bool {
		in.read(t, "/apis/apps/v1", "deployments?labelSelector=gateway.envoyproxy.io/owning-gateway-name=edge", &deployments)
		return len(deployments.Items) > 0
	})
	deployment := deployments.Items[0]
	var sds struct{ Data map[string]string }
	in.read(t, "/api/v1", "configmaps/"+deployment.Metadata.Name, &sds)
	files := in.certificates(t, in.clientSecret)
	for name, content := range sds.Data {
		files["/sds/"+name] = content
	}
	args := deployment.Spec.Template.Spec.Containers[0].Args
	in.bootstrap = writeFile(t, "envoy.yaml", inlineBootstrap(args))
	in.flags = "--node-cluster shop/edge"
	in.workload = "deployments/" + deployment.Metadata.Name
	in.envoy = func(pod string) []string {
		command := []string{os.Getenv("EDSCTL_ENVOY")}
		for _, arg := range args {
			command = append(command, strings.NewReplacer("$(ENVOY_POD_NAME)", pod, "$(ENVOY_SERVICE_ZONE)", "a").Replace(arg))
		}
		return inContainer(t, files, command...)
	}
}

// inlineBootstrap returns the value of --config-yaml, which Envoy also takes after a space in the same argument.
func inlineBootstrap(args []string) string {
	for i, arg := range args {
		if arg == "--config-yaml" {
			return args[i+1]
		}
		if text, found := strings.CutPrefix(arg, "--config-yaml "); found {
			return text
		}
	}
	return ""
}

func httpRouteSpec(s ingressSite) string {
	var rules []string
	for _, r := range s.rules {
		rules = append(rules, fmt.Sprintf("{matches: [{path: {value: %s}%s}], backendRefs: [%s]%s}",
			cmp.Or(r.prefix, "/"), onlyIf(r.canary, `, headers: [{name: x-canary, value: "1"}]`), r.backends, onlyIf(r.retries, ", retry: {attempts: 2}")))
	}
	section := cmp.Or(onlyIf(s.invalid, "absent"), onlyIf(s.tls, s.name), "http")
	return fmt.Sprintf("{parentRefs: [{name: edge, sectionName: %s}], hostnames: [%s.example.com], rules: [%s]}", section, s.name, strings.Join(rules, ", "))
}

func onlyIf(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

func (in *ingress) addSite(t *testing.T, s ingressSite) {
	t.Helper()
	api := strings.Join(strings.Split(in.routes, "/")[2:4], "/")
	in.create(t, in.routes, fmt.Sprintf("{apiVersion: %s, kind: %s, metadata: {name: %s}, spec: %s}", api, in.routeKind, s.name, in.route(s)))
}
