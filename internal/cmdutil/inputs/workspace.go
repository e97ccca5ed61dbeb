package inputs

import (
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
)

// Options are the flags that choose a command's files and say how they are read.
type Options struct {
	fileflags.Files
	fileflags.Profile
	workloadOptions
	ClusterFile string
	Verbose     int // a count, as in the other commands that share EDSCTL_VERBOSE
	RuleLevels  []RuleLevel
	Live        LiveOptions
}

// RuleLevel is one --rule.
type RuleLevel struct {
	ID    string
	Level diag.Severity
}

// BindNodeFlags declares the flags that override a bootstrap's node. connect.Flags includes them.
func BindNodeFlags(flags *pflag.FlagSet) {
	flags.String("node-id", "", "node id, like Envoy's --service-node")
	flags.String("node-cluster", "", "node cluster, like Envoy's --service-cluster")
	flagset.NoProject(flags, "node-id", "node-cluster")
}

// ShownNotes returns the notes for people, which include the routine ones only under -v.
func (o *Options) ShownNotes(notes diag.Notes) diag.Notes {
	return slices.DeleteFunc(slices.Clone(notes), func(n diag.Note) bool { return n.Routine && o.Verbose == 0 })
}

func (o *Options) BindVerbose(cmd *cobra.Command) {
	cmd.Flags().CountVarP(&o.Verbose, "verbose", "v", "list every host, and the files that were used or skipped")
}

func (o *Options) ListSkipped(env *console.Process, skipped []*workspace.File) {
	if o.Verbose == 0 {
		return
	}
	for _, f := range skipped {
		fmt.Fprintf(env.Stderr, "skipped %s: %s\n", escape.Line(f.Name), f.SkipReason)
	}
}

// inputOptions says how the files of the arguments are found and read.
func (set *Set) inputOptions() input.Options {
	o := set.options
	return input.Options{Stdin: set.env.Stdin, Tree: set.disk, Include: o.Include, Exclude: o.Excluded(), MaxBytes: o.MaxBytes}
}

// FlagConfig returns the workspace configuration that the flags alone describe.
func (set *Set) FlagConfig() workspace.Config {
	o, env := set.options, set.env
	c := workspace.Config{
		Input:        set.inputOptions(),
		PathMap:      o.PathMap,
		Variables:    o.Variables.Values(),
		ClusterFile:  o.ClusterFile,
		NeedsSubsets: set.request.NeedsSubsets,
		Confidential: env.Confidential,
		Renderings:   set.Rendered,
		Profile:      set.Profile().Resolve(env.ClientGetenv()),
	}
	if stdout, isFile := env.Stdout.(*os.File); isFile {
		c.Output, _ = stdout.Stat() // without it, an empty output is only taken for an emptied input
	}
	set.addLiveInputs(&c)
	return c
}

// ProjectConfig is FlagConfig with the excludes, rule levels and per-path overrides of the configuration files.
func (set *Set) ProjectConfig() (workspace.Config, error) {
	flags := set.cmd.Flags()
	c := set.FlagConfig()
	c.Istio = set.Istio
	c.Node.ID, _ = flags.GetString("node-id") // empty for commands without these flags
	c.Node.Cluster, _ = flags.GetString("node-cluster")

	project, err := set.env.ProjectConfig()
	if err != nil {
		return c, exit.UsageError(err)
	}
	user, err := set.env.UserConfig()
	if err != nil {
		return c, exit.UsageError(err)
	}

	flagRules := map[string]diag.Severity{}
	for _, r := range set.options.RuleLevels {
		flagRules[r.ID] = r.Level
	}
	for _, id := range set.request.RulesOff {
		flagRules[id] = diag.Off
	}
	base, getenv := set.Profile(), c.Profile.Validation.Getenv
	base.Rules = map[string]diag.Severity{}
	for _, rules := range []map[string]diag.Severity{user.RuleLevels(), project.RuleLevels(), flagRules} {
		maps.Copy(base.Rules, rules)
	}

	// Report a mistake in an override even if no file matches its paths.
	if _, err := base.With(project.All(), flags, flagRules); err != nil {
		return c, err
	}

	excludedByFlag := c.Input.Exclude
	c.Settings, c.ExcludedByFlag = project, excludedByFlag
	c.Assertions = assertion.OfSettings(project)
	c.Input.Exclude = func(name string) bool { return excludedByFlag(name) || project.Excluded(name) }
	c.Profile = base.Resolve(getenv)
	c.ProfileFor = func(name string) workspace.Profile {
		p, _ := base.With(project.For(name), flags, flagRules) // checked above
		return p.Resolve(getenv)
	}
	return c, nil
}

// WorkspaceConfig is ProjectConfig with a display of the progress.
func (set *Set) WorkspaceConfig() (workspace.Config, error) {
	c, err := set.ProjectConfig()
	c.Progress = func(total int) (step, done func()) {
		p := console.NewProgress(set.env, "reading files")
		return p.Counter(total), p.Finish
	}
	c.LogProgress = func(name string, size int64) (read func(int64), done func()) {
		p := console.NewProgress(set.env, "reading "+escape.Line(name))
		return p.Bytes(size), p.Finish
	}
	return c, err
}

// OpenWorkspace returns the workspace of a command that reads its files once.
func (set *Set) OpenWorkspace() (*workspace.Workspace, error) {
	c, err := set.WorkspaceConfig()
	if err != nil {
		return nil, err
	}
	return workspace.Open(set.cmd.Context(), c)
}

// OpenWorkspace returns the workspace of a command that needs nothing else of its inputs.
func (o *Options) OpenWorkspace(cmd *cobra.Command, env *console.Process) (*workspace.Workspace, error) {
	return o.OpenFiles(cmd, env).OpenWorkspace()
}
