package istio

import (
	"slices"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// isPolicy reports whether an object lets the receiver of a request refuse it.
func (o *Object) isPolicy() bool {
	return o.Is("security.istio.io", "AuthorizationPolicy", "PeerAuthentication", "RequestAuthentication")
}

// Policies names the security policies that apply to a gateway, and to the Pods behind some of a proxy's clusters.
func (s *Sidecar) Policies(isUsed func(cluster string) bool) []string {
	c := s.translation.cluster
	if len(c.policies) == 0 {
		return nil
	}

	receivers := s.receivers(isUsed)
	var names []string
	for _, policy := range c.policies {
		if slices.ContainsFunc(receivers, func(r receiver) bool { return r.isSubjectTo(policy, s.translation.rootNamespace) }) {
			names = append(names, policy.withPlace())
		}
	}
	return names
}

// receivers returns the proxy itself if it is a gateway, and the Services and Pods behind the clusters that are used.
func (s *Sidecar) receivers(isUsed func(cluster string) bool) []receiver {
	var receivers []receiver
	if s.IsGateway() {
		r := receiver{namespace: s.caller.namespace, labels: s.labels, isGateway: true}
		for _, gateway := range s.caller.gateways {
			r.targets = append(r.targets, objectKey{"Gateway", gateway.Namespace, gateway.Name})
		}
		receivers = append(receivers, r)
	}

	c := s.translation.cluster
	pods := newPodIndex(all[*pod](c))
	for _, svc := range all[*service](c) {
		if !slices.ContainsFunc(s.translation.hostClusters[svc.host()], isUsed) {
			continue
		}
		namespace := svc.Metadata.Namespace
		receivers = append(receivers, receiver{namespace, svc.Spec.Selector, []objectKey{{"Service", namespace, svc.Metadata.Name}}, false})
		for _, p := range pods.find(namespace, svc.Spec.Selector) {
			receivers = append(receivers, receiver{namespace: namespace, labels: p.Metadata.Labels})
		}
	}
	return receivers
}

// receiver is a Pod that a request reaches.
type receiver struct {
	namespace string
	labels    labels
	targets   []objectKey // by which a targetRef can name it
	isGateway bool
}

func (r receiver) isSubjectTo(policy *Object, rootNamespace string) bool {
	if r.isGateway && policy.Kind == "PeerAuthentication" {
		return false
	}
	refs := k8s.Items(k8s.Child(policy.spec(), "targetRefs"))
	if ref := k8s.Child(policy.spec(), "targetRef"); ref.IsValid() {
		refs = append(refs, ref)
	}
	if len(refs) > 0 {
		return slices.ContainsFunc(refs, func(ref document.Node) bool {
			return slices.Contains(r.targets, objectKey{k8s.Text(ref, "kind"), policy.Namespace, k8s.Text(ref, "name")})
		})
	}
	return (policy.Namespace == r.namespace || policy.Namespace == rootNamespace) && r.labels.Has(k8s.LabelsAt(policy.spec(), "selector", "matchLabels"))
}
