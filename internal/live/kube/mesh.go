package kube

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/pkg/diag"
)

const (
	istioNamespace = "istio-system"
	// aksNamespace holds the istiod that AKS manages. It merges a second ConfigMap, which has the user's settings.
	aksNamespace    = "aks-istio-system"
	revisionKey     = "istio.io/rev"
	defaultRevision = "default"
)

// controlPlane is an installation of istiod.
type controlPlane struct{ namespace, revision string }

// istiodAddress matches the name of istiod's Service, and captures its namespace.
var istiodAddress = lazy.Regexp(`\bistiod[-a-z0-9]*\.([-a-z0-9]+)\.svc\b`)

// controlPlane returns the istiod that configures the pod's sidecar, if it has one.
func (p *pod) controlPlane() (controlPlane, bool) {
	for _, c := range p.containers() {
		if c.Name != "istio-proxy" || p.adminPortOf(c) == 0 {
			continue
		}
		var injection struct{ Revision string }
		_ = json.Unmarshal([]byte(p.Metadata.Annotations["sidecar.istio.io/status"]), &injection) // it may be absent
		revision := cmp.Or(p.Metadata.Annotations[revisionKey], injection.Revision, p.Metadata.Labels[revisionKey])
		plane := controlPlane{istioNamespace, cmp.Or(revision, defaultRevision)}
		if match := istiodAddress().FindStringSubmatch(c.env("PROXY_CONFIG") + " " + c.env("CA_ADDR")); match != nil {
			plane.namespace = match[1]
		}
		return plane, true
	}
	return controlPlane{}, false
}

// controlPlanes returns those that the pods use, or else those that the namespaces ask for. Pods are the better source:
// a namespace's label may be a tag, and does not say where istiod runs. Listing ConfigMaps would need a broad permission.
func controlPlanes(objects []object) []controlPlane {
	var used, requested []controlPlane
	for _, o := range objects {
		switch o["kind"] {
		case "Pod":
			var p pod
			data, _ := json.Marshal(o)   // it came from JSON
			_ = json.Unmarshal(data, &p) // the translation reports a malformed pod
			if plane, ok := p.controlPlane(); ok {
				used = append(used, plane)
			}
		case "Namespace":
			if revision, _, _ := unstructured.NestedString(o, "metadata", "labels", revisionKey); revision != "" {
				requested = append(requested, controlPlane{istioNamespace, revision})
			}
		}
	}
	planes := used
	if len(planes) == 0 {
		planes = requested
	}
	if len(planes) == 0 {
		return []controlPlane{{istioNamespace, defaultRevision}}
	}
	slices.SortFunc(planes, func(a, b controlPlane) int {
		return cmp.Or(cmp.Compare(a.namespace, b.namespace), cmp.Compare(a.revision, b.revision))
	})
	return slices.Compact(planes)
}

// addMeshSettings adds the ConfigMaps of the control planes. It returns the namespaces whose rules apply to the whole mesh.
func (all *collection) addMeshSettings(ctx context.Context) ([]string, error) {
	var namespaces []string
	for _, plane := range controlPlanes(all.objects) {
		namespaces = append(namespaces, plane.namespace)

		own := "istio"
		if plane.revision != defaultRevision {
			own += "-" + plane.revision
		}
		names := []string{own}
		if plane.namespace == aksNamespace {
			names = append(names, "istio-shared-configmap-"+plane.revision)
		}

		for _, name := range names {
			found, err := all.cluster.query(ctx, query{"ConfigMap", "configmaps", core, plane.namespace, name})
			switch status := statusOf(err); {
			case err == nil:
			case status == http.StatusForbidden:
				all.noteSettings(plane.namespace, name, "may not be read")
			case status != http.StatusNotFound:
				return nil, err
			case name == own:
				all.noteSettings(plane.namespace, name, "does not exist")
			}
			for _, configMap := range found {
				all.objects = append(all.objects, configMap)
				namespaces = append(namespaces, cmp.Or(rootNamespace(configMap), plane.namespace))
			}
		}
	}

	slices.Sort(namespaces)
	return slices.Compact(namespaces), nil
}

func (all *collection) noteSettings(namespace, name, problem string) {
	const format = "the ConfigMap %s/%s %s, so results lack its mesh settings; pass them as a file"
	all.notes.Add(diag.Note{Code: "no-mesh-config", Text: fmt.Sprintf(format, namespace, name, problem)})
}

// rootNamespace returns the setting of that name in a ConfigMap of istiod, or "".
func rootNamespace(configMap object) string {
	text, _, _ := unstructured.NestedString(configMap, "data", "mesh")
	var mesh struct{ RootNamespace string }
	_ = yaml.Unmarshal([]byte(text), &mesh) // the translation reports malformed settings
	return mesh.RootNamespace
}
