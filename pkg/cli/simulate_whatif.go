package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/base/canonical"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// whatIfOptions are the flags that change what is simulated.
type whatIfOptions struct {
	policy                                       string
	setHealth, setWeight, fail, unreachable, age []simulate.Change
	setLocalityWeight                            []simulate.Change
	setDrop                                      []author.DropSetting
	panicThreshold                               float64
	overprovisioningFactor                       uint32
	localityWeighted, asDocumented, force        bool
	callerOptions
}

// callerOptions supply what the input does not say about the proxy and its requests.
type callerOptions struct {
	nodeLocality, localCluster string
	metadataMatch, runtime     []keyValue
	resolve                    []keyValue
}

// keyValue is one KEY=VALUE.
type keyValue struct{ key, value string }

func (o *whatIfOptions) bind(cmd *cobra.Command) {
	flags := cmd.Flags()
	enumVar(cmd, &o.policy, "lb-policy", "", simulate.Policies(), "override the cluster's load balancing policy")
	listVar(flags, &o.setHealth, "set-health", "SELECTOR=STATUS", "set the health_status of endpoints (repeatable)", simulate.ParseSetHealth)
	listVar(flags, &o.setWeight, "set-weight", "SELECTOR=WEIGHT", "set the load_balancing_weight of endpoints (repeatable)", simulate.ParseSetWeight)
	listVar(flags, &o.setLocalityWeight, "set-locality-weight", "SELECTOR=WEIGHT",
		"set the load_balancing_weight of the endpoints' localities (repeatable)", simulate.ParseSetLocalityWeight)
	listVar(flags, &o.setDrop, "set-drop", "CATEGORY=PERCENT|none",
		"set or remove a category of drop_overloads (repeatable)", author.ParseDrop)
	flags.Var(&list[simulate.Change]{items: &o.fail, parse: simulate.ParseFail, expand: expandFail, kind: "SELECTOR[=N|P%]"},
		"fail", "mark endpoints, or N or P% of them, as unhealthy; P% alone means all=P% (repeatable)")
	listVar(flags, &o.unreachable, "unreachable", "SELECTOR", "endpoints that refuse connections; shows detection and retries (repeatable)", simulate.ParseUnreachable)
	listVar(flags, &o.age, "age", "SELECTOR=DURATION", "time since endpoints became healthy, for slow start (repeatable)", simulate.ParseAge)
	flags.Float64Var(&o.panicThreshold, "panic-threshold", 50, "override healthy_panic_threshold (percent); 0 disables panic mode")
	flags.Uint32Var(&o.overprovisioningFactor, "overprovisioning-factor", 140, "override overprovisioning_factor (percent)")
	flags.BoolVar(&o.localityWeighted, "locality-weighted", false, "override whether Envoy uses locality weights")
	o.callerOptions.bind(cmd)
	hasCommas(flags, "set-health", "set-weight", "set-locality-weight", "fail", "unreachable", "age")
	flags.BoolVar(&o.asDocumented, "as-documented", false, "follow the API documentation where Envoy behaves differently")
	flags.BoolVar(&o.force, "force", false, "compute shares even if the client rejects the assignment")
}

// expandFail applies a percentage without a selector to all endpoints.
func expandFail(text string) string {
	if strings.HasSuffix(text, "%") && !strings.Contains(text, "=") {
		return "all=" + text
	}
	return text
}

// whatIfFlags make a result depart from the input. They are in the order in which they are applied.
var whatIfFlags = []string{
	"set-health", "set-weight", "set-locality-weight", "set-drop", "fail", "unreachable", "age",
	"lb-policy", "locality-weighted", "panic-threshold", "overprovisioning-factor", "as-documented", "force",
}

// describeWhatIfs returns the what-ifs of a run as they would be typed.
func describeWhatIfs(flags *pflag.FlagSet) []string { return describeFlags(flags, whatIfFlags) }

func describeFlags(flags *pflag.FlagSet, names []string) []string {
	var all []string
	for _, name := range names {
		f := flags.Lookup(name)
		list, isList := f.Value.(pflag.SliceValue)
		switch value := f.Value.String(); {
		case !f.Changed:
		case isList:
			for _, item := range list.GetSlice() {
				all = append(all, "--"+name+" "+shellQuoted(item))
			}
		case value == "true":
			all = append(all, "--"+name)
		case value == "false":
			all = append(all, "--"+name+"=false")
		default:
			all = append(all, "--"+name+" "+value)
		}
	}
	return all
}

func (o *callerOptions) bind(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&o.nodeLocality, "node-locality", "", "locality of the proxy as REGION/ZONE/SUB_ZONE or zone=ZONE, for zone-aware routing")
	flags.StringVar(&o.localCluster, "local-cluster", "", "file with the assignment of the proxy's own cluster, for zone-aware routing")
	listVar(flags, &o.metadataMatch, "metadata-match", "KEY=VALUE", "the route's metadata_match under envoy.lb, for subsets (repeatable)", parseMatch)
	listVar(flags, &o.runtime, "runtime", "KEY=VALUE", "set an Envoy runtime key (repeatable)", parseKeyValue)
	listVar(flags, &o.resolve, "resolve", "HOST=IP[,IP]", "addresses of a host name in a DNS cluster (repeatable)", parseResolve)
	hasCommas(flags, "resolve")
}

func parseKeyValue(s string) (keyValue, error) {
	key, value, err := splitPair(s, "KEY=VALUE")
	return keyValue{key, value}, err
}

// parseMatch takes a list or an object for JSON.
func parseMatch(s string) (keyValue, error) {
	match, err := parseKeyValue(s)
	if err == nil && isJSON(match.value) && !json.Valid([]byte(match.value)) {
		return keyValue{}, fmt.Errorf("%s is not valid JSON (quote a string that starts with [ or {: %s)", match.value, strconv.Quote(match.value))
	}
	return match, err
}

