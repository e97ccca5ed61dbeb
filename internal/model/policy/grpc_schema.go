package policy

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"
)

// grpcType describes a value in the configuration of a gRPC policy. grpc-go's errors quote the names of its Go types, so
// the description includes them.
type grpcType struct {
	name   string               // in Go; empty for a leaf
	leaf   reflect.Type         // what a scalar is decoded into
	fields map[string]*grpcType // of an object with fixed keys
	values *grpcType            // of an object with any keys
	// opaque is set if grpc-go decodes the value separately. An error in it is then attributed to the enclosing object and
	// takes precedence over earlier type mismatches.
	opaque bool
}

type grpcFields = map[string]*grpcType

// LoadBalancingConfig corresponds to the interface of the same name in gRPC's package serviceconfig.
type LoadBalancingConfig interface{ isLoadBalancingConfig() }

var (
	grpcBool       = &grpcType{leaf: reflect.TypeFor[bool]()}
	grpcUint32     = &grpcType{leaf: reflect.TypeFor[uint32]()}
	grpcUint64     = &grpcType{leaf: reflect.TypeFor[uint64]()}
	grpcFloat      = &grpcType{leaf: reflect.TypeFor[float64]()}
	grpcString     = &grpcType{leaf: reflect.TypeFor[string]()}
	grpcStrings    = &grpcType{leaf: reflect.TypeFor[[]string]()}
	grpcSeconds    = &grpcType{leaf: reflect.TypeFor[grpcDuration](), opaque: true}
	grpcPolicyList = &grpcType{name: "serviceconfig.intermediateBalancerConfig", opaque: true}
	grpcOnlyNull   = &grpcType{name: "serviceconfig.LoadBalancingConfig"}
)

// grpcSchema says which configurations of a policy grpc-go accepts.
type grpcSchema struct {
	goType string
	fields grpcFields
	prefix string // of a decoding error; <config> stands for the configuration
	// nested is the field that holds the children of a policy that edsctl does not model. Their errors are reported there.
	nested string
	check  func(grpcValues) *grpcParseError
}

// grpcSchemas has the policies that have a configuration, by registered name.
var grpcSchemas = map[string]grpcSchema{
	"pick_first": {
		goType: "pickfirst.pfConfig", fields: grpcFields{"shuffleAddressList": grpcBool},
		prefix: "pickfirst: unable to unmarshal LB policy config: <config>, error: ",
	},
	"ring_hash_experimental": {
		goType: "ringhash.LBConfig", fields: grpcFields{"minRingSize": grpcUint64, "maxRingSize": grpcUint64, "requestHashHeader": grpcString},
		check: checkGRPCRing,
	},
	"least_request_experimental": {
		goType: "leastrequest.LBConfig", fields: grpcFields{"choiceCount": grpcUint32},
		prefix: "least-request: unable to unmarshal LBConfig: ",
		check: func(v grpcValues) *grpcParseError {
			n, set := v["choiceCount"].(uint32)
			return grpcErrorIf(set && n < 2, "choiceCount", "least-request: lbConfig.choiceCount: %d, must be >= 2", n)
		},
	},
	"weighted_round_robin": {
		goType: "weightedroundrobin.lbConfig",
		fields: grpcFields{
			"enableOobLoadReport": grpcBool, "errorUtilizationPenalty": grpcFloat, "blackoutPeriod": grpcSeconds,
			"oobReportingPeriod": grpcSeconds, "weightExpirationPeriod": grpcSeconds, "weightUpdatePeriod": grpcSeconds,
		},
		prefix: "wrr: unable to unmarshal LB policy config: <config>, error: ",
		check: func(v grpcValues) *grpcParseError {
			penalty, _ := v["errorUtilizationPenalty"].(float64)
			return grpcErrorIf(penalty < 0, "errorUtilizationPenalty", "wrr: errorUtilizationPenalty must be non-negative")
		},
	},
	"xds_wrr_locality_experimental": {
		goType: "wrrlocality.LBConfig", fields: grpcFields{"childPolicy": grpcPolicyList},
		prefix: "xds_wrr_locality: invalid LBConfig: <config>, error: ",
		check: func(v grpcValues) *grpcParseError {
			return grpcErrorIf(v["childPolicy"] == nil, "childPolicy", "xds_wrr_locality: invalid LBConfig: child policy field must be set").
				withRule(grpcUnsupported)
		},
	},
	"weighted_target_experimental": {
		goType: "weightedtarget.LBConfig", nested: "targets",
		fields: grpcFields{"targets": grpcMapOf("weightedtarget.Target", grpcFields{"weight": grpcUint32, "childPolicy": grpcPolicyList})},
	},
	"priority_experimental": {
		goType: "priority.LBConfig", nested: "children",
		fields: grpcFields{
			"children":   grpcMapOf("*priority.Child", grpcFields{"config": grpcPolicyList, "ignoreReresolutionRequests": grpcBool}),
			"priorities": grpcStrings,
		},
		check: checkGRPCPriorities,
	},
	"xds_cluster_manager_experimental": {
		goType: "clustermanager.lbConfig", nested: "children",
		fields: grpcFields{
			"Children":            grpcMapOf("clustermanager.childConfig", grpcFields{"ChildPolicy": grpcPolicyList}),
			"LoadBalancingConfig": grpcOnlyNull,
		},
	},
	"xds_cluster_impl_experimental": {
		goType: "clusterimpl.LBConfig", nested: "childPolicy", fields: grpcFields{"cluster": grpcString, "childPolicy": grpcPolicyList},
	},
	"cds_experimental": {
		goType: "cdsbalancer.lbConfig", fields: grpcFields{"cluster": grpcString, "isDynamic": grpcBool, "LoadBalancingConfig": grpcOnlyNull},
		prefix: "xds: unable to unmarshal lbconfig: <config>, error: ",
	},
	"outlier_detection_experimental": {
		goType: "outlierdetection.lbConfig", nested: "childPolicy",
		fields: grpcFields{
			"interval": grpcSeconds, "baseEjectionTime": grpcSeconds, "maxEjectionTime": grpcSeconds,
			"maxEjectionPercent": grpcUint32, "childPolicy": grpcPolicyList,
			"successRateEjection":       grpcEjection("successRateEjection", "stdevFactor"),
			"failurePercentageEjection": grpcEjection("failurePercentageEjection", "threshold"),
		},
		prefix: "xds: unable to unmarshal LBconfig: <config>, error: ",
		check:  checkGRPCOutlierRanges,
	},
}

