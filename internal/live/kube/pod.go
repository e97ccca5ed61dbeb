package kube

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/intstr"
)

// pod has the fields of a Pod that are needed to reach its proxy.
type pod struct {
	Metadata struct {
		Name, Namespace     string
		Labels, Annotations map[string]string
		DeletionTimestamp   string
	}
	Spec struct {
		Containers, InitContainers []container
		NodeName                   string
	}
	Status struct {
		Phase      string
		Conditions []struct{ Type, Status string }
	}
}

type container struct {
	Name, Image   string
	RestartPolicy string
	Args          []string
	Env           []struct{ Name, Value string }
	Ports         []struct {
		Name          string
		ContainerPort int
	}
	ReadinessProbe struct {
		HTTPGet struct{ Port intstr.IntOrString }
	}
}

func (p *pod) isRunning() bool { return p.Status.Phase == "Running" }

func (p *pod) isReady() bool {
	return p.Metadata.DeletionTimestamp == "" && slices.Contains(p.Status.Conditions, struct{ Type, Status string }{"Ready", "True"})
}

// containers returns those that keep running, including native sidecars.
func (p *pod) containers() []container {
	sidecars := slices.DeleteFunc(slices.Clone(p.Spec.InitContainers), func(c container) bool { return c.RestartPolicy != "Always" })
	return slices.Concat(p.Spec.Containers, sidecars)
}

// port returns the number of a port that is given by number or by name, or 0.
func (p *pod) port(port string) int {
	number := portNumber(port)
	for _, c := range p.containers() {
		number = cmp.Or(number, c.port(port))
	}
	return number
}

// adminPort returns the port of Envoy's admin interface, or 0 if the pod does not appear to run Envoy.
func (p *pod) adminPort() int {
	number := p.port("envoy-admin")
	for _, c := range p.containers() {
		number = cmp.Or(number, p.adminPortOf(c))
	}
	return number
}

// proxyContainer returns the arguments by which kubectl names the container that runs Envoy, or all if that is not known.
func (p *pod) proxyContainer() []string {
	args := []string{"-n", p.Metadata.Namespace, p.Metadata.Name}
	for _, c := range p.containers() {
		if p.adminPortOf(c) != 0 || c.port("envoy-admin") != 0 {
			return append(args, "-c", c.Name)
		}
	}
	return append(args, "--all-containers")
}

// adminPortOf knows the conventions of control planes, because they do not declare a port that listens on localhost.
func (p *pod) adminPortOf(c container) int {
	image, _, _ := strings.Cut(path.Base(c.Image), "@")
	image, _, _ = strings.Cut(image, ":")
	switch {
	case c.Name == "istio-proxy" && (slices.Contains(c.Args, "ztunnel") || c.env("DISABLE_ENVOY") == "true"):
		return 0 // ambient mode, or the agent of a proxyless gRPC client
	case c.Name == "istio-proxy":
		return cmp.Or(portAfter("proxyAdminPort", p.Metadata.Annotations["proxy.istio.io/config"]+"\n"+c.env("PROXY_CONFIG")), 15000)
	case c.Name == "kuma-sidecar" || image == "kuma-dp":
		return cmp.Or(portNumber(p.Metadata.Annotations["kuma.io/envoy-admin-port"]), 9901)
	case strings.HasPrefix(c.Name, "consul-dataplane") || image == "consul-dataplane":
		return cmp.Or(portAfter("envoy-admin-bind-port", strings.Join(c.Args, " ")), 19000)
	case strings.HasSuffix(image, "envoy-wrapper"): // Gloo and kgateway
		return 19000
	case !isEnvoy(c.Name) && !isEnvoy(image):
		return 0
	case p.Metadata.Labels["app.kubernetes.io/managed-by"] == "envoy-gateway":
		return 19000
	case p.isContourProxy():
		return 9001 // Contour's read-only listener; the interface itself is on a Unix socket
	}
	return cmp.Or(c.port("admin"), c.port("http-admin"), c.port("admin-http"), 9901)
}

func (p *pod) isContourProxy() bool {
	return slices.ContainsFunc(p.Spec.InitContainers, func(c container) bool { return c.Name == "envoy-initconfig" })
}

// whyClosed explains why a running Envoy may not listen on a port, or returns "".
func (p *pod) whyClosed(port int) string {
	if !p.isContourProxy() || port != p.adminPort() {
		return ""
	}
	return "Envoy opens this port only after Contour has sent it listeners; check that Contour is ready: kubectl -n " + p.Metadata.Namespace + " get pods"
}

// isEnvoy reports whether a container or an image is named after Envoy. It does not match envoy-gateway or
// envoy-ratelimit, which are other programs.
func isEnvoy(name string) bool {
	before, after, found := strings.Cut(name, "envoy")
	startsWord := before == "" || strings.HasSuffix(before, "-")
	variants := []string{"", "proxy", "-proxy", "-sidecar", "-contrib", "-distroless", "-alpine", "-dev", "-debug"}
	return found && startsWord && slices.Contains(variants, after)
}

// portAfter returns the port that follows key in a text with flags, JSON or YAML, or 0.
func portAfter(key, text string) int {
	_, rest, _ := strings.Cut(text, key)
	rest = strings.TrimLeft(rest, `"':= `)
	return portNumber(strings.TrimSuffix(rest, strings.TrimLeft(rest, "0123456789")))
}

func (c container) port(name string) int {
	for _, port := range c.Ports {
		if port.Name == name {
			return port.ContainerPort
		}
	}
	return 0
}

func (c container) env(name string) string {
	for _, variable := range c.Env {
		if variable.Name == name {
			return variable.Value
		}
	}
	return ""
}
