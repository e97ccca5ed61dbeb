package inputs

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/task/simulate/fleet"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// workloadOptions are the flags that have Kubernetes and Istio objects translated by istiod.
type workloadOptions struct {
	Workloads    []istio.Workload
	AllWorkloads bool
	zones        [][]simulate.LocalityID
	istiodEnv    []string
}

func (o *workloadOptions) BindWorkload(cmd *cobra.Command) {
	flags := cmd.Flags()
	help := "translate Istio objects for this sidecar, or for NAMESPACE/gateway/NAME; needs edsctl-istio"
	if cmd.Name() != "simulate" { // its shares are those of one caller
		help += " (repeatable)"
		flags.BoolVar(&o.AllWorkloads, "all-workloads", false, "translate Istio objects for every gateway and sidecar; needs edsctl-istio")
	}
	flagset.ListVar(flags, &o.Workloads, "workload", "NAMESPACE[/NAME]", help, istio.ParseWorkload)
	flagset.ListVar(flags, &o.zones, "zones", "REGION/ZONE,...", "zones for the replicas of Deployments whose Pods are not in the input", parseZones)
	flagset.ListVar(flags, &o.istiodEnv, "istiod-env", "NAME=VALUE", "set a feature variable of istiod (repeatable)", func(s string) (string, error) {
		_, _, err := flagset.SplitPair(s, "NAME=VALUE")
		return s, err
	})
	flagset.HasCommas(flags, "istiod-env")
}

func parseZones(s string) ([]simulate.LocalityID, error) {
	var zones []simulate.LocalityID
	for name := range strings.SplitSeq(s, ",") {
		zone := fleet.ParseLocality(strings.TrimSpace(name))
		if zone.Region == "" || strings.ContainsAny(zone.Region+zone.Zone+zone.SubZone, "*=") || strings.Contains(zone.SubZone, "/") {
			return nil, errors.New("must be a list of REGION/ZONE, separated by commas")
		}
		zones = append(zones, zone)
	}
	return zones, nil
}

// ResolveWorkload checks the flags and finds the companion program. It returns nil without --workload.
func (o *Options) ResolveWorkload(cmd *cobra.Command, callers istio.Callers) (*istio.Options, error) {
	flags := cmd.Flags()
	if len(o.Workloads) == 0 && !o.AllWorkloads {
		return nil, flagset.RefuseFlags(flags, "needs --workload", "zones", "istiod-env")
	}
	if fileflags.SelectsOnlyGRPC(o.Client) {
		return nil, exit.Usagef("--workload: the caller is a sidecar; proxyless gRPC (--client grpc) is not covered")
	}
	companion, err := istio.FindCompanion()
	if err != nil {
		return nil, err
	}

	mesh := &istio.Options{Companion: companion, Workloads: o.Workloads, All: o.AllWorkloads, Callers: callers, Env: o.istiodEnv}
	mesh.Zones = slices.Concat(o.zones...)
	if mesh.Several() {
		request, _ := flags.GetString("route")
		mesh.Merge = request == ""
		mesh.Callers = max(callers, istio.AllReplicas)
	}
	if locality, _ := flags.GetString("node-locality"); locality != "" {
		mesh.Localities = []simulate.LocalityID{fleet.ParseLocality(locality)}
	}
	return mesh, nil
}

// OmitNodeLocality leaves --node-locality to the translation, which has applied it and put it in the sidecar's bootstrap.
func (set *Set) OmitNodeLocality(options *simulate.Options) {
	if set.Istio != nil {
		options.NodeLocality = nil
	}
}

// WorkloadCommand returns a command that reads the same objects, for advice about another flag.
func (o *Options) WorkloadCommand(command string, paths []string) string {
	renders := slices.ContainsFunc(paths, rendering.IsName)
	paths = slices.DeleteFunc(slices.Clone(paths), rendering.IsName)
	if len(paths) > 3 {
		paths = []string{"PATH..."}
	}
	words := []string{"edsctl", command}
	for _, path := range paths {
		path = source.RedactURL(path)
		if strings.ContainsAny(path, " '?*&") {
			path = strconv.Quote(path)
		}
		words = append(words, path)
	}
	if flags := flagset.TypedFlags(o.Live.FlagSet, append(flagset.ReadingFlags(), "kubeconfig", "context", "include", "exclude")...); len(flags) > 0 {
		words = append(words, cmdline.Join(flags))
	}
	if renders {
		words = append(words, "--render COMMAND")
	}
	return strings.Join(words, " ")
}
