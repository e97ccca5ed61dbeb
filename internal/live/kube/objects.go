package kube

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/pkg/diag"
)

// object is a Kubernetes object of any kind.
type object = map[string]any

// query asks for the objects of one kind.
type query struct {
	kind, resource string
	// groupVersions are tried in order. A custom resource may be served in none of them.
	groupVersions   []string
	namespace, name string
}

// The versions of each API.
var (
	core         = []string{"v1"}
	apps         = []string{"apps/v1"}
	argo         = []string{"argoproj.io/v1alpha1"}
	networking   = []string{"networking.istio.io/v1", "networking.istio.io/v1beta1", "networking.istio.io/v1alpha3"}
	security     = []string{"security.istio.io/v1", "security.istio.io/v1beta1"}
	gateway      = []string{"gateway.networking.k8s.io/v1", "gateway.networking.k8s.io/v1beta1"}
	experimental = []string{"gateway.networking.k8s.io/v1", "gateway.networking.k8s.io/v1alpha2"}
)

// workloadQueries asks for the objects that matter only in the callers' namespace, and for those of the cluster.
func workloadQueries(namespace string) []query {
	return []query{
		{"Node", "nodes", core, "", ""},
		{"Service", "services", core, namespace, ""},
		{"EndpointSlice", "endpointslices", []string{"discovery.k8s.io/v1"}, namespace, ""},
		{"Pod", "pods", core, namespace, ""},
		{"Deployment", "deployments", apps, namespace, ""},
		{"StatefulSet", "statefulsets", apps, namespace, ""},
		{"DaemonSet", "daemonsets", apps, namespace, ""},
		{"Rollout", "rollouts", argo, namespace, ""},
		{"HTTPRoute", "httproutes", gateway, namespace, ""},
		{"GRPCRoute", "grpcroutes", gateway, namespace, ""},
		{"TCPRoute", "tcproutes", experimental, namespace, ""},
		{"TLSRoute", "tlsroutes", experimental, namespace, ""},
		{"ListenerSet", "listenersets", gateway, namespace, ""},
		{"ReferenceGrant", "referencegrants", gateway, namespace, ""},
		{"GatewayClass", "gatewayclasses", gateway, "", ""},
	}
}

// ruleQueries asks for the objects that also matter in the root namespace.
func ruleQueries(namespaces []string) []query {
	var queries []query
	for _, namespace := range namespaces {
		queries = append(queries,
			query{"DestinationRule", "destinationrules", networking, namespace, ""},
			query{"VirtualService", "virtualservices", networking, namespace, ""},
			query{"ServiceEntry", "serviceentries", networking, namespace, ""},
			query{"WorkloadEntry", "workloadentries", networking, namespace, ""},
			query{"Sidecar", "sidecars", networking, namespace, ""},
			query{"EnvoyFilter", "envoyfilters", networking, namespace, ""},
			query{"PeerAuthentication", "peerauthentications", security, namespace, ""},
			query{"AuthorizationPolicy", "authorizationpolicies", security, namespace, ""},
			query{"Gateway", "gateways", networking, namespace, ""},
			query{"Gateway", "gateways", gateway, namespace, ""},
		)
	}
	return queries
}

// isOptional reports whether a sidecar's requests can be followed without the objects of a query.
func (q query) isOptional() bool {
	kinds := []string{
		"Gateway", "GatewayClass", "ListenerSet", "ReferenceGrant", "TCPRoute", "TLSRoute", "AuthorizationPolicy", "Rollout",
	}
	return slices.Contains(kinds, q.kind)
}

// isCustom reports whether the kind exists only where its definition is installed.
func (q query) isCustom() bool { return len(q.groupVersions) > 1 || q.kind == "Rollout" }

// maxQueries bounds the requests that are sent at once.
const maxQueries = 8

// collection gathers objects, and what is known to be missing from them.
type collection struct {
	cluster   *Cluster
	objects   []object
	forbidden []string // resources
	notes     diag.Notes
}

