package cli

import (
	"io"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/render"
)

// canAdd reports whether the command has a flag, and would accept it beside those of this run.
func canAdd(cmd *cobra.Command, name string) bool {
	flags := cmd.Flags()
	if flags.Lookup(name) == nil {
		return false
	}

	isInUse := func(other string) bool { return flags.Changed(other) && flags.Lookup(other).Value.String() != "false" }
	return !slices.ContainsFunc(flagsExcluding(cmd.Name(), name), isInUse)
}

// flagsExcluding returns the flags beside which a command refuses one that notes or hints advise.
func flagsExcluding(command, name string) []string {
	switch command + " --" + name {
	case "simulate --node-locality":
		return []string{"fleet", "caller", "caller-file"}
	case "simulate --caller":
		return []string{"node-locality", "hash-key", "hash-keys"}
	case "simulate --caller-file":
		return []string{"node-locality", "hash-key", "hash-keys", "workload"}
	case "simulate --route", "simulate --request-header":
		return []string{"name", "routes"}
	case "simulate --listener":
		return []string{"name"}
	case "simulate --name":
		return []string{"route", "routes"}
	case "validate --name":
		return []string{"fix"}
	case "validate --fix":
		return []string{"name", "render"}
	case "edit --name":
		return []string{"all"}
	}
	return nil
}

// reportWriter returns the writer of a validation. Its summary advises --fix only if the run could have that flag.
func (o *validateOptions) reportWriter(v *render.Validation) func(io.Writer, string, render.Options) error {
	return func(w io.Writer, format string, options render.Options) error {
		shown := *v
		if hasFixesAsData := format == "json" || format == "sarif"; !o.canFix && !hasFixesAsData {
			shown.Findings = slices.Clone(v.Findings)
			for i := range shown.Findings {
				shown.Findings[i].Fix = nil
			}
		}
		return withOrigins(&shown, o.rendered)(w, format, options)
	}
}
