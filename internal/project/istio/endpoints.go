package istio

import (
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/pkg/diag"
)

// publishEndpoints does the work of the EndpointSlice controller, because istiod finds a Service's Pods only through its slices.
func (c *cluster) publishEndpoints() {
	index := newPodIndex(all[*pod](c))
	slicesOf := map[objectKey][]*endpointSlice{}
	for _, slice := range all[*endpointSlice](c) {
		key := objectKey{"Service", slice.Metadata.Namespace, slice.Metadata.Labels[k8s.ServiceLabel]}
		slicesOf[key] = append(slicesOf[key], slice)
	}

	var unknown, unmatched, partlyKnown []string
	for _, s := range all[*service](c) {
		namespace := s.Metadata.Namespace
		given := slicesOf[objectKey{"Service", namespace, s.Metadata.Name}]
		if len(given) == 0 {
			given = c.mirrorEndpoints(s)
		}
		if s.edited && len(s.Spec.Selector) > 0 {
			for _, stale := range given {
				stale.Endpoints = nil
			}
			given = nil
		}

		selected := slices.DeleteFunc(index.find(namespace, s.Spec.Selector), func(p *pod) bool {
			alreadyListed := len(given) > 0 && p.source != nil // given slices lack only the assumed Pods
			return alreadyListed || !p.running()
		})
		c.addSlices(s, selected)

		switch usable, missing := c.countEndpoints(given); {
		case len(selected) > 0 || s.Spec.Type == "ExternalName" || c.selectsOthers(s):
		case missing > 0 && usable > 0:
			partlyKnown = append(partlyKnown, s.host())
		case missing > 0, len(given) == 0 && !c.showsPodsOf(s):
			c.podless[s.host()] = true
			unknown = append(unknown, s.host())
		case len(given) == 0 && s.source != nil:
			c.podless[s.host()] = true
			unmatched = append(unmatched, s.host())
			p := s.source.problem(ruleSelectorUnmatched, diag.Warning, k8s.LookUp(s.source.spec(), "selector").Key,
				"no Pod has all of these labels, so requests to %s fail", s.source)
			c.unmatched = append(c.unmatched, p.restingOn(c.doubtAboutEndpoints(s.host())))
		}
		if c.doubtAboutEndpoints(s.host()) != nil {
			c.unknownEndpoints = append(c.unknownEndpoints, s.host())
		}
	}

	c.unknownEndpoints = append(c.unknownEndpoints, unknown...)
	c.noteList(unknown, "the endpoints of %s are unknown; add the Pods or their Deployments")
	c.noteList(unmatched, "nothing in the input matches the selector of %s")
	c.noteList(partlyKnown, "istiod ignores the endpoints of %s whose Pods are not in the input")
}

// showsPodsOf reports whether the input has the Pods that a Service is meant for, although it selects none: those of a cluster,
// or a workload with its name. Otherwise a chart or an operator may run them.
func (c *cluster) showsPodsOf(s *service) bool {
	return len(s.Spec.Selector) > 0 && slices.ContainsFunc(c.objects, func(t typed) bool {
		o := t.head().source
		if o == nil || o.Namespace != s.Metadata.Namespace || !o.HasPods() {
			return false
		}
		if p, ok := t.(*pod); ok && p.isHook() {
			return false
		}
		return o.manifest.Live || s.isNamedAfter(o)
	})
}

// podIndex lists the Pods that have each label.
type podIndex map[namespacedLabel][]*pod

type namespacedLabel struct{ namespace, key, value string }

func newPodIndex(pods []*pod) podIndex {
	index := podIndex{}
	for _, p := range pods {
		for key, value := range p.Metadata.Labels {
			label := namespacedLabel{p.Metadata.Namespace, key, value}
			index[label] = append(index[label], p)
		}
	}
	return index
}

// find returns the Pods that a Service's selector selects, in order. An empty selector selects none.
func (x podIndex) find(namespace string, selector labels) []*pod {
	for key, value := range selector { // any of its labels narrows the search
		return slices.DeleteFunc(slices.Clone(x[namespacedLabel{namespace, key, value}]), func(p *pod) bool { return !p.Metadata.Labels.Has(selector) })
	}
	return nil
}

