package istio

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// This file adds what a cluster has for a Gateway but a repository lacks, and finds the Gateway's proxy.

const labelGatewayName = "gateway.networking.k8s.io/gateway-name"

// gateways returns Istio's Gateways of both kinds, in order of name.
func (c *cluster) gateways() []*Object {
	found := c.rulesOfKind("Gateway")
	slices.SortStableFunc(found, func(a, b *Object) int { return cmp.Compare(a.Ref(), b.Ref()) })
	return found
}

// gatewayService returns the key of the Service of a Gateway API Gateway: the one that its address names, or the one that istiod deploys.
func gatewayService(gateway *Object) objectKey {
	if addresses := k8s.Items(k8s.Child(gateway.spec(), "addresses")); len(addresses) > 0 && k8s.Text(addresses[0], "type") == "Hostname" {
		parts := append(strings.Split(k8s.Text(addresses[0], "value"), "."), gateway.Namespace)
		return objectKey{"Service", parts[1], parts[0]}
	}
	name := k8s.Text(gateway.Node, "metadata", "annotations", "gateway.istio.io/name-override")
	return objectKey{"Service", gateway.Namespace, cmp.Or(name, gateway.Name+"-"+k8s.Text(gateway.spec(), "gatewayClassName"))}
}

// completeGateways adds the Services, certificates and Namespaces without which istiod ignores parts of Gateway API objects.
func (c *cluster) completeGateways() error {
	pool := c.newAddressPool()
	for _, rule := range all[*opaque](c) {
		o := rule.source
		if o.Group != groupGatewayAPI || o.Namespace == "" {
			continue
		}
		if c.byKey[objectKey{"Namespace", "", o.Namespace}] == nil {
			meta := k8s.Metadata{Name: o.Namespace, Labels: labels{"kubernetes.io/metadata.name": o.Namespace}}
			c.add(&header{APIVersion: "v1", Kind: "Namespace", Metadata: meta})
		}
		c.addCertificates(o, o.spec())
		if o.Kind == "Gateway" {
			c.addParameters(o)
			if err := c.deployGateway(o, pool); err != nil {
				return err
			}
		}
	}
	return nil
}

// addCertificates adds an empty object for each reference to a certificate below n. Those in the input are never read.
func (c *cluster) addCertificates(o *Object, n document.Node) {
	k8s.Walk(n, func(f k8s.Field) {
		if key := f.Key.Text(); key != "certificateRefs" && key != "caCertificateRefs" {
			return
		}
		for _, ref := range k8s.Items(f.Value) {
			key := objectKey{cmp.Or(k8s.Text(ref, "kind"), "Secret"), cmp.Or(k8s.Text(ref, "namespace"), o.Namespace), k8s.Text(ref, "name")}
			if key.kind == "Secret" || key.kind == "ConfigMap" {
				c.addStandIn(key)
			}
		}
	})
}

// addParameters adds an empty object for the ConfigMap that customizes a Gateway's deployment, if the input has it. A cluster
// is not asked for its ConfigMaps, so that of a live Gateway is assumed.
func (c *cluster) addParameters(gateway *Object) {
	name := k8s.Text(gateway.spec(), "infrastructure", "parametersRef", "name")
	key := objectKey{"ConfigMap", gateway.Namespace, name}
	if c.configMaps[key] || gateway.manifest.Live {
		c.addStandIn(key)
	}
}

// addStandIn adds an empty object of the core API, unless the key has no name or the cluster already has the object.
func (c *cluster) addStandIn(key objectKey) {
	if key.name == "" || c.byKey[key] != nil {
		return
	}
	c.add(&header{APIVersion: "v1", Kind: key.kind, Metadata: k8s.Metadata{Name: key.name, Namespace: key.namespace}})
}

