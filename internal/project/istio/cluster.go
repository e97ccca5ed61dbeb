package istio

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// cluster holds the objects of a Kubernetes cluster to which all manifests have been applied.
type cluster struct {
	objects   []typed // in the order of the input, followed by the assumed ones
	byKey     map[objectKey]typed
	mesh      meshSettings
	namespace string // of the objects that name none
	policies  []*Object

	configMaps map[objectKey]bool // those of the input, which istiod is not given
	// definitions holds the objects of the input that can affect traffic, including those that are replaced or left out.
	definitions []*Object
	unread      []*Manifest // the templates and invalid files

	rules     ruleIndex // including those for other controllers
	declared  []*Object // the values of rules, in the order of the input
	audiences map[*Object]audience
	routesTo  map[string][]*Object // the routes and Ingresses by the hosts of their destinations
	matches   map[*Object][]*writtenMatch

	// unknownEndpoints are the hosts whose clusters may have endpoints even if the translation gives them none.
	unknownEndpoints []string
	// podless has the hosts of the Services that select nothing in the input.
	podless map[string]bool
	// selfContained is set if the input has nothing but plain manifests.
	selfContained bool

	invalid   []Problem
	unmatched []Problem // the Services that miss the Pods which they are meant for
	notes     diag.Notes
}

// typed is one of the types in kubernetes.go.
type typed interface{ head() *header }

type objectKey struct{ kind, namespace, name string }

func (k objectKey) compare(other objectKey) int {
	return cmp.Or(cmp.Compare(k.kind, other.kind), cmp.Compare(k.namespace, other.namespace), cmp.Compare(k.name, other.name))
}

// newTyped returns the value into which an object is decoded, or nil if its kind does not affect a proxy's requests.
func newTyped(o *Object) typed {
	switch {
	case o.Is(groupCore, "Pod"):
		return &pod{}
	case o.Is(groupCore, "Service"):
		return &service{}
	case o.Is(groupCore, "Endpoints"):
		return &legacyEndpoints{}
	case o.Is(groupCore, "Node", "Namespace"):
		return &header{}
	case o.Is("discovery.k8s.io", "EndpointSlice"):
		return &endpointSlice{}
	case o.Is("apps", "Deployment", "StatefulSet", "DaemonSet"), o.Is("extensions", "Deployment"), o.Is("argoproj.io", "Rollout"):
		return &workload{}
	case o.Is("autoscaling", "HorizontalPodAutoscaler"):
		return &autoscaler{}
	case o.isRule():
		return &opaque{}
	}
	return nil
}

// all returns the objects of one type.
func all[T typed](c *cluster) []T {
	var out []T
	for _, o := range c.objects {
		if t, ok := o.(T); ok {
			out = append(out, t)
		}
	}
	return out
}

// rulesOfKind returns the valid rules of a kind.
func (c *cluster) rulesOfKind(kind string) []*Object {
	var out []*Object
	for _, o := range c.declared {
		if o.Kind == kind && c.byKey[o.key()] != nil {
			out = append(out, o)
		}
	}
	return out
}

// object returns the object with a kind and a NAMESPACE/NAME, or nil for one that istiod derived from something else.
func (c *cluster) object(kind, ref string) *Object {
	namespace, name, _ := strings.Cut(ref, "/")
	if t := c.byKey[objectKey{kind, namespace, name}]; t != nil {
		return t.head().source
	}
	return nil
}

func (c *cluster) remove(t typed) {
	c.objects = slices.DeleteFunc(c.objects, func(o typed) bool { return o == t })
	delete(c.byKey, t.head().source.key())
}

