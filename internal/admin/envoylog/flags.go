package envoylog

import "strings"

// shortNames has the response flags by the names that %RESPONSE_FLAGS_LONG% gives them.
var shortNames = map[string]string{
	"DelayInjected":                    "DI",
	"DnsResolutionFailed":              "DF",
	"DownstreamConnectionTermination":  "DC",
	"DownstreamProtocolError":          "DPE",
	"DownstreamRemoteReset":            "DR",
	"DropOverload":                     "DO",
	"DurationTimeout":                  "DT",
	"FailedLocalHealthCheck":           "LH",
	"FaultInjected":                    "FI",
	"InvalidEnvoyRequestHeaders":       "IH",
	"LocalReset":                       "LR",
	"NoClusterFound":                   "NC",
	"NoFilterConfigFound":              "NFCF",
	"NoHealthyUpstream":                "UH",
	"NoRouteFound":                     "NR",
	"OverloadManagerTerminated":        "OM",
	"RateLimitServiceError":            "RLSE",
	"RateLimited":                      "RL",
	"ResponseFromCacheFilter":          "RFCF",
	"StreamIdleTimeout":                "SI",
	"UnauthorizedExternalService":      "UAEX",
	"UnconditionalDropOverload":        "UDO",
	"UpstreamConnectionFailure":        "UF",
	"UpstreamConnectionTermination":    "UC",
	"UpstreamMaxStreamDurationReached": "UMSDR",
	"UpstreamOverflow":                 "UO",
	"UpstreamProtocolError":            "UPE",
	"UpstreamRemoteReset":              "UR",
	"UpstreamRequestTimeout":           "UT",
	"UpstreamRetryLimitExceeded":       "URX",
}

// shortFlags replaces the long names in a list of response flags.
func shortFlags(list string) string {
	if !strings.ContainsFunc(list, func(c rune) bool { return c >= 'a' }) {
		return list
	}
	flags := strings.Split(list, ",")
	for i, flag := range flags {
		if short, ok := shortNames[flag]; ok {
			flags[i] = short
		}
	}
	return strings.Join(flags, ",")
}
