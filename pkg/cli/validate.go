package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/internal/hint"
	"github.com/edsctl/edsctl/pkg/render"
	"github.com/edsctl/edsctl/pkg/validate"
)

type validateOptions struct {
	sourceOptions
	outputs    []target
	name       string
	allowEmpty bool
	failOn     string
	fix, diff  bool
	baseline   baselineOptions

	showAll, quiet bool
}

// ruleLevel is one --rule.
type ruleLevel struct {
	id    string
	level diag.Severity
}

func newValidateCmd(env *Env) *cobra.Command {
	var o validateOptions
	cmd := &cobra.Command{
		Use:     "validate [PATH...]",
		Aliases: []string{"lint", "check"},
		Short:   "Report what Envoy or gRPC would reject, and likely mistakes",
		Long: `Check bootstraps, xDS resources, config dumps and Kubernetes objects that embed them, in YAML, JSON or protobuf. A PATH is
a file, a directory, a glob or "-" for standard input. The default is the current directory. Referenced files are followed, and
assignments are paired with their clusters.

Each finding has a line and column and says what the client will do. Exits 1 if there are findings at or above --fail-on.`,
		Example: `  edsctl validate envoy.yaml
  edsctl validate --client grpc --source sotw 'clusters/**/*.json'
  edsctl validate --output text --output sarif=edsctl.sarif deploy/
  edsctl validate --plaintext xds://127.0.0.1:18000
  kubectl get configmap envoy -o yaml | edsctl validate -`,
		GroupID: groupCheck,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				args = []string{"."}
			}
			return runValidate(cmd, env, &o, args)
		},
	}
	o.inputOptions.bind(cmd)
	o.profile.bind(cmd)
	bindNodeFlags(cmd.Flags())
	cmd.Flags().StringVar(&o.clusterFile, "cluster", "", "file with the clusters that use the assignments")
	targetsVar(cmd, &o.outputs, render.ValidationFormats(), "output format, optionally with a file to write (repeatable)")
	enumVar(cmd, &o.failOn, "fail-on", diag.Error.String(), []string{"error", "warning", "info", failNever}, "exit 1 for findings of this severity or higher")
	o.maxFindings = cmd.Flags().Uint("max-findings", defaultMaxFindings, "maximum findings to list per input and rule; 0 lists all")
	listVar(cmd.Flags(), &o.ruleLevels, "rule", "ID=off|info|warning|error", "severity of a rule (repeatable)", parseRuleLevel)
	cmd.Flags().BoolVar(&o.allowEmpty, "allow-empty", false, "exit 0 if the directories contain no Envoy configuration")
	cmd.Flags().StringVar(&o.name, "name", "", "check only the assignment or cluster with this name")
	noEnv(cmd.Flags(), "name") // a name configured for simulate must not narrow a CI check
	completeFlag(cmd, "name", completeNames(env))
	completeFlag(cmd, "rule", completeRuleLevels)
	cmd.Flags().BoolVar(&o.fix, "fix", false, "apply safe fixes, then report the remaining findings")
	cmd.Flags().BoolVar(&o.diff, "diff", false, "with --fix: preview the fixes; exit 1 if there are any")
	cmd.Flags().BoolVar(&o.diff, "dry-run", false, "same as --diff")
	o.baseline.bind(cmd)
	cmd.Flags().BoolVar(&o.showAll, "show-all", false, "show repeated findings and those for other clients")
	cmd.Flags().BoolVarP(&o.quiet, "quiet", "q", false, "print only findings that fail the run")
	o.bindVerbose(cmd)
	noEnv(cmd.Flags(), "fix", "diff", "dry-run")
	completeFlag(cmd, "expect-name", completeNames(env))
	o.live.bindOnce(cmd)
	return cmd
}

// failNever is the value of --fail-on with which findings never make the exit code 1.
const failNever = "never"

func parseRuleLevel(s string) (ruleLevel, error) {
	id, text, err := splitPair(s, "ID=LEVEL")
	if err != nil {
		return ruleLevel{}, err
	}
	if _, err := lookupRule(id); err != nil {
		return ruleLevel{}, err
	}
	if _, err := oneOf(text, severityNames()); err != nil {
		return ruleLevel{}, fmt.Errorf("level %q: %w", text, err)
	}
	level, err := diag.ParseSeverity(strings.ToLower(text))
	return ruleLevel{id, level}, err
}

