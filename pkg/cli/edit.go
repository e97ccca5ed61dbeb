package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/edsctl/edsctl/pkg/author"
	"github.com/edsctl/edsctl/pkg/document"
	"github.com/edsctl/edsctl/pkg/internal/hint"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/selector"
)

type editOptions struct {
	sourceOptions
	name         string
	all          bool
	locality     bool
	prune        bool
	dryRun       bool
	allowInvalid bool
	simulate     simulateOptions // for shift
}

func newEditCmd(env *Env) *cobra.Command {
	var o editOptions
	cmd := &cobra.Command{
		Use:   "edit FILE [VERB ARG...]",
		Short: "Edit an assignment in place, keeping comments and layout",
		Long: `Edit an assignment in a YAML or JSON file, including one inside a response,
cluster, bootstrap or ConfigMap. Comments and layout are preserved. The file is
replaced atomically, and only if the result is valid. With "-" as FILE, edit
reads standard input and writes standard output.

` + editVerbsHelp() + `

See 'edsctl help selectors' for SELECTOR. PLACE is a comma-separated list of
priority=N, region=R, zone=Z, sub_zone=S or locality=R/Z/S. FIELD is
overprovisioning_factor, endpoint_stale_after or weighted_priority_health.

Without a verb, the file opens in $VISUAL or $EDITOR. If you save it with
errors, the editor reopens and shows them.`,
		Example: `  edsctl edit envoy.yaml drain address=192.0.2.7
  edsctl edit envoy.yaml --name backend set-weight zone=a 3
  edsctl edit envoy.yaml add 192.0.2.9:8080,weight=2,zone=a,priority=1
  edsctl edit eds.yaml shift zone=b 10% --cluster envoy.yaml
  edsctl edit envoy.yaml move zone=b priority=1 --dry-run
  edsctl edit envoy.yaml`,
		GroupID:           groupAuthor,
		Args:              usage(checkEditArgs),
		ValidArgsFunction: completeEdit,
		RunE: func(cmd *cobra.Command, args []string) error {
			return runEdit(cmd, env, &o, args)
		},
	}
	flags := cmd.Flags()
	o.inputOptions.bindFile(cmd)
	o.profile.bind(cmd)
	bindNodeFlags(flags)
	flags.StringVar(&o.name, "name", "", "edit the assignment or cluster with this name")
	flags.BoolVar(&o.all, "all", false, "edit every assignment that the selector matches")
	flags.BoolVar(&o.locality, "locality", false, "set-weight, scale-weights: change locality weights")
	flags.BoolVar(&o.prune, "prune", false, "remove, move: delete localities that become empty")
	flags.BoolVar(&o.dryRun, "dry-run", false, "show a diff instead of writing the file")
	flags.BoolVar(&o.allowInvalid, "allow-invalid", false, "tolerate errors that the file already has")
	flags.StringVar(&o.clusterFile, "cluster", "", "file with the cluster that uses the assignment")
	o.bindShift(cmd)
	noEnv(flags, "allow-invalid", "dry-run")
	completeFlag(cmd, "name", completeNames(env))
	return cmd
}

func checkEditArgs(_ *cobra.Command, args []string) error {
	if len(args) == 0 {
		return errors.New("no file given")
	}
	if len(args) == 1 {
		return nil
	}
	for _, arg := range args[1:] {
		if err := author.CheckText(arg); err != nil {
			return err
		}
	}
	var names []string
	for _, v := range editVerbs() {
		if v.name == args[1] {
			return v.check(args[2:])
		}
		names = append(names, v.name)
	}
	return hint.With(fmt.Errorf("unknown verb %q: must be one of %s", args[1], strings.Join(names, ", ")), didYouMean(args[1], names, "")...)
}

// checkEditFlags refuses flags that a verb, or an edit without one, does not look at.
func checkEditFlags(flags *pflag.FlagSet, verb []string) error {
	if len(verb) == 0 {
		return refuseFlags(flags, "has no effect without a verb", append([]string{"all", "name", "locality", "prune"}, shiftFlags...)...)
	}
	var unused []string
	for flag, verbs := range map[string][]string{"locality": {"set-weight", "scale-weights"}, "prune": {"remove", "move"}} {
		if !slices.Contains(verbs, verb[0]) {
			unused = append(unused, flag)
		}
	}
	if verb[0] != "shift" {
		unused = append(unused, shiftFlags...)
	}
	slices.Sort(unused)
	return refuseFlags(flags, "has no effect on "+verb[0], unused...)
}

