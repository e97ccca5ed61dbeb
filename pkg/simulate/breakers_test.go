package simulate

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestBreakerNotes(t *testing.T) {
	t.Parallel()
	limits := func(fields string) string { return "circuit_breakers: {thresholds: [{" + fields + "}]}, " }
	pool := limits("max_connections: 10")
	all, retried := Target{Share: 1}, Target{Share: 1, Retry: RetryPolicy{Retries: 1}}
	oneDead := Options{Changes: unreachableHosts(t, 'a', 1)}
	for name, c := range map[string]struct {
		fields  string
		target  Target
		options Options
		want    string // empty if no breaker may be named
	}{
		"HTTP/1.1":           {pool, all, Options{}, "max_connections: 10 carries 300 requests a second only if responses take under 33 ms"},
		"part of a route":    {pool, Target{Share: 0.1}, Options{}, "30 requests a second only if responses take under 333 ms"},
		"TCP":                {pool, Target{Share: 1, TCP: true}, Options{}, "300 new connections a second only if they last under 33 ms"},
		"TCP and requests":   {limits("max_requests: 3"), Target{Share: 1, TCP: true}, Options{}, ""},
		"HTTP/2":             {pool + "http2_protocol_options: {}", all, Options{}, ""},
		"default streams":    {pool + "http2_protocol_options: {}", all, Options{RPS: 20480}, "under 500 ms"},
		"few streams":        {pool + "http2_protocol_options: {max_concurrent_streams: 3}", all, Options{}, "under 100 ms"},
		"requests":           {limits("max_requests: 30"), all, Options{}, "max_requests: 30 carries"},
		"one for each host":  {limits("max_connections: 1"), all, Options{}, "under 13 ms"},
		"per host":           {"circuit_breakers: {per_host_thresholds: [{max_connections: 3}]}", all, Options{}, "under 40 ms"},
		"a whole second":     {limits("max_connections: 300"), all, Options{}, ""},
		"another priority":   {pool, Target{Share: 1, HighPriority: true}, Options{}, ""},
		"raised by runtime":  {pool, all, Options{Runtime: map[string]string{"circuit_breakers.a.default.max_connections": "999"}}, ""},
		"fleet":              {pool, all, Options{ManyClients: true}, "max_connections: 10 is for one proxy and is not checked"},
		"default of retries": {"", retried, oneDead, "max_retries: 3 (the default) carries 75 retries a second through one proxy only if back-off and response take under 40 ms"},
		"ample limits":       {limits("max_connections: 100000, max_retries: 100000"), retried, oneDead, ""},
	} {
		c.options.RPS = max(c.options.RPS, 300)
		c.options.Clusters = staticClusters{firstCluster(t, memberYAML("a", "HHHH", c.fields, ""))}
		c.target.Cluster = "a"
		r, err := FromSplit(&Split{Targets: []Target{c.target}, LocalReply: 1 - c.target.Share}, diag.Envoy, &c.options)
		if err != nil {
			t.Fatal(err)
		}
		notes := strings.Join(r.Notes.Format(nil), "\n")
		if !strings.Contains(notes, c.want) || strings.Contains(notes, "max_") != (c.want != "") {
			t.Errorf("%s: got notes %q, want %q", name, r.Notes.Format(nil), c.want)
		}
	}
}
