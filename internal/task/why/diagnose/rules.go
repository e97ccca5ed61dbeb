package diagnose

// role is how a diagnosis treats the findings of a rule. Those of any other rule are causes according to their severity.
type role uint32

const (
	overLimitOfInput  role = 1 << iota // the file was not read
	mayBeCutOff                        // in a file that was named, it is an error of the input
	unrendered                         // the file is a template
	unfollowedPath                     // a file that the configuration names is not in the input
	simulated                          // the simulation and the state of the proxy show what comes of it
	foundByWalk                        // following the routes finds it too, unless the configuration is rejected for it
	unknownCluster                     // a route names a cluster that is not defined
	stopsGRPCCalls                     // if gRPC rejects it
	notServed                          // a control plane does not send a resource that its others refer to
	losesUpdate                        // the proxy accepts an update, but does not apply it
	idlesHosts                         // it is only a hint for validate, but explains a share
	ignoresWeights                     // it answers why weights have no effect
	ignoresZones                       // zone-aware routing is set up, but inactive
	ofLocalityWeights                  // its fix is one of several that make the weights of localities count
	ofEndpointWeights                  // the policy does not use them
	ofNewAPI                           // it may not apply to an earlier version of Envoy
	losesField                         // a part of the file is not read
	ofUnknownType                      // an extension has a type that Envoy does not know
	unnamedAssignment                  // as in an excerpt
	clusterConstraint                  // it may be about the name, which an excerpt lacks
	gatewayCondition                   // a controller would report it in the status of a Gateway API object
	invalidObject                      // Kubernetes or istiod does not take the object
	looksLikeHosts                     // the user may take a setting for the hosts, so it is a warning for a running proxy too
	lacksNode                          // the command line of Envoy may supply it
	coversSeveral                      // it reports unrelated mistakes, and the fix in its explanation suits only some
	ofConfigSource                     // it is about the way to a control plane
	ofTarget                           // it is reported at the routes if these are not followed from their API listener
)

const ruleRouterMissing = "router-missing"

// ruleRoles has every rule of validate that a diagnosis names.
var ruleRoles = map[string]role{
	"limit-exceeded":        overLimitOfInput,
	"syntax":                mayBeCutOff,
	"yaml-document":         mayBeCutOff,
	"template-unrendered":   mayBeCutOff | unrendered,
	"eds-path-not-found":    unfollowedPath,
	"config-path-not-found": unfollowedPath,

	"no-assignment":         simulated,
	"no-usable-endpoint":    simulated,
	"panic-ignores-health":  simulated,
	"eds-no-endpoints":      simulated,
	"grpc-target-unmatched": simulated | ofTarget,
	"grpc-no-usable-route":  simulated | ofTarget,
	"keepalive-too-large":   simulated,
	"stale-after-removes":   simulated,

	"destination-without-hosts": foundByWalk,
	"route-backend-unusable":    foundByWalk,
	ruleRouterMissing:           foundByWalk,

	"node-id-missing":       lacksNode,
	"route-cluster-unknown": unknownCluster | foundByWalk,
	"resource-not-received": notServed,
	"grpc-listener-filters": stopsGRPCCalls,
	"grpc-routing-invalid":  stopsGRPCCalls | coversSeveral,

	"eds-empty-update":          losesUpdate,
	"file-eds-pb-garbage":       losesUpdate,
	"file-eds-wrong-shape":      losesUpdate,
	"resource-name-not-watched": losesUpdate,
	"sotw-wrapper-empty-name":   losesUpdate,
	"leds-list-collection":      losesUpdate,
	"leds-over-sotw-ads":        losesUpdate,

	"load-assignment-in-eds-cluster": looksLikeHosts,

	"priority-without-health-source":   idlesHosts,
	"zone-aware-inactive":              idlesHosts | ignoresZones,
	"endpoint-weight-ignored":          ignoresWeights | ofEndpointWeights,
	"locality-duplicate":               ignoresWeights | ofLocalityWeights,
	"locality-weight-ignored":          ignoresWeights | ofLocalityWeights,
	"locality-weight-missing":          ignoresWeights | ofLocalityWeights,
	"locality-weight-without-locality": ignoresWeights | ofLocalityWeights,
	"subset-locality-weights":          ignoresWeights | ofLocalityWeights,

	"v2-type":                          ofNewAPI,
	"transport-api-version-v2":         ofNewAPI,
	"disable-overprovisioning-removed": ofNewAPI,
	"typed-config-missing":             ofNewAPI,
	"unknown-field":                    ofNewAPI | losesField,
	"any-type-unknown":                 ofNewAPI | ofUnknownType,
	"cla-cluster-name-empty":           unnamedAssignment,
	"cluster-constraint":               clusterConstraint | coversSeveral,

	"any-type-mismatch":          coversSeveral,
	"any-type-missing":           coversSeveral,
	"config-file-invalid":        coversSeveral,
	"config-source-invalid":      coversSeveral | ofConfigSource,
	"deprecated-field":           coversSeveral,
	"eds-source-cluster-unknown": coversSeveral | ofConfigSource,
	"listener-invalid":           coversSeveral,
	"route-invalid":              coversSeveral,

	"istio-gateway-condition": gatewayCondition,
	"istio-object-invalid":    invalidObject,
}

// plays reports whether a rule has a role.
func plays(rule string, r role) bool { return ruleRoles[rule]&r != 0 }
