package k8s

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
)

// PodSpec has the fields of a Pod's spec that decide where a request goes.
type PodSpec struct {
	NodeName       string      `json:"nodeName,omitempty"`
	Hostname       string      `json:"hostname,omitempty"`
	Subdomain      string      `json:"subdomain,omitempty"`
	Containers     []Container `json:"containers"`
	InitContainers []Container `json:"initContainers,omitempty"`
}

// Container is a container with its ports.
type Container struct {
	Name  string `json:"name"`
	Image string `json:"image"`
	Ports []struct {
		Name          string `json:"name,omitempty"`
		ContainerPort uint16 `json:"containerPort"`
	} `json:"ports,omitempty"`
}

// PodKinds returns the kinds of the objects that run Pods for a Service.
func PodKinds() []string { return []string{"Pod", "Deployment", "StatefulSet", "DaemonSet", "Rollout"} }

// HasPods reports whether an object is a Pod or a workload.
func (o Object) HasPods() bool { return slices.Contains(PodKinds(), o.Kind) }

// Pod returns a Pod, or the template of a workload's Pods.
func (o Object) Pod() document.Node {
	if o.Kind == "Pod" {
		return o.Node
	}
	return Child(Child(o.Node, "spec"), "template")
}

// PodLabels returns the labels of Pod.
func (o Object) PodLabels() Labels { return LabelsAt(o.Pod(), "metadata", "labels") }

// IsStopped reports whether a workload is scaled to zero.
func (o Object) IsStopped() bool { return Text(Child(o.Node, "spec"), "replicas") == "0" }

// ContainerPort is a port that a container declares.
type ContainerPort struct{ Name, Number string }

// ContainerPorts returns the ports of Pod, except for those of an injected proxy, which listens where it is told to.
func (o Object) ContainerPorts() []ContainerPort {
	var ports []ContainerPort
	spec := Child(o.Pod(), "spec")
	for _, c := range slices.Concat(Items(Child(spec, "containers")), Items(Child(spec, "initContainers"))) {
		if Text(c, "name") == "istio-proxy" {
			continue
		}
		for _, p := range Items(Child(c, "ports")) {
			ports = append(ports, ContainerPort{Text(p, "name"), Text(p, "containerPort")})
		}
	}
	return ports
}

// RequiredNodeValues returns the values that a Pod accepts for a label of its Node, or nil if it accepts any.
func RequiredNodeValues(spec document.Node, label string) []string {
	if want := Text(spec, "nodeSelector", label); want != "" {
		return []string{want}
	}
	var values []string
	required := Child(spec, "affinity", "nodeAffinity", "requiredDuringSchedulingIgnoredDuringExecution")
	for _, term := range Items(Child(required, "nodeSelectorTerms")) {
		expressions := Items(Child(term, "matchExpressions"))
		i := slices.IndexFunc(expressions, func(e document.Node) bool {
			return Text(e, "key") == label && Text(e, "operator") == "In"
		})
		if i < 0 { // the terms are alternatives
			return nil
		}
		values = append(values, Texts(Child(expressions[i], "values"))...)
	}
	return values
}

// ServiceAccount returns the service account of Pod.
func (o Object) ServiceAccount() string {
	return cmp.Or(Text(o.Pod(), "spec", "serviceAccountName"), Text(o.Pod(), "spec", "serviceAccount"), "default")
}