// isJSON tells whether a value of metadata is written as a list or an object.
func isJSON(s string) bool { return strings.HasPrefix(s, "[") || strings.HasPrefix(s, "{") }

func parseResolve(s string) (keyValue, error) {
	host, addresses, err := splitPair(s, "HOST=IP[,IP]")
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

// withDocumentedOverride gives as-documented in a file's override the full meaning that the flag has in simulate.
func withDocumentedOverride(o *simulate.Options) *simulate.Options {
	o.AsDocumented = o.AsDocumented || o.OriginalAPI
	return o
}

// simulation turns the flags into options, but for the verdicts, which depend on the file.
func (o *simulateOptions) simulation(cmd *cobra.Command, env *Env) (*simulate.Options, error) {
	out := &simulate.Options{
		Policy: o.policy, AsDocumented: o.asDocumented, Force: o.force, Getenv: env.clientGetenv(), Advice: adviceFor(cmd),
		HashKeys: o.hashKeys, Requests: o.requests, Seed: o.seed, RPS: o.rps, Explain: o.explain, Cache: &simulate.Cache{},
	}
	out.Changes = slices.Concat(o.setHealth, o.setWeight, o.setLocalityWeight, o.fail, o.unreachable, o.age)
	for _, d := range o.setDrop {
		out.Drops = append(out.Drops, simulate.DropChange(d))
	}
	flags := cmd.Flags()
	if flags.Changed("panic-threshold") {
		if !(o.panicThreshold >= 0 && o.panicThreshold <= 100) {
			return nil, usagef("--panic-threshold: value %q: must be from 0 to 100", strconv.FormatFloat(o.panicThreshold, 'g', -1, 64))
		}
		out.PanicThreshold = &o.panicThreshold
	}
	if flags.Changed("overprovisioning-factor") {
		out.OverprovisioningFactor = &o.overprovisioningFactor
	}
	if flags.Changed("locality-weighted") {
		out.LocalityWeighted = &o.localityWeighted
	}
	if o.hashKeysFile != "" {
		keys, err := readHashKeys(cmd.Context(), env, o.hashKeysFile, o.maxBytes)
		if err != nil {
			return nil, err
		}
		out.HashKeys = append(out.HashKeys, keys...)
	}
	return out, o.describeCaller(cmd.Context(), o.flagConfig(env), out)
}

// matchFor are the criteria of --metadata-match for an assignment. A value is text where an endpoint has that text under
// the key, else what it looks like: a number, true or false, a list or an object in JSON, or text. Quotes make it text.
func (o *callerOptions) matchFor(cla *endpointv3.ClusterLoadAssignment) map[string]any {
	if len(o.metadataMatch) == 0 {
		return nil
	}
	out := map[string]any{}
	for _, m := range o.metadataMatch {
		out[m.key] = metadataValue(m.value)
		if hasLabel(cla, m.key, m.value) {
			out[m.key] = m.value
		}
	}
	return out
}

func hasLabel(cla *endpointv3.ClusterLoadAssignment, key, text string) bool {
	for _, group := range cla.GetEndpoints() {
		for _, e := range group.GetLbEndpoints() {
			value, ok := e.GetMetadata().GetFilterMetadata()["envoy.lb"].GetFields()[key].GetKind().(*structpb.Value_StringValue)
			if ok && value.StringValue == text {
				return true
			}
		}
	}
	return false
}

func metadataValue(s string) any {
	if unquoted, err := strconv.Unquote(s); err == nil {
		return unquoted
	}
	if f, err := strconv.ParseFloat(s, 64); err == nil && !math.IsNaN(f) && !math.IsInf(f, 0) {
		return f
	}
	if s == "true" || s == "false" {
		return s == "true"
	}
	var value any
	if isJSON(s) && json.Unmarshal([]byte(s), &value) == nil {
		return value
	}
	return s
}

// dnsHosts are the host names of a DNS cluster; nil for others.
func dnsHosts(r *eds.Resource) []string {
	if r.Cluster == nil {
		return nil
	}
	if t := eds.ClusterType(r.Cluster.Message); t != eds.TypeStrictDNS && t != eds.TypeLogicalDNS {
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

// unknownHosts is the error for a host name of --resolve that no DNS cluster has, also the local one of zone-aware routing.
func (o *callerOptions) unknownHosts(in []workspace.Assignment) error {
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
		if !slices.Contains(hosts, r.key) {
			return hint.With(usagef("--resolve: no endpoint of a DNS cluster has the host name %q", r.key), didYouMean(r.key, hosts, "")...)
		}
	}
	return nil
}

// describeCaller sets the options that are the same for every assignment. c says how to read --local-cluster.
func (o *callerOptions) describeCaller(ctx context.Context, c workspace.Config, out *simulate.Options) error {
	out.Runtime, out.Resolve = map[string]string{}, map[string][]string{}
	if o.nodeLocality != "" {
		out.NodeLocality = canonical.ParseLocalityArgument(o.nodeLocality)
	}
	for _, r := range o.runtime {
		out.Runtime[r.key] = r.value
	}
	for _, r := range o.resolve {
		out.Resolve[r.key] = append(out.Resolve[r.key], strings.Split(r.value, ",")...)
	}
	if o.localCluster == "" {
		return nil
	}
	resources, err := loadFile(ctx, c, o.localCluster)
	if err != nil {
		return fmt.Errorf("--local-cluster: %w", err)
	}
	if len(resources) != 1 {
		return fmt.Errorf("--local-cluster: %s contains %s; expected one", o.localCluster, escape.Count(len(resources), "assignment"))
	}
	out.LocalCluster = resources[0].Assignment
	return nil
}
