package istio

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/read/k8s"
)

// This file has the fields of Services, workloads and Namespaces that affect traffic. A change to any other field is harmless.

// evidence is what a comparison needs in order to show the effect of a field.
type evidence int

const (
	visibleService evidence = iota // a caller sees the Service
	knownPods                      // and the input has its Pods
	nothing                        // no translation shows it
)

// trafficField is a row of the table.
type trafficField struct {
	name    string
	path    string // a part of its path, by which its line is found
	needs   evidence
	changed func(c *Comparison, was, now *Object) bool // an object that a side lacks has no fields
}

func trafficFields() []trafficField {
	return []trafficField{
		{"its selector", "selector", knownPods, inService("selector")},
		{"a target port", "ports", knownPods, movesTargetPort},
		{"its ports or routing settings", "spec", visibleService, inService("ports", "clusterIP", "externalName", "publishNotReadyAddresses",
			"internalTrafficPolicy", "trafficDistribution")},
		{"its type, by which it is reached from outside the cluster", "type", nothing, closesService},
		{"a label that selects its Pods", "labels", visibleService, changesSelectedLabel},
		{"whether it has replicas", "replicas", visibleService, func(_ *Comparison, was, now *Object) bool { return was.isStopped() != now.isStopped() }},
		{"its container ports", "ports", visibleService, func(_ *Comparison, was, now *Object) bool {
			return !slices.Equal(was.containerPorts(), now.containerPorts())
		}},
		{"a container port that its Service still targets", "ports", nothing, abandonsPort},
		{"the injection or the settings of its proxies", "istio", nothing, changesInjection},
		{"a label in the selector of a security policy", "labels", nothing, changesPolicySelection},
		{"its service account, which a security policy names", "serviceAccount", nothing, changesPolicySource},
	}
}

func podKinds() []string { return []string{"Pod", "Deployment", "StatefulSet", "DaemonSet", "Rollout"} }

func (o *Object) hasPods() bool { return slices.Contains(podKinds(), o.Kind) }

func (o *Object) isService() bool { return o.Is(groupCore, "Service") }

// pod returns a Pod, or the template of a workload's Pods.
func (o *Object) pod() document.Node {
	if o.Kind == "Pod" {
		return o.Node
	}
	return k8s.Child(o.spec(), "template")
}

func (o *Object) podLabels() labels { return labelsAt(o.pod(), "metadata", "labels") }

func (o *Object) isStopped() bool { return k8s.Text(o.spec(), "replicas") == "0" }

// containerPort is a port that a container declares.
type containerPort struct{ name, number string }

func (o *Object) containerPorts() []containerPort {
	var ports []containerPort
	spec := k8s.Child(o.pod(), "spec")
	for _, c := range slices.Concat(k8s.Items(k8s.Child(spec, "containers")), k8s.Items(k8s.Child(spec, "initContainers"))) {
		if k8s.Text(c, "name") == "istio-proxy" { // it listens where istiod tells it to
			continue
		}
		for _, p := range k8s.Items(k8s.Child(c, "ports")) {
			ports = append(ports, containerPort{k8s.Text(p, "name"), k8s.Text(p, "containerPort")})
		}
	}
	return ports
}

// selections returns a text that is equal for two definitions of an object which lead requests to the same Pods.
func (o *Object) selections() string {
	switch {
	case o.hasPods():
		return fmt.Sprint(o.podLabels(), o.isStopped())
	case o.isService():
		return fmt.Sprint(labelsAt(o.spec(), "selector"), k8s.Value(k8s.Child(o.spec(), "ports")))
	}
	return fmt.Sprint(k8s.Value(o.spec()))
}

func inService(fields ...string) func(*Comparison, *Object, *Object) bool {
	return func(_ *Comparison, was, now *Object) bool {
		return (was.isService() || now.isService()) && slices.ContainsFunc(fields, func(field string) bool {
			return len(k8s.Compare(k8s.Child(was.spec(), field), k8s.Child(now.spec(), field))) > 0
		})
	}
}

// targetPorts returns the target of each of a Service's ports.
func (o *Object) targetPorts() map[string]string {
	targets := map[string]string{}
	for _, p := range k8s.Items(k8s.Child(o.spec(), "ports")) {
		number := k8s.Text(p, "port")
		targets[number] = cmp.Or(k8s.Text(p, "targetPort"), number)
	}
	return targets
}

