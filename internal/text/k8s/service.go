package k8s

import (
	"cmp"
	"encoding/json"
	"slices"
)

// ServiceSpec has the settings of a Service that decide which of its endpoints a proxy gets.
type ServiceSpec struct {
	InternalTrafficPolicy string // Cluster or Local
	ClusterIP             string
	PortNames             map[string][]string // by number, which TCP and UDP may share
}

func (o Object) serviceSpec() ServiceSpec {
	spec := ServiceSpec{
		InternalTrafficPolicy: cmp.Or(Text(o.Node, "spec", "internalTrafficPolicy"), "Cluster"),
		ClusterIP:             Text(o.Node, "spec", "clusterIP"),
		PortNames:             map[string][]string{},
	}
	for _, p := range Items(Child(o.Node, "spec", "ports")) {
		number := Text(p, "port")
		spec.PortNames[number] = append(spec.PortNames[number], Text(p, "name"))
	}
	return spec
}

// ServicePort is a port of a Service.
type ServicePort struct {
	EndpointPort
	TargetPort TargetPort `json:"targetPort"`
}

// TargetPort is a number or the name of a container's port.
type TargetPort struct {
	Number uint16
	Name   string
}

// UnmarshalJSON reads a number or a string.
func (t *TargetPort) UnmarshalJSON(data []byte) error {
	if json.Unmarshal(data, &t.Name) == nil {
		return nil
	}
	return json.Unmarshal(data, &t.Number)
}

// MarshalJSON writes a number or a string.
func (t TargetPort) MarshalJSON() ([]byte, error) {
	if t.Name != "" {
		return json.Marshal(t.Name)
	}
	return json.Marshal(t.Number)
}

// In returns the number of the port in a Pod, or 0 if the Pod has no port with that name.
func (t TargetPort) In(pod *PodSpec) uint16 {
	for _, c := range slices.Concat(pod.Containers, pod.InitContainers) {
		for _, candidate := range c.Ports {
			if t.Name != "" && candidate.Name == t.Name {
				return candidate.ContainerPort
			}
		}
	}
	return t.Number
}

// TargetPorts returns the target of each of a Service's ports, as it is written.
func (o Object) TargetPorts() map[string]string {
	targets := map[string]string{}
	for _, p := range Items(Child(o.Node, "spec", "ports")) {
		number := Text(p, "port")
		targets[number] = cmp.Or(Text(p, "targetPort"), number)
	}
	return targets
}
