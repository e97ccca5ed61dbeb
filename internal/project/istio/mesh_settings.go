package istio

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// meshSettings is the MeshConfig in the input. Each layer overrides those before it, and the first overrides Istio's defaults.
type meshSettings []meshLayer

type meshLayer struct {
	source *Object
	node   document.Node
}

// sharedPrefix starts the name of the ConfigMap that holds the user's settings where a provider, such as AKS, manages istiod's own.
const sharedPrefix = "istio-shared-configmap"

// IsMeshConfigMap reports whether an object is a ConfigMap of istiod, which is named istio or istio-REVISION.
func IsMeshConfigMap(o k8s.Object) bool {
	hasIstioName := o.Name == "istio" || strings.HasPrefix(o.Name, "istio-")
	return o.Is(groupCore, "ConfigMap") && hasIstioName && k8s.Child(o.Node, "data", "mesh").IsValid()
}

// meshLayers returns the settings in an IstioOperator or a ConfigMap of istiod.
func (c *cluster) meshLayers(o *Object) meshSettings {
	var nodes []document.Node
	switch {
	case o.Is("install.istio.io", "IstioOperator"):
		nodes = []document.Node{k8s.Child(o.spec(), "values", "meshConfig"), k8s.Child(o.spec(), "meshConfig")}
		nodes = slices.DeleteFunc(nodes, func(n document.Node) bool { return !n.IsValid() })
	case IsMeshConfigMap(o.Object):
		docs, err := k8s.Child(o.Node, "data", "mesh").Embedded(document.YAML, document.Limits{})
		if err != nil {
			c.refuse(o, "data.mesh: "+err.Error())
			return nil
		}
		nodes = []document.Node{{}}
		if len(docs) > 0 {
			nodes[0] = docs[0].Root
		}
	}
	var layers meshSettings
	for _, n := range nodes {
		layers = append(layers, meshLayer{o, n})
	}
	return layers
}

// revision returns the revision of Istio that some settings are for.
func (o *Object) revision() string {
	name := strings.TrimPrefix(strings.TrimPrefix(strings.TrimPrefix(o.Name, sharedPrefix), "istio"), "-")
	if o.Kind == "IstioOperator" {
		name = k8s.Text(o.spec(), "revision")
	}
	return cmp.Or(name, "default")
}

// chooseMeshSettings uses the last settings of the revision that the callers' namespace asks for, or else the last of all.
func (c *cluster) chooseMeshSettings(objects []*Object) {
	var own, shared []meshSettings
	for _, o := range objects {
		switch layers := c.meshLayers(o); {
		case layers == nil:
		case strings.HasPrefix(o.Name, sharedPrefix):
			shared = append(shared, layers)
		default:
			own = append(own, layers)
		}
	}
	revision := "default"
	if namespace := c.byKey[objectKey{"Namespace", "", c.namespace}]; namespace != nil {
		revision = cmp.Or(namespace.head().Metadata.Labels["istio.io/rev"], revision)
	}
	main := c.lastOf(own, revision)
	if main != nil {
		revision = main.source().revision()
	}
	c.mesh = slices.Concat(c.lastOf(shared, revision), main)
}

func (c *cluster) lastOf(candidates []meshSettings, revision string) meshSettings {
	if len(candidates) == 0 {
		return nil
	}

	chosen := candidates[len(candidates)-1]
	for _, m := range candidates {
		if m.source().revision() == revision {
			chosen = m
		}
	}

	o := chosen.source()
	var replaced []string
	for _, m := range candidates {
		other := m.source()
		isLiveVersion := other.manifest.Live && other.Kind == o.Kind && other.Name == o.Name
		if other != o && !isLiveVersion {
			replaced = append(replaced, other.withPlace())
		}
	}
	if len(replaced) == 0 {
		return chosen
	}

	c.note("the mesh settings of %s replace those of %s", o.withPlace(), phrase.List(replaced, phrase.Few))
	if !o.manifest.Chosen {
		o.doubt = &doubt{"the mesh settings are defined more than once", nameFileLast}
	}
	return chosen
}

// source returns the object with the last layer, or nil.
func (m meshSettings) source() *Object {
	if len(m) == 0 {
		return nil
	}
	return m[len(m)-1].source
}

func (m meshSettings) sources() []*Object {
	var objects []*Object
	for _, layer := range m {
		objects = append(objects, layer.source)
	}
	return slices.Compact(objects)
}

// lookUp returns a top-level setting and the object that has it.
func (m meshSettings) lookUp(key string) (*Object, k8s.Field) {
	for _, layer := range slices.Backward(m) {
		if f := k8s.LookUp(layer.node, key); f.Key.IsValid() {
			return layer.source, f
		}
	}
	return nil, k8s.Field{}
}

func (m meshSettings) walk(visit func(k8s.Field)) {
	for _, layer := range m {
		k8s.Walk(layer.node, visit)
	}
}

// text returns the merged settings in JSON, or "" for the defaults.
func (m meshSettings) text() string {
	var merged any
	for _, layer := range m {
		if layer.node.IsValid() {
			merged = k8s.Merge(merged, k8s.Value(layer.node))
		}
	}
	if merged == nil {
		return ""
	}
	data, _ := json.Marshal(merged) // Value returns nothing that JSON cannot hold
	return string(data)
}
