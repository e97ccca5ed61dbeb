package envoylog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// From Envoy 1.40, grpc-go 1.85 and the source of grpc-java.
const (
	checkedHost = `{"health_checker_type":"HTTP","host":{"socket_address":{"address":"192.0.2.1","port_value":80}},"cluster_name":"web",`
	checkFailed = checkedHost + `"health_check_failure_event":{"failure_type":"ACTIVE","first_check":true,"http_status_code":500}}` + "\n"
	checkPassed = checkedHost + `"add_healthy_event":{"first_check":false}}` + "\n"
	ejection    = `{"type":"CONSECUTIVE_5XX","cluster_name":"web","upstream_url":"192.0.2.1:80","action":"EJECT","enforced":true}` + "\n"

	goWarning   = "2026/01/05 09:20:41 WARNING: [xds] [xds-client 0x1] "
	goRejection = goWarning + `Sending NACK for resource type: "` + clusterURL + `", version: "1", nonce: "1", reason: ` +
		`error parsing "ClusterResource" response: resource "web": bad` + "\n"
	javaDate      = "Jan 05, 2026 1:00:00 PM io.grpc.xds.client.XdsClientImpl handleResourceUpdate\n"
	javaRejection = javaDate + "FINE: [xds-client<3>] Failed processing LDS Response version 2 nonce 1. Errors:\nLDS response is bad\n"
)

func describe(e *Event) string {
	words := []string{"", "rejected", "timed out", "closed", "start failed", "crashed", "unusable", "check failed", "ejected", "unresolved", "no records", "no host"}
	parts := []string{words[e.Kind], e.Type, e.Cluster, e.Name, e.Detail, fmt.Sprintf("%d at %d", e.Count, e.Last.Line)}
	if e.Status >= 0 {
		parts = append(parts, fmt.Sprint("status ", e.Status))
	}
	if e.Recovered.Line > 0 {
		parts = append(parts, fmt.Sprint("over at ", e.Recovered.Line))
	}
	if e.Old {
		parts = append(parts, "old")
	}
	return strings.Join(slices.DeleteFunc(parts, func(s string) bool { return s == "" }), ", ")
}

