package kube

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Proxies returns a client for each running pod of ref that has a proxy, and notes about the pods that it skipped. Pods
// that are ready come first. The clients are copies of template.
func (c *Cluster) Proxies(ctx context.Context, ref Ref, template source.Client) (clients []*source.Client, notes diag.Notes, err error) {
	pods, _, err := c.pods(ctx, ref)
	if err != nil {
		return nil, nil, err
	}

	port, lack := (*pod).adminPort, "a proxy"
	if ref.Port != "" {
		port, lack = func(p *pod) int { return p.port(ref.Port) }, fmt.Sprintf("a port named %q", ref.Port)
	} else if !slices.ContainsFunc(pods, func(p *pod) bool { return p.adminPort() != 0 }) {
		// Many programs have a port of this name, so it counts only where no Envoy was recognized.
		port = func(p *pod) int { return p.port("admin") }
	}

	var stopped, lacking []string
	var unreachable []*pod
	for _, p := range pods {
		switch number := port(p); {
		case ref.Port == "" && p.adminSocket() != nil && p.isRunning():
			unreachable = append(unreachable, p)
		case number == 0:
			lacking = append(lacking, p.Metadata.Name)
		case !p.isRunning():
			stopped = append(stopped, p.Metadata.Name)
		default:
			client := template
			client.Dial.Target, client.Names = podAddress(p, ref.Port), slices.Concat(template.Names, ref.Names)
			client.Name = strings.TrimSuffix(client.Dial.Target+"/"+strings.Join(ref.Names, ","), "/")
			client.Container = p.proxyContainer()
			client.IfRefused = p.whyClosed(number)
			client.Dial.Connect = func(ctx context.Context) (net.Conn, error) { return c.forward(ctx, p, number) }
			clients = append(clients, &client)
		}
	}

	if len(lacking) > 0 {
		text := fmt.Sprintf("skipped pods without %s: %s", lack, phrase.QuotedList(lacking, phrase.Many))
		notes.Add(diag.Note{Code: "pods-without-proxy", Text: text})
	}
	if len(stopped) > 0 {
		text := "skipped pods that are not running: " + phrase.QuotedList(stopped, phrase.Many)
		notes.Add(diag.Note{Code: "pods-not-running", Text: text})
	}
	notes = append(notes, c.explainSockets(unreachable)...)
	if len(clients) > 0 {
		return clients, notes, nil
	}

	reasons := notes.Format(nil)
	if len(unreachable) > 0 {
		return nil, nil, hint.Errorf("no proxy can be reached; %s", strings.Join(reasons, "; "))
	}
	if len(lacking) > 0 && ref.Port == "" {
		reasons = append(reasons, "name the admin port with ?port=PORT")
	}
	return nil, nil, hint.Errorf("no running proxy found; %s", strings.Join(reasons, "; "))
}

// podAddress returns the argument that names one pod.
func podAddress(p *pod, port string) string {
	name := p.Metadata.Name
	if resourceOf(name) != "" {
		name = "pod/" + name
	}
	return strings.TrimSuffix(fmt.Sprintf("%s%s/%s:%s", source.Kubernetes, p.Metadata.Namespace, name, port), ":")
}

// Server points d at a port of one of ref's pods. The port of a Service is translated to that of the pod. Each connection
// chooses a pod anew, so that a watch outlasts a restart of the control plane.
func (c *Cluster) Server(ctx context.Context, ref Ref, d *xds.Dial) error {
	if _, _, err := c.serverPod(ctx, ref); err != nil { // an error is clearer here than as a failed connection
		return err
	}
	d.Connect = func(ctx context.Context) (net.Conn, error) {
		p, port, err := c.serverPod(ctx, ref)
		if err != nil {
			return nil, err
		}
		return c.forward(ctx, p, port)
	}
	if ref.Resource == "services" && d.Authority == "" { // the name under which proxies know it, and which its certificate has
		d.Authority = ref.Name + "." + ref.Namespace + ".svc"
		d.ServerName = cmp.Or(d.ServerName, d.Authority)
	}
	return nil
}

