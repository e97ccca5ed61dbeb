package admindump

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/delivery"
	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/phrase"
)

// The statistics of a cluster's connections.
const (
	connectionsOpen   = "upstream_cx_active"
	connectionsTried  = "upstream_cx_total"
	connectionsFailed = "upstream_cx_connect_fail"
	connectionsHTTP1  = "upstream_cx_http1_total"
	handshakes        = "ssl.handshake"
	handshakeErrors   = "ssl.connection_error"
	untrustedIssuers  = "ssl.fail_verify_error"
	wrongNames        = "ssl.fail_verify_san"
)

// explainUnreachable gives the reason why no connection to a management server lasts, if its cluster's counters show one.
// They cover the proxy's lifetime, so a reason has to account for most failures.
func (in *inspection) explainUnreachable(cluster string, scope Scope) {
	failed := scope[connectionsFailed].Count()
	unverified := scope[untrustedIssuers].Count() + scope[wrongNames].Count()
	tlsErrors := max(scope[handshakeErrors].Count(), unverified)
	mostlyTLS := 2*tlsErrors > failed || scope[handshakes].IsZero()
	tried, closed := scope[connectionsTried].Count(), scope[closedByServer].Count()
	var why *delivery.Explanation
	switch {
	case scope[connectionsOpen].Count() > scope[pendingStreams].Count(): // one is established
		return
	case tlsErrors > 0 && mostlyTLS:
		why = delivery.HandshakeFailed(cluster, unverified > 0)
	case tlsErrors > 0 || tried == 0:
		return
	case 2*failed >= tried:
		why = delivery.ServerDown(cluster, in.nameHosts(cluster))
	case closed > 1 && 2*closed > tried && scope[goAways].Count() == 0:
		why = delivery.ConnectionsClosed(cluster)
	default:
		return
	}
	evidence := statEvidence(scope, handshakeErrors, untrustedIssuers, wrongNames, connectionsFailed, closedByServer, connectionsTried)
	in.explainDisconnections(cluster, why, slices.DeleteFunc(evidence, func(e Evidence) bool { return e.Value == "0" }))
}

// lacksHTTP2 reports whether a cluster reaches its gRPC server only over HTTP/1.1, and no call has ever worked. A server may hold such
// a request open, which Envoy counts as a connected stream.
func lacksHTTP2(cluster Scope) bool {
	tried := cluster[connectionsTried].Count()
	hasConnected := tried > cluster[connectionsFailed].Count()
	isAllHTTP1 := cluster[connectionsHTTP1].Count() == tried
	return hasConnected && isAllHTTP1 && cluster[answeredOK].Count() == 0
}

func (in *inspection) nameHosts(cluster string) string {
	var addresses []string
	for _, host := range in.hosts[cluster].GetHostStatuses() {
		addresses = append(addresses, canonical.Address(host.GetAddress()))
	}
	return cmp.Or(phrase.List(addresses, phrase.Few), "it")
}
