package envoy

import "math"

// Threshold is the healthy panic threshold as an integer: 100 * (percent / 100) in doubles, truncated
// (ProtobufPercentHelper::convertPercent), overridden by the runtime key and bounded by 100. Worked examples: 12.5 is 12,
// 0.9 is 0, which turns panic off, and 29, 57, 58 are 28, 56, 57, because 29 / 100 is slightly below 0.29.
func (in *Input) Threshold() uint64 {
	percent := float64(DefaultHealthyPanicThreshold)
	if in.HealthyPanicThreshold != nil {
		percent = *in.HealthyPanicThreshold
	}
	return runtimePercent(percent, in.Runtime.HealthyPanicThreshold)
}

func runtimePercent(percent float64, runtime *uint64) uint64 {
	if runtime != nil {
		return min(100, *runtime)
	}
	return min(100, TruncatePercent(percent))
}

// TruncatePercent is the integer that Envoy makes of a Percent. Negative and undefined values are 0.
func TruncatePercent(percent float64) uint64 {
	fraction := percent / 100
	scaled := 100 * fraction
	if math.IsNaN(scaled) || scaled <= 0 {
		return 0
	}
	return uint64(min(scaled, 1<<62))
}

// inPanic compares available hosts with the threshold; equal is no panic.
func (c Counts) inPanic(threshold uint64) bool { return c.availablePercent() < float64(threshold) }
