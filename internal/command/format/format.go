package format

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
)

type formatOptions struct {
	inputs.Options
	check, diff, write, dryRun bool
}

func (o *formatOptions) showsDiff() bool { return o.diff || o.dryRun }
func (o *formatOptions) rewrites() bool  { return o.write && !o.dryRun }

func NewCommand(env *console.Process) *cobra.Command {
	var o formatOptions
	cmd := &cobra.Command{
		Use:     "format PATH...",
		Aliases: []string{"fmt"},
		Short:   "Format assignments in the canonical style",
		Long: `Format the assignments in YAML and JSON files: fields in API order, two-space
indentation and consistent flow collections. Comments stay with their fields,
and the meaning never changes. The rest of the file is left untouched.

By default, format prints one file. With --check, --diff or --write, it accepts
several files and directories.`,
		Example: `  edsctl format envoy.yaml
  edsctl format --check deploy/
  edsctl format -w 'clusters/**/*.yaml'`,
		GroupID: flagset.GroupAuthor,
		Args:    flagset.AtLeastOne("path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return runFormat(cmd, env, &o, args)
		},
	}
	flags := cmd.Flags()
	o.BindPaths(cmd)
	o.Profile.Bind(cmd, "input-format", "input-shape", "api-version")
	flags.BoolVar(&o.check, "check", false, "list the files that would change; exit 1 if there are any")
	flags.BoolVar(&o.diff, "diff", false, "show what would change")
	flags.BoolVarP(&o.write, "write", "w", false, "rewrite the files in place")
	flags.BoolVar(&o.dryRun, "dry-run", false, "same as --diff, and overrides --write")
	flagset.NoEnv(flags, "write", "dry-run")
	return cmd
}

func runFormat(cmd *cobra.Command, env *console.Process, o *formatOptions, args []string) error {
	if o.rewrites() && (o.check || o.showsDiff()) {
		return exit.Usagef("--write: cannot be combined with --check or --diff")
	}
	ctx := cmd.Context()
	ws, err := o.OpenWorkspace(cmd, env)
	if err != nil {
		return err
	}
	files, err := ws.Find(ctx, args)
	errs := []error{err}
	if len(files) > 1 && !o.rewrites() && !o.check && !o.showsDiff() {
		return exit.Usagef("format: cannot print more than one file; use --write, --check or --diff")
	}
	found, changed := false, false
	for _, file := range files {
		t, err := editing.Open(ctx, env, ws, file, o.rewrites())
		if err == nil {
			found = found || hasAssignment(t)
			var different bool
			different, err = o.formatFile(ctx, env, t)
			t.Unlock()
			changed = changed || different
		}
		errs = append(errs, err)
	}
	if changed && o.check {
		errs = append(errs, exit.FindingsError())
	}
	if err := errors.Join(errs...); err != nil || found {
		return err
	}
	return inputs.NoneFound("format", escape.Count(len(files), "file"))
}

func hasAssignment(t *editing.OpenFile) bool {
	return slices.ContainsFunc(t.Resources, func(r *eds.Resource) bool { return r.Kind() == eds.KindAssignment })
}

// formatFile writes, shows or compares the formatted text, and tells whether it differs.
func (o *formatOptions) formatFile(ctx context.Context, env *console.Process, t *editing.OpenFile) (changed bool, err error) {
	if err := ctx.Err(); err != nil {
		return false, err
	}
	if !hasAssignment(t) {
		for _, r := range t.Resources {
			if t.Named || r.Unreadable {
				return false, workspace.AbsentError(r)
			}
		}
		return false, nil
	}
	data, err := t.Formatted()
	if err != nil {
		if errors.Is(err, errors.ErrUnsupported) && !t.Named {
			return false, nil // one of many files in a directory
		}
		return false, fmt.Errorf("%s: %w", t.Name, err)
	}
	changed = string(data) != string(t.Data)
	switch {
	case !o.check && !o.showsDiff() && !o.rewrites(), o.rewrites() && t.IsStdin():
		_, err = env.DocumentOutput().Write(data)
	case !changed:
	case o.showsDiff():
		err = t.Write(ctx, data, true)
	case o.check:
		_, err = fmt.Fprintln(env.Stdout, escape.Line(t.Name))
	default:
		if err = t.Write(ctx, data, false); err == nil {
			console.PrintLine(env.Stderr, "%s: formatted", t.Name)
		}
	}
	return changed, err
}
