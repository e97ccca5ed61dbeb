package policy

import (
	"fmt"
	"slices"
	"strings"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/model/grpclib"
)

// grpcMaxDepth is the number of nested lists that grpc-go reads (A51).
const grpcMaxDepth = 16

// GRPCMaxChoiceCount is what grpc-go lowers a greater choice_count to (leastrequest.go, ParseConfig; A48).
const GRPCMaxChoiceCount = 10

// needsFallback is why a library that lacks least_request refuses a cluster.
const needsFallback = "least_request needs a fallback: in load_balancing_policy, list it and then round_robin inside wrr_locality"

// ForGRPC reads the policy of a cluster as a gRPC client does (A52). A refusal that is Late is none of the cluster: gRPC takes it
// and the assignment, and then fails every RPC. The messages are those of grpc-go. m may be nil.
func ForGRPC(c grpclib.Client, m *clusterv3.Cluster) Config {
	switch {
	case !c.ReadsPolicy(m):
		return grpcLegacy(c, nil)
	case m.GetLoadBalancingPolicy() == nil:
		return grpcLegacy(c, m)
	}

	p := grpcExtension(c, m.GetLoadBalancingPolicy())
	if c.ReadsLBPolicy(m) {
		early := slices.DeleteFunc(grpcLegacy(c, m).Refusals, func(r Refusal) bool { return r.Late })
		p.Refusals = append(early, p.Refusals...)
	}
	return p
}

// grpcExtension reads load_balancing_policy.
func grpcExtension(c grpclib.Client, list *clusterv3.LoadBalancingPolicy) Config {
	config, p, chain, cause := grpcConvert(c, list, clusterPath("load_balancing_policy"))
	if cause != nil {
		cause.Message = "error converting LoadBalancingPolicy <dump> in response: <dump>: " + cause.Message
		return Config{FromExtension: true, Path: cause.Path, Refusals: []Refusal{*cause}}
	}

	if ring := p.Find("ring_hash"); ring != nil && c.Has(grpclib.RejectsBadRingSizes) {
		if r := grpcRingRefusal(c, ring); r != nil {
			p.Refusals = append(p.Refusals, *r)
		}
		return p
	}

	err := parseGRPCList(config)
	switch {
	case err == nil:
		if at, crash := grpcCrashBelow("", config); crash {
			p.Refusals = append(p.Refusals, Refusal{Rule: "cluster-constraint", Path: chain.locate(at[3:]), Crash: true, Message: grpcPanic})
		}
	case c.Has(grpclib.AllowsNegativePenalty) && strings.HasSuffix(err.at.String(), "errorUtilizationPenalty"):
	default:
		p.refuse(err.rule, chain.locate(err.at), fmt.Sprintf("JSON generated from xDS LB policy registry: %s is invalid: %s", grpcPretty(config), err.text))
	}
	return p
}

// grpcLegacy reads lb_policy.
func grpcLegacy(client grpclib.Client, m *clusterv3.Cluster) Config {
	p := Config{Path: clusterPath("lb_policy"), ConfigPath: clusterPath("lb_policy")}
	switch m.GetLbPolicy() {
	case clusterv3.Cluster_ROUND_ROBIN:
		p.Name, p.LocalityWeighted = "wrr_locality", true
		p.Child = &Config{Name: "round_robin", Path: p.Path, ConfigPath: clusterPath("round_robin_lb_config")}
	case clusterv3.Cluster_RING_HASH:
		c := m.GetRingHashLbConfig()
		// The weights of localities count in ring_hash, whatever the cluster says (A113).
		p.Name, p.LocalityWeighted, p.ConfigPath = "ring_hash", true, clusterPath("ring_hash_lb_config")
		p.Hash = &HashConfig{Function: c.GetHashFunction().String(), MinimumRingSize: optional(c.GetMinimumRingSize()), MaximumRingSize: optional(c.GetMaximumRingSize())}
		if c.GetHashFunction() != clusterv3.Cluster_RingHashLbConfig_XX_HASH {
			p.refuse("grpc-ring-hash-function", p.ConfigPath.Field("hash_function"), fmt.Sprintf("unsupported ring_hash hash function %v in response: <dump>", c.GetHashFunction()))
		} else if r := grpcRingRefusal(client, &p); r != nil {
			p.Refusals = append(p.Refusals, *r)
		}
	case clusterv3.Cluster_LEAST_REQUEST:
		if client.Has(grpclib.LacksLeastRequest) {
			p.Refusals = []Refusal{{Rule: grpcUnsupported, Path: p.Path, Words: needsFallback}}
			break
		}
		p.Name, p.ConfigPath = "least_request", clusterPath("least_request_lb_config")
		p.ChoiceCount = optional(m.GetLeastRequestLbConfig().GetChoiceCount())
		if n := orDefault(p.ChoiceCount, 2); n < 2 {
			p.refuse("cluster-constraint", p.ConfigPath.Field("choice_count"), fmt.Sprintf("Cluster_LeastRequestLbConfig.ChoiceCount must be >= 2, got: %d", n))
		}
		if client.Has(grpclib.WeighsLeastRequest) {
			outer := Config{Name: "wrr_locality", LocalityWeighted: true, Path: p.Path, ConfigPath: p.Path}
			outer.adopt(p)
			return outer
		}
	default:
		p.refuse(grpcUnexpectedPolicy(m), p.Path, fmt.Sprintf("unexpected lbPolicy %v in response: <dump>", m.GetLbPolicy()))
	}
	return p
}

// grpcUnexpectedPolicy is the rule for a value of lb_policy that gRPC refuses: that of Envoy where Envoy refuses it too.
func grpcUnexpectedPolicy(m *clusterv3.Cluster) string {
	if m.GetLbPolicy() == clusterv3.Cluster_LOAD_BALANCING_POLICY_CONFIG && m.GetLoadBalancingPolicy() == nil {
		return "lb-policy-config-missing"
	}
	return "grpc-lb-policy-unsupported"
}
