package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/internal/base/fserror"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/command/create"
	"github.com/edsctl/edsctl/internal/command/diff"
	"github.com/edsctl/edsctl/internal/command/edit"
	"github.com/edsctl/edsctl/internal/command/fetch"
	"github.com/edsctl/edsctl/internal/command/format"
	"github.com/edsctl/edsctl/internal/command/rules"
	"github.com/edsctl/edsctl/internal/command/schema"
	"github.com/edsctl/edsctl/internal/command/serve"
	"github.com/edsctl/edsctl/internal/command/simulate"
	"github.com/edsctl/edsctl/internal/command/status"
	"github.com/edsctl/edsctl/internal/command/validate"
	"github.com/edsctl/edsctl/internal/command/why"
)

// Main runs one command line and returns the exit code.
func Main(ctx context.Context, env console.Env, args []string) int {
	process := console.NewProcess(&env)
	process.Stderr = process.MessageWriter(env.Stderr)
	return run(ctx, process, args)
}

func run(ctx context.Context, env *console.Process, args []string) int {
	root := newTree(env)
	if asksForCompletion(args) {
		addCompletions(root, env)
	}
	if env.Interruptible != nil {
		ctx = env.Interruptible(ctx)
	}
	ctx = console.WithCleanups(ctx)
	polite := endsItself(root, args)
	if !polite {
		defer console.ExitSoon(ctx, env)()
	}
	root.SetArgs(args)
	help := &checkedWriter{w: env.Stdout}
	root.SetOut(help)
	var cmd *cobra.Command
	err := reportingPanics(env, root, args, func() (err error) {
		cmd, err = root.ExecuteContextC(ctx)
		return withRunHints(cmd, args, err)
	})
	if err == nil && help.err != nil {
		err = fmt.Errorf("standard output: %w", fserror.Bare(help.err))
	}
	if ctx.Err() != nil && (err != nil || !polite) {
		err = context.Canceled // whatever a command made of it
	}
	env.WarnOfUnreadStdin(output.IsTerse(cmd))
	exit.PrintError(env.Stderr, err)
	code := exit.CodeOf(err)
	output.RemoveStaleReports(env, cmd, code)
	return code
}

// checkedWriter keeps the first error: Cobra does not look at those of the help that it prints.
type checkedWriter struct {
	w   io.Writer
	err error
}

func (c *checkedWriter) Write(b []byte) (int, error) {
	n, err := c.w.Write(b)
	if c.err == nil {
		c.err = err
	}
	return n, err
}

// endsItself tells whether the command of a command line has an end of its own for an interrupt: it says good-bye to a server
// or its clients, or waits for an editor. Flags of the root may stand before the command.
func endsItself(root *cobra.Command, args []string) bool {
	cmd, _, err := root.Find(args)
	return err == nil && slices.Contains([]string{"fetch", "watch", "serve", "edit"}, cmd.Name())
}

var constructors = []func(*console.Process) *cobra.Command{
	validate.NewCommand,
	simulate.NewCommand,
	why.NewCommand,
	diff.NewCommand,
	fetch.NewCommand,
	fetch.NewWatchCommand,
	status.NewCommand,
	fetch.NewReplayCommand,
	serve.NewCommand,
	create.NewCommand,
	create.NewConvertCommand,
	edit.NewCommand,
	format.NewCommand,
	schema.NewCommand,
	rules.NewCommand,
	newVersionCmd,
	newCompletionCmd,
}

// NewRoot returns the command tree.
func NewRoot(env *console.Env) *cobra.Command { return newTree(console.NewProcess(env)) }

func newTree(env *console.Process) *cobra.Command {
	root := newRoot(env)
	for _, construct := range constructors {
		cmd := construct(env)
		flagset.AliasFormatFlag(cmd)
		output.ApplyRedirect(cmd, env)
		reportRepeats(cmd.Flags(), env)
		explainLiveArguments(cmd)
		root.AddCommand(cmd)
	}
	root.AddGroup(
		&cobra.Group{ID: flagset.GroupAuthor, Title: "Write assignments:"},
		&cobra.Group{ID: flagset.GroupCheck, Title: "Compare and explain:"},
		&cobra.Group{ID: flagset.GroupLive, Title: "Debug control planes and proxies:"},
	)
	root.AddCommand(helpTopics(root)...)
	loadConfigs(env, root)
	flagset.ApplySettings(root, env)
	return root
}

