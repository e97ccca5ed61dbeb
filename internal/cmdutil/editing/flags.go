package editing

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
)

// VerbOptions are the flags that say where a verb applies and what it may do.
type VerbOptions struct {
	name         string
	all          bool
	locality     bool
	prune        bool
	AllowInvalid bool
	sync         syncOptions
}

func (o *VerbOptions) Bind(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.StringVar(&o.name, "name", "", "edit the assignment, cluster or route with this name")
	flags.BoolVar(&o.all, "all", false, "edit every assignment or route that the selector matches")
	flags.BoolVar(&o.locality, "locality", false, "set, set-weight, scale-weights: change localities instead of endpoints")
	flags.BoolVar(&o.prune, "prune", false, "remove, move, sync: delete localities that become empty")
	flags.BoolVar(&o.AllowInvalid, "allow-invalid", false, "tolerate errors that the file already has")
	o.sync.bind(cmd)
	flagset.NoEnv(flags, "allow-invalid")
}

// editClientFlags are the flags of simulate that describe the client, and so apply to the shares of an edit.
var editClientFlags = []string{"lb-policy", "locality-weighted", "node-locality", "local-cluster", "metadata-match", "runtime", "resolve"}

// BindClient declares those of the what-if flags that describe the client.
func BindClient(cmd *cobra.Command, o *whatif.Flags) {
	all := &cobra.Command{}
	o.Bind(all)
	for _, name := range editClientFlags {
		cmd.Flags().AddFlag(all.Flags().Lookup(name))
	}
}

// Check refuses flags that do not suit each other or the verb, which is empty for an editor.
func (o *VerbOptions) Check(flags *pflag.FlagSet, paths, verb []string) error {
	if o.all && o.name != "" {
		return exit.Usagef("--all: cannot be combined with --name")
	}
	if err := checkEditFlags(flags, verb); err != nil {
		return err
	}
	if len(verb) > 0 && verb[0] == "sync" {
		return checkSyncArgs(flags, paths[0], verb[1])
	}
	return nil
}

// checkEditFlags refuses flags that a verb, or an edit without one, does not look at.
func checkEditFlags(flags *pflag.FlagSet, verb []string) error {
	if len(verb) == 0 {
		return flagset.RefuseFlags(flags, "has no effect without a verb", slices.Concat([]string{"all", "name", "locality", "prune"}, editClientFlags, syncFlags)...)
	}
	if verb[0] == "shift" && flagset.IsOnCommandLine(flags.Lookup("locality")) {
		return hint.With(exit.Usagef("--locality: has no effect on shift"), flagset.SuggestAny("", []string{"--locality-weighted"})...)
	}
	if verb[0] == "add" && flagset.IsOnCommandLine(flags.Lookup("port")) {
		return hint.With(exit.Usagef("--port: has no effect on add"), flagset.SuggestAny("", []string{"add HOST:PORT"})...)
	}
	var unused []string
	for flag, verbs := range map[string][]string{"locality": {"set", "set-weight", "scale-weights"}, "prune": {"remove", "move", "sync"}} {
		if !slices.Contains(verbs, verb[0]) {
			unused = append(unused, flag)
		}
	}
	if verb[0] == "rename" {
		unused = append(unused, editClientFlags...)
	}
	if verb[0] != "sync" {
		unused = append(unused, syncFlags...)
	}
	slices.Sort(unused)
	return flagset.RefuseFlags(flags, "has no effect on "+verb[0], unused...)
}

// choice returns where the flags send a verb.
func (o *VerbOptions) choice(verb string) rewrite.Choice {
	if verb == "sync" { // --all can only be a default from the environment or a configuration file
		return rewrite.Choice{Name: o.name, NeedsOne: true}
	}
	return rewrite.Choice{Name: o.name, All: o.all}
}