// Objects returns the objects that istiod needs to configure the proxies of a namespace, or of all, as a JSON List. notes
// say what the list lacks. Most forbidden requests are errors, because a missing rule would change the answer.
func (c *Cluster) Objects(ctx context.Context, namespace string) (data []byte, notes diag.Notes, err error) {
	all := &collection{cluster: c}
	// This comes first so that a wrong namespace or a failed login is reported once.
	if err := all.add(ctx, query{"Namespace", "namespaces", core, "", namespace}); err != nil {
		return nil, nil, err
	}
	if err := all.add(ctx, workloadQueries(namespace)...); err != nil {
		return nil, nil, err
	}

	meshNamespaces, err := all.addMeshSettings(ctx)
	if err != nil {
		return nil, nil, err
	}
	namespaces := []string{namespace}
	if namespace != "" {
		namespaces = append(namespaces, slices.DeleteFunc(meshNamespaces, func(n string) bool { return n == namespace })...)
	}
	if err := all.add(ctx, ruleQueries(namespaces)...); err != nil {
		return nil, nil, err
	}

	if len(all.forbidden) > 0 {
		slices.Sort(all.forbidden)
		text := "these kinds may not be listed, so results lack them: " + strings.Join(slices.Compact(all.forbidden), ", ")
		all.notes.Add(diag.Note{Code: "objects-forbidden", Text: text})
	}
	if namespace != "" {
		const text = "services and rules of other namespaces may also apply to a caller; k8s://?objects reads all"
		all.notes.Add(diag.Note{Code: "one-namespace", Text: text})
	}

	data, err = json.MarshalIndent(object{"apiVersion": "v1", "kind": "List", "items": all.objects}, "", " ")
	return data, all.notes, err
}

func (all *collection) add(ctx context.Context, queries ...query) error {
	found := make([][]object, len(queries))
	errs := make([]error, len(queries))
	parallel.For(len(queries), maxQueries, func(i int) { found[i], errs[i] = all.cluster.query(ctx, queries[i]) })
	for i, err := range errs {
		forbidden := statusOf(err) == http.StatusForbidden
		switch q := queries[i]; {
		case forbidden && q.kind == "Node":
			const text = "Nodes may not be listed, so the zones of pods are unknown and the shares ignore locality " +
				"load balancing and failover; add the Nodes as a file"
			all.notes.Add(diag.Note{Code: "nodes-forbidden", Text: text})
		case forbidden && q.isOptional():
			all.forbidden = append(all.forbidden, q.resource)
		case err != nil:
			return err
		}
		all.objects = append(all.objects, found[i]...)
	}
	return nil
}

func (c *Cluster) query(ctx context.Context, q query) (objects []object, err error) {
	for _, groupVersion := range q.groupVersions {
		r := resource{groupVersion, q.resource}
		if q.name == "" {
			objects, err = list[object](ctx, c, r, q.namespace, "")
		} else {
			objects = make([]object, 1)
			err = c.get(ctx, r, q.namespace, q.name, &objects[0])
		}
		if q.isCustom() && statusOf(err) == http.StatusNotFound {
			continue
		}
		if err != nil {
			return nil, err
		}
		return asListItems(objects, groupVersion, q.kind), nil
	}
	return nil, nil
}

// asListItems gives objects the type that the items of a response lack, and removes what is large and does not matter.
func asListItems(objects []object, groupVersion, kind string) []object {
	objects = slices.DeleteFunc(objects, func(o object) bool { return o == nil })
	for _, o := range objects {
		o["apiVersion"] = groupVersion
		o["kind"] = kind
		unstructured.RemoveNestedField(o, "metadata", "managedFields")
		unstructured.RemoveNestedField(o, "metadata", "annotations", "kubectl.kubernetes.io/last-applied-configuration")
		if kind == "Node" { // only its labels matter
			delete(o, "status")
		}
	}
	return objects
}
