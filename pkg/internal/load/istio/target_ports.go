package istio

import (
	"fmt"
	"slices"
)

// This file finds Services that still lead to a port which their Pods have left. A translation does not show that, because
// Kubernetes publishes a numeric target port whether or not a container declares it.

// backend is a workload, or a Pod without one, with the ports that its containers declare.
type backend struct {
	source *Object
	labels labels
	ports  []uint16
}

func newBackend(source *Object, own labels, spec podSpec) backend {
	b := backend{source: source, labels: own}
	for _, c := range slices.Concat(spec.Containers, spec.InitContainers) {
		if c.Name == "istio-proxy" { // it listens where istiod tells it to
			continue
		}
		for _, port := range c.Ports {
			b.ports = append(b.ports, port.ContainerPort)
		}
	}
	return b
}

// backendsByNamespace goes by the workloads' templates, because live Pods do not yet show a change to them.
func (c *cluster) backendsByNamespace() map[string][]backend {
	backends := map[string][]backend{}
	add := func(b backend) { backends[b.source.Namespace] = append(backends[b.source.Namespace], b) }
	for _, w := range all[*workload](c) {
		if w.Spec.Replicas == nil || *w.Spec.Replicas > 0 {
			add(newBackend(w.source, w.Spec.Template.Metadata.Labels, w.Spec.Template.Spec))
		}
	}
	for _, p := range all[*pod](c) {
		if p.owner == nil && p.running() {
			add(newBackend(p.source, p.Metadata.Labels, p.Spec))
		}
	}
	return backends
}

func (s *service) selectedOf(backends map[string][]backend) []backend {
	var selected []backend
	for _, b := range backends[s.Metadata.Namespace] {
		if len(s.Spec.Selector) > 0 && b.labels.has(s.Spec.Selector) {
			selected = append(selected, b)
		}
	}
	return selected
}

// numericTargets returns the distinct target ports that a Service gives by number.
func (s *service) numericTargets() []uint16 {
	var numbers []uint16
	for _, p := range s.Spec.Ports {
		if n := p.TargetPort.number; n != 0 && !slices.Contains(numbers, n) {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

// hasLeft reports whether a backend declares only other ports than one that it declared before. A new backend is compared
// with all earlier ones.
func (b backend) hasLeft(port uint16, earlier []backend) bool {
	if len(earlier) == 0 || len(b.ports) == 0 || slices.Contains(b.ports, port) {
		return false
	}
	if i := slices.IndexFunc(earlier, func(old backend) bool { return old.source.key() == b.source.key() }); i >= 0 {
		return slices.Contains(earlier[i].ports, port)
	}
	return !slices.ContainsFunc(earlier, func(old backend) bool { return !slices.Contains(old.ports, port) })
}

// abandonedPorts returns the workloads that no longer declare a port which a Service still targets.
func (c *Comparison) abandonedPorts() []Unreflected {
	before := c.before.cluster.backendsByNamespace()
	after := c.after.cluster.backendsByNamespace()
	var out []Unreflected
	for _, now := range all[*service](c.after.cluster) {
		was, existed := c.before.cluster.byKey[objectKey{"Service", now.Metadata.Namespace, now.Metadata.Name}].(*service)
		if !existed || now.source == nil {
			continue
		}
		earlier := was.selectedOf(before)
		for _, b := range now.selectedOf(after) {
			for _, port := range now.numericTargets() {
				if !b.source.manifest.Live && slices.Contains(was.numericTargets(), port) && b.hasLeft(port, earlier) {
					text := fmt.Sprintf("%s still targets port %d, but %s declares only other ports", now.source, port, b.source)
					out = append(out, Unreflected{b.source.place(b.source.Node, false), text})
				}
			}
		}
	}
	return out
}
