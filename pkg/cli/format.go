package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/escape"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
)

type formatOptions struct {
	sourceOptions
	check, diff, write, dryRun bool
}

func newFormatCmd(env *Env) *cobra.Command {
	var o formatOptions
	cmd := &cobra.Command{
		Use:     "format PATH...",
		Aliases: []string{"fmt"},
		Short:   "Write assignments in canonical order and style",
		Long: `Write the assignments of YAML and JSON files in canonical order and style: fields in the order of the API, two columns of
indentation, flow collections on one line or taken apart. Comments stay with their fields, and Envoy reads the same as
before. What is around the assignments (a bootstrap, a ConfigMap) stays as it is.

One file is printed; with --check, --diff or --write there may be several, and directories. --check exits 1 when a file
would change.`,
		Example: `  edsctl format envoy.yaml
  edsctl format --check deploy/
  edsctl format -w 'clusters/**/*.yaml'`,
		GroupID: groupAuthor,
		Args:    atLeastOne("path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			return runFormat(cmd, env, &o, args)
		},
	}
	flags := cmd.Flags()
	o.inputOptions.bind(cmd)
	o.profile.bind(cmd, "input-format", "input-shape", "api-version")
	flags.BoolVar(&o.check, "check", false, "name the files that would change, and exit 1 if there is one")
	flags.BoolVar(&o.diff, "diff", false, "show what would change")
	flags.BoolVarP(&o.write, "write", "w", false, "write the files")
	flags.BoolVar(&o.dryRun, "dry-run", false, "same as --diff, and overrides --write")
	noEnv(flags, "write", "dry-run")
	return cmd
}

func runFormat(cmd *cobra.Command, env *Env, o *formatOptions, args []string) error {
	if o.dryRun {
		o.diff, o.write = true, false
	}
	if o.write && (o.check || o.diff) {
		return usagef("--write: cannot be combined with --check or --diff")
	}
	ctx := cmd.Context()
	ws, err := o.openWorkspace(cmd, env)
	if err != nil {
		return err
	}
	files, err := ws.Find(ctx, args)
	errs := []error{err}
	if len(files) > 1 && !o.write && !o.check && !o.diff {
		return usagef("format: several files cannot be printed: use --write, --check or --diff")
	}
	found, changed := false, false
	for _, file := range files {
		t, err := readEdited(ctx, env, ws, file, o.write)
		if err == nil {
			found = found || t.hasAssignment()
			var different bool
			different, err = t.format(ctx, o)
			t.unlock()
			changed = changed || different
		}
		errs = append(errs, err)
	}
	if changed && o.check {
		errs = append(errs, errFindings())
	}
	if err := errors.Join(errs...); err != nil || found {
		return err
	}
	return noneFound("format", counted(len(files), "file"))
}

func (t *editedFile) hasAssignment() bool {
	return slices.ContainsFunc(t.Resources, func(r *eds.Resource) bool { return !r.Absent })
}

// format writes, shows or compares the formatted text, and tells whether it differs.
func (t *editedFile) format(ctx context.Context, o *formatOptions) (changed bool, err error) {
	if err := ctx.Err(); err != nil {
		return false, err
	}
	if !t.hasAssignment() {
		for _, r := range t.Resources {
			if t.Named || r.Unreadable {
				return false, workspace.AbsentError(r)
			}
		}
		return false, nil
	}
	data, err := t.Formatted()
	if err != nil {
		if binary := t.Format == eds.Binary || t.Format == eds.TextProto; binary && !t.Named { // it is left alone
			return false, nil //nolint:nilerr // see above
		}
		return false, fmt.Errorf("%s: %w", t.Name, err)
	}
	changed = string(data) != string(t.Data)
	switch {
	case !o.check && !o.diff && !o.write, o.write && t.isStdin():
		_, err = t.env.documentOutput().Write(data)
	case !changed:
	case o.diff:
		err = t.write(ctx, data, true)
	case o.check:
		_, err = fmt.Fprintln(t.env.Stdout, escape.Line(t.Name))
	default:
		if err = t.write(ctx, data, false); err == nil {
			printLine(t.env.Stderr, "%s: formatted", t.Name)
		}
	}
	return changed, err
}
