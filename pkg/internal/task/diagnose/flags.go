package diagnose

import (
	"slices"
	"strings"
)

// flagMeaning describes a response flag.
type flagMeaning struct{ text, fix string }

// refusedWithoutFlag stands for the 4xx replies of filters such as RBAC, which only the response code details show.
const refusedWithoutFlag = "refused"

// failed applies the definition of a failed request to a line of an access log.
func (r loggedRequests) failed() bool {
	const switchingProtocols = 101 // either side may close such a connection
	reset := r.hasFlag("UC", "UR", "UT", "UPE", "SI", "LR", "UMSDR", "DT") && r.Status != switchingProtocols
	refused := r.hasFlag("UH", "UF", "UO", "URX", "NR", "NC", "DPE", "DO", "UDO", "DF", "FI", "RL", "RLSE", "UAEX", "OM", "IH", "NFCF", "LH")
	switch {
	case r.TCP:
		return refused
	case r.Details == "via_upstream": // the flags are those of earlier attempts, unless the body was cut
		refused = false
	case r.Status >= 400 && r.Details != "" && r.Details != "direct_response":
		refused = true
	}
	return requestFailed(r.Status, reset, refused)
}

// givenUp reports whether the client left before a response began. An HTTP/2 stream that Envoy refuses has the flag DR too.
func (r loggedRequests) givenUp() bool {
	flag := r.mainFlag()
	return !r.TCP && r.Status == 0 && (flag == "DC" || flag == "DR" && !r.NoHost)
}

// mayBeRefused reports whether Envoy itself sent a status with which it refuses requests, in a log that does not say why.
func (r loggedRequests) mayBeRefused() bool {
	return r.NoHost && r.Details == "" && !r.failed() && slices.Contains([]int{400, 401, 403, 408, 413, 426, 429, 431}, r.Status)
}

func (r loggedRequests) hasFlag(flags ...string) bool {
	return slices.ContainsFunc(strings.Split(r.Flags, ","), func(flag string) bool { return slices.Contains(flags, flag) })
}

// mainFlag returns the flag that says best why a request failed, or "" for a 5xx status without one.
func (r loggedRequests) mainFlag() string {
	flags := slices.DeleteFunc(strings.Split(r.Flags, ","), func(flag string) bool { return flag == "" || flag == "DI" || flag == "RFCF" })
	switch {
	case len(flags) == 0 && r.Details == "http2.remote_reset": // older versions have no flag for it
		return "DR"
	case len(flags) == 0 && r.Status >= 400 && r.Status < 500:
		return refusedWithoutFlag
	case len(flags) == 0:
		return ""
	case flags[0] == "URX" && len(flags) > 1: // the other flag says why the attempts failed
		return flags[1]
	}
	return flags[0]
}

// meaningOf returns the meaning of a response flag, or of a 5xx status without one.
func meaningOf(flag string, requests []loggedRequests) flagMeaning {
	const askAdmin = "run 'edsctl why' on the proxy's admin interface or config dump"
	const followRoute = askAdmin + " with --route HOST/PATH"
	detailed := reasonOfDetails(requests[0].Details)
	if detailed != nil && every(requests, func(r loggedRequests) bool { return reasonOfDetails(r.Details) == detailed }) {
		return flagMeaning{detailed.text, detailed.fix}
	}
	switch flag {
	case "UT":
		if every(requests, func(r loggedRequests) bool { return r.Status/100 == 2 }) {
			return flagMeaning{"the response did not end within the timeout", fixLongResponse}
		}
	case "":
		if every(requests, func(r loggedRequests) bool { return r.Details == "via_upstream" }) {
			return flagMeaning{"the host sent that status itself", fixByHostLog}
		}
		return flagMeaning{"the host, a filter or a direct response sent that status", "read the host's own log; %RESPONSE_CODE_DETAILS% in the log format says which it was"}
	case refusedWithoutFlag:
		if every(requests, loggedRequests.mayBeRefused) {
			return flagMeaning{
				"no host was tried, so a filter or a limit refused them, unless a route answers with that status",
				"add %RESPONSE_CODE_DETAILS% to the log format, or " + askAdmin,
			}
		}
		return flagMeaning{"Envoy refused them itself", "change the request, or the filter or limit that the evidence names"}
	case "UH":
		return flagMeaning{noHealthyHost.text, askAdmin + " to see whether its hosts are missing or unhealthy"}
	case "UF":
		if every(requests, func(r loggedRequests) bool { return strings.Contains(r.Failure+r.Details, "TLS") }) {
			return flagMeaning{"the TLS handshake with the host failed", fixHandshake}
		}
		return flagMeaning{"the connection to the host failed", "check that the host listens on that address and port, that the network allows it, and that both sides agree on TLS"}
	case "UC":
		return flagMeaning{"the host closed the connection", hostReset.fix}
	case "UR":
		return flagMeaning{"the host reset the stream", fixByHostLog}
	case "URX":
		return flagMeaning{"every retry or connection attempt failed", fixByHostLog}
	case "NR":
		if slices.ContainsFunc(requests, func(r loggedRequests) bool { return r.Status == 503 }) { // before NC was introduced
			return flagMeaning{"no route matched or, with status 503, the route's cluster did not exist", followRoute}
		}
		return flagMeaning{"no route or filter chain matched", followRoute}
	case "DF":
		return flagMeaning{"DNS resolution failed", "check that the name resolves where the proxy runs"}
	case "RL", "RLSE":
		return flagMeaning{"a rate limit refused them, or its service failed", "raise the limit, or check the rate limit service"}
	case "UAEX":
		return flagMeaning{"external authorization denied them, or its service failed", "check that the authorization service is reachable, and read its log"}
	case "DC", "DR":
		if flag == "DR" && every(requests, func(r loggedRequests) bool { return r.NoHost }) {
			return flagMeaning{
				"the stream was reset before a host was tried, by the client or because Envoy refused its headers",
				"%RESPONSE_CODE_DETAILS% in the log format says which it was",
			}
		}
		return flagMeaning{"the client gave up before the response was complete", "compare the client's timeout with the time that the host takes"}
	}
	if r := reasonOfFlags([]string{flag}); r != nil {
		return flagMeaning{strings.ReplaceAll(r.text, "HOST", "the host"), r.fix}
	}
	return flagMeaning{"edsctl has no advice for this flag", "look it up under %RESPONSE_FLAGS% in Envoy's documentation"}
}
