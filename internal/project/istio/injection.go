package istio

import "cmp"

const (
	labelDataplane = "istio.io/dataplane-mode"
	labelInject    = "sidecar.istio.io/inject"
	labelTLSMode   = "security.istio.io/tlsMode"
)

// labelInjected gives assumed Pods the label by which istiod knows that they have a sidecar. An AUTO_PASSTHROUGH gateway gets
// no other endpoints.
func (c *cluster) labelInjected() {
	for namespace, pods := range c.podsByNamespace() {
		var inherited labels
		if o := c.byKey[objectKey{"Namespace", "", namespace}]; o != nil {
			inherited = o.head().Metadata.Labels
		}
		if c.refusesSidecars(namespace) {
			continue
		}
		for _, p := range pods {
			own := p.Metadata.Labels
			refuses := cmp.Or(own[labelInject], p.Metadata.Annotations[labelInject]) == "false"
			isAmbient := cmp.Or(own[labelDataplane], inherited[labelDataplane]) == "ambient"
			if p.started && !refuses && !isAmbient {
				p.Metadata.Labels = labels{labelTLSMode: "istio"}.With(own)
			}
		}
	}
}
