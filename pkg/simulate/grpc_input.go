package simulate

import (
	"net"
	"strconv"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/grpcenv"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/model/grpclib"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/traffic/lb/grpc"
)

// grpcEnv is what gRPC's environment variables change.
type grpcEnv struct {
	hashKeys   bool
	rawWeights bool
	ringCap    uint64
}

// readGRPCEnv reads the variables as envconfig does: true by default unless "false", false by default unless "true".
func readGRPCEnv(getenv grpcenv.Env) grpcEnv {
	env := grpcEnv{hashKeys: true}
	if getenv == nil {
		return env
	}
	env.hashKeys = !getenv.Enables("GRPC_XDS_ENDPOINT_HASH_KEY_BACKWARD_COMPAT")
	env.rawWeights = getenv.Disables("GRPC_EXPERIMENTAL_PF_WEIGHTED_SHUFFLING")
	if n, err := strconv.ParseUint(getenv("GRPC_RING_HASH_CAP"), 10, 64); err == nil && n > 0 {
		env.ringCap = min(n, grpc.RingSizeUpperBound)
	}
	return env
}

// grpcAssignment is what gRPC keeps of an assignment (unmarshal_eds.go). Localities and endpoints keep their places, so
// that a Ref of the result leads back.
func grpcAssignment(cla *endpointv3.ClusterLoadAssignment, client grpclib.Client, reachable func(group *endpointv3.LocalityLbEndpoints, endpoint *endpointv3.LbEndpoint, address *corev3.Address) bool) *grpc.Assignment {
	a := &grpc.Assignment{Localities: make([]grpc.Locality, len(cla.GetEndpoints()))}
	env, replaced := readGRPCEnv(client.Env), client.ReplacedLocalities(cla.GetEndpoints())
	for i, group := range cla.GetEndpoints() {
		l := &a.Localities[i]
		l.Region, l.Zone, l.SubZone = group.GetLocality().GetRegion(), group.GetLocality().GetZone(), group.GetLocality().GetSubZone()
		l.Priority, l.Weight = group.GetPriority(), group.GetLoadBalancingWeight().GetValue()
		if _, isReplaced := replaced[i]; isReplaced {
			l.Weight, l.Skipped = 0, client.Library.String()+" uses only the last entry of a locality"
		} else if l.Weight != 0 && !client.ReadsLocality(group) {
			l.Weight, l.Skipped = 0, client.Library.String()+" skips a locality whose weight is 2^31 or more"
		}
		l.Endpoints = make([]grpc.Endpoint, len(group.GetLbEndpoints()))
		addresses := make([]grpc.Address, 0, len(l.Endpoints)) // one array for all endpoints without additional addresses
		for j, e := range group.GetLbEndpoints() {
			out := &l.Endpoints[j]
			out.Weight = e.GetLoadBalancingWeight().GetValue()
			out.Usable = grpclib.IsUsable(e)
			if env.hashKeys {
				out.HashKey = hashKey(e.GetMetadata())
			}
			start := len(addresses)
			addresses = append(addresses, grpcAddress(client, e.GetEndpoint().GetAddress(), reachable(group, e, e.GetEndpoint().GetAddress())))
			for _, more := range client.AdditionalAddresses(e) {
				addresses = append(addresses, grpcAddress(client, more.GetAddress(), reachable(group, e, more.GetAddress())))
			}
			out.Addresses = addresses[start:len(addresses):len(addresses)]
		}
	}
	for _, d := range cla.GetPolicy().GetDropOverloads() {
		a.Drops = append(a.Drops, grpc.Drop{
			Category:    d.GetCategory(),
			Numerator:   d.GetDropPercentage().GetNumerator(),
			Denominator: denominator(d.GetDropPercentage().GetDenominator().Number()),
			Wraps:       client.Has(grpclib.WrapsDropRates),
		})
	}
	return a
}

// denominator of a FractionalPercent by its enum number; 0 for one that does not exist.
func denominator[N ~int32](n N) uint32 {
	if n < 0 || n > 2 {
		return 0
	}
	return [...]uint32{100, 10_000, 1_000_000}[n]
}