func grpcMapOf(goType string, fields grpcFields) *grpcType {
	return &grpcType{name: "map[string]" + goType, values: &grpcType{name: strings.TrimPrefix(goType, "*"), fields: fields}}
}

func grpcEjection(name, criterion string) *grpcType {
	return &grpcType{name: "outlierdetection." + name, opaque: true, fields: grpcFields{
		criterion: grpcUint32, "enforcementPercentage": grpcUint32, "minimumHosts": grpcUint32, "requestVolume": grpcUint32,
	}}
}

// checkGRPCRing applies gRFC A42 to the sizes and A76 to the header.
func checkGRPCRing(v grpcValues) *grpcParseError {
	minimum, _ := v["minRingSize"].(uint64)
	maximum, _ := v["maxRingSize"].(uint64)
	if field, reason := grpcRingSizes(&HashConfig{MinimumRingSize: &minimum, MaximumRingSize: &maximum}); reason != "" {
		return grpcErrorIf(true, field[:len("min")]+"RingSize", "%s", reason).withRule("ring-hash-size-bounds")
	}
	header, _ := v["requestHashHeader"].(string)
	header = strings.ToLower(header)
	reason := ""
	if strings.Trim(header, "0123456789abcdefghijklmnopqrstuvwxyz-_.") != "" && header[0] != ':' {
		reason = fmt.Sprintf("header key %q contains illegal characters not in [0-9a-z-_.]", header)
	} else if strings.HasSuffix(header, "-bin") {
		reason = `key must not end with "-bin"`
	}
	return grpcErrorIf(reason != "", "requestHashHeader", "invalid requestHashHeader %q: %s", header, reason)
}

// checkGRPCPriorities requires priorities and children to have the same names.
func checkGRPCPriorities(v grpcValues) *grpcParseError {
	priorities, _ := v["priorities"].([]string)
	children, _ := v["children"].(grpcValues)
	inPriorities, inChildren := fmt.Sprintf("Priorities field (%v)", priorities), "Children field (map[])"
	if len(children) > 0 {
		inChildren = "Children field (map[<dump>])"
	}
	const format = "LB policy name %q found in %s is not found in %s"
	for _, name := range slices.Concat(priorities, slices.Sorted(maps.Keys(children))) {
		_, isChild := children[name]
		if err := cmp.Or(
			grpcErrorIf(!isChild, "priorities", format, name, inPriorities, inChildren),
			grpcErrorIf(!slices.Contains(priorities, name), "children", format, name, inChildren, inPriorities),
		); err != nil {
			return err
		}
	}
	return nil
}

// checkGRPCOutlierRanges applies gRFC A50: no duration is negative and no percentage is above 100.
func checkGRPCOutlierRanges(v grpcValues) (err *grpcParseError) {
	for _, setting := range []struct{ field, inner, shownAs string }{
		{"interval", "", "interval"},
		{"baseEjectionTime", "", "base_ejection_time"},
		{"maxEjectionTime", "", "max_ejection_time"},
		{"maxEjectionPercent", "", "max_ejection_percent"},
		{"successRateEjection", "enforcementPercentage", "SuccessRateEjection.enforcement_percentage"},
		{"failurePercentageEjection", "threshold", "FailurePercentageEjection.threshold"},
		{"failurePercentageEjection", "enforcementPercentage", "FailurePercentageEjection.enforcement_percentage"},
	} {
		value := v[setting.field]
		if object, ok := value.(grpcValues); ok {
			value = object[setting.inner]
		}
		const format = "OutlierDetectionLoadBalancingConfig.%s = %v; must be %s"
		switch n := value.(type) {
		case grpcDuration:
			err = cmp.Or(err, grpcErrorIf(n < 0, setting.field, format, setting.shownAs, time.Duration(n), ">= 0"))
		case uint32:
			err = cmp.Or(err, grpcErrorIf(n > 100, setting.field, format, setting.shownAs, n, "<= 100"))
		}
	}
	return err
}