// selectsOthers reports whether a Service without Pods selects a WorkloadEntry, or a workload that is scaled to zero.
func (c *cluster) selectsOthers(s *service) bool {
	return len(s.Spec.Selector) > 0 && slices.ContainsFunc(c.objects, func(t typed) bool {
		o := t.head().source
		if o == nil || o.Namespace != s.Metadata.Namespace {
			return false
		}
		if o.IsStopped() && s.selects(o) {
			return true
		}
		return o.Kind == "WorkloadEntry" && k8s.LabelsAt(o.spec(), "labels").With(t.head().Metadata.Labels).Has(s.Spec.Selector)
	})
}

// countEndpoints counts the endpoints that istiod can use, and those whose Pod is missing.
func (c *cluster) countEndpoints(given []*endpointSlice) (usable, missing int) {
	for _, slice := range given {
		for _, e := range slice.Endpoints {
			ref := e.TargetRef
			if ref == nil || ref.Kind != "Pod" {
				usable++
				continue
			}
			if ref.Namespace == "" {
				ref.Namespace = slice.Metadata.Namespace
			}
			if c.byKey[objectKey{"Pod", ref.Namespace, ref.Name}] != nil {
				usable++
			} else {
				missing++
			}
		}
	}
	return usable, missing
}

// addSlices publishes Pods as endpoints of a Service. Pods share a slice if a named target port has the same number in them.
func (c *cluster) addSlices(s *service, pods []*pod) {
	var made []*endpointSlice
	for _, p := range pods {
		var ports []k8s.EndpointPort
		for _, sp := range s.Spec.Ports {
			sp.Port = sp.TargetPort.In(&p.Spec)
			if sp.Port != 0 {
				ports = append(ports, sp.EndpointPort)
			}
		}

		family := k8s.AddressType(p.Status.PodIP)
		i := slices.IndexFunc(made, func(slice *endpointSlice) bool {
			return slice.AddressType == family && slices.Equal(slice.Ports, ports)
		})
		if i < 0 {
			i = len(made)
			made = append(made, c.addSlice(s, k8s.SliceBody{AddressType: family, Ports: ports}))
		}

		terminating := !p.Metadata.DeletionTimestamp.IsZero()
		takesRequests := p.ready() && !terminating
		e := k8s.Endpoint{Addresses: []string{p.Status.PodIP}, NodeName: p.Spec.NodeName}
		e.TargetRef = &k8s.Reference{Kind: "Pod", Name: p.Metadata.Name, Namespace: p.Metadata.Namespace}
		e.Conditions.Ready = new(takesRequests || s.Spec.PublishNotReadyAddresses)
		e.Conditions.Serving = new(p.ready())
		e.Conditions.Terminating = &terminating
		made[i].Endpoints = append(made[i].Endpoints, e)
	}
}

// mirrorEndpoints turns the v1 Endpoints of a Service, if the input has them, into slices.
func (c *cluster) mirrorEndpoints(s *service) []*endpointSlice {
	legacy, ok := c.byKey[objectKey{"Endpoints", s.Metadata.Namespace, s.Metadata.Name}].(*legacyEndpoints)
	if !ok {
		return nil
	}
	var made []*endpointSlice
	for _, body := range legacy.Slices() {
		made = append(made, c.addSlice(s, body))
	}
	return made
}

func (c *cluster) addSlice(s *service, body k8s.SliceBody) *endpointSlice {
	meta := k8s.Metadata{
		Name: fmt.Sprintf("%s-assumed-%d", s.Metadata.Name, len(c.objects)), Namespace: s.Metadata.Namespace,
		Labels: labels{k8s.ServiceLabel: s.Metadata.Name},
	}
	slice := &endpointSlice{header: header{APIVersion: "discovery.k8s.io/v1", Kind: "EndpointSlice", Metadata: meta}, SliceBody: body}
	c.add(slice)
	return slice
}