func (c *Cluster) serverPod(ctx context.Context, ref Ref) (*pod, int, error) {
	pods, ports, err := c.pods(ctx, ref)
	if err != nil {
		return nil, 0, err
	}
	port := ref.Port
	if ref.Resource == "services" {
		port, err = targetPort(ports, port)
		if err != nil {
			return nil, 0, err
		}
	}
	switch p := pods[0]; {
	case port == "":
		return nil, 0, hint.Errorf("no port given; add it as NAME:PORT or ?port=PORT")
	case !p.isRunning():
		return nil, 0, errors.New("no pod is running")
	case p.port(port) == 0:
		return nil, 0, fmt.Errorf("pod %q has no port named %q", p.Metadata.Name, port)
	default:
		return p, p.port(port), nil
	}
}

type servicePort struct {
	Name       string
	Port       int
	TargetPort intstr.IntOrString // the API server sets a default
}

// targetPort returns the pods' port for a port of a Service. want may be empty if there is only one.
func targetPort(ports []servicePort, want string) (string, error) {
	if want == "" && len(ports) == 1 {
		return ports[0].TargetPort.String(), nil
	}

	var available []string
	for _, p := range ports {
		hasName := want != "" && want == p.Name
		if hasName || want == strconv.Itoa(p.Port) {
			return p.TargetPort.String(), nil
		}
		available = append(available, strings.TrimSuffix(fmt.Sprintf("%d (%s)", p.Port, p.Name), " ()"))
	}
	return "", fmt.Errorf("add one of the service's ports as NAME:PORT: %s", strings.Join(available, ", "))
}

// pods returns at least one pod, the ready ones first and then the running ones. For a Service it also returns the ports.
func (c *Cluster) pods(ctx context.Context, ref Ref) (pods []*pod, ports []servicePort, err error) {
	selector := ref.Selector
	switch {
	case ref.Name == "":
	case ref.Resource == "" || ref.Resource == "pods":
		p := &pod{}
		return []*pod{p}, nil, c.getNamed(ctx, resource{"v1", "pods"}, ref, p)
	case ref.Resource == "services":
		var service struct {
			Spec struct {
				Selector labels.Set
				Ports    []servicePort
			}
		}
		err = c.getNamed(ctx, resource{"v1", ref.Resource}, ref, &service)
		selector, ports = service.Spec.Selector.String(), service.Spec.Ports
	default:
		selector, err = c.workloadSelector(ctx, ref)
	}
	if err != nil {
		return nil, nil, err
	}
	if ref.Name != "" && selector == "" {
		return nil, nil, fmt.Errorf("%q has no selector, so it has no pods", ref.Name)
	}

	values, err := list[pod](ctx, c, resource{"v1", "pods"}, ref.Namespace, selector)
	if err != nil {
		return nil, nil, err
	}
	if len(values) == 0 {
		return nil, nil, errors.New("no pods found " + c.where(ref.Namespace))
	}
	return byReadiness(values), ports, nil
}

// byReadiness returns the ready pods, then the other running ones, and then the rest.
func byReadiness(pods []pod) []*pod {
	var ready, running, others []*pod
	for i := range pods {
		switch p := &pods[i]; {
		case !p.isRunning():
			others = append(others, p)
		case p.isReady():
			ready = append(ready, p)
		default:
			running = append(running, p)
		}
	}
	return slices.Concat(ready, running, others)
}

func (c *Cluster) workloadSelector(ctx context.Context, ref Ref) (string, error) {
	var workload struct {
		Spec struct{ Selector metav1.LabelSelector }
	}
	if err := c.getNamed(ctx, resource{"apps/v1", ref.Resource}, ref, &workload); err != nil {
		return "", err
	}
	selector, err := metav1.LabelSelectorAsSelector(&workload.Spec.Selector)
	if err != nil {
		return "", fmt.Errorf("the selector of %q: %w", ref.Name, err)
	}
	return selector.String(), nil
}
