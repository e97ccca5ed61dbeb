// Package remedy words the changes to a cluster's load balancing settings. The place of a setting depends on the policy, and on
// whether the cluster uses lb_policy or load_balancing_policy; in another place, Envoy rejects or ignores it.
package remedy

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// DefaultLocalityWeights is the field that turns on locality weights in a cluster with default settings.
const DefaultLocalityWeights = "common_lb_config." + weighted

const weighted = "locality_weighted_lb_config"

// Join lists changes that are all needed.
func Join(steps []string) string { return phrase.Series(steps, ", and ") }

// LocalityWeights returns the changes after which Envoy follows the weights of a cluster's localities.
func LocalityWeights(balancing *policy.Config) (steps []string) {
	if balancing.Has("load_aware_locality") { // it computes weights of its own
		steps = append(steps, "replace the load_aware_locality policy with its endpoint_picking_policy")
	}
	if !balancing.LocalityWeights() {
		steps = append(steps, weighLocalities(balancing.Picker()))
	}
	if subsets := balancing.Find("subset"); subsets != nil && !subsets.Subset.LocalityWeightAware {
		steps = append(steps, "set "+Field(subsets, "locality_weight_aware: true"))
	}
	return steps
}

func weighLocalities(picker *policy.Config) string {
	switch picker.Name {
	case "client_side_weighted_round_robin":
		return "make client_side_weighted_round_robin the endpoint_picking_policy of a wrr_locality policy"
	case "dynamic_modules":
		return "use the round_robin policy with locality_lb_config." + weighted + ": {}"
	}

	if picker.ZoneAware.Path != nil { // the two fields exclude each other
		return "replace " + localityField(picker, "zone_aware_lb_config") + " with " + weighted + ": {}"
	}
	return "set " + localityField(picker, weighted+": {}")
}

// Field says where one of a policy's own settings goes. The setting may include its value.
func Field(balancing *policy.Config, setting string) string {
	switch {
	case balancing.FromExtension:
		return setting + " in the " + balancing.Name + " policy"
	case balancing.Subset != nil:
		return "lb_subset_config." + setting
	}
	return balancing.Name + "_lb_config." + setting
}

// ZoneField says where a setting of zone-aware routing goes.
func ZoneField(balancing *policy.Config, setting string) string {
	return localityField(balancing.Picker(), "zone_aware_lb_config."+setting)
}

func localityField(picker *policy.Config, setting string) string {
	switch {
	case !picker.FromExtension:
		return "common_lb_config." + setting
	case picker.Hash != nil:
		return Field(picker, setting)
	}
	return Field(picker, "locality_lb_config."+setting)
}

// ZoneRouting says how to change the shares that zone-aware routing gives.
func ZoneRouting(balancing *policy.Config) string {
	off := "to turn zone-aware routing off, set " + ZoneField(balancing, "routing_enabled: {value: 0}")
	switch picker := balancing.Picker(); {
	case picker.Name == "client_side_weighted_round_robin": // it has no locality_lb_config
		return "to turn zone-aware routing off in all clusters, set the runtime key upstream.zone_routing.enabled to 0"
	case picker.FromExtension:
		return off + "; to keep requests in the proxy's zone, set force_local_zone: {} there instead"
	}
	return off + "; to keep requests in the proxy's zone, move the policy and its zone_aware_lb_config to load_balancing_policy, " +
		"with locality_lb_config.zone_aware_lb_config.force_local_zone: {}"
}

// RoundRobin says how to replace a cluster's policy with one that follows the weights of endpoints.
func RoundRobin(balancing *policy.Config) string {
	if picker := balancing.Picker(); picker.FromExtension {
		return "replace " + picker.Name + " with round_robin or least_request in load_balancing_policy"
	}
	return "set lb_policy to ROUND_ROBIN or LEAST_REQUEST"
}

// PanicThreshold names the number that decides when a cluster panics.
func PanicThreshold(r *eds.Resource) string {
	return Effective(r, "common_lb_config.healthy_panic_threshold.value", "upstream.healthy_panic_threshold")
}

// MaxEjectionPercent names the number that limits a cluster's ejections.
func MaxEjectionPercent(r *eds.Resource) string {
	return Effective(r, "max_ejection_percent", "outlier_detection.max_ejection_percent")
}

// Effective names a numeric field, or its runtime key if the bootstrap overrides the field with it.
func Effective(r *eds.Resource, field, key string) string {
	if _, overridden := eds.RuntimeInteger(r.Surroundings().Runtime()[key]); overridden {
		return "the runtime key " + key
	}
	return field
}

// SubsetFallback returns the change after which the requests that match no subset find a host.
func SubsetFallback(balancing *policy.Config) string {
	subsets := balancing.Subset
	if subsets == nil {
		return "set a fallback_policy"
	}

	hasOwnFallback := func(s policy.SubsetSelector) bool { return s.Fallback != "NOT_DEFINED" }
	switch {
	case slices.ContainsFunc(subsets.Selectors, hasOwnFallback):
		return "change the fallback_policy that applies, which is the subset selector's if it has one"
	case subsets.Fallback == "DEFAULT_SUBSET":
		return "make default_subset equal the envoy.lb metadata of a host"
	case subsets.Fallback == "ANY_ENDPOINT": // it does not apply to a subset that has hosts
		return "restore the hosts of the subset"
	}
	return "set a fallback_policy"
}