func movesTargetPort(_ *Comparison, was, now *Object) bool {
	after := now.targetPorts()
	for number, target := range was.targetPorts() {
		if cmp.Or(after[number], target) != target {
			return true
		}
	}
	return false
}

func closesService(_ *Comparison, was, now *Object) bool {
	reach := func(o *Object) int {
		return slices.Index([]string{"NodePort", "LoadBalancer"}, k8s.Text(o.spec(), "type"))
	}
	return now.isService() && reach(now) < reach(was)
}

func changesSelectedLabel(c *Comparison, was, now *Object) bool {
	before, after := was.podLabels(), now.podLabels()
	if maps.Equal(before, after) {
		return false
	}
	return slices.ContainsFunc(c.after.cluster.definitions, func(o *Object) bool {
		var selectors []labels
		if o.isService() {
			selectors = append(selectors, labelsAt(o.spec(), "selector"))
		}
		for _, subset := range k8s.Items(k8s.Child(o.spec(), "subsets")) {
			selectors = append(selectors, labelsAt(subset, "labels"))
		}
		return slices.ContainsFunc(selectors, func(selector labels) bool { return before.has(selector) != after.has(selector) })
	})
}

// abandonsPort reports whether a workload declares only other ports than one that a Service's Pods declared before. Kubernetes
// publishes a numeric target port whether or not a container declares it.
func abandonsPort(c *Comparison, was, now *Object) bool {
	declares := func(o *Object, number string) bool {
		return slices.ContainsFunc(o.containerPorts(), func(p containerPort) bool { return p.number == number })
	}
	if len(now.containerPorts()) == 0 || now.isStopped() {
		return false
	}
	for _, s := range all[*service](c.after.cluster) {
		if s.source == nil || s.Metadata.Namespace != now.Namespace || !s.selects(now) {
			continue
		}
		for _, number := range s.source.targetPorts() {
			declared := func(old *Object) bool {
				return old.Namespace == now.Namespace && s.selects(old) && declares(old, number)
			}
			isNew := !was.Node.IsValid()
			if !declares(now, number) && (declares(was, number) || isNew && slices.ContainsFunc(c.before.cluster.definitions, declared)) {
				return true
			}
		}
	}
	return false
}

// changesInjection leaves out the annotations that set only a sidecar's CPU, memory, logs or statistics.
func changesInjection(_ *Comparison, was, now *Object) bool {
	settings := func(o *Object) labels {
		found := labels{}
		for _, n := range []document.Node{o.Node, o.pod()} {
			maps.Copy(found, labelsAt(n, "metadata", "labels"))
			maps.Copy(found, labelsAt(n, "metadata", "annotations"))
		}
		maps.DeleteFunc(found, func(name, _ string) bool {
			prefix, _, _ := strings.Cut(name, "/")
			isPart := func(part string) bool { return strings.Contains(name, part) }
			return slices.ContainsFunc([]string{"/proxyCPU", "/proxyMemory", "Level", "/stats"}, isPart) ||
				!slices.Contains([]string{"istio-injection", "istio.io", "sidecar.istio.io", "traffic.sidecar.istio.io", "proxy.istio.io"}, prefix)
		})
		return found
	}
	return was.Node.IsValid() && now.Node.IsValid() && !maps.Equal(settings(was), settings(now))
}

func changesPolicySelection(c *Comparison, was, now *Object) bool {
	return was.hasPods() && now.hasPods() && slices.ContainsFunc(c.after.cluster.policies, func(policy *Object) bool {
		selects := func(o *Object) bool {
			return receiver{namespace: o.Namespace, labels: o.podLabels()}.isSubjectTo(policy, c.after.cluster.rootNamespace())
		}
		return selects(was) != selects(now)
	})
}

func changesPolicySource(c *Comparison, was, now *Object) bool {
	return was.hasPods() && now.hasPods() && slices.ContainsFunc(c.after.cluster.policies, func(policy *Object) bool {
		return !slices.Equal(policy.sourcesMatching(was), policy.sourcesMatching(now))
	})
}