func TestEvents(t *testing.T) {
	t.Parallel()
	const (
		bad      = warn + rejectedAs + "bad\n"
		accepted = info + "cds: added/updated 1 cluster(s), skipped 0\n"
		closed   = warn + "gRPC config stream closed: 14, refused\n"
		matched  = info + `[Tags: "ConnectionId":"20"] cluster 'web' match for URL '/'` + "\n"
		noHost   = info + "no healthy host\n"
	)
	later := strings.NewReplacer("10:00:00", "10:05:01").Replace
	otherZone := strings.NewReplacer("T10:", "T15:").Replace
	for name, c := range map[string]struct{ log, want string }{
		"text":           {bad, "rejected, CDS, bad, 1 at 1"},
		"repeated":       {bad + bad, "rejected, CDS, bad, 2 at 2"},
		"JSON":           {`{"level":"warning","message":"` + rejectedAs + `bad"}`, "rejected, CDS, bad, 1 at 1"},
		"without header": {"gRPC config: initial fetch timed out for " + clusterURL + "LoadAssignment", "timed out, EDS, 1 at 1"},
		"Istio": {
			"2026-01-05T10:00:00.000000Z\twarning\tenvoy config x.h:1\tDeltaAggregatedResources gRPC config stream to xds-grpc closed since 9s ago: 14, refused\tthread=9",
			"closed, refused, 1 at 1, status 14",
		},
		"Kuma": {
			"2026-01-05T10:00:00.000Z\tINFO\txds.nack-backoff\t" + rejectedInKuma + `.	{"nodeID": "default.web", "reason": "bad\n"}`,
			"rejected, bad, 1 at 1",
		},
		"start":                 {"[critical][main] error initializing configuration 'a.yaml': bad", "start failed, bad, 1 at 1"},
		"new start":             {warn + "error `bad` initializing config '  a.yaml'", "start failed, bad, 1 at 1"},
		"restart":               {warn + "Caught Abort, x\n" + info + "starting main dispatch loop", "crashed, Abort, x, 1 at 1, over at 2"},
		"recovered":             {bad + accepted + accepted, "rejected, CDS, bad, 1 at 1, over at 2"},
		"rejected again":        {strings.Repeat(accepted+bad, 2), "rejected, CDS, bad, 2 at 4"},
		"newest first":          {later(accepted) + bad, "rejected, CDS, bad, 1 at 2, over at 1, old"},
		"newest first, at once": {later(bad) + later(accepted) + accepted, "rejected, CDS, bad, 1 at 1"},
		"another type accepted": {bad + info + "lds: add/update listener 'in'", "rejected, CDS, bad, 1 at 1"},
		"delta":                 {warn + "delta config for " + clusterURL + " rejected: bad\n" + accepted, "rejected, CDS, bad, 1 at 1"},
		"nested constraint": {
			warn + rejectedAs + "(AValidationError.B: embedded message failed validation | caused by BValidationError.C: too short)",
			"rejected, CDS, (AValidationError.B.C: too short), 1 at 1",
		},
		"nothing known":            {warn + "something else", ""},
		"before later requests":    {closed + envoyRequest + "\n" + later(envoyRequest), "closed, refused, 1 at 1, status 14, old"},
		"requests in another zone": {closed + otherZone(envoyRequest), "closed, refused, 1 at 1, status 14"},

		"health check":      {checkFailed + checkPassed, "check failed, web, 192.0.2.1:80, active, 1 at 1, status 500, over at 2"},
		"ejection":          {ejection + strings.Replace(ejection, "EJECT", "UNEJECT", 1), "ejected, web, 192.0.2.1:80, consecutive_5xx, 1 at 1, over at 2"},
		"not enforced":      {strings.Replace(ejection, "true", "false", 1), ""},
		"ejection as text":  {info + "host 192.0.2.1:80 in cluster web was ejected by the outlier detector", "ejected, web, 192.0.2.1:80, 1 at 1"},
		"no healthy host":   {matched + noHost, "no host, web, 1 at 2"},
		"a host again":      {matched + noHost + matched + info + "router decoding headers:", "no host, web, 1 at 2, over at 4"},
		"on another thread": {strings.Replace(matched, "[1]", "[2]", 1) + noHost, "no host, 1 at 2"},
		"no records":        {info + `dns resolution without records for a.test c-ares status 0x0004: "Domain name not found"`, "no records, a.test, 1 at 1"},
		"DNS": {
			info + `dns resolution for a.test failed with c-ares status 0x000c: "Timeout"` + "\n" +
				info + "DNS refresh rate reset for a.test, (failure) refresh rate 1000 ms\n" + info + "DNS refresh rate reset for a.test, refresh rate 1000 ms",
			"unresolved, a.test, Timeout, 2 at 2, over at 3",
		},

		"grpc-go rejects": {goRejection + goWarning + `Sending ACK for resource type: "` + clusterURL + `"`, `rejected, CDS, resource "web": bad, 1 at 1, over at 2`},
		"grpc-go lacks": {
			goWarning + `Received resource error for Endpoint resource "web": [xDS node id: a]: gone` + "\n" + goWarning + `Received update for Endpoint resource "web": {}`,
			"unusable, EDS, web, gone, 1 at 1, over at 2",
		},
		"grpc-go's stream":   {goWarning + "ADS stream closed: rpc error: code = PermissionDenied desc = no", "closed, no, 1 at 1, status 7"},
		"grpc-java rejects":  {javaRejection + javaDate, "rejected, LDS, LDS response is bad, 1 at 2"},
		"grpc-java lacks":    {"FINER: [xds-client<3>] Conclude io.grpc.xds.XdsListenerResource@1b2c resource web not exist", "unusable, LDS, web, 1 at 1"},
		"grpc-java's stream": {"FINE: [xds-client<3>] ADS stream failed with status CANCELLED: gone", "closed, gone, 1 at 1, status 1"},
	} {
		var got []string
		for _, e := range read(t, c.log).Events {
			got = append(got, describe(e))
		}
		if got := strings.Join(got, "; "); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestEventTimes(t *testing.T) {
	t.Parallel()
	for log, want := range map[string]string{
		warn + rejectedAs: "2026-01-05T10:00:00Z", goRejection: "2026-01-05T09:20:41Z", javaRejection: "2026-01-05T13:00:00Z",
		"2026-01-05T10:00:00+0100 host envoy[1]: " + rejectedAs:         "2026-01-05T10:00:00+01:00",
		`{"level":"warn","ts":1767607200.5,"msg":"` + rejectedAs + `"}`: "2026-01-05T10:00:00Z",
	} {
		if got := read(t, log).Events[0].First.Time.Format(time.RFC3339); got != want {
			t.Errorf("%q: got %s, want %s", log, got, want)
		}
	}
}

func TestHealthChecked(t *testing.T) {
	t.Parallel()
	for log, want := range map[string]string{
		checkFailed: "map[web:false]", checkFailed + checkPassed: "map[web:true]", checkPassed + checkFailed: "map[web:false]", checkPassed: "map[]",
	} {
		if got := fmt.Sprint(read(t, log).HealthChecked); got != want {
			t.Errorf("%q: got %s, want %s", log, got, want)
		}
	}
}
