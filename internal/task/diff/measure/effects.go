package measure

import (
	"cmp"
	"math"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	listenerv3 "github.com/envoyproxy/go-control-plane/envoy/config/listener/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/anypb"

	"github.com/edsctl/edsctl/internal/model/fieldclass"
	"github.com/edsctl/edsctl/internal/model/protodiff"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/traffic/diff"
)

// ChangeOf describes a difference between two messages at the given places.
func ChangeOf(c *match.Comparison, kind diff.Kind, d *protodiff.Difference, was, now side.Place) diff.Change {
	change := diff.Change{
		Kind: kind, Field: cmp.Or(d.Name(), "unknown fields"), Old: d.Old, New: d.New,
		OldPath: d.OldPath.String(), NewPath: d.NewPath.String(), Effect: EffectOf(d), Limit: LimitOf(d), Summary: d.Summary(),
	}
	if filter := d.DisabledFilter(); filter != "" && now.Requests != "" {
		change.Summary = filter + " is off for " + now.Requests
	}
	if endsUnlimitedTime(d) {
		change.Summary = result.ExtendSummary(change.Summary, ", where 0s meant no limit")
	}
	if d.Removed {
		change.NewPath, now = "", side.Place{}
	} else if d.Added {
		change.OldPath = ""
	}
	return c.Located(change, was.Join(d.OldPath), now.Join(d.NewPath))
}

// EffectOf says whether a difference can affect requests. Only the caller knows if the effect is computed.
func EffectOf(d *protodiff.Difference) diff.Effect {
	// Many filters have a stat_prefix, and the classification does not look inside them.
	isIrrelevant := ClassOf(d.Fields) == fieldclass.Irrelevant || d.Through("stat_prefix") || inIrrelevantFilter(d.Elements)
	if isIrrelevant || spellsOutDefault(d) {
		return diff.NoEffect
	}
	return diff.NotComputed
}

// LimitOf returns the direction of a difference in a timeout or a circuit breaker's limit, or "".
func LimitOf(d *protodiff.Difference) diff.Limit {
	switch before, after, ok := fieldclass.CompareLimits(d.Fields, d.OldValue, d.NewValue); {
	case !ok:
		return ""
	case liftsTimeout(d, before, after):
		return diff.Lifted
	case after > before:
		return diff.Raised
	case after < before:
		return diff.Lowered
	}
	return diff.SameLimit
}

// maxTimeoutFactor is how much longer a timeout may get without a review. More is often a mistaken unit.
const maxTimeoutFactor = 10

// liftsTimeout reports whether a limit is a timeout that is turned off, or becomes much longer. The values are in seconds.
func liftsTimeout(d *protodiff.Difference, before, after float64) bool {
	isTimeout := d.Fields[len(d.Fields)-1].Message().Name() == "Duration"
	return isTimeout && after/before > maxTimeoutFactor+result.Negligible
}

// endsUnlimitedTime reports whether a timeout that was turned off with 0s now applies.
func endsUnlimitedTime(d *protodiff.Difference) bool {
	before, after, ok := fieldclass.CompareLimits(d.Fields, d.OldValue, d.NewValue)
	wasTurnedOff := d.OldValue.IsValid() && math.IsInf(before, 1)
	return ok && wasTurnedOff && after < before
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

// ClassOf returns what the field at the end of a path can do to requests.
func ClassOf(fields []protoreflect.FieldDescriptor) fieldclass.Class {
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

// ClusterDifferences compares the settings of two clusters.
func ClusterDifferences(was, now *clusterv3.Cluster) []protodiff.Difference {
	return protodiff.Compare(withThresholds(was), withThresholds(now), "Cluster.load_assignment")
}

// withThresholds returns a shallow copy of a cluster with circuit breakers for each routing priority. Missing ones equal
// empty ones, and this way their limits are compared one by one.
func withThresholds(cluster *clusterv3.Cluster) proto.Message {
	breakers := cmp.Or(proto.CloneOf(cluster.GetCircuitBreakers()), &clusterv3.CircuitBreakers{})
	for _, priority := range []corev3.RoutingPriority{corev3.RoutingPriority_DEFAULT, corev3.RoutingPriority_HIGH} {
		if !slices.ContainsFunc(breakers.Thresholds, func(t *clusterv3.CircuitBreakers_Thresholds) bool { return t.GetPriority() == priority }) {
			breakers.Thresholds = append(breakers.Thresholds, &clusterv3.CircuitBreakers_Thresholds{Priority: priority})
		}
	}
	cluster = side.WithContainers(cluster).(*clusterv3.Cluster)
	cluster.CircuitBreakers = breakers
	return cluster
}
