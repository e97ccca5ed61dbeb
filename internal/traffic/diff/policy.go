package diff

import (
	"maps"
	"slices"
	"strconv"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// policy compares the assignment's policy field by field.
func (c *comparison) policy(was, now *endpointv3.ClusterLoadAssignment_Policy) {
	report := func(field, old, new string) {
		if old != new {
			c.add(Change{Kind: Policy, Field: field, Old: old, New: new, OldPath: "policy." + field, NewPath: "policy." + field})
		}
	}
	report("drop_overloads", canonical.Drops(was), canonical.Drops(now))
	factor := func(p *endpointv3.ClusterLoadAssignment_Policy) string {
		if text := numberText(p.GetOverprovisioningFactor()); text != "" || !c.dumped {
			return text
		}
		return "140"
	}
	report("overprovisioning_factor", factor(was), factor(now))
	if c.dumped {
		return // the rest is not in a dump
	}
	report("endpoint_stale_after", durationText(was), durationText(now))
	report("disable_overprovisioning", strconv.FormatBool(envoyapi.DisablesOverprovisioning(was)), strconv.FormatBool(envoyapi.DisablesOverprovisioning(now)))
	report("weighted_priority_health", strconv.FormatBool(was.GetWeightedPriorityHealth()), strconv.FormatBool(now.GetWeightedPriorityHealth()))
}

func numberText(v *wrapperspb.UInt32Value) string {
	if v == nil {
		return ""
	}
	return strconv.FormatUint(uint64(v.GetValue()), 10)
}

func durationText(p *endpointv3.ClusterLoadAssignment_Policy) string {
	if p.GetEndpointStaleAfter() == nil {
		return ""
	}
	return p.GetEndpointStaleAfter().AsDuration().String()
}

// cluster names the fields of the Cluster that differ, where both sides have one at hand, with the values of those that
// decide about load balancing. The load_assignment is compared on its own.
func (c *comparison) cluster(p Pair) {
	was, now := messageOf(p.Old), messageOf(p.New)
	if was == nil || now == nil || was == now {
		return
	}
	fields := map[string]protoreflect.FieldDescriptor{}
	for _, d := range protodiff.Compare(was, now, "Cluster.load_assignment") {
		if len(d.Fields) > 0 {
			fields[string(d.Fields[0].Name())] = d.Fields[0]
		}
	}
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		change := Change{Kind: Cluster, Field: name}
		if balances(name) {
			change.Old, change.New = valueText(was.ProtoReflect(), fields[name]), valueText(now.ProtoReflect(), fields[name])
		}
		c.add(change)
	}
}

// balances tells whether a field of the Cluster is about load balancing. The values of others may be long, and secret.
func balances(field string) bool {
	switch field {
	case "type", "lb_policy", "load_balancing_policy", "common_lb_config", "lb_subset_config", "round_robin_lb_config", "least_request_lb_config",
		"ring_hash_lb_config", "maglev_lb_config", "ignore_health_on_host_removal":
		return true
	}
	return false
}

// valueText is the value of a field on one line; empty when it is unset.
func valueText(m protoreflect.Message, f protoreflect.FieldDescriptor) string {
	switch {
	case f.HasPresence() && !m.Has(f):
		return ""
	case f.Message() != nil:
		return jsonText(m.Get(f).Message().Interface())
	case f.Enum() != nil:
		number := m.Get(f).Enum()
		if value := f.Enum().Values().ByNumber(number); value != nil {
			return string(value.Name())
		}
		return strconv.Itoa(int(number))
	}
	return m.Get(f).String()
}

func messageOf(r *eds.Resource) *clusterv3.Cluster {
	if r.Cluster == nil || r.Cluster.Message == nil {
		return nil
	}
	return r.Cluster.Message
}
