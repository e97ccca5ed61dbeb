package whatif

import (
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/edit/author"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// Flags are the flags that change what is simulated.
type Flags struct {
	policy                                 string
	setHealth, setWeight, unreachable, age []simulate.Change
	setLocalityWeight                      []simulate.Change
	fail                                   []failure
	setDrop                                []author.DropSetting
	panicThreshold                         float64
	overprovisioningFactor                 uint32
	localityWeighted, asDocumented, force  bool
	CallerFlags
}

func (o *Flags) Bind(cmd *cobra.Command) {
	flags := cmd.Flags()
	flagset.EnumVar(cmd, &o.policy, "lb-policy", "", simulate.Policies(), "override the cluster's load balancing policy")
	flagset.ListVar(flags, &o.setHealth, "set-health", "SELECTOR=STATUS", "set the health_status of endpoints (repeatable)", simulate.ParseSetHealth)
	flagset.ListVar(flags, &o.setWeight, "set-weight", "SELECTOR=WEIGHT", "set the load_balancing_weight of endpoints (repeatable)", simulate.ParseSetWeight)
	flagset.ListVar(flags, &o.setLocalityWeight, "set-locality-weight", "SELECTOR=WEIGHT",
		"set the load_balancing_weight of the endpoints' localities (repeatable)", simulate.ParseSetLocalityWeight)
	flagset.ListVar(flags, &o.setDrop, "set-drop", "CATEGORY=PERCENT|none",
		"set or remove a category of drop_overloads (repeatable)", author.ParseDrop)
	flags.Var(&flagset.List[failure]{Items: &o.fail, Parse: parseFailure, Expand: expandFail, Kind: "SELECTOR[=N|P%]"},
		"fail", "mark endpoints, or N or P% of them, as unhealthy; P% alone means all=P% (repeatable)")
	flagset.ListVar(flags, &o.unreachable, "unreachable", "SELECTOR", "endpoints that refuse connections; shows detection and retries (repeatable)", simulate.ParseUnreachable)
	flagset.ListVar(flags, &o.age, "age", "SELECTOR=DURATION", "time since endpoints became healthy, for slow start (repeatable)", simulate.ParseAge)
	flags.Float64Var(&o.panicThreshold, "panic-threshold", 50, "override healthy_panic_threshold (percent); 0 disables panic mode")
	flags.Uint32Var(&o.overprovisioningFactor, "overprovisioning-factor", 140, "override overprovisioning_factor (percent)")
	flags.BoolVar(&o.localityWeighted, "locality-weighted", false, "override whether Envoy uses locality weights")
	o.CallerFlags.Bind(cmd)
	flagset.HasCommas(flags, "set-health", "set-weight", "set-locality-weight", "fail", "unreachable", "age")
	flags.BoolVar(&o.asDocumented, "as-documented", false, "follow the API documentation where Envoy behaves differently")
	flags.BoolVar(&o.force, "force", false, "compute shares even if the client rejects the assignment")
}

// Simulation turns the flags into options, but for the verdicts, which depend on the file. c says how to read --local-cluster.
func (o *Flags) Simulation(cmd *cobra.Command, env *console.Process, c workspace.Config) (*simulate.Options, error) {
	out, err := o.WithoutCaller(cmd, env)
	if err != nil {
		return nil, err
	}
	return out, o.DescribeCaller(cmd.Context(), c, out)
}

// WithoutCaller is simulation without what DescribeCaller sets. It reads no file.
func (o *Flags) WithoutCaller(cmd *cobra.Command, env *console.Process) (*simulate.Options, error) {
	out := &simulate.Options{
		Policy: o.policy, AsDocumented: o.asDocumented, Force: o.force, Getenv: env.ClientGetenv(), Advice: flagset.AdviceFor(cmd),
		Cache: &simulate.Cache{}, Budget: &simulate.Budget{}, Changes: o.Changes(),
	}
	for _, d := range o.setDrop {
		out.Drops = append(out.Drops, simulate.DropChange(d))
	}
	flags := cmd.Flags()
	if flags.Changed("panic-threshold") {
		if !(o.panicThreshold >= 0 && o.panicThreshold <= 100) {
			return nil, exit.Usagef("--panic-threshold: value %q: must be from 0 to 100", strconv.FormatFloat(o.panicThreshold, 'g', -1, 64))
		}
		out.PanicThreshold = &o.panicThreshold
	}
	if flags.Changed("overprovisioning-factor") {
		out.OverprovisioningFactor = &o.overprovisioningFactor
	}
	if flags.Changed("locality-weighted") {
		out.LocalityWeighted = &o.localityWeighted
	}
	return out, nil
}

// Changes returns the what-ifs for endpoints, in the order in which they apply.
func (o *Flags) Changes() []simulate.Change {
	// A partial failure passes over the endpoints that are unreachable by then.
	return slices.Concat(o.setHealth, o.setWeight, o.setLocalityWeight, o.unreachable, partialLast(o.failures()), o.age)
}