// decode returns an object with the defaults that the API server fills in. It returns nil for one that is left out.
func (c *cluster) decode(o *Object) typed {
	t := newTyped(o)
	if t == nil {
		switch {
		case o.APIVersion == "" || o.Kind == "":
			c.refuse(o, "it needs an apiVersion and a kind")
		case o.Group == groupIstio && !o.Is(groupIstio, "WorkloadGroup", "ProxyConfig"):
			c.refuse(o, fmt.Sprintf("%s has no kind %q", groupIstio, o.Kind))
		}
		return nil
	}

	if err := k8s.Decode(o.Node, t); err != nil || o.Name == "" {
		c.refuse(o, cmp.Or(err, errors.New("metadata.name is missing")).Error())
		return nil
	}
	h := t.head()
	h.APIVersion, h.Kind, h.Metadata.Namespace, h.source = o.APIVersion, o.Kind, o.Namespace, o
	delete(h.Metadata.Annotations, "kubectl.kubernetes.io/last-applied-configuration")

	switch t := t.(type) {
	case *workload:
		if len(t.Spec.Template.Metadata.Labels) == 0 && t.Spec.WorkloadRef.Name == "" { // a patch
			return nil
		}
	case *service:
		if len(t.Spec.Ports) == 0 && t.Spec.ExternalName == "" && t.Spec.ClusterIP != "None" { // a patch
			return nil
		}
		t.Spec.Type = cmp.Or(t.Spec.Type, "ClusterIP")
		for i := range t.Spec.Ports {
			p := &t.Spec.Ports[i]
			p.Protocol, p.TargetPort = cmp.Or(p.Protocol, "TCP"), cmp.Or(p.TargetPort, k8s.TargetPort{Number: p.Port})
		}
	case *opaque:
		if o.Group != groupGatewayAPI {
			break
		}
		if at, reason := o.IncompleteFilter(); reason != "" {
			c.refuseAt(o, at, reason)
			return nil
		}
		t.APIVersion = groupGatewayAPI + "/v1" // istiod reads one version of each kind, and the others have the same fields
		if o.Kind == "ReferenceGrant" {
			t.APIVersion = groupGatewayAPI + "/v1beta1"
		}
		t.Spec = k8s.WithGatewayDefaults(o.Kind, t.Spec)
		t.Status = nil
	case *header:
		if o.Kind == "Namespace" {
			h.Metadata.Labels = h.Metadata.Labels.With(labels{"kubernetes.io/metadata.name": o.Name})
		}
	}
	return t
}

// stampNewObjects makes the objects without a creation time the newest, which matters because the oldest rule for a host wins.
func (c *cluster) stampNewObjects() {
	newest := time.Unix(0, 0).UTC()
	for _, o := range c.objects {
		if created := o.head().Metadata.CreationTimestamp; created.After(newest) {
			newest = created
		}
	}
	for _, o := range c.objects {
		if meta := &o.head().Metadata; meta.CreationTimestamp.IsZero() {
			meta.CreationTimestamp = newest.Add(time.Second)
		}
	}
	// istiod orders other rules of equal age by name, but ServiceEntries for one host at random.
	entries := c.rulesOfKind("ServiceEntry")
	slices.SortFunc(entries, func(a, b *Object) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Namespace, b.Namespace))
	})
	for i, entry := range entries {
		meta := &c.byKey[entry.key()].head().Metadata
		meta.CreationTimestamp = meta.CreationTimestamp.Add(time.Duration(i) * time.Microsecond)
	}
}

func (c *cluster) refuse(o *Object, reason string) { c.refuseAt(o, k8s.Child(o.Node, "kind"), reason) }

// refuseAt reports an invalid object, unless a renderer may yet make it valid.
func (c *cluster) refuseAt(o *Object, at document.Node, reason string) {
	if o.needsVariables(reason) {
		o.leaveOut(o.variablesDoubt())
	} else if d := o.kustomizeDoubt(specFields()); d != nil {
		o.leaveOut(d)
	} else {
		c.invalid = append(c.invalid, o.problem(ruleObjectInvalid, diag.Error, at, "%s is not valid and is left out: %s", o, reason))
	}
}

func (c *cluster) add(t typed) {
	h := t.head()
	c.objects, c.byKey[objectKey{h.Kind, h.Metadata.Namespace, h.Metadata.Name}] = append(c.objects, t), t
}

// assumptionCode is the code of the notes that only say what a translation takes for granted.
const assumptionCode = "istio-assumption"

// IsAssumption reports whether a note only says what a simulation takes for granted, and names nothing that was left out.
func IsAssumption(n diag.Note) bool { return n.Code == ReplicasNote || n.Code == assumptionCode }

// noteCode is the code of the notes about a translation.
const noteCode = "istio-translation"

func (c *cluster) note(format string, args ...any) { c.ask("", format, args...) }

// ask adds a note that more input would resolve.
func (c *cluster) ask(needs diag.Input, format string, args ...any) {
	n := diag.Notef(noteCode, format, args...)
	n.Needs = needs
	c.notes.Add(n)
}

// noteList adds a note about some things, unless there are none.
func (c *cluster) noteList(names []string, format string) {
	if len(names) > 0 {
		c.note(format, phrase.List(names, phrase.Few))
	}
}