// newRoot returns the root without commands.
func newRoot(env *console.Process) *cobra.Command {
	var version bool
	root := &cobra.Command{
		Use:   "edsctl",
		Short: "Validate, simulate, fetch and edit Envoy endpoint assignments",
		Long: `edsctl tells you what Envoy and gRPC will do with endpoint assignments (ClusterLoadAssignment, EDS): whether they accept
them, and where the traffic goes. It does not need either to be installed.`,
		Example: `  edsctl validate envoy.yaml
  edsctl simulate envoy.yaml --fail zone=a
  edsctl fetch 127.0.0.1:18000 -o table
  edsctl edit eds.yaml drain 192.0.2.7:8080`,
		Args: unknownCommand,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if version {
				return printVersion(env.Stdout, "text", env.Version)
			}
			return cmd.Help()
		},
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	root.SetIn(env.Stdin)
	root.SetOut(env.Stdout)
	root.SetErr(env.Stderr)
	root.SetFlagErrorFunc(flagError)
	root.CompletionOptions.DisableDefaultCmd = true
	root.PersistentFlags().SortFlags = true
	flagset.AddColorFlag(root)
	reportRepeats(root.PersistentFlags(), env)
	env.Root = root
	root.PersistentFlags().BoolP("help", "h", false, "show help; -h is the short version")
	root.Flags().BoolVar(&version, "version", false, "print the version")
	flagset.NoEnv(root.Flags(), "version")
	root.SetHelpFunc(printHelp)
	root.SetUsageFunc(printUsage)
	root.SetHelpCommand(newHelpCmd())
	return root
}

// unknownCommand refuses arguments of the root command, which are commands that do not exist.
func unknownCommand(root *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	var names []string
	for _, cmd := range root.Commands() {
		if !cmd.Hidden {
			names = append(names, cmd.Name())
		}
	}
	return exit.UsageError(hint.With(fmt.Errorf("%s: unknown command", args[0]), append(suggestCommand(args[0], names),
		"run 'edsctl help' for the list of commands")...))
}

// unknownFlagError is the name of a flag that the command does not have.
type unknownFlagError string

func (name unknownFlagError) Error() string { return "--" + string(name) + ": unknown flag" }

// flagError turns pflag's errors into "--flag: why" with hints.
func flagError(cmd *cobra.Command, err error) error {
	if errors.Is(err, pflag.ErrHelp) {
		return err
	}
	var missing *pflag.NotExistError
	var invalid *pflag.InvalidValueError
	var empty *pflag.ValueRequiredError
	switch {
	case !cmd.HasParent() && cmd.Flags().NArg() > 0: // the flag is unknown because the command is
		return unknownCommand(cmd, cmd.Flags().Args())
	case errors.As(err, &missing) && missing.GetSpecifiedShortnames() == "f" && cmd.Flags().Lookup("format") != nil: // a file or a format
		return refuseFlag(cmd, hint.With(errors.New("-f: unknown flag"), "to choose an output format, use --format"), nil)
	case errors.As(err, &missing):
		name := missing.GetSpecifiedName()
		if len(name) == 1 && missing.GetSpecifiedShortnames() != "" {
			return refuseFlag(cmd, fmt.Errorf("-%s: unknown flag", name), fileHint("-"+missing.GetSpecifiedShortnames()))
		}
		return refuseFlag(cmd, unknownFlagError(name), suggestFlag(cmd, name))
	case errors.As(err, &empty):
		return exit.UsageError(hint.With(fmt.Errorf("--%s: needs a value", empty.GetFlag().Name), suggestValues(empty.GetFlag())...))
	case errors.As(err, &invalid):
		return flagset.FlagValueError("--"+invalid.GetFlag().Name, invalid.GetValue(), invalid.Unwrap())
	}
	return refuseFlag(cmd, fmt.Errorf("%s: %w", cmd.Name(), err), nil)
}

// refuseFlag gives the error for an unknown flag its suggestions, or the usage if there are none.
func refuseFlag(cmd *cobra.Command, err error, suggestions []string) error {
	if len(suggestions) == 0 {
		return exit.UsageError(exit.WithUsage(err))
	}
	return exit.UsageError(hint.With(err, append(suggestions, seeHelp(cmd))...))
}

// fileHint tells how to name a file whose name begins like a flag.
func fileHint(arg string) []string {
	if _, err := os.Stat(arg); err != nil {
		return nil
	}
	return []string{fmt.Sprintf("to read the file with this name, write './%s'", arg)}
}
