package oldapi

import (
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// The rules that report the parts of the original API.
const (
	DropsRule            = "drop-overloads-multiple"
	EndpointNameRule     = "endpoint-name-not-implemented"
	namedEndpointsRule   = "named-endpoints-ignored"
	overprovisioningRule = "disable-overprovisioning-removed"
	typeRule             = "v2-type"
	responseTypeRule     = "response-type-not-subscribed"
)

// FixRemovesPart reports whether the fix of a rule takes a part of the original API out of a file.
func FixRemovesPart(rule string) bool {
	return rule == typeRule || rule == EndpointNameRule || rule == overprovisioningRule
}

// Allows reports whether a problem of a resource says only that today's clients lack a part of the original API.
func Allows(r *eds.Resource, p diag.Problem) bool {
	switch p.Rule {
	case DropsRule, namedEndpointsRule:
		return true
	case EndpointNameRule:
		_, isDefined := endpointNameAt(r, p.Path)
		return isDefined
	case responseTypeRule:
		return hasOldResponse(r)
	case "deprecated-field": // in v2
		return slices.Equal(p.Path, envoyapi.DisableOverprovisioningPath)
	}
	return isRemovedField(p) || HasOldVersion(r) && isOwnType(r, p)
}

// RulesOutEnvoy reports whether a resolved resource has a part that Envoy rejects even if a server translates it to v3.
func RulesOutEnvoy(r *eds.Resource) bool {
	hasSeveralDrops := len(r.Assignment.GetPolicy().GetDropOverloads()) > 1
	return IsResolved(r) && (hasSeveralDrops || UsesEndpointNames(r))
}

// WasFollowed reports whether a simulation with these notes followed the API's documentation where the client does not.
func WasFollowed(notes diag.Notes) bool {
	return slices.ContainsFunc(notes, func(n diag.Note) bool { return n.Code == "as-documented" })
}

// Restate turns a problem that a check found in a resolved resource into one of the text that was written.
func Restate(r *eds.Resource, p diag.Problem) diag.Problem {
	if !IsResolved(r) {
		return p
	}

	name, isDefined := endpointNameAt(r, p.Path)
	isInEndpoint := len(p.Path) > hostSteps && p.Path[hostSteps].Name == "endpoint"
	switch {
	case p.Rule == EndpointNameRule:
		p.Message = fmt.Sprintf("endpoint_name %q is not defined in named_endpoints", name)
	case !isDefined || !isInEndpoint:
	case strings.HasPrefix(p.Rule, "duplicate-"): // the definition is sound, but used once too often
		p.Path = p.Path[:hostSteps:hostSteps].Field("endpoint_name")
	default:
		p.Path = diag.Path{}.Field("named_endpoints").Key(name).Join(p.Path[hostSteps+1:])
	}
	return p
}

// ForToday returns a resource as today's clients would get it, or r itself if that is how it is read.
func ForToday(r *eds.Resource) *eds.Resource {
	if !r.OldTypeRequested {
		return Written(r)
	}

	out := *Written(r)
	hasServedCluster := out.Cluster != nil && !out.Cluster.FromFlag && out.Origin != eds.OriginBootstrap
	if hasServedCluster { // it was requested in the same version, and a client gets no further
		out.Cluster = new(*out.Cluster)
		out.Cluster.Problems = withRemovedType(envoyapi.ClusterURL(r.APIVersion), out.Cluster.Problems)
	} else {
		out.Problems = withRemovedType(envoyapi.AssignmentURL(r.APIVersion), out.Problems)
	}
	return &out
}

func withRemovedType(url string, problems []diag.Problem) []diag.Problem {
	message := fmt.Sprintf("type %q belongs to an API that was removed in Envoy 1.18", url)
	return append([]diag.Problem{{Rule: typeRule, Message: message}}, problems...)
}

// hostSteps is the length of the path endpoints[i].lb_endpoints[j].
const hostSteps = 4

// endpointNameAt returns the endpoint_name that is written for the host into which a path leads.
func endpointNameAt(r *eds.Resource, path diag.Path) (name string, isDefined bool) {
	if len(path) < hostSteps || path[0].Name != "endpoints" || path[2].Name != "lb_endpoints" {
		return "", false
	}

	cla := Written(r).Assignment
	group, index := path[1].Index, path[3].Index
	if group >= len(cla.GetEndpoints()) || index >= len(cla.Endpoints[group].GetLbEndpoints()) {
		return "", false
	}
	name = cla.Endpoints[group].LbEndpoints[index].GetEndpointName()
	return name, name != "" && cla.NamedEndpoints[name] != nil
}

func isRemovedField(p diag.Problem) bool { return p.Rule == overprovisioningRule && p.RemovedAPI }

func isRemovedType(p diag.Problem) bool {
	return len(p.Path) == 0 && (p.RemovedAPI || p.Rule == typeRule)
}

// isOwnType reports whether a problem is about the old type of an assignment, or of the Resource that wraps it.
func isOwnType(r *eds.Resource, p diag.Problem) bool {
	isWrapped := r.Response != nil && r.Response.Wrapped
	return isRemovedType(p) && (p.Rule == typeRule || isWrapped)
}
