package lint

import (
	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// The cluster types that qualifiers name. Every other cluster_type has its own name.
const (
	TypeEDS         = policy.TypeEDS
	TypeStatic      = policy.TypeStatic
	TypeStrictDNS   = policy.TypeStrictDNS
	TypeLogicalDNS  = policy.TypeLogicalDNS
	TypeOriginalDst = policy.TypeOriginalDst
	TypeAggregate   = policy.TypeAggregate
)

// ClusterType is the type of the cluster around the assignment. Without a cluster at hand it is an EDS cluster, or a
// STATIC one where the source says that the assignment is a load_assignment.
func (c *Context) ClusterType() string {
	if c.Cluster == nil || c.Cluster.Message == nil {
		if c.Source.InLoadAssignment() {
			return TypeStatic
		}
		return TypeEDS
	}
	return policy.ClusterType(c.Cluster.Message)
}

// ClusterName is the name of the cluster around the assignment; "v" for the STATIC cluster that a bare assignment is
// put into, and the assignment's own name for an EDS cluster that is not at hand.
func (c *Context) ClusterName() string {
	switch {
	case c.Cluster != nil && c.Cluster.Message != nil:
		return c.Cluster.Message.GetName()
	case c.ClusterType() == TypeStatic:
		return "v"
	default:
		return c.EDSName()
	}
}

// EDSName is the resource name that the EDS cluster asks for: --expect-name, else service_name, else the cluster's
// name, else the assignment's own (eds.cc, EdsClusterImpl::edsServiceName).
func (c *Context) EDSName() string {
	if c.ExpectName != "" {
		return c.ExpectName
	}
	if c.Cluster != nil && c.Cluster.Message != nil {
		return envoyapi.EDSName(c.Cluster.Message)
	}
	return c.Resource.Assignment.GetClusterName()
}

// InLoadAssignment tells whether the assignment is the load_assignment of a cluster, not an EDS resource.
func (c *Context) InLoadAssignment() bool {
	return c.Source.InLoadAssignment()
}

// EndpointsUsed tells whether Envoy makes hosts of the assignment: not of the load_assignment of an EDS, aggregate,
// original_dst or other extension cluster, of which it checks the constraints and the policy only.
func (c *Context) EndpointsUsed() bool {
	switch c.ClusterType() {
	case TypeStatic, TypeStrictDNS, TypeLogicalDNS:
		return true
	case TypeEDS:
		return !c.InLoadAssignment()
	}
	return false
}

// Policy is the load balancing policy of the cluster around the assignment as a client reads it; without a cluster that
// of a cluster without configuration, round robin.
func (c *Context) Policy(client diag.Client) *policy.Config {
	if c.policies[client] == nil {
		switch {
		case client == diag.Envoy:
			c.policies[client] = new(policy.ForEnvoy(c.cluster(), c.EnvoyVersion))
		case c.cluster() != nil:
			c.policies[client] = new(c.Cluster.GRPCPolicy(c.grpc()))
		default:
			c.policies[client] = new(policy.ForGRPC(c.grpc(), nil))
		}
	}
	return c.policies[client]
}

// cluster is the message of the cluster around the assignment, or nil.
func (c *Context) cluster() *clusterv3.Cluster {
	if c.Cluster == nil {
		return nil
	}
	return c.Cluster.Message
}

// Facts for the effects on one client.
func (c *Context) Facts(client diag.Client) *Facts {
	words := []string{string(c.Source), string(c.Source) + "@" + string(c.Origin), c.ClusterType()}
	if c.Source == eds.FromFile && !c.Resource.Node.IsValid() {
		words = append(words, "pb@"+string(c.Origin))
	}
	policy := c.Policy(client)
	words = append(words, policy.Chain()...)
	if policy.FollowsLocalityWeights() {
		words = append(words, "locality_weighted")
	}
	if c.Cluster != nil && c.Cluster.Message.GetLoadBalancingPolicy() != nil {
		words = append(words, "load_balancing_policy")
	}
	return &Facts{Words: words, EnvoyVersion: c.EnvoyVersion, Getenv: c.Getenv}
}

func (c *Context) onlyGRPC() bool { return coverage.OnlyGRPC(c.Clients) }