func completeEdit(_ *cobra.Command, args []string, prefix string) ([]cobra.Completion, cobra.ShellCompDirective) {
	switch {
	case len(args) == 0:
		return nil, cobra.ShellCompDirectiveDefault
	case len(args) > 1:
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var out []cobra.Completion
	for _, v := range editVerbs() {
		if strings.HasPrefix(v.name, prefix) {
			out = append(out, cobra.CompletionWithDesc(v.name, v.help))
		}
	}
	return out, cobra.ShellCompDirectiveNoFileComp
}

func runEdit(cmd *cobra.Command, env *Env, o *editOptions, args []string) error {
	if o.all && o.name != "" {
		return usagef("--all: cannot be combined with --name")
	}
	if err := checkEditFlags(cmd.Flags(), args[1:]); err != nil {
		return err
	}
	t, err := openEdited(cmd, env, &o.sourceOptions, args[0], len(args) > 1 && !o.dryRun)
	if err != nil {
		return err
	}
	defer t.unlock()
	if len(args) == 1 {
		return runEditor(cmd.Context(), env, o, t)
	}
	defer exitSoon(cmd.Context(), env)() // there is no editor to wait for
	if args[1] == "shift" {
		return o.runShift(cmd, t, args[2:])
	}
	verb, err := parseVerb(o, args[1], args[2:])
	if err != nil {
		return usageError(fmt.Errorf("%s: %w", args[1], err))
	}
	return o.apply(cmd.Context(), t, verb)
}

// apply makes an edit of the selected assignments.
func (o *editOptions) apply(ctx context.Context, t *editedFile, verb author.Verb) error {
	verb.Optional = o.all
	names, err := o.pick(t)
	if err != nil {
		return err
	}
	edited, err := t.Edit(names, verb)
	if none := new(selector.NoMatchError); errors.As(err, &none) {
		return usageError(fmt.Errorf("%s: %w", t.Name, err))
	}
	if err != nil {
		return fmt.Errorf("%s: %w", t.Name, err)
	}
	return t.finish(ctx, edited, o)
}

// finish checks, shows and writes what came of an edit.
func (t *editedFile) finish(ctx context.Context, e *author.Edited, o *editOptions) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if string(e.Data) == string(t.Data) {
		printLine(t.env.Stderr, "%s: nothing to change", t.Name)
		if t.isStdin() {
			return t.write(ctx, t.Data, o.dryRun)
		}
		return nil
	}
	findings, ok := t.Review(e.File, o.allowInvalid)
	t.printFindings(t.env.Stderr, findings, e.Data)
	switch {
	case !ok && o.allowInvalid:
		return &codeError{exitFindings, fmt.Errorf("%s: nothing was written because the edit adds errors", t.Name)}
	case !ok:
		return &codeError{exitFindings, hint.With(fmt.Errorf("%s: nothing was written because the result has errors", t.Name),
			"if the file already had these errors, use --allow-invalid")}
	}
	if o.dryRun && ctx.Err() == nil {
		t.describe(e.Changes)
	}
	err := t.write(ctx, e.Data, o.dryRun)
	if err == nil && !o.dryRun { // it is done now
		t.describe(e.Changes)
	}
	return err
}

// describedChanges is how many changes of an assignment are named one by one.
const describedChanges = 20

// describe says what changed.
func (t *editedFile) describe(changes []author.Change) {
	for _, c := range changes {
		for i, m := range c.Messages {
			if i == describedChanges && len(c.Messages) > i+1 {
				printLine(t.env.Stderr, "%s: and %s more", c.Name, counted(len(c.Messages)-i, "change"))
				break
			}
			printLine(t.env.Stderr, "%s: %s", c.Name, m)
		}
	}
}

// pick chooses the assignments that are edited: the one with the name, all, or the only one.
func (o *editOptions) pick(t *editedFile) ([]string, error) {
	var names, chosen []string
	var first error
	var elsewhere string
	distinct := map[document.Node]bool{} // several clusters can share an assignment
	for _, r := range t.Resources {
		switch {
		case r.Absent:
			if first == nil {
				first = workspace.AbsentError(r)
			}
			continue
		case r.Followed:
			elsewhere = r.File
			continue
		}
		names = append(names, r.Name)
		if o.name == "" || (&workspace.Assignment{Resource: r}).HasName(o.name) {
			chosen, distinct[r.Node] = append(chosen, r.Name), true
		}
	}
	switch {
	case len(names) == 0 && elsewhere != "":
		return nil, hint.With(fmt.Errorf("%s: the file itself contains no assignment", t.Name), fmt.Sprintf("edit %s with --cluster %s", elsewhere, t.Name))
	case len(names) == 0 && first != nil:
		return nil, first
	case len(names) == 0:
		return nil, fmt.Errorf("%s: the file itself contains no assignment", t.Name)
	case len(chosen) == 0:
		return nil, noSuchName(o.name, names)
	case len(distinct) > 1 && o.name == "" && !o.all:
		return nil, hint.With(usagef("%s contains %s; choose one with --name, or use --all", t.Name, counted(len(names), "assignment")), "available names: "+someNames(names))
	}
	return chosen, nil
}

// shownNames is how many names an error lists.
const shownNames = 12

func someNames(names []string) string {
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) > shownNames {
		return strings.Join(names[:shownNames], ", ") + fmt.Sprintf(" and %d more", len(names)-shownNames)
	}
	return strings.Join(names, ", ")
}

// noSuchName is the error of a --name that fits none of the names.
func noSuchName(name string, names []string) error {
	hints := didYouMean(name, names, "")
	if hints == nil {
		hints = []string{"available names: " + someNames(names)}
	}
	return hint.With(fmt.Errorf("--name: no assignment is called %q", name), hints...)
}
