package rewrite

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/text/hostfield"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
)

// arrival is a new host, as the user gave it and as it is written.
type arrival struct {
	given, written *endpointv3.LbEndpoint // given may be nil
	group          *endpointv3.LocalityLbEndpoints
	isGroupNew     bool
}

// describe returns the line of the change. One with inherited settings has its own code, so that a summary keeps them.
func (a arrival) describe() diag.Note {
	details := canonical.Group(a.group)
	if a.isGroupNew {
		details = "new: " + details
	}
	if weight := weightOf(a.written); weight > 1 {
		details += fmt.Sprintf(", weight %d", weight)
	}
	if health := a.written.GetHealthStatus(); health > corev3.HealthStatus_HEALTHY {
		details += ", " + health.String()
	}

	inherited := append(a.inheritedSocketLabels(), a.inheritedHealthCheck()...)
	if len(inherited) == 0 {
		return diag.Notef("added", "added (%s)", details)
	}
	return diag.Notef("added-inheriting", "added (%s); inherits %s", details, strings.Join(inherited, ", "))
}

// inheritedSocketLabels returns the socket labels that the host has from its peers or its locality.
func (a arrival) inheritedSocketLabels() (settings []string) {
	owners := map[string]hostfield.Message{}
	for _, owner := range []hostfield.Message{a.group, a.written} {
		for key := range hostfield.SocketLabels(owner) {
			owners[key] = owner
		}
	}

	for key, owner := range owners {
		if l := (hostfield.Label{Namespace: transportNamespace, Key: key}); l.In(a.given) == nil {
			settings = append(settings, spellSetting(l.Field(), owner))
		}
	}
	slices.Sort(settings)
	return settings
}

func (a arrival) inheritedHealthCheck() (settings []string) {
	for _, field := range hostfield.HealthCheckFields(a.written) {
		if field.Describe(a.written) != field.Describe(a.given) {
			settings = append(settings, spellSetting(field, a.written))
		}
	}
	return settings
}

// spellSetting returns FIELD=VALUE as a user would type it, or only the field if its value is secret.
func spellSetting(field hostfield.Field, owner hostfield.Message) string {
	if redact.IsSecretHeader(field.Label.Key) {
		return field.Name
	}

	value := field.Describe(owner)
	if text, err := strconv.Unquote(value); err == nil {
		value = text
	}
	return field.Name + "=" + value
}
