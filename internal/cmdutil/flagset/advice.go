package flagset

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
)

// AdviceFor says with which of its flags a command's user supplies what a note needs. It leaves out the inputs for which
// the command has no flag, or one that the other flags of the run exclude.
func AdviceFor(cmd *cobra.Command) diag.Advice {
	advice := diag.Advice{
		diag.NeedsAddresses:    "--resolve HOST=IP,IP",
		diag.NeedsAges:         "--age SELECTOR=DURATION",
		diag.NeedsAllRoutes:    "--routes",
		diag.NeedsCallerFiles:  "--caller-file LOCALITY=PATH",
		diag.NeedsCallers:      "--caller LOCALITY=WEIGHT",
		diag.NeedsCluster:      "--cluster FILE",
		diag.NeedsDocumented:   "--as-documented",
		diag.NeedsHeaders:      "--request-header NAME=VALUE",
		diag.NeedsListener:     "--listener NAME",
		diag.NeedsLocalCluster: "--local-cluster FILE",
		diag.NeedsLocality:     "--node-locality REGION/ZONE",
		diag.NeedsLocalityMode: "--locality-weighted or --cluster FILE",
		diag.NeedsMetadata:     "--metadata-match KEY=VALUE",
		diag.NeedsRoute:        "--route HOST/PATH",
		diag.NeedsRuntime:      "--runtime KEY=VALUE",
		diag.NeedsZones:        "--node-locality and --local-cluster",
	}

	for input, usage := range advice {
		for word := range strings.FieldsSeq(usage) {
			if name, isFlag := strings.CutPrefix(word, "--"); isFlag && !CanAdd(cmd, name) {
				delete(advice, input)
			}
		}
	}

	if cmd.Name() != "simulate" { // the others name the flag in their findings
		delete(advice, diag.NeedsDocumented)
	}
	if advice[diag.NeedsLocalityMode] == "" && advice[diag.NeedsCluster] != "" {
		advice[diag.NeedsLocalityMode] = advice[diag.NeedsCluster]
	}
	linksPaths := cmd.Name() == "simulate" || cmd.Flags().Changed("base") // further paths would widen an edit
	if linksPaths && advice[diag.NeedsLocalityMode] != "" {
		advice[diag.NeedsLocalityMode] += `, or add the cluster's file or "." to the paths`
	}
	if advice[diag.NeedsZones] == "" && advice[diag.NeedsCallers] != "" { // the callers of a fleet have their localities
		advice[diag.NeedsZones] = advice[diag.NeedsLocalCluster]
	}
	if advice[diag.NeedsAllRoutes] != "" && cmd.Flags().Changed("name") { // they exclude each other
		advice[diag.NeedsAllRoutes] += " instead of --name"
	}
	return advice
}
