package istio

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// These types have the fields of Kubernetes' objects that decide where a request goes. Nothing else is passed to the companion.

const (
	labelRegion      = "topology.kubernetes.io/region"
	labelZone        = "topology.kubernetes.io/zone"
	labelSubZone     = "topology.istio.io/subzone"
	labelLocality    = "topology.istio.io/locality"
	labelOldLocality = "istio-locality"
)

type labels = k8s.Labels

// topology returns the locality in the labels of a Node.
func topology(l labels) simulate.LocalityID {
	return simulate.LocalityID{
		Region:  cmp.Or(l[labelRegion], l["failure-domain.beta.kubernetes.io/region"]),
		Zone:    cmp.Or(l[labelZone], l["failure-domain.beta.kubernetes.io/zone"]),
		SubZone: l[labelSubZone],
	}
}

func splitLocality(s string) simulate.LocalityID {
	parts := append(strings.Split(s, "/"), "", "")
	return simulate.LocalityID{Region: parts[0], Zone: parts[1], SubZone: parts[2]}
}

// header is the part that all objects have.
type header struct {
	APIVersion string       `json:"apiVersion"`
	Kind       string       `json:"kind"`
	Metadata   k8s.Metadata `json:"metadata"`

	source *Object // nil if the object is assumed
}

func (h *header) head() *header { return h }

// opaque is an object whose spec only istiod reads.
type opaque struct {
	header
	Spec   json.RawMessage `json:"spec,omitempty"`
	Status json.RawMessage `json:"status,omitempty"`
}

type pod struct {
	header
	Spec   k8s.PodSpec `json:"spec"`
	Status struct {
		Phase  string `json:"phase,omitempty"`
		PodIP  string `json:"podIP,omitempty"`
		PodIPs []struct {
			IP string `json:"ip"`
		} `json:"podIPs,omitempty"`
		Conditions []condition `json:"conditions,omitempty"`
	} `json:"status"`

	owner   *workload // nil if it is not in the input
	started bool      // its status is assumed
}

type condition struct {
	Type   string `json:"type"`
	Status string `json:"status"`
}

func (p *pod) ready() bool { return slices.Contains(p.Status.Conditions, condition{"Ready", "True"}) }

// running reports whether the Pod has an address and has not finished.
func (p *pod) running() bool {
	return p.Status.PodIP != "" && p.Status.Phase != "Succeeded" && p.Status.Phase != "Failed"
}

// isHook reports whether the Pod is the manifest of a Helm hook, such as a chart's test, which runs once and serves nothing.
func (p *pod) isHook() bool {
	return p.Metadata.Annotations["helm.sh/hook"] != "" && p.Status.Phase == "" && p.Status.PodIP == ""
}

// workload is a Deployment, StatefulSet, DaemonSet or Argo Rollout.
type workload struct {
	header
	Spec struct {
		Replicas *int `json:"replicas"`
		// WorkloadRef names the Deployment whose template a Rollout uses.
		WorkloadRef k8s.Reference `json:"workloadRef"`
		Selector    struct {
			MatchLabels labels `json:"matchLabels"`
		} `json:"selector"`
		Template struct {
			Metadata k8s.Metadata `json:"metadata"`
			Spec     k8s.PodSpec  `json:"spec"`
		} `json:"template"`
	} `json:"spec"`
}

// owns goes by the Pod's owner, and by the workload's selector if the Pod names none. A Pod that has neither an owner nor a
// status of its own was written by hand, and runs beside the replicas.
func (w *workload) owns(p *pod) bool {
	if p.Metadata.Namespace != w.Metadata.Namespace {
		return false
	}
	if len(p.Metadata.OwnerReferences) == 0 {
		return !p.started && len(w.Spec.Selector.MatchLabels) > 0 && p.Metadata.Labels.Has(w.Spec.Selector.MatchLabels)
	}
	owner := p.Metadata.OwnerReferences[0]
	if owner.Kind == "ReplicaSet" { // named NAME-HASH
		return owner.Name[:max(0, strings.LastIndexByte(owner.Name, '-'))] == w.Metadata.Name
	}
	return owner.Kind == w.Kind && owner.Name == w.Metadata.Name
}

type service struct {
	header
	Spec struct {
		Type                     string            `json:"type"`
		ClusterIP                string            `json:"clusterIP,omitempty"`
		ClusterIPs               []string          `json:"clusterIPs,omitempty"`
		ExternalIPs              []string          `json:"externalIPs,omitempty"`
		ExternalName             string            `json:"externalName,omitempty"`
		Selector                 labels            `json:"selector,omitempty"`
		Ports                    []k8s.ServicePort `json:"ports"`
		PublishNotReadyAddresses bool              `json:"publishNotReadyAddresses,omitempty"`
		InternalTrafficPolicy    string            `json:"internalTrafficPolicy,omitempty"`
		TrafficDistribution      string            `json:"trafficDistribution,omitempty"`
	} `json:"spec"`

	// edited is set if a file changes the selector or the ports of a live Service, whose EndpointSlices are then out of date.
	edited bool
}

func (s *service) host() string { return s.Metadata.Name + "." + s.Metadata.Namespace + serviceSuffix }

const serviceSuffix = ".svc.cluster.local"

type endpointSlice struct {
	header
	k8s.SliceBody
}

// legacyEndpoints is a v1 Endpoints object.
type legacyEndpoints struct {
	header
	k8s.EndpointsBody
}

type autoscaler struct {
	header
	Spec struct {
		ScaleTargetRef k8s.Reference `json:"scaleTargetRef"`
		MinReplicas    int           `json:"minReplicas"`
	} `json:"spec"`
}
