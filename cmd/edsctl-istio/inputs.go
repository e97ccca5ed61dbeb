package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	networking "istio.io/api/networking/v1alpha3"
	"istio.io/istio/pilot/pkg/model"
	"istio.io/istio/pkg/config"
	"istio.io/istio/pkg/config/schema/gvk"
)

// inputsOf returns a digest of all that istiod generates a sidecar's resources from, apart from the short names of services.
// Choosing a sidecar's services and rules takes a small part of the time that generating its resources does.
func (t *translator) inputsOf(s sidecar) string {
	proxy := &model.Proxy{
		Type: model.SidecarProxy, ConfigNamespace: s.Namespace, Labels: s.Labels, IPAddresses: []string{s.IP},
		Metadata: &model.NodeMetadata{Namespace: s.Namespace, Labels: s.Labels},
	}
	proxy.DiscoverIPMode()
	proxy.SetSidecarScope(t.server.Env.PushContext())
	if !t.mattersItself(s.Namespace, proxy.SidecarScope) {
		s.Namespace = ""
	}
	text, _ := json.Marshal([]any{s, describeScope(t.services, proxy)}) // they have only strings, numbers and booleans
	return fmt.Sprint(sha256.Sum256(text))
}

// mattersItself reports whether a namespace affects the resources of its sidecars in other ways than by their scope.
func (t *translator) mattersItself(namespace string, scope *model.SidecarScope) bool {
	if len(t.server.Env.List(gvk.Sidecar, namespace))+len(t.server.Env.List(gvk.EnvoyFilter, namespace)) > 0 {
		return true
	}
	for _, listener := range scope.EgressListeners {
		for _, vs := range listener.VirtualServices() {
			if dependsOnNamespace(vs, namespace) {
				return true
			}
		}
	}
	return false
}

// dependsOnNamespace reports whether a VirtualService gives the sidecars of a namespace other routes than the rest.
func dependsOnNamespace(vs *config.Config, namespace string) bool {
	spec := vs.Spec.(*networking.VirtualService)
	isForeign := func(host string) bool { return !strings.Contains(host, "."+namespace+".svc.") }
	// A route of Gateway API for another namespace's Service applies only to the callers beside it.
	found := model.UseGatewaySemantics(*vs) && vs.Namespace == namespace && slices.ContainsFunc(spec.GetHosts(), isForeign)
	for _, route := range spec.GetHttp() {
		found = found || hasSource(route.GetMatch(), namespace)
	}
	for _, route := range spec.GetTls() {
		found = found || hasSource(route.GetMatch(), namespace)
	}
	for _, route := range spec.GetTcp() {
		found = found || hasSource(route.GetMatch(), namespace)
	}
	return found
}

func hasSource[M interface{ GetSourceNamespace() string }](matches []M, namespace string) bool {
	return slices.ContainsFunc(matches, func(m M) bool { return m.GetSourceNamespace() == namespace })
}
