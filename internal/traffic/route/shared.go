package route

import (
	"cmp"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	hcmv3 "github.com/envoyproxy/go-control-plane/envoy/extensions/filters/network/http_connection_manager/v3"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// linkChains links the chains that have the same route configuration and HTTP filters to the first of them. The rest of a
// connection manager, such as its stat_prefix, often differs, and does not change how a route divides its requests.
func linkChains(chains []*chain) {
	type routing struct {
		config  *routev3.RouteConfiguration
		filters string
	}

	firsts := map[routing]*chain{}
	for _, c := range chains {
		hasRoutesFromRDS := c.HTTP.GetRds() != nil && c.Config != nil
		if !hasRoutesFromRDS || c.TCP != nil {
			continue
		}
		filters, err := proto.MarshalOptions{Deterministic: true}.Marshal(&hcmv3.HttpConnectionManager{HttpFilters: c.HTTP.GetHttpFilters()})
		if err != nil {
			continue // the chain then does its own work
		}

		key := routing{c.Config, string(filters)}
		if first := firsts[key]; first != nil {
			first.first = first
			c.first = first
		} else {
			firsts[key] = c
		}
	}
}

// representative returns the chain that does the work which depends only on c's routes and HTTP filters.
func (c *chain) representative() *chain { return cmp.Or(c.first, c) }

// Splits returns Envoy's split of each flow. Read only their Targets and Untraced, because a chain with the routes and HTTP
// filters of an earlier one gets that chain's splits, with its names and notes.
func (t *Table) Splits(runtime map[string]*structpb.Value, o *simulate.Options) []*simulate.Split {
	var all []*simulate.Split
	byChain := map[*chain][]*simulate.Split{}
	for _, c := range t.chains {
		if c.representative() == c {
			for _, f := range c.flows() {
				byChain[c] = append(byChain[c], f.Split(diag.Envoy, runtime, o))
			}
		}
		all = append(all, byChain[c.representative()]...)
	}
	return all
}