// deployGateway gives a Gateway's Service the ports of its listeners, as istiod does. It leaves a Service alone that users manage.
func (c *cluster) deployGateway(gateway *Object, pool *addressPool) (err error) {
	key := gatewayService(gateway)
	s, exists := c.byKey[key].(*service)
	if !exists {
		s = &service{header: header{APIVersion: "v1", Kind: "Service", Metadata: k8s.Metadata{Name: key.name, Namespace: key.namespace}}}
		s.Spec.Type = "ClusterIP"
		s.Spec.Selector = labels{labelGatewayName: gateway.Name}
		s.Spec.ClusterIP, err = pool.take(gateway)
		if !c.routesMention(key.name) { // sidecars would get a listener for each of its ports
			s.Metadata.Annotations = labels{"networking.istio.io/exportTo": "~"}
		}
		c.add(s)
		c.unknownEndpoints = append(c.unknownEndpoints, s.host())
	}

	managedByUsers := s.source != nil && s.Spec.Selector[labelGatewayName] != gateway.Name
	if managedByUsers {
		return err
	}

	for _, owner := range append(c.rulesOfKind("ListenerSet"), gateway) {
		if !slices.Contains(c.audiences[owner].gateways, gateway) {
			continue
		}
		for _, listener := range k8s.Items(k8s.Child(owner.spec(), "listeners")) {
			var number uint16
			known := func(p k8s.ServicePort) bool { return p.Port == number }
			if k8s.Decode(k8s.Child(listener, "port"), &number) == nil && !slices.ContainsFunc(s.Spec.Ports, known) {
				port := k8s.EndpointPort{Name: fmt.Sprintf("tcp-%d", number), Port: number, Protocol: "TCP"}
				s.Spec.Ports = append(s.Spec.Ports, k8s.ServicePort{EndpointPort: port, TargetPort: k8s.TargetPort{Number: number}})
			}
		}
	}
	return err
}

// routesMention reports whether a word occurs in a rule that is not a Gateway.
func (c *cluster) routesMention(word string) bool {
	return slices.ContainsFunc(all[*opaque](c), func(o *opaque) bool { return o.Kind != "Gateway" && bytes.Contains(o.Spec, []byte(word)) })
}

// selectorOf returns the labels of a Gateway's Pods, and their namespace if it is fixed.
func (c *cluster) selectorOf(gateway *Object) (selector labels, namespace string) {
	if gateway.Group == groupIstio {
		return k8s.LabelsAt(gateway.spec(), "selector"), ""
	}
	key := gatewayService(gateway)
	return c.byKey[key].(*service).Spec.Selector, key.namespace
}

// gatewaysOf returns the Gateways that select a Pod.
func (c *cluster) gatewaysOf(p *caller) []*Object {
	return slices.DeleteFunc(c.gateways(), func(gateway *Object) bool {
		selector, namespace := c.selectorOf(gateway)
		if len(selector) == 0 && !p.gateway {
			return true
		}
		inOtherNamespace := namespace != "" && namespace != p.namespace
		return inOtherNamespace || !p.labels.Has(selector)
	})
}

// proxyOf returns the proxy that serves a Gateway. It is the first of the workloads that the Gateway selects, or else an assumed one.
func (c *cluster) proxyOf(gateway *Object, workloads []*caller) *caller {
	name := Workload{Namespace: gateway.Namespace, Name: gateway.Name, Gateway: true}
	for _, w := range workloads {
		if slices.Contains(w.gateways, gateway) {
			proxy := *w
			proxy.Workload = name
			return &proxy
		}
	}
	selector, namespace := c.selectorOf(gateway)
	proxy := &caller{Workload: name, gateway: true, assumed: true, namespace: cmp.Or(namespace, c.rootNamespace())}
	proxy.labels = k8s.LabelsAt(gateway.spec(), "infrastructure", "labels").With(selector)
	if gateway.Group == groupIstio {
		if len(selector) == 0 {
			selector = labels{"istio": "ingressgateway"}
		}
		for _, role := range []string{"ingressgateway", "egressgateway"} {
			if standard := (labels{"istio": role, "app": "istio-" + role}); standard.Has(selector) {
				proxy.labels = standard
			}
		}
		services := all[*service](c)
		if i := slices.IndexFunc(services, func(s *service) bool { return s.Spec.Selector.Has(selector) }); i >= 0 {
			proxy.namespace = services[i].Metadata.Namespace
			proxy.labels = proxy.labels.With(services[i].Spec.Selector)
		}
	}
	proxy.gateways = c.gatewaysOf(proxy)
	return proxy
}

