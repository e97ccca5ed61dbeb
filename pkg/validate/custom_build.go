package validate

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/internal/model/custombuild"
	"github.com/edsctl/edsctl/internal/text/decode"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// proxyBuild adjusts the problems of one resource to the build of Envoy that receives it.
type proxyBuild struct {
	custombuild.Build
	context *lint.Context
	message proto.Message // the cluster, assignment, listener or route configuration
	istiod  *bool         // nil until a rule asks
}

func newProxyBuild(c *lint.Context, m proto.Message, o Options) *proxyBuild {
	return &proxyBuild{Build: o.Deployments.BuildOf(c.Resource, o.CustomTypes), context: c, message: m}
}

// generated returns the message that shows whether a control plane generated a resource.
func generated(c *lint.Context) proto.Message {
	if c.Cluster != nil {
		return c.Cluster.Message
	}
	return c.Resource.Assignment
}

// controllerHabits are the rules that report harmless parts of every configuration from Contour or Envoy Gateway, which their
// users cannot change.
var controllerHabits = []string{"deprecated-field", "per-filter-config-unused", "zone-aware-inactive"}

// keep reports whether a problem applies to the build. It gives a third-party type that the build lacks the rule of an
// unknown type.
func (b *proxyBuild) keep(p *diag.Problem) bool {
	c := b.context
	if slices.Contains(controllerHabits, p.Rule) && c.Source != eds.FromBootstrap && c.Deployment.IngressController() != nil {
		return false
	}

	switch p.Rule {
	case decode.CustomType:
		p.Rule = "any-type-unknown"
		return !b.Has(p.Type)
	case "cluster-type-unknown":
		if b.Running {
			return false
		}
		name := envoyapi.MessageName(c.Cluster.Message.GetClusterType().GetTypedConfig().GetTypeUrl())
		isInBuild := name != "" && envoyapi.IsThirdParty(name, c.EnvoyVersion) && b.Has(name)
		return !isInBuild
	case "lb-policy-unknown":
		if c.Cluster == nil {
			return true
		}
		if name := custombuild.Policy(c.Cluster.Message, c.EnvoyVersion); name != "" && b.Has(name) {
			p.Envoy.Effect = new(diag.None) // gRPC may still lack it
		}
	case "deprecated-field", "locality-weight-ignored", "regex-too-large": // Istio's users cannot change the first two, and it raises the limit
		if b.istiod == nil {
			b.istiod = new(c.Source != eds.FromBootstrap && b.FromIstiod(b.message))
		}
		return !*b.istiod
	}
	return true
}

// lacks reports whether a problem is about a value that the decoder left out and that the build cannot read either.
func (b *proxyBuild) lacks(p diag.Problem) bool { return p.Rule == decode.CustomType && !b.Has(p.Type) }
