package fieldclass

import (
	"math"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// limit describes a field that is more lenient the higher it is.
type limit struct {
	unset        string // its default: a number, a duration, "none", or "" if it depends on other settings
	zeroDisables bool
}

// CompareLimits returns the two values of a timeout or of a circuit breaker's limit as numbers, where no limit is infinity.
// fields lead to the setting, and an invalid value is an unset one. ok is false for any other setting, and if the order of
// the values is not known.
func CompareLimits(fields []protoreflect.FieldDescriptor, was, now protoreflect.Value) (before, after float64, ok bool) {
	isSet := was.IsValid() || now.IsValid()
	if len(fields) == 0 || !isSet {
		return 0, 0, false
	}

	l, ok := table().limits[fields[len(fields)-1].FullName()]
	if !ok {
		return 0, 0, false
	}
	if slices.ContainsFunc(fields, func(f protoreflect.FieldDescriptor) bool { return f.Name() == "per_host_thresholds" }) {
		l.unset = "none" // the defaults of the message apply only to the whole cluster
	}

	before, after = l.value(was), l.value(now)
	return before, after, !math.IsNaN(before) && !math.IsNaN(after)
}

// value is NaN if it is not known.
func (l limit) value(v protoreflect.Value) float64 {
	if !v.IsValid() {
		return l.defaultValue()
	}
	switch m := v.Message().Interface().(type) {
	case *wrapperspb.UInt32Value:
		return float64(m.GetValue())
	case *durationpb.Duration:
		// Envoy counts whole milliseconds, so a shorter time is zero.
		switch d := m.AsDuration().Truncate(time.Millisecond); {
		case d > 0:
			return d.Seconds()
		case m.AsDuration() == 0 && l.zeroDisables:
			return math.Inf(1)
		}
	}
	return math.NaN()
}

func (l limit) defaultValue() float64 {
	if l.unset == "none" {
		return math.Inf(1)
	}
	if d, err := time.ParseDuration(l.unset); err == nil {
		return d.Seconds()
	}
	if n, err := strconv.ParseFloat(l.unset, 64); err == nil {
		return n
	}
	return math.NaN()
}