func (c *cluster) rootNamespace() string {
	_, setting := c.mesh.lookUp("rootNamespace")
	return cmp.Or(setting.Value.Text(), "istio-system")
}

// findGateway returns the proxy of the Gateway that a Workload names.
func (c *cluster) findGateway(w Workload, workloads []*caller) (*caller, error) {
	var names []string
	for _, gateway := range c.gateways() {
		if gateway.Namespace == w.Namespace && gateway.Name == w.Name {
			return c.proxyOf(gateway, workloads), nil
		}
		names = append(names, Workload{gateway.Namespace, gateway.Name, true}.String())
	}
	if other := c.rules[objectKey{kindAPIGateway, w.Namespace, w.Name}]; other != nil && len(c.audiences[other].foreign) > 0 {
		return nil, c.foreignError(other)
	}
	advice := "add its manifest to the input"
	if nearest, ok := nearestName(w, names); ok {
		advice = fmt.Sprintf("did you mean '%s'?", nearest)
	}
	return nil, outcome.ArgumentError{Err: hint.With(fmt.Errorf("--workload: the input has no Gateway %s/%s", w.Namespace, w.Name), advice)}
}

func (c *cluster) foreignError(gateway *Object) error {
	controller := c.rules.controller(gateway)
	err := fmt.Errorf("--workload: %s belongs to %s, which edsctl does not translate", gateway, controller)
	return outcome.ArgumentError{Err: hint.With(err, dumpAdvice(controller))}
}

// dumpAdvice says how to get the configuration of another controller's gateway.
func dumpAdvice(c controller) string {
	switch name := cmp.Or(c.name, c.class); {
	case strings.Contains(name, "envoy") || c.class == "eg":
		return "pass the output of 'egctl config envoy-proxy all -n NAMESPACE POD'; that of 'egctl x translate' has no Pods, " +
			"and can be wrong where labels or the age of routes decide"
	case strings.Contains(name, "waypoint") || strings.Contains(name, "istio.io/mesh-controller"):
		return "waypoints are not covered; pass the output of 'istioctl proxy-config all POD -o json'"
	}
	return "if its proxy is Envoy, pass k8s://NAMESPACE/POD or the proxy's /config_dump?include_eds"
}

// nearestName returns the name that was probably meant.
func nearestName(w Workload, names []string) (string, bool) {
	if i := slices.IndexFunc(names, func(name string) bool {
		return strings.HasPrefix(name, w.String()) || strings.HasSuffix(name, "/"+w.Name)
	}); i >= 0 {
		return names[i], true
	}
	return diag.Nearest(w.String(), names)
}

// noteGateways says once what is assumed about the gateways among the callers.
func (c *cluster) noteGateways(callers []*caller) {
	var assumed, facts []string
	hasTLS := false
	for _, p := range callers {
		if p.assumed {
			assumed = append(assumed, fmt.Sprintf("%s (in namespace %s)", p.Workload, p.namespace))
		}
		for _, gateway := range p.gateways {
			k8s.Walk(gateway.spec(), func(f k8s.Field) {
				hasTLS = hasTLS || f.Key.Text() == "certificateRefs" || f.Key.Text() == "credentialName"
			})
		}
	}
	if len(assumed) > 0 {
		facts = append(facts, "the Service and Pods of "+phrase.List(assumed, phrase.Few)+" exist")
	}
	if hasTLS {
		facts = append(facts, "the gateways' TLS Secrets are valid")
	}
	if slices.ContainsFunc(callers, func(p *caller) bool { return slices.ContainsFunc(p.gateways, selectsNamespaces) }) {
		facts = append(facts, "Namespaces that are not in the input have no labels")
	}
	if len(facts) > 0 {
		c.notes.Add(diag.Notef(assumptionCode, "it is assumed that %s", strings.Join(facts, ", and that ")))
	}
}

func selectsNamespaces(gateway *Object) bool {
	return slices.ContainsFunc(k8s.Items(k8s.Child(gateway.spec(), "listeners")), func(listener document.Node) bool {
		return k8s.Text(listener, "allowedRoutes", "namespaces", "from") == "Selector"
	})
}
