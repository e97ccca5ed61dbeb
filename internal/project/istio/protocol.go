package istio

import (
	"encoding/json"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// protocol is the version of the messages below. cmd/edsctl-istio/protocol.go declares and explains the same ones.
const protocol = 2

type request struct {
	Protocol         int              `json:"protocol"`
	Mesh             string           `json:"mesh"`
	Objects          []requestObject  `json:"objects"`
	Sidecars         []requestSidecar `json:"sidecars"`
	UnknownEndpoints []string         `json:"unknownEndpoints"`
	Merge            bool             `json:"merge"`
}

type requestObject struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Body       typed  `json:"body"`
	Admitted   bool   `json:"admitted"`
}

type requestSidecar struct {
	Gateway   bool                `json:"gateway"`
	Ports     map[string]uint16   `json:"ports"`
	Namespace string              `json:"namespace"`
	IP        string              `json:"ip"`
	Labels    labels              `json:"labels"`
	Node      string              `json:"node"`
	Locality  simulate.LocalityID `json:"locality"`
}

type reply struct {
	Protocol      int      `json:"protocol"`
	Istio         string   `json:"istio"`
	Variables     []string `json:"variables"`
	RootNamespace string   `json:"rootNamespace"`
	MeshError     string   `json:"meshError"`
	Refused       []struct {
		Index   int    `json:"index"`
		Message string `json:"message"`
	} `json:"refused"`
	Sidecars []struct {
		Config json.RawMessage `json:"config"`
		SameAs *int            `json:"sameAs"`
		scope
	} `json:"sidecars"`
	Conditions []statusCondition `json:"conditions"`
}

type statusCondition struct {
	Index    int    `json:"index"`
	Parent   string `json:"parent"`
	Listener string `json:"listener"`
	Type     string `json:"type"`
	Reason   string `json:"reason"`
	Message  string `json:"message"`
}

// scope is what istiod chose for one sidecar.
type scope struct {
	Services        []meshService     `json:"services"`
	VirtualServices []string          `json:"virtualServices"`
	TargetPorts     map[string]uint32 `json:"targetPorts"`
}

type meshService struct {
	Host      string   `json:"host"`
	Namespace string   `json:"namespace"`
	Addresses []string `json:"addresses"`
	Ports     []string `json:"ports"`
	Visible   bool     `json:"visible"`
	Rules     []string `json:"rules"`
}
