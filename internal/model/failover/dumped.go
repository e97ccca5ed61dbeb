package failover

import (
	"cmp"
	"slices"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	typev3 "github.com/envoyproxy/go-control-plane/envoy/type/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/eds"
)

// AsSent returns the assignment of a config dump with the drop rate and the health check settings of its configuration, wherever
// Envoy would dump those as it did. It takes nothing that could hide a move of traffic, such as DRAINING or a limited drop rate.
func AsSent(dumped, config *eds.Resource) *eds.Resource {
	cla := withSentChecks(dumped.Assignment, config.Assignment)
	if policy := SentPolicy(cla.GetPolicy(), config.Assignment.GetPolicy(), nil); policy != cla.GetPolicy() {
		cla = envoyapi.ShallowCopy(cla)
		cla.Policy = policy
	}
	if cla == dumped.Assignment {
		return dumped
	}

	out := *dumped
	out.Assignment, out.Original = cla, cla
	return &out
}

// SentPolicy returns a dumped policy with the drop rate that was sent, if a proxy with this runtime dumps that rate as it did.
// Otherwise it returns the dumped policy itself.
func SentPolicy(dumped, sent *endpointv3.ClusterLoadAssignment_Policy, runtime map[string]*structpb.Value) *endpointv3.ClusterLoadAssignment_Policy {
	if len(sent.GetDropOverloads()) != 1 || len(dumped.GetDropOverloads()) > 1 { // Envoy rejects several categories
		return dumped
	}

	drop := proto.CloneOf(sent.GetDropOverloads()[0])
	var shown *typev3.FractionalPercent // a dump omits a rate of zero
	if drops := dumped.GetDropOverloads(); len(drops) == 1 {
		drop.Category, shown = drops[0].GetCategory(), drops[0].GetDropPercentage()
	}
	if !isDumpedAs(drop.GetDropPercentage(), shown, runtime) {
		return dumped
	}

	out := cmp.Or(proto.CloneOf(dumped), &endpointv3.ClusterLoadAssignment_Policy{})
	out.DropOverloads = []*endpointv3.ClusterLoadAssignment_Policy_DropOverload{drop}
	return out
}

// isDumpedAs reports whether a drop rate explains a dumped one. Envoy keeps a rate as a float32, bounds it by the runtime, and
// cuts it off at millionths, so it dumps 13% as 129999.
func isDumpedAs(sent, shown *typev3.FractionalPercent, runtime map[string]*structpb.Value) bool {
	const million = 1_000_000
	explains := func(rate float32) bool {
		return rate == dropRate(shown) || float32(uint32(rate*million))/million == dropRate(shown)
	}

	rate := dropRate(sent)
	percent, isLimited := eds.RuntimeInteger(runtime["load_balancing_policy.drop_overload_limit"])
	if isLimited && explains(min(rate, float32(percent)/100)) {
		return true
	}
	return explains(rate) // another layer may have raised the limit
}

func dropRate(p *typev3.FractionalPercent) float32 {
	return float32(p.GetNumerator()) / float32(canonical.Denominator(p.GetDenominator()))
}

// withSentChecks gives each dumped endpoint the health check settings that were sent for it, if they agree with what it shows.
func withSentChecks(dumped, sent *endpointv3.ClusterLoadAssignment) *endpointv3.ClusterLoadAssignment {
	endpoints := endpointsOf(sent)
	hasSettings := func(e *endpointv3.Endpoint) bool { return e.GetHealthCheckConfig() != nil }
	if !slices.ContainsFunc(endpoints, hasSettings) {
		return dumped
	}

	copies := map[shownCheck][]*endpointv3.Endpoint{}
	for _, e := range endpoints {
		key := shownCheckOf(e)
		copies[key] = append(copies[key], e)
	}

	out := proto.CloneOf(dumped)
	for _, e := range endpointsOf(out) {
		if key := shownCheckOf(e); len(copies[key]) > 0 {
			e.HealthCheckConfig = cmp.Or(copies[key][0].GetHealthCheckConfig(), e.HealthCheckConfig) // a dump is recognized by its empty ones
			copies[key] = copies[key][1:]
		}
	}
	return out
}

// shownCheck is what a dump shows of the health checks of the endpoint with an address.
type shownCheck struct {
	address, hostname string
	port              uint32
}

func shownCheckOf(e *endpointv3.Endpoint) shownCheck {
	config := e.GetHealthCheckConfig()
	port := cmp.Or(config.GetPortValue(), config.GetAddress().GetSocketAddress().GetPortValue(), e.GetAddress().GetSocketAddress().GetPortValue())
	return shownCheck{canonical.Address(e.GetAddress()), config.GetHostname(), port}
}

func endpointsOf(cla *endpointv3.ClusterLoadAssignment) (all []*endpointv3.Endpoint) {
	for _, group := range cla.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			if e.GetEndpoint() != nil {
				all = append(all, e.GetEndpoint())
			}
		}
	}
	return all
}
