package validate

import (
	"strings"

	"github.com/edsctl/edsctl/internal/check/lint"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// byFlag changes the effect of what is unknown or deprecated by --unknown-fields, which stands for Envoy's flags.
// The static visitor is that of the bootstrap and of binary payloads of clusters in it.
func byFlag(c *lint.Context, p *diag.Problem, effect diag.Effect) diag.Effect {
	rule := p.Rule
	static := effect == diag.Reject
	switch {
	case isUnknown(rule):
	case rule == "deprecated-field" || rule == "load-balancer-endpoints-ignored":
		// --ignore-unknown-dynamic-fields switches off the dynamic visitor; the static one goes on warning.
		if c.UnknownFields == "ignore" && (c.Origin == eds.OriginCDS || c.Source == eds.FromCDS) && c.Source != eds.FromBootstrap {
			return diag.None
		}
		if failsOnDeprecated(c, p) {
			return diag.Reject
		}
		return effect
	default:
		return effect
	}
	switch {
	case c.UnknownFields == "warn" && static: // --allow-unknown-static-fields
		return diag.Warn
	case c.UnknownFields == "strict" && !static: // --reject-unknown-dynamic-fields
		return diag.Reject
	case c.UnknownFields == "ignore" && !static: // --ignore-unknown-dynamic-fields
		return diag.None
	}
	return effect
}

// failsOnDeprecated tells whether the runtime of the bootstrap refuses a deprecated field. It can do so for what comes by
// xDS; the bootstrap itself is read before there is a runtime. A key for the one field wins over the general ones.
func failsOnDeprecated(c *lint.Context, p *diag.Problem) bool {
	if c.Bootstrap == nil || c.Source == eds.FromBootstrap {
		return false
	}
	runtime := c.Bootstrap.Runtime()
	_, field, _ := strings.Cut(p.Envoy.Message, "deprecated option '")
	field, _, _ = strings.Cut(field, "'")
	if allowed, set := eds.RuntimeFlag(runtime["envoy.deprecated_features:"+field]); set {
		return !allowed
	}
	failAll, _ := eds.RuntimeFlag(runtime["envoy.features.fail_on_any_deprecated_feature"])
	allowAll, _ := eds.RuntimeFlag(runtime["envoy.features.enable_all_deprecated_features"])
	return failAll && !allowAll
}

// isUnknown tells whether a rule is about a field or a value that Envoy does not know.
func isUnknown(rule string) bool {
	switch rule {
	case "unknown-field", "disable-overprovisioning-removed", "enum-name-unknown", "merge-key":
		return true
	}
	return false
}
