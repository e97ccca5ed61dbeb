package cli

import (
	"fmt"
	"strings"
	"testing"
)

func TestResponsesTooLargeForGRPC(t *testing.T) {
	t.Parallel()
	const mebibyte = 1 << 20
	padded := func(name string, size int) string {
		return strings.Replace(string(assignmentOf(name, "192.0.2.9")), "{endpoint: {", "{endpoint: {hostname: "+strings.Repeat("x", size)+", ", 1)
	}
	base := shopResources(apiListener)
	large := base.without("eds").plus(padded("web", 4*mebibyte))
	spareAssignment := base.plus(padded("spare", 4*mebibyte))
	spareCluster := base.plus(fmt.Sprintf("cds name: spare, alt_stat_name: %s, %s", strings.Repeat("x", 4*mebibyte), edsOverADS), padded("spare", 1))
	halves := base.without("lds", "rds", "eds").plus("cds name: api, "+edsOverADS, padded("web", 2*mebibyte), padded("api", 2*mebibyte))

	const rule = `.*\[grpc-response-too-large\]`
	for name, tt := range map[string]struct {
		server, command string
		code            int
		want            string
	}{
		"alone":                  {large.asServer(t, ordinaryADS), "validate --client=grpc", 1, "the encoded assignment has" + rule},
		"simulated":              {large.asServer(t, ordinaryADS), "simulate --client=grpc", 1, "gRPC rejects"},
		"for Envoy":              {large.without("lds", "rds").asUnfilteredServer(t), "validate --fail-on=warning", 0, "Envoy accepts"},
		"unrequested assignment": {spareAssignment.asUnfilteredServer(t), "validate --client=grpc", 1, "assignments that the server sends unasked" + rule},
		"unrequested cluster":    {spareCluster.asUnfilteredServer(t), "validate --client=grpc", 1, "clusters that the server sends unasked" + rule},
		"filtered clusters":      {spareCluster.asServer(t, ordinaryADS), "validate --client=grpc", 0, "gRPC accepts"},
		"both requested":         {halves.asUnfilteredServer(t), "validate --client=grpc", 0, "2 assignments.*gRPC accepts"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			expectRun(t, tt.code, tt.want, append(strings.Fields(tt.command), tt.server, "--plaintext")...)
		})
	}
}
