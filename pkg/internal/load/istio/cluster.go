package istio

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// cluster holds the objects of a Kubernetes cluster to which all manifests have been applied.
type cluster struct {
	objects   []typed // in the order of the input, followed by the assumed ones
	byKey     map[objectKey]typed
	mesh      meshSettings
	namespace string // of the objects that name none
	policies  []*Object

	kustomized    map[string]string  // the namespace by file; see kustomizedNamespaces
	configMaps    map[objectKey]bool // those of the input, which istiod is not given
	guessed       []string           // the namespaces that objects got because the rules look for them there
	unsubstituted []*Object          // left out because of their variables
	patches       []*Object          // left out because Kustomize has to merge them

	rules     ruleIndex // including those for other controllers
	declared  []*Object // the values of rules, in the order of the input
	audiences map[*Object]audience
	// definitions holds every object that was decoded, including those that a later one replaces.
	definitions []typed

	// unknownEndpoints are the hosts of the Services about whose Pods the input says nothing.
	unknownEndpoints []string
	// withoutPods are the hosts of the Services that select nothing in the input, although it has other Pods of their namespace.
	withoutPods []string

	// partial is set if templates were left out, so that workloads may be missing.
	partial bool
	// selfContained is set if the input has nothing but plain manifests.
	selfContained bool
	compared      bool // see Options.Compared

	invalid []Problem
	notes   diag.Notes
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

// inOrderOfApplication returns the live objects, and then those of the files.
func inOrderOfApplication(manifests []*Manifest) []*Object {
	var live, files []*Object
	for _, m := range manifests {
		if m.Live {
			live = append(live, m.Objects...)
		} else {
			files = append(files, m.Objects...)
		}
	}
	return append(live, files...)
}

// apply loads the manifests as kubectl apply -n namespace would: a file replaces a live object, and a later file an earlier one.
func apply(manifests []*Manifest, namespace string, kustomized map[string]string) *cluster {
	c := &cluster{
		namespace: namespace, kustomized: kustomized,
		byKey: map[objectKey]typed{}, rules: ruleIndex{}, audiences: map[*Object]audience{}, configMaps: map[objectKey]bool{},
	}
	var order []objectKey
	var templates, kustomizations []string
	redefined := map[objectKey]bool{}
	var overridden []string // the files of the definitions that differ from the next one
	for _, m := range manifests {
		if m.broken != nil {
			c.invalid = append(c.invalid, *m.broken)
		}
		if m.template {
			templates = append(templates, m.File)
		}
	}
	for _, o := range inOrderOfApplication(manifests) {
		if o.Group == groupKustomize && c.changesResources(o) {
			kustomizations = append(kustomizations, o.manifest.File)
		}
		if o.Is(groupCore, "ConfigMap") {
			c.configMaps[objectKey{o.Kind, cmp.Or(o.Namespace, namespace), o.Name}] = true
		}
		if o.isPolicy() {
			o.Namespace = cmp.Or(o.Namespace, namespace)
			c.policies = append(c.policies, o)
		}
		t := c.decode(o, namespace)
		if t == nil {
			continue
		}
		if o.skipped {
			c.patches = append(c.patches, o)
			continue
		}
		c.definitions = append(c.definitions, t)
		key := o.key()
		if old := c.byKey[key]; old == nil {
			order = append(order, key)
		} else {
			was := old.head().source
			if !was.manifest.Live && !reflect.DeepEqual(k8s.Value(was.Node), k8s.Value(o.Node)) {
				redefined[key] = true
				overridden = append(overridden, was.manifest.File)
			}
			inherit(t, old)
		}
		c.byKey[key] = t
		if o.isRule() {
			c.rules[key] = o
		}
	}
	var last []string
	for _, key := range order {
		c.objects = append(c.objects, c.byKey[key])
		if redefined[key] {
			last = append(last, c.byKey[key].head().source.withPlace())
		}
	}
	c.chooseMeshSettings(inOrderOfApplication(manifests))
	c.keepIstioRules()
	c.noteList(last, "these objects are defined more than once, and the last definition is used: %s")
	slices.Sort(overridden)
	c.noteList(slices.Compact(overridden), "the overridden definitions in %s were not checked; pass a file last to check it")
	c.partial = c.partial || len(templates) > 0
	c.noteList(templates, "objects in unrendered templates are left out: %s; use --render 'helm template CHART'")
	c.noteList(kustomizations, "Kustomize's changes are not applied: %s; use --render 'kustomize build DIR'")
	return c
}

// keepIstioRules leaves out the Gateways of other controllers, and the routes that none of Istio's proxies gets.
func (c *cluster) keepIstioRules() {
	for _, rule := range all[*opaque](c) {
		o := rule.source
		c.declared = append(c.declared, o)
		c.audiences[o] = c.rules.audienceOf(o)
		if o.Group == groupGatewayAPI && !c.audiences[o].hasIstio() {
			c.remove(rule)
		}
	}
}

func (c *cluster) remove(t typed) {
	c.objects = slices.DeleteFunc(c.objects, func(o typed) bool { return o == t })
	delete(c.byKey, t.head().source.key())
}

// decode returns an object with the defaults that the API server fills in. It returns nil for one that is left out.
func (c *cluster) decode(o *Object, namespace string) typed {
	t := newTyped(o)
	switch {
	case t != nil:
	case o.APIVersion == "" || o.Kind == "":
		c.refuse(o, "it needs an apiVersion and a kind")
		return nil
	case o.Group == groupIstio && !o.Is(groupIstio, "WorkloadGroup", "ProxyConfig"):
		c.refuse(o, fmt.Sprintf("%s has no kind %q", groupIstio, o.Kind))
		return nil
	default:
		return nil
	}
	o.Namespace = cmp.Or(o.Namespace, namespace)
	if o.Is(groupCore, "Node", "Namespace") || o.Kind == "GatewayClass" {
		o.Namespace = ""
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
			p.Protocol, p.TargetPort = cmp.Or(p.Protocol, "TCP"), cmp.Or(p.TargetPort, targetPort{number: p.Port})
		}
	case *opaque:
		if o.Group == groupGatewayAPI {
			t.applyDefaults()
		}
	case *header:
		if o.Kind == "Namespace" {
			h.Metadata.Labels = withLabels(h.Metadata.Labels, labels{"kubernetes.io/metadata.name": o.Name})
		}
	}
	return t
}

