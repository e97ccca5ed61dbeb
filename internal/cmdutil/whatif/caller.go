package whatif

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/simulate/fleet"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// CallerFlags supply what the input does not say about the proxy and its requests.
type CallerFlags struct {
	NodeLocality, LocalCluster string
	metadataMatch              []labelMatch
	Runtime                    []keyValue
	resolve                    []keyValue
}

// keyValue is one KEY=VALUE.
type keyValue struct{ Key, Value string }

func (o *CallerFlags) Bind(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&o.NodeLocality, "node-locality", "", "locality of the proxy as REGION/ZONE/SUB_ZONE or zone=ZONE, for zone-aware routing")
	flags.StringVar(&o.LocalCluster, "local-cluster", "", "file with the assignment of the proxy's own cluster, for zone-aware routing")
	flagset.ListVar(flags, &o.metadataMatch, "metadata-match", "KEY=VALUE", "the route's metadata_match under envoy.lb, for subsets (repeatable)", parseMatch)
	flagset.ListVar(flags, &o.Runtime, "runtime", "KEY=VALUE", "set an Envoy runtime key (repeatable)", parseKeyValue)
	flagset.ListVar(flags, &o.resolve, "resolve", "HOST=IP[,IP]", "addresses of a host name in a DNS cluster (repeatable)", parseResolve)
	flagset.HasCommas(flags, "resolve")
}

// furtherPair is the beginning of a second KEY=VALUE within a value.
var furtherPair = lazy.Regexp(`[,;\s][\pL_][^,=\s]*\s*=`)

// parseKeyValue refuses a list of pairs, which would otherwise be one value that silently matches nothing.
func parseKeyValue(s string) (keyValue, error) {
	key, value, err := flagset.SplitPair(s, "KEY=VALUE")
	if err != nil {
		return keyValue{}, err
	}
	if furtherPair().MatchString(value) && !isDelimited(value) {
		return keyValue{}, hint.Errorf("takes one KEY=VALUE; repeat the flag for each, or put the value in double quotes if the rest belongs to it")
	}
	return keyValue{key, value}, nil
}

// isDelimited reports whether a whole value is JSON or one text in double quotes.
func isDelimited(value string) bool {
	isQuoted := len(value) > 1 && value[0] == '"' && strings.IndexByte(value[1:], '"') == len(value)-2
	return isQuoted || json.Valid([]byte(value))
}

func parseResolve(s string) (keyValue, error) {
	host, addresses, err := flagset.SplitPair(s, "HOST=IP[,IP]")
	if err != nil {
		return keyValue{}, err
	}
	for _, address := range strings.Split(addresses, ",") {
		if _, err := netip.ParseAddr(address); err == nil {
			continue
		}
		if _, err := netip.ParseAddrPort(address); err != nil {
			return keyValue{}, fmt.Errorf("%q is not an IP address", address)
		}
	}
	return keyValue{host, addresses}, nil
}

// DescribeCaller sets the options that are the same for every assignment. c says how to read --local-cluster.
func (o *CallerFlags) DescribeCaller(ctx context.Context, c workspace.Config, out *simulate.Options) error {
	out.Runtime, out.Resolve = map[string]string{}, map[string][]string{}
	if o.NodeLocality != "" {
		out.NodeLocality = canonical.ParseLocalityArgument(o.NodeLocality)
	}
	for _, r := range o.Runtime {
		out.Runtime[r.Key] = r.Value
	}
	for _, r := range o.resolve {
		out.Resolve[r.Key] = append(out.Resolve[r.Key], strings.Split(r.Value, ",")...)
	}
	if o.LocalCluster == "" {
		return nil
	}
	resources, err := inputs.LoadFile(ctx, c, o.LocalCluster)
	if err != nil {
		return fmt.Errorf("--local-cluster: %w", err)
	}
	if len(resources) != 1 {
		return fmt.Errorf("--local-cluster: %s contains %s, but must contain one", o.LocalCluster, escape.Count(len(resources), "assignment"))
	}
	out.LocalCluster = resources[0].Assignment
	return nil
}

// ResolveNodeLocality expands a bare zone in the options' node locality, as for --caller. The name of a region stays one.
func ResolveNodeLocality(options *simulate.Options, in []workspace.Assignment) error {
	if options.NodeLocality == nil {
		return nil
	}
	known := fleet.Localities{}
	for _, a := range in {
		known.Add(a.Resource)
		known.AddLocalCluster(scenario.Subject{Resource: a.Resource, Options: options})
	}
	if known.HasRegion(options.NodeLocality.GetRegion()) {
		return nil
	}
	locality, err := known.Resolve(simulate.LocalityOf(options.NodeLocality))
	if err != nil {
		return exit.Usagef("--node-locality: %w", err)
	}
	options.NodeLocality = locality.Message()
	return nil
}

// UnknownHosts is the error for a host name of --resolve that no DNS cluster has, also the local one of zone-aware routing.
func (o *CallerFlags) UnknownHosts(in []workspace.Assignment) error {
	if len(o.resolve) == 0 {
		return nil
	}
	var hosts []string
	for _, r := range in {
		hosts = append(hosts, dnsHosts(r.Resource)...)
		if b := r.Surroundings(); b != nil && b.Assignments[b.LocalClusterName] != nil {
			hosts = append(hosts, dnsHosts(b.Assignments[b.LocalClusterName])...)
		}
	}
	for _, r := range o.resolve {
		if !slices.Contains(hosts, r.Key) {
			return hint.With(exit.Usagef("--resolve: no endpoint of a DNS cluster has the host name %q", r.Key), flagset.DidYouMean(r.Key, hosts, "")...)
		}
	}
	return nil
}

// dnsHosts are the host names of a DNS cluster; nil for others.
func dnsHosts(r *eds.Resource) []string {
	if !selector.UsesDNS(r) {
		return nil
	}
	var hosts []string
	for _, group := range r.Assignment.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			hosts = append(hosts, e.GetEndpoint().GetAddress().GetSocketAddress().GetAddress())
		}
	}
	return hosts
}

// OptionsFor completes the options of the run for one assignment.
func (o *CallerFlags) OptionsFor(a *workspace.Assignment, shared *simulate.Options) *simulate.Options {
	out := a.SimulationOptions(shared)
	if a != nil {
		out.MetadataMatch = o.matchFor(a.Assignment)
	}
	return out
}
