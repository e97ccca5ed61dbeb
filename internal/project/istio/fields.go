package istio

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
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
		{"whether it has replicas", "replicas", visibleService, func(_ *Comparison, was, now *Object) bool { return was.IsStopped() != now.IsStopped() }},
		{"its container ports", "ports", visibleService, func(_ *Comparison, was, now *Object) bool {
			return !slices.Equal(was.ContainerPorts(), now.ContainerPorts())
		}},
		{"a container port that its Service still targets", "ports", nothing, abandonsPort},
		{"the injection or the settings of its proxies", "istio", nothing, changesInjection},
		{"a label in the selector of a security policy", "labels", nothing, changesPolicySelection},
		{"its service account, which an AuthorizationPolicy may name", "serviceAccount", nothing, changesIdentity},
	}
}

func (o *Object) isService() bool { return o.Is(groupCore, "Service") }

// selections returns a text that is equal for two definitions of an object which lead requests to the same Pods.
func (o *Object) selections() string {
	switch {
	case o.HasPods():
		return fmt.Sprint(o.PodLabels(), o.IsStopped())
	case o.isService():
		return fmt.Sprint(k8s.LabelsAt(o.spec(), "selector"), k8s.Value(k8s.Child(o.spec(), "ports")))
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

func movesTargetPort(_ *Comparison, was, now *Object) bool {
	after := now.TargetPorts()
	for number, target := range was.TargetPorts() {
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
	before, after := was.PodLabels(), now.PodLabels()
	if maps.Equal(before, after) {
		return false
	}
	return slices.ContainsFunc(c.after.cluster.definitions, func(o *Object) bool {
		var selectors []labels
		if o.isService() {
			selectors = append(selectors, k8s.LabelsAt(o.spec(), "selector"))
		}
		for _, subset := range k8s.Items(k8s.Child(o.spec(), "subsets")) {
			selectors = append(selectors, k8s.LabelsAt(subset, "labels"))
		}
		return slices.ContainsFunc(selectors, func(selector labels) bool { return before.Has(selector) != after.Has(selector) })
	})
}

// abandonsPort reports whether a workload declares only other ports than one that a Service's Pods declared before. Kubernetes
// publishes a numeric target port whether or not a container declares it.
func abandonsPort(c *Comparison, was, now *Object) bool {
	declares := func(o *Object, number string) bool {
		return slices.ContainsFunc(o.ContainerPorts(), func(p k8s.ContainerPort) bool { return p.Number == number })
	}
	if len(now.ContainerPorts()) == 0 || now.IsStopped() {
		return false
	}

	isNew := !was.Node.IsValid()
	for _, s := range all[*service](c.after.cluster) {
		if s.source == nil || s.Metadata.Namespace != now.Namespace || !s.selects(now) {
			continue
		}
		for _, number := range s.source.TargetPorts() {
			if declares(now, number) {
				continue
			}
			if declares(was, number) {
				return true
			}

			declared := func(old *Object) bool {
				return old.Namespace == now.Namespace && s.selects(old) && declares(old, number)
			}
			if isNew && slices.ContainsFunc(c.before.cluster.definitions, declared) {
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
		for _, n := range []document.Node{o.Node, o.Pod()} {
			maps.Copy(found, k8s.LabelsAt(n, "metadata", "labels"))
			maps.Copy(found, k8s.LabelsAt(n, "metadata", "annotations"))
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
	return was.HasPods() && now.HasPods() && slices.ContainsFunc(c.after.cluster.policies, func(policy *Object) bool {
		selects := func(o *Object) bool {
			return receiver{namespace: o.Namespace, labels: o.PodLabels()}.isSubjectTo(policy, c.after.cluster.rootNamespace())
		}
		return selects(was) != selects(now)
	})
}

func changesIdentity(c *Comparison, was, now *Object) bool {
	isAuthorization := func(policy *Object) bool { return policy.Kind == "AuthorizationPolicy" }
	changesAccount := was.HasPods() && now.HasPods() && was.ServiceAccount() != now.ServiceAccount()
	return changesAccount && slices.ContainsFunc(c.after.cluster.policies, isAuthorization)
}