func withLabels(base, more labels) labels {
	out := labels{}
	maps.Copy(out, base)
	maps.Copy(out, more)
	return out
}

// inherit keeps what an update of an object does not change.
func inherit(t, old typed) {
	if created := old.head().Metadata.CreationTimestamp; !created.IsZero() {
		t.head().Metadata.CreationTimestamp = created
	}
	switch t := t.(type) {
	case *service:
		was := old.(*service)
		if t.Spec.ClusterIP == "" && t.Spec.ExternalName == "" {
			t.Spec.ClusterIP, t.Spec.ClusterIPs = was.Spec.ClusterIP, was.Spec.ClusterIPs
		}
		t.edited = was.edited || !maps.Equal(t.Spec.Selector, was.Spec.Selector) || !slices.Equal(t.Spec.Ports, was.Spec.Ports)
	case *pod:
		if was := old.(*pod); t.Status.Phase == "" {
			t.Status, t.Spec.NodeName = was.Status, cmp.Or(t.Spec.NodeName, was.Spec.NodeName)
		}
	case *header: // a Node's or Namespace's labels come from several writers
		t.Metadata.Labels = withLabels(old.head().Metadata.Labels, t.Metadata.Labels)
	}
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
}

func (c *cluster) refuse(o *Object, reason string) {
	if o.needsVariables(reason) {
		c.unsubstituted = append(c.unsubstituted, o)
		c.partial = true
		return
	}
	if o.manifest.Patch || o.isRule() && c.isPatched(o) { // a patch may complete its base
		c.patches = append(c.patches, o)
		return
	}
	p := o.problem(ruleObjectInvalid, diag.Error, k8s.Child(o.Node, "kind"), "%s is not valid and is left out: %s", o, reason)
	c.invalid = append(c.invalid, p)
}

func (c *cluster) add(t typed) {
	h := t.head()
	c.objects, c.byKey[objectKey{h.Kind, h.Metadata.Namespace, h.Metadata.Name}] = append(c.objects, t), t
}

// noteCode is the code of the notes about a translation.
const noteCode = "istio-translation"

func (c *cluster) note(format string, args ...any) { c.ask("", format, args...) }

// ask adds a note that more input would resolve.
func (c *cluster) ask(needs diag.Input, format string, args ...any) {
	if note := (diag.Note{Code: noteCode, Text: fmt.Sprintf(format, args...), Needs: needs}); !slices.Contains(c.notes, note) {
		c.notes = append(c.notes, note)
	}
}

// noteList adds a note about some things, unless there are none.
func (c *cluster) noteList(names []string, format string) {
	if len(names) > 0 {
		c.note(format, phrase.List(names, phrase.Few))
	}
}
