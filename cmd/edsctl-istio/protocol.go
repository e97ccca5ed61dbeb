package main

import "encoding/json"

// protocol is the version of the messages below. internal/project/istio/protocol.go declares the same ones for edsctl.
// Each version only adds to the one before, so older requests are answered too.
const protocol = 2

type request struct {
	Protocol int       `json:"protocol"`
	Mesh     string    `json:"mesh"` // a MeshConfig in YAML; empty for Istio's defaults
	Objects  []object  `json:"objects"`
	Sidecars []sidecar `json:"sidecars"`
	// UnknownEndpoints are the hosts whose assignments are left out if they are empty, because a cluster may have more Pods.
	UnknownEndpoints []string `json:"unknownEndpoints"`
	// Merge asks for translation.SameAs.
	Merge bool `json:"merge"`
}

// object is complete, as an API server would return it. A Secret or ConfigMap has no data, and is given a certificate.
type object struct {
	APIVersion string          `json:"apiVersion"`
	Kind       string          `json:"kind"`
	Body       json.RawMessage `json:"body"`
	// Admitted objects are already in a cluster, so istiod uses them without validation.
	Admitted bool `json:"admitted"`
}

// sidecar is a proxy that connects to istiod.
type sidecar struct {
	Gateway   bool              `json:"gateway"`
	Ports     map[string]int    `json:"ports"` // those of its Pod that have a name
	Namespace string            `json:"namespace"`
	IP        string            `json:"ip"`
	Labels    map[string]string `json:"labels"`
	Node      string            `json:"node"`
	Locality  struct {
		Region  string `json:"region"`
		Zone    string `json:"zone"`
		SubZone string `json:"sub_zone"`
	} `json:"locality"`
}

type reply struct {
	Protocol      int           `json:"protocol"`
	Istio         string        `json:"istio"`
	Variables     []string      `json:"variables"` // those of istiod that are set
	RootNamespace string        `json:"rootNamespace"`
	MeshError     string        `json:"meshError"` // if set, Istio's defaults were used
	Refused       []refusal     `json:"refused"`
	Sidecars      []translation `json:"sidecars"`
	Conditions    []condition   `json:"conditions"`
}

// condition is a complaint that istiod writes into the status of a Gateway API object.
type condition struct {
	Index    int    `json:"index"`  // in request.Objects
	Parent   string `json:"parent"` // the name of a route's parent
	Listener string `json:"listener"`
	Type     string `json:"type"`
	Reason   string `json:"reason"`
	Message  string `json:"message"`
}

// refusal says why an object was left out.
type refusal struct {
	Index   int    `json:"index"` // in request.Objects
	Message string `json:"message"`
}

type translation struct {
	// SameAs is the index of an earlier sidecar whose translation differs only in the short names of its own namespace's services.
	// The other fields are then empty.
	SameAs *int `json:"sameAs"`
	// TargetPorts maps the ports of a gateway's Services to those on which it listens.
	TargetPorts map[int]uint32 `json:"targetPorts"`
	// Config has the outbound resources, in the format of Envoy's /config_dump.
	Config   json.RawMessage `json:"config"`
	Services []service       `json:"services"`
	// VirtualServices are the NAMESPACE/NAME of those that the sidecar can see.
	VirtualServices []string `json:"virtualServices"`
}

// service is a Kubernetes Service or one host of a ServiceEntry.
type service struct {
	Host      string   `json:"host"`
	Namespace string   `json:"namespace"`
	Addresses []string `json:"addresses"`
	Ports     []string `json:"ports"` // except those for UDP
	Visible   bool     `json:"visible"`
	// Rules are the NAMESPACE/NAME of the DestinationRules that istiod applies, in the order in which it merges them.
	Rules []string `json:"rules"`
}
