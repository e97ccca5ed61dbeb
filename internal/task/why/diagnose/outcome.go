package diagnose

import (
	"slices"
	"strings"

	"google.golang.org/genproto/googleapis/rpc/code"
)

// outcome is how a request or a connection ended, as an access log or Istio's metrics record it. Envoy's own counters record
// reasons instead, and the table of reasons joins the two.
type outcome struct {
	status  int       // 0 if there was no response
	grpc    code.Code // OK if there is none
	flags   []string
	details string // RESPONSE_CODE_DETAILS
	failure string // UPSTREAM_TRANSPORT_FAILURE_REASON
	tcp     bool
	noHost  bool // no host was tried
	silent  bool // the client of a connection sent something, and got nothing
}

// fate is what an outcome means for the client.
type fate int

const (
	wasAnswered  fate = iota
	wasCancelled      // the client left before a response began, which is a failure only if isStalled says so
	hasFailed
	mayHaveFailed // the record does not tell a failure from an answer
)

const viaUpstream = "via_upstream"

// judge is the one definition of a failed request: it got a 5xx, was reset, ended without a response, or was refused by Envoy.
// A redirect is an answer, and so is a 4xx from a backend or from a route. The reason is nil for an answer.
func (o outcome) judge() (fate, *reason) {
	const switchingProtocols = 101
	r := o.reason()
	switch {
	case o.tcp:
		return o.judgeConnection(r)
	case o.status == switchingProtocols: // either side may close such a connection
		return wasAnswered, nil
	case r == nil, o.outlives(r):
		return o.judgeStatus(r)
	case r == clientGaveUp && o.mainFlag() == "DR" && o.noHost:
		return hasFailed, streamRefused
	case r == clientGaveUp:
		return wasCancelled, r
	case r == timedOut && o.status/100 == 2 && o.grpc == code.Code_OK:
		return hasFailed, responseCut
	case r == noRouteMatched && o.status == 503: // before Envoy had the flag NC
		return hasFailed, noCluster
	}
	return hasFailed, r
}

// outlives reports whether the client got a response although a reason applies, so that the status decides.
func (o outcome) outlives(r *reason) bool {
	switch r {
	case clientGaveUp:
		return o.status != 0
	case directError, retriesExhausted:
		return o.status != 0 && o.status < 500
	}
	// The flags beside a host's response are those of earlier attempts.
	return !r.interrupts && (o.details == viaUpstream || o.status/100 == 3)
}

func (o outcome) judgeConnection(r *reason) (fate, *reason) {
	switch {
	case r == noRouteMatched:
		return hasFailed, noFilterChain
	case r != nil && !r.interrupts:
		return hasFailed, r
	case o.silent:
		return mayHaveFailed, sentNothing
	}
	return wasAnswered, nil
}

// judgeStatus judges a response by its status. r is the reason that it has outlived, or nil.
func (o outcome) judgeStatus(r *reason) (fate, *reason) {
	byEnvoy := o.details != "" && o.details != viaUpstream && r == nil
	denied := o.status == 401 || o.status == 403
	unknownFlag := r == nil && o.mainFlag() != ""
	switch {
	case o.status == 0, o.status >= 500 && unknownFlag:
		return hasFailed, unknownOutcome
	case o.status >= 500 && o.details == viaUpstream:
		return hasFailed, hostAnswered
	case o.status >= 500:
		return hasFailed, unknownSender
	case o.status == 200 && isServerError(o.grpc) && r != clientGaveUp: // Envoy logs Unknown for a stream that was cancelled
		return hasFailed, grpcFailed
	case o.status < 400:
	case byEnvoy && denied:
		return hasFailed, deniedByFilter
	case byEnvoy:
		return hasFailed, refusedByEnvoy
	case !o.noHost || o.details != "":
	case denied:
		return mayHaveFailed, perhapsDenied
	case slices.Contains([]int{400, 408, 413, 426, 429, 431}, o.status):
		return mayHaveFailed, perhapsRefused
	}
	return wasAnswered, nil
}

// isServerError reports whether a gRPC status corresponds to a 5xx. Envoy counts these as errors of the host.
func isServerError(status code.Code) bool {
	return slices.Contains([]code.Code{
		code.Code_UNKNOWN, code.Code_DEADLINE_EXCEEDED, code.Code_UNIMPLEMENTED, code.Code_INTERNAL,
		code.Code_UNAVAILABLE, code.Code_DATA_LOSS,
	}, status)
}

// mainFlag returns the response flag that says best why a request failed, or "".
func (o outcome) mainFlag() string {
	flags := slices.DeleteFunc(slices.Clone(o.flags), func(flag string) bool { return flag == "DI" || flag == "RFCF" }) // delayed or cached
	switch {
	case len(flags) == 0 && o.details == "http2.remote_reset": // older versions have no flag for it
		return "DR"
	case len(flags) == 0:
		return ""
	case flags[0] == "URX" && len(flags) > 1: // the other flag says why the attempts failed
		return flags[1]
	}
	return flags[0]
}

// reason returns the first row of the table that fits the flag and the details, or nil. A row with details says more.
func (o outcome) reason() *reason {
	flag, details := o.mainFlag(), o.details+" "+o.failure
	inDetails := func(part string) bool { return strings.Contains(details, part) }
	var general *reason
	for _, r := range reasons {
		switch {
		case r.flags != "" && !slices.Contains(strings.Fields(r.flags), flag):
		case slices.ContainsFunc(strings.Fields(r.details), inDetails):
			return r
		case general == nil && r.flags != "" && r.details == "":
			general = r
		}
	}
	return general
}
