package impact

import (
	"math"
	"slices"

	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/pkg/diff"
	"github.com/edsctl/edsctl/pkg/internal/engine/protodiff"
	"github.com/edsctl/edsctl/pkg/internal/model/fieldclass"
)

// effectOf says whether a difference can affect requests. Only the caller knows if the effect is computed.
func effectOf(d *protodiff.Difference) diff.Effect {
	// Many filters have a stat_prefix, and the classification does not look inside them.
	isIrrelevant := classOf(d.Fields) == fieldclass.Irrelevant || d.Through("stat_prefix") || inIrrelevantFilter(d.Elements)
	if isIrrelevant || spellsOutDefault(d) {
		return diff.NoEffect
	}
	return diff.NotComputed
}

// limitOf returns the direction of a difference in a timeout or a circuit breaker's limit, or "".
func limitOf(d *protodiff.Difference) diff.Limit {
	switch before, after, ok := fieldclass.CompareLimits(d.Fields, d.OldValue, d.NewValue); {
	case !ok:
		return ""
	case after > before:
		return diff.Raised
	case after < before:
		return diff.Lowered
	}
	return diff.SameLimit
}

// endsUnlimitedTime reports whether a timeout that was turned off with 0s now applies.
func endsUnlimitedTime(d *protodiff.Difference) bool {
	before, after, ok := fieldclass.CompareLimits(d.Fields, d.OldValue, d.NewValue)
	wasTurnedOff := d.OldValue.IsValid() && math.IsInf(before, 1)
	return ok && wasTurnedOff && after < before
}

// needsReview reports whether a change can harm requests in a way that is not computed.
func needsReview(c diff.Change) bool {
	return c.Effect == diff.NotComputed && c.Limit != diff.Raised && c.Limit != diff.SameLimit
}

// ignoreName records that a new name of the subject has no effect.
func (r *Result) ignoreName() {
	for i := range r.Changes {
		if r.Changes[i].Field == "name" {
			r.Changes[i].Effect = diff.NoEffect
		}
	}
}

// spellsOutDefault reports whether a difference is between a default and no value. That includes the API versions V3 and
// AUTO, and a STATIC cluster and one without a type.
func spellsOutDefault(d *protodiff.Difference) bool {
	if len(d.Fields) == 1 && d.Fields[0].FullName() == "envoy.config.cluster.v3.Cluster.type" {
		return d.Old+d.New == "STATIC"
	}

	staysV3 := d.Through("resource_api_version", "transport_api_version") && d.Old != "V2" && d.New != "V2"
	return d.SpellsOutDefault() || staysV3
}

func classOf(fields []protoreflect.FieldDescriptor) fieldclass.Class {
	class := fieldclass.Modelled
	for _, f := range fields {
		class = fieldclass.Field(class, f)
	}
	return class
}

// inIrrelevantFilter reports whether every version of the innermost filter among the elements only observes requests.
func inIrrelevantFilter(elements []proto.Message) bool {
	var innermost protoreflect.FullName
	irrelevant := false
	for _, element := range elements {
		switch element.(type) {
		case *listenerv3.ListenerFilter, *listenerv3.Filter, *hcmv3.HttpFilter:
			filter := element.(interface {
				GetName() string
				GetTypedConfig() *anypb.Any
			})
			isOther := proto.MessageName(element) != innermost
			irrelevant = (irrelevant || isOther) && fieldclass.Filter(filter.GetName(), filter.GetTypedConfig()) == fieldclass.Irrelevant
			innermost = proto.MessageName(element)
		}
	}
	return irrelevant
}

// balances reports whether the shares of a cluster show the effect of a difference in it.
func balances(d *protodiff.Difference) bool {
	return len(d.Fields) > 0 && balancingField(string(d.Fields[0].Name())) && classOf(d.Fields) == fieldclass.Modelled
}

func balancingField(name string) bool {
	return slices.Contains([]string{
		"lb_policy", "load_balancing_policy", "common_lb_config", "lb_subset_config",
		"round_robin_lb_config", "least_request_lb_config", "ring_hash_lb_config", "maglev_lb_config",
	}, name)
}
