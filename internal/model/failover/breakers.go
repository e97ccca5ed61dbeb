package failover

import (
	"fmt"
	"math"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/types/known/structpb"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/eds"
)

// Thresholds returns the circuit breakers of a routing priority, or nil. Envoy and gRPC use the first entry that has it.
func Thresholds(c *clusterv3.Cluster, priority corev3.RoutingPriority) *clusterv3.CircuitBreakers_Thresholds {
	for _, t := range c.GetCircuitBreakers().GetThresholds() {
		if t.GetPriority() == priority {
			return t
		}
	}
	return nil
}

// Limit returns the value that Envoy's runtime gives a field of Thresholds, or else the configured one, which may be nil.
func Limit(
	c *clusterv3.Cluster, priority corev3.RoutingPriority, field string, configured *wrapperspb.UInt32Value, runtime map[string]*structpb.Value,
) *wrapperspb.UInt32Value {
	if n, ok := eds.RuntimeInteger(runtime[limitKey(c, priority, field)]); ok {
		return wrapperspb.UInt32(uint32(min(n, math.MaxUint32)))
	}
	return configured
}

func limitKey(c *clusterv3.Cluster, priority corev3.RoutingPriority, field string) string {
	return "circuit_breakers." + c.GetName() + "." + strings.ToLower(priority.String()) + "." + field
}

// Breaker is a circuit breaker threshold of zero.
type Breaker struct {
	Index      int // in circuit_breakers.thresholds, or -1 if the cluster does not set the field
	Field      string
	RuntimeKey string // set if only this key closes the breaker
	// HTTP and TCP say whether it rejects all HTTP requests and all connections of a TCP proxy.
	HTTP, TCP bool
}

// ClosedBreakers returns the thresholds of a routing priority that let nothing through. runtime has the entries of boot, which may
// be nil, and any that the user supposes. A key that a disk or RTDS layer may replace closes no breaker that the cluster lacks.
func ClosedBreakers(c *clusterv3.Cluster, priority corev3.RoutingPriority, boot *eds.Bootstrap, runtime map[string]*structpb.Value) (closed []Breaker) {
	t := Thresholds(c, priority)
	if t == nil && len(runtime) == 0 {
		return nil
	}

	check := func(configured *wrapperspb.UInt32Value, b Breaker) {
		if !isZero(Limit(c, priority, b.Field, configured, runtime)) {
			return
		}
		key := limitKey(c, priority, b.Field)
		mayBeReplaced := runtime[key] == boot.Runtime()[key] && deployment.FixedRuntime(boot)[key] == nil
		if configured == nil && mayBeReplaced {
			return
		}

		b.Index = -1
		if configured != nil {
			b.Index = slices.Index(c.GetCircuitBreakers().GetThresholds(), t)
		}
		if !isZero(configured) {
			b.RuntimeKey = key
		}
		closed = append(closed, b)
	}

	// An HTTP connection pool may always open its first connection, but the request has to wait for it.
	check(t.GetMaxConnections(), Breaker{Field: "max_connections", TCP: true})
	if policy.ClusterType(c) == policy.TypeAggregate {
		return closed // the connection pools belong to its members
	}
	check(t.GetMaxConnectionPools(), Breaker{Field: "max_connection_pools", HTTP: true})
	check(t.GetMaxPendingRequests(), Breaker{Field: "max_pending_requests", HTTP: true, TCP: true})
	check(t.GetMaxRequests(), Breaker{Field: "max_requests", HTTP: true})
	return closed
}

func isZero(limit *wrapperspb.UInt32Value) bool { return limit != nil && limit.GetValue() == 0 }

func (b Breaker) String() string {
	what := "request"
	if !b.HTTP {
		what = "connection of a TCP proxy"
	} else if !b.TCP {
		what = "HTTP request"
	}

	if b.RuntimeKey != "" {
		return fmt.Sprintf("the runtime key %s is 0, so every %s overflows", b.RuntimeKey, what)
	}
	return fmt.Sprintf("the circuit breaker %s is 0, so every %s overflows", b.Field, what)
}
