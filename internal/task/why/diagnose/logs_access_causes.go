package diagnose

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/admin/envoylog"
	"github.com/edsctl/edsctl/internal/base/escape"
)

// byReason groups failures by their flag and reason, the most frequent at the end of the log first.
func byReason(failed []loggedRequests, end logEnd) [][]loggedRequests {
	var groups [][]loggedRequests
	for _, r := range failed {
		i := slices.IndexFunc(groups, func(g []loggedRequests) bool { return g[0].flag == r.flag && g[0].reason == r.reason })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], r)
	}
	slices.SortStableFunc(groups, func(a, b []loggedRequests) int {
		return cmp.Or(end.count(b)-end.count(a), cmp.Compare(a[0].flag, b[0].flag))
	})
	return groups
}

// symptom returns the code of the cause for some failures, and what their lines show.
func (r loggedRequests) symptom() (Code, string) {
	switch {
	case r.reason == sentNothing:
		return noResponse, "no byte for the client"
	case r.flag != "":
		return responseFlag, "the flag " + r.flag
	case r.reason == grpcFailed:
		return backendError, "a gRPC error and no flag"
	case r.Status >= 500:
		return backendError, "a 5xx status and no flag"
	case r.Status >= 400:
		return requestRefused, "a 4xx status and no flag"
	case r.Status == 0:
		return backendError, "no response and no flag"
	}
	return requestRefused, "a reply of Envoy and no flag"
}

// describeFailures returns the cause for failures that have one reason.
func describeFailures(destination string, failed []loggedRequests, end logEnd, w weight) Cause {
	code, what := failed[0].symptom()
	meaning := failed[0].reason.about("the host")
	c := Cause{Code: code, Effect: w.effect(), Subject: destination, Fix: failed[0].reason.fix, stage: atResponse, flag: failed[0].flag}

	var period envoylog.Period
	count := 0
	slices.SortStableFunc(failed, func(a, b loggedRequests) int { return b.Count - a.Count })
	for _, r := range failed {
		count += r.Count
		period.Extend(r.First)
		period.Extend(r.Last)
		c.Evidence = append(c.Evidence, r.evidence(destination))
	}

	to := ""
	if destination != "" {
		to = fmt.Sprintf(" to %q", destination)
	}
	ofAll := fmt.Sprintf("%d of %s", count, escape.Count(end.all, "logged request"))
	switch latest, later := end.count(failed), end.since(failed); {
	case later > 0:
		c.Message = fmt.Sprintf("%s%s ended with %s%s, and none of the last %d: %s", ofAll, to, what, during(period), later, meaning)
	case end.requests == end.all:
		c.Message = fmt.Sprintf("%s%s ended with %s%s: %s", ofAll, to, what, during(period), meaning)
	case latest > 0:
		c.Message = fmt.Sprintf("%d of the last %s%s ended with %s: %s; in all, %s did%s",
			latest, escape.Count(end.requests, "request"), to, what, meaning, ofAll, during(period))
	default:
		c.Message = fmt.Sprintf("%s%s ended with %s%s: %s; the last %s of the log have no request%s",
			ofAll, to, what, during(period), meaning, recentMinutes(), to)
	}

	if w == inconclusive {
		c.Message += tooFewRequests
	}
	if failed[0].unclear() {
		c.Effect = weaker(c.Effect, Possible)
	}
	return c
}

func (r loggedRequests) evidence(destination string) Evidence {
	e := Evidence{File: r.file, Line: r.First.Line, Name: r.Host}
	if r.destination() != destination {
		e.Name = r.destination()
	}
	e.Value = fmt.Sprintf("%s with status %d", escape.Count(r.Count, "request"), r.Status)
	if r.GRPC != 0 {
		e.Value += " and gRPC status " + r.GRPC.String()
	}
	if detail := cmp.Or(r.Failure, r.Details); detail != "" {
		e.Value += ", " + admindump.Reason(detail)
	}
	return e
}
