package k8s

import (
	"cmp"
	"strconv"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
)

// ServiceLabel names the service that owns an EndpointSlice.
const ServiceLabel = "kubernetes.io/service-name"

// SliceBody has the fields of an EndpointSlice (discovery.k8s.io/v1 or v1beta1) that decide where requests go.
type SliceBody struct {
	AddressType string         `json:"addressType"`
	Ports       []EndpointPort `json:"ports"`
	Endpoints   []Endpoint     `json:"endpoints"`
}

// EndpointPort is a port of all endpoints in a slice.
type EndpointPort struct {
	Name        string `json:"name"`
	Protocol    string `json:"protocol"` // TCP, UDP or SCTP; empty means TCP
	AppProtocol string `json:"appProtocol,omitempty"`
	Port        uint16 `json:"port"` // 0 if absent
}

// IsTCP reports whether the port's protocol is TCP.
func (p EndpointPort) IsTCP() bool { return p.Protocol == "" || strings.EqualFold(p.Protocol, "TCP") }

// IsUDP reports whether the port's protocol is UDP.
func (p EndpointPort) IsUDP() bool { return strings.EqualFold(p.Protocol, "UDP") }

// String returns a label such as "8080", "http (8080)" or "dns (53/UDP)".
func (p EndpointPort) String() string {
	number := strconv.Itoa(int(p.Port))
	if !p.IsTCP() {
		number += "/" + p.Protocol
	}
	if p.Name == "" {
		return number
	}
	return p.Name + " (" + number + ")"
}

// Endpoint is one backend. Its addresses are interchangeable, and clients use the first.
type Endpoint struct {
	Addresses  []string          `json:"addresses"`
	Conditions Conditions        `json:"conditions"`
	NodeName   string            `json:"nodeName,omitempty"`
	TargetRef  *Reference        `json:"targetRef,omitempty"`
	Zone       string            `json:"zone,omitempty"`
	Topology   map[string]string `json:"topology,omitempty"` // v1beta1
}

// Conditions are the state of an endpoint. Each is nil if it is unknown.
type Conditions struct {
	Ready       *bool `json:"ready,omitempty"`
	Serving     *bool `json:"serving,omitempty"`
	Terminating *bool `json:"terminating,omitempty"`
}

// Reference names another object.
type Reference struct {
	Kind      string `json:"kind"`
	Name      string `json:"name"`
	Namespace string `json:"namespace,omitempty"`
}

// Locality returns where the endpoint runs. Only v1beta1 has a region.
func (e *Endpoint) Locality() (region, zone string) {
	return e.Topology["topology.kubernetes.io/region"], cmp.Or(e.Zone, e.Topology["topology.kubernetes.io/zone"])
}

// Health maps the conditions to a health status. An absent "ready" means true.
func (e *Endpoint) Health() corev3.HealthStatus {
	switch c := e.Conditions; {
	case c.Ready == nil || *c.Ready:
		return corev3.HealthStatus_HEALTHY
	case c.Terminating != nil && *c.Terminating:
		return corev3.HealthStatus_DRAINING
	}
	return corev3.HealthStatus_UNHEALTHY
}