// hashKey is metadata envoy.lb hash_key when it is a string (A76).
func hashKey(m *corev3.Metadata) string {
	if v, ok := m.GetFilterMetadata()["envoy.lb"].GetFields()["hash_key"].GetKind().(*structpb.Value_StringValue); ok {
		return v.StringValue
	}
	return ""
}

// grpcAddress writes an address as gRPC does: everything but a socket address is ":0". What cannot be dialled is not
// reachable whatever the user says.
func grpcAddress(client grpclib.Client, a *corev3.Address, reachable bool) grpc.Address {
	port := strconv.FormatUint(uint64(a.GetSocketAddress().GetPortValue()), 10)
	return grpc.Address{Text: net.JoinHostPort(client.Host(a), port), Reachable: reachable && client.CanDial(a)}
}

// logicalDNSAssignment is what gRPC makes of the load_assignment of a LOGICAL_DNS cluster: one endpoint of weight 1,
// whatever else is written.
func logicalDNSAssignment(a *grpc.Assignment) *grpc.Assignment {
	out := &grpc.Assignment{Localities: make([]grpc.Locality, len(a.Localities))}
	for i := range a.Localities {
		l := a.Localities[i]
		l.Priority, l.Weight, l.Skipped = 0, 1, ""
		l.Endpoints = append([]grpc.Endpoint(nil), l.Endpoints...)
		for j := range l.Endpoints {
			e := &l.Endpoints[j]
			e.Usable, e.Weight, e.HashKey, e.Addresses = true, 1, "", e.Addresses[:1]
		}
		out.Localities[i] = l
	}
	return out
}

// grpcPolicy is the policy that a client runs for a cluster; nil stands for a cluster with defaults.
func grpcPolicy(cluster *clusterv3.Cluster, client grpclib.Client) grpc.Policy {
	env := readGRPCEnv(client.Env)
	p := grpc.Policy{
		Kind: grpc.RoundRobin, WrrLocality: 1, RawWeights: env.rawWeights, RingSizeCap: env.ringCap,
		SortsLocalities: client.Has(grpclib.SortsLocalities), LimitsWeightSum: client.Has(grpclib.FailsOnLocalityWeightSum),
	}
	if cluster == nil {
		return p
	}
	p.MaxRequests = maxRequests(cluster)
	p.WrrLocality = 0
	config := policy.ForGRPC(client, cluster)
	c := &config
	for ; c != nil && c.Name == "wrr_locality"; c = c.Child {
		p.WrrLocality++
	}
	if c == nil {
		return p // nothing supported inside: the Cluster is refused
	}
	switch c.Name {
	case "least_request":
		p.Kind = grpc.LeastRequest
		if c.ChoiceCount != nil {
			p.ChoiceCount = *c.ChoiceCount
		}
	case "pick_first":
		p.Kind, p.Shuffle = grpc.PickFirst, c.Shuffle
	case "client_side_weighted_round_robin":
		p.Kind = grpc.ClientSideWRR
	case "ring_hash":
		p.Kind = grpc.RingHash
		if c.Hash != nil {
			p.MinRingSize, p.MaxRingSize = c.Hash.MinimumRingSize, c.Hash.MaximumRingSize
		}
		if client.Has(grpclib.AllowsHugeRings) {
			p.MinRingSize, p.MaxRingSize = withinRingLimit(p.MinRingSize), withinRingLimit(p.MaxRingSize)
		}
		p.RawWeights = p.RawWeights || client.Has(grpclib.MultipliesRingWeights)
		p.UsableWeights = client.Has(grpclib.WeighsOnlyUsable)
	}
	return p
}

func withinRingLimit(size *uint64) *uint64 {
	if size == nil {
		return nil
	}
	return new(min(*size, grpc.RingSizeUpperBound))
}

// maxRequests of the first DEFAULT threshold (unmarshal_cds.go, circuitBreakersFromCluster); nil when absent.
func maxRequests(cluster *clusterv3.Cluster) *uint32 {
	if limit := failover.Thresholds(cluster, corev3.RoutingPriority_DEFAULT).GetMaxRequests(); limit != nil {
		return new(limit.GetValue())
	}
	return nil
}
