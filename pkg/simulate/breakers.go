package simulate

import (
	"cmp"
	"fmt"
	"math"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/pkg/diag"
)

// breaker is a circuit breaker that bounds the requests in flight.
type breaker struct {
	setting  string  // with its value
	inFlight float64 // 0 if the breaker is not set, or lets nothing through, which has its own note
	remark   string
}

// noteBreakers names the circuit breakers that the request rate fills at a response time under one second. By Little's
// law, the requests in flight are the rate times the response time.
func (s *run) noteBreakers() {
	r := s.result
	rate := cmp.Or(s.rate, s.o.RPS) * (1 - r.Dropped - r.Unavailable)
	if rate <= 0 || len(r.Endpoints) == 0 {
		return
	}
	unit, condition := "requests", "responses take"
	if r.Unit == UnitConnections {
		unit, condition = "new connections", "they last"
	}
	for _, b := range s.breakers() {
		switch {
		case b.inFlight == 0 || b.inFlight >= rate:
		case s.o.ManyClients:
			r.note("breaker-limit", "the circuit breaker %s is for one proxy and is not checked, because the rate is that of all callers", b.setting)
		default:
			r.note("breaker-limit", "%s carries %s %s a second only if %s under %s (a circuit breaker for one %s%s)",
				b.setting, roundedNumber(rate), unit, condition, milliseconds(b.inFlight/rate), s.clientNoun(), b.remark)
		}
	}
}

func (s *run) clientNoun() string {
	if s.client == diag.GRPC {
		return "client"
	}
	return "proxy"
}

// breakers returns the limits that apply to the client and the protocol.
func (s *run) breakers() []breaker {
	cluster, priority := s.cluster(), s.arrival.routingPriority()
	limits := failover.Thresholds(cluster, priority)
	read := func(field string, configured *wrapperspb.UInt32Value) breaker {
		limit := failover.Limit(cluster, priority, field, configured, s.runtime()).GetValue()
		return breaker{setting: fmt.Sprintf("%s: %d", field, limit), inFlight: float64(limit)}
	}

	requests := read("max_requests", limits.GetMaxRequests())
	connections := read("max_connections", limits.GetMaxConnections())
	switch {
	case s.client == diag.GRPC:
		return []breaker{requests}
	case s.result.Unit == UnitConnections:
		return []breaker{connections}
	}

	hosts := 0.0
	for i := range s.result.Endpoints {
		if s.result.Endpoints[i].Share > 0 {
			hosts++
		}
	}

	streams, protocol := streamsPerConnection(cluster)
	connections.remark = protocol
	if connections.inFlight > 0 && connections.inFlight < hosts {
		connections.inFlight = hosts
		connections.remark += "; each worker may still open one connection to each host"
	}
	connections.inFlight *= streams

	all := []breaker{connections, requests}
	for _, t := range cluster.GetCircuitBreakers().GetPerHostThresholds() {
		if t.GetPriority() == priority {
			limit := t.GetMaxConnections().GetValue()
			return append(all, breaker{fmt.Sprint("per_host_thresholds.max_connections: ", limit), float64(limit) * hosts * streams, protocol})
		}
	}
	return all
}

// streamsPerConnection returns how many requests one connection carries at once, and a remark if that is not certain.
//
//nolint:staticcheck // the deprecated fields are in use
func streamsPerConnection(c *clusterv3.Cluster) (streams float64, remark string) {
	options := envoyapi.HTTPOptions(c)
	explicit := options.GetExplicitHttpConfig()
	http2 := cmp.Or(explicit.GetHttp2ProtocolOptions(), c.GetHttp2ProtocolOptions())
	followsClient := options.GetUseDownstreamProtocolConfig() != nil || c.GetProtocolSelection() == clusterv3.Cluster_USE_DOWNSTREAM_PROTOCOL
	switch {
	case followsClient || options.GetAutoConfig() != nil:
		return 1, ", if it uses HTTP/1.1"
	case http2 == nil && explicit.GetHttp3ProtocolOptions() == nil:
		return 1, ""
	case http2 == nil: // the limit of HTTP/3 is not modelled
		return math.MaxInt32, ""
	}
	const defaultStreams = 1024 // measured on Envoy 1.36 and 1.40, with a host that allows more
	return float64(cmp.Or(http2.GetMaxConcurrentStreams().GetValue(), defaultStreams)), ""
}

func milliseconds(seconds float64) string { return roundedNumber(1000*seconds) + " ms" }

// roundedNumber returns a whole number, or two significant digits of a small one.
func roundedNumber(n float64) string {
	if n < 10 {
		return fmt.Sprintf("%.2g", n)
	}
	return fmt.Sprintf("%.0f", n)
}
