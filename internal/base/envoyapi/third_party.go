package envoyapi

import (
	"slices"
	"strings"
)

// vendorPackages are the prefixes of the types that known builds add to Envoy.
var vendorPackages = map[string][]string{
	"cilium": {"cilium."},
	"espv2":  {"espv2.", "google.api.envoy."},
	"istio":  {"istio.", "io.istio.", "stats.", "envoy.extensions.stackdriver."},
	"gloo": {
		"io.solo.", "solo.io.", "gloo.", "envoy.api.v2.filter.http.", "envoy.config.transformer.", "envoy.config.filter.http.aws_lambda.v2.",
		"envoy.config.filter.http.solo_", "envoy.config.filter.http.transformation_ee.", "envoy.config.filter.http.modsecurity.",
		"envoy.config.filter.http.sanitize.", "envoy.config.filter.http.nats.",
	},
}

// Vendor returns the known build of Envoy that adds a type: "cilium", "espv2", "gloo", "istio" or "".
func Vendor(name string) string {
	for vendor, prefixes := range vendorPackages {
		if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			return vendor
		}
	}
	return ""
}

// IsThirdParty reports whether a type that the stock Envoy lacks may belong to a custom build, as opposed to being misspelt
// or part of a removed API.
func IsThirdParty(name string, version int) bool {
	if Vendor(name) != "" {
		return true
	}
	if UnknownTypeReason(name, version) == "" {
		return false
	}

	pkg := packageOf(name)
	isOldAPI := IsOldAssignment(name) || v2Package().MatchString(pkg)
	isCurrentAPI := strings.HasPrefix(name, PolicyPackage) || strings.Contains(envoyTypes, "\n"+pkg+".")
	return !isOldAPI && !isCurrentAPI && NearestType(name) == ""
}

// Listed reports whether a type is among the patterns, which are full names or prefixes that end in "*". A pattern may be
// written as a type URL.
func Listed(patterns []string, name string) bool {
	return slices.ContainsFunc(patterns, func(pattern string) bool {
		prefix, wildcard := strings.CutSuffix(MessageName(pattern), "*")
		if wildcard {
			return strings.HasPrefix(name, prefix)
		}
		return name == prefix
	})
}