func runValidate(cmd *cobra.Command, env *Env, o *validateOptions, args []string) error {
	ctx := cmd.Context()
	if o.diff && !o.fix {
		return usagef("--diff and --dry-run require --fix")
	}
	args = withoutQueries(args)
	if o.readLive(cmd, env, args); o.fix && len(o.liveInputs) > 0 {
		return usagef("--fix: cannot change a live source or a recording")
	}
	if o.baseline.readFrom != "" || o.baseline.writeTo != "" {
		if *o.maxFindings > 0 && cmd.Flags().Changed("max-findings") {
			fmt.Fprintln(env.Stderr, "note: --max-findings has no effect with a baseline, which needs every finding")
		}
		*o.maxFindings = 0
	}
	var names []string
	if o.name != "" {
		if o.fix {
			return usagef("--name: cannot be combined with --fix")
		}
		// Comments about the other resources would look unused.
		names, o.ruleLevels = []string{o.name}, append(o.ruleLevels, ruleLevel{"unused-ignore", diag.Off})
	}
	o.readOnly = !o.fix
	ws, err := o.openWorkspace(cmd, env)
	if err != nil {
		return err
	}
	if o.fix {
		differ, err := fixAll(ctx, env, ws, args, o.diff)
		switch {
		case err != nil:
			return err
		case differ && o.diff:
			return errFindings()
		case o.diff:
			return nil
		}
	}
	checked, inputErr := ws.Validate(ctx, args, names...)
	result := &render.Validation{
		Report: checked.Report, Files: checked.Files, Read: checked.Read, Skipped: len(checked.Skipped),
		Clients: o.clients(), Line: checked.Lines.Line,
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case result.Files == 0 && result.Skipped == 0 && inputErr != nil:
		return inputErr
	case o.name != "" && len(result.Resources) == 0:
		return errors.Join(inputErr, fmt.Errorf("--name: no assignment or cluster is named %q", o.name))
	}
	if err := overInput(o.outputs, slices.Concat(result.Read, args, []string{o.baseline.readFrom, o.baseline.writeTo})); err != nil {
		return err
	}
	noteUnmatched(env, o.clusterFile, result.Resources)
	o.listSkipped(env, checked.Skipped)
	targets, none := o.outputs, foundNone(result)
	if o.allowEmpty {
		none = nil
	}
	if inputErr != nil || none != nil { // a report that lacks a file, or is about nothing, must not look whole later
		targets = slices.DeleteFunc(slices.Clone(targets), func(t target) bool { return t.file != "" })
	}
	if err := o.baseline.apply(ctx, env, result, inputErr == nil && none == nil, o.quiet); err != nil {
		return errors.Join(inputErr, err)
	}
	err = writeTargets(ctx, env, targets, result.Write, func(t target) render.Options {
		return render.Options{
			Color: t.file == "" && useColor(cmd, env, env.Stdout), Version: env.Version.Number,
			FailOn: o.failOn, ShowAll: o.showAll, Quiet: o.quiet,
		}
	})
	if err != nil {
		return errors.Join(inputErr, err)
	}
	for _, omitted := range result.Omitted {
		fmt.Fprintf(env.Stderr, "note: %q: omitted %s of %s; --max-findings 0 lists all\n",
			omitted.File, counted(len(omitted.Lines), "finding"), omitted.Rule)
	}
	return errors.Join(inputErr, none, failOn(result, o.failOn))
}

// foundNone is the error of a run that found no assignment: it must not look like success. Findings that say why there
// is none are enough.
func foundNone(v *render.Validation) error {
	for i := range v.Resources {
		if !v.Resources[i].Absent || v.Resources[i].Cluster != nil || v.Resources[i].Kind != "" {
			return nil
		}
	}
	for i := range v.Findings {
		if f := &v.Findings[i]; f.Severity == diag.Error && f.Rule != "no-assignment" {
			return nil
		}
	}
	return noneFound("validate", counted(v.Files+v.Skipped, "file"))
}

// noneFound tells that a command found no assignment, and what that is.
func noneFound(command, where string) error {
	return hint.With(fmt.Errorf("%s: no assignment found in %s", command, where),
		"an assignment is a ClusterLoadAssignment: alone, in a cluster's load_assignment, or in a discovery response")
}

// failOn makes findings at or above the threshold an error, and a verdict that could not be given.
func failOn(v *render.Validation, threshold string) error {
	if threshold == failNever {
		return nil
	}
	least, err := diag.ParseSeverity(threshold)
	if err != nil {
		return err
	}
	for severity := least; severity <= diag.Error; severity++ {
		if v.Count(severity) > 0 {
			return errFindings()
		}
	}
	for i := range v.Resources {
		for _, client := range v.Clients {
			if v.Resources[i].Verdicts[client].Kind == diag.Unknown {
				return errFindings()
			}
		}
	}
	return nil
}

// noteUnmatched names the assignments that no cluster of --cluster asks for, which usually means a misspelt name.
func noteUnmatched(env *Env, clusterFile string, resources []validate.Resource) {
	for i := range resources {
		if r := &resources[i]; clusterFile != "" && r.Cluster == nil && !r.Absent {
			fmt.Fprintf(env.Stderr, "edsctl: --cluster: no cluster in %s asks for %q: it is checked without one\n", clusterFile, r.Name)
		}
	}
}
