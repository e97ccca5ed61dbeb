package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/escape"
	"github.com/edsctl/edsctl/pkg/internal/base/hint"
	"github.com/edsctl/edsctl/pkg/internal/base/outcome"
	"github.com/edsctl/edsctl/pkg/internal/engine/baseline"
	"github.com/edsctl/edsctl/pkg/internal/load/istio"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/redact"
	"github.com/edsctl/edsctl/pkg/internal/task/rewrite"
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
	stdinName  string
	baseline   baselineOptions

	showAll, quiet bool

	paths  []string
	color  bool // of standard output
	advice diag.Advice
	canFix bool // no other flag excludes --fix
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
a file, a directory, a glob or "-" for standard input. The default is the current directory, even in a pipe. Referenced files are followed, and
assignments are paired with their clusters.

Each finding has a line and column and says what the client will do. Exits 1 if there are findings at or above --fail-on.`,
		Example: `  edsctl validate envoy.yaml
  edsctl validate --write-baseline baseline.json deploy/
  edsctl validate --output text --output sarif=edsctl.sarif deploy/
  edsctl validate 127.0.0.1:18000
  kubectl get configmap envoy -o yaml | edsctl validate -
  edsctl validate --client grpc --source sotw 'clusters/**/*.json'`,
		GroupID: groupCheck,
		RunE: func(cmd *cobra.Command, args []string) error {
			ws, err := o.complete(cmd, env, args)
			if err != nil {
				return err
			}
			return o.outcome.exit(runValidate(cmd.Context(), env, ws, &o))
		},
	}
	o.inputOptions.bind(cmd)
	o.bindRender(cmd)
	o.profile.bind(cmd)
	bindNodeFlags(cmd.Flags())
	cmd.Flags().StringVar(&o.clusterFile, "cluster", "", "file with the clusters that use the assignments")
	targetsVar(cmd, &o.outputs, render.ValidationFormats())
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
	cmd.Flags().StringVar(&o.stdinName, "stdin-filename", "", "check standard input as if it were the file at this `PATH`")
	o.baseline.bind(cmd)
	cmd.Flags().BoolVar(&o.showAll, "show-all", false, "show repeated findings and those for other clients")
	cmd.Flags().BoolVarP(&o.quiet, "quiet", "q", false, "print only findings that fail the run")
	o.bindVerbose(cmd)
	cmd.Flags().Lookup("verbose").Usage = "list skipped files, Envoy's whole messages, and the findings that are only counted or left out"
	noEnv(cmd.Flags(), "fix", "diff", "dry-run", "stdin-filename")
	completeFlag(cmd, "expect-name", completeNames(env))
	o.bindWorkload(cmd)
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

// complete checks the flags against each other, fills in the options that follow from them and opens the workspace.
func (o *validateOptions) complete(cmd *cobra.Command, env *Env, args []string) (*workspace.Workspace, error) {
	args = o.live.withServer(args)
	switch {
	case o.diff && !o.fix:
		return nil, usagef("--diff and --dry-run require --fix")
	case o.name != "" && o.fix:
		return nil, usagef("--name: cannot be combined with --fix")
	case len(o.commands) > 0 && o.fix:
		return nil, usagef("--render: cannot be combined with --fix")
	case o.stdinName != "" && o.fix && !o.diff:
		return nil, errFixStdin()
	case o.stdinName != "" && len(args) == 0:
		args = []string{"-"}
	case o.stdinName != "" && !slices.Contains(args, "-"):
		return nil, usagef(`--stdin-filename: standard input is not read; add "-" to the arguments`)
	case len(args) == 0:
		args = env.assumeDirectory()
	}
	o.advice = adviceFor(cmd)
	o.canFix = canAdd(cmd, "fix")
	if err := o.resolveWorkload(cmd, istio.PossibleReplicas); err != nil {
		return nil, err
	}
	o.color = useColor(cmd, env, env.Stdout)
	o.live.focus = o.name
	o.paths = o.readSources(cmd, env, args, nil)
	if o.stdinName != "" {
		o.disk = workspace.StdinAs(input.Disk(env.Stdin), o.stdinName)
		for i, path := range o.paths {
			if path == "-" {
				o.paths[i] = o.stdinName
			}
		}
	}
	if o.fix && len(o.liveInputs) > 0 {
		return nil, usagef("--fix: cannot change a live source or a recording")
	}
	if o.baseline.readFrom != "" || o.baseline.writeTo != "" {
		if *o.maxFindings > 0 && cmd.Flags().Changed("max-findings") {
			fmt.Fprintln(env.Stderr, "note: --max-findings has no effect with a baseline, which needs every finding")
		}
		*o.maxFindings = 0
	}
	if o.name != "" { // comments about the other resources would look unused
		o.ruleLevels = append(o.ruleLevels, ruleLevel{"unused-ignore", diag.Off})
	}
	var err error
	o.paths, err = o.addRenderings(cmd.Context(), o.paths)
	if err != nil {
		return nil, err
	}
	return o.openWorkspace(cmd, env)
}

func runValidate(ctx context.Context, env *Env, ws *workspace.Workspace, o *validateOptions) error {
	if o.fix {
		if err := fixAll(ctx, env, ws, o.paths, o.diff); err != nil || o.diff {
			return err
		}
	}
	var names []string
	if o.name != "" {
		names = []string{o.name}
	}
	checked, inputErr := ws.Validate(ctx, o.paths, names...)
	o.outcome.addGaps(inputErr)
	if !o.fix && len(o.liveInputs) == 0 {
		rewrite.AttachFixes(ctx, ws.WithMisshapen(checked.Misshapen), slices.DeleteFunc(slices.Clone(o.paths), rendering.IsName), checked.Findings)
	}
	result := &render.Validation{
		Report: checked.Report, Files: checked.Files, Read: checked.Read, Skipped: len(checked.Skipped),
		Clients: o.clients(), Line: checked.Lines.Line, RepositoryPath: env.scope.Relative, Coverage: checked.Coverage(),
		AssumedDirectory: env.assumedDirectory && len(o.commands) == 0, HasBareFile: checked.HasBareFile,
	}
	result.Coverage.Unchecked = append(o.unreadTypes(), result.Coverage.Unchecked...)
	result.Coverage.UncheckedGRPC = append(o.unreadTypes(), result.Coverage.UncheckedGRPC...)
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case result.Files == 0 && result.Skipped == 0 && inputErr != nil:
		return o.reportGaps(ctx, env, result, checked)
	case o.name != "" && len(result.Resources) == 0:
		o.outcome.addGap(outcome.Empty, fmt.Errorf("--name: no assignment or cluster is named %q", o.name))
		return o.reportGaps(ctx, env, result, checked)
	}
	inputs := slices.Concat(result.Read, o.paths, []string{o.baseline.readFrom, o.baseline.writeTo})
	if o.stdinName != "" {
		inputs = append(inputs, input.Stdin)
	}
	if err := overInput(o.outputs, inputs); err != nil {
		return err
	}
	noteUnmatched(env, o.clusterFile, result.Resources)
	o.listSkipped(env, checked.Skipped)
	notes := slices.Concat(checked.Notes, checked.Mesh.Unevaluated.Notes(o.workloadCommand("validate", o.paths)))
	for _, note := range notes.Format(o.advice) {
		printLine(env.Stderr, "note: %s", note)
	}
	if err := foundNone(result); err != nil && !o.allowEmpty {
		o.outcome.addGap(outcome.Empty, err)
	}
	if err := o.baseline.apply(ctx, env, result, checked.Lines.Source, o.outcome.isComplete(), o.quiet); err != nil {
		return err
	}

	o.outcome.Failure = validationFailure(result, o.failOn)
	o.outcome.isQuiet = o.quiet

	// A server's partial answer replaces earlier reports. After any other gap, they are kept.
	keepsFiles := slices.ContainsFunc(o.outcome.Gaps, func(g outcome.Gap) bool { return g.Kind != outcome.Unanswered })
	targets := slices.DeleteFunc(slices.Clone(o.outputs), func(t target) bool { return keepsFiles && isRegularFile(t.file) })
	return o.report(ctx, env, targets, result, checked)
}

// reportGaps tells CI systems why a run has no result. Text would only repeat standard error, and a script could take JSON
// without findings for a pass.
func (o *validateOptions) reportGaps(ctx context.Context, env *Env, result *render.Validation, checked *workspace.Validation) error {
	targets := slices.DeleteFunc(slices.Clone(o.outputs), func(t target) bool {
		return t.format == "text" || t.format == "json" || isRegularFile(t.file)
	})
	return o.report(ctx, env, targets, result, checked)
}

// report writes the result to the targets.
func (o *validateOptions) report(ctx context.Context, env *Env, targets []target, result *render.Validation, checked *workspace.Validation) error {
	if slices.ContainsFunc(targets, func(t target) bool { return t.format == "gitlab" }) {
		result.Identities = baseline.Identities(result.Findings, checked.Lines.Source)
	}
	checked.NamePlaces(&result.Report) // after the baseline, because the names of generated objects change
	result = redact.HideConfidential(result, env.confidential)

	err := o.outcome.writeReports(ctx, env, targets, o.reportWriter(result), func(t target) render.Options {
		return render.Options{
			Color: t.file == "" && o.color, Width: env.widthOf(t), Version: env.Version.Number,
			FailOn: o.failOn, ShowAll: o.showAll, Quiet: o.quiet, Verbose: o.verbose > 0,
		}
	})
	if err != nil {
		return err
	}
	for _, omitted := range result.Omitted {
		fmt.Fprintf(env.Stderr, "note: %q: omitted %s of %s; --max-findings 0 lists all\n",
			omitted.File, escape.Count(len(omitted.Lines), "finding"), omitted.Rule)
	}
	return nil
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
	if slices.ContainsFunc(v.Findings, func(f diag.Finding) bool { return f.Rule == "template-unrendered" }) {
		return errors.New("validate: nothing could be checked, because the Envoy configuration is in templates that need rendering")
	}
	return noneFound("validate", escape.Count(v.Files+v.Skipped, "file"))
}

// noneFound tells that a command found no assignment, and what that is.
func noneFound(command, where string) error {
	return hint.With(fmt.Errorf("%s: no assignment found in %s", command, where),
		"an assignment is a ClusterLoadAssignment: alone, in a cluster's load_assignment, or in a discovery response")
}

// failOn is validationFailure for a command that prints its findings on standard error.
func failOn(v *render.Validation, threshold string) error {
	if validationFailure(v, threshold) != "" {
		return errFindings()
	}
	return nil
}

// validationFailure counts the findings at or above the threshold. It is empty if there are none. Verdicts do not count,
// because each follows from a finding, which the user may have turned off or put in a baseline.
func validationFailure(v *render.Validation, threshold string) string {
	if threshold == failNever {
		return ""
	}

	least, _ := diag.ParseSeverity(threshold) // the flag allows no other values
	var counts []string
	for severity := diag.Error; severity >= max(least, diag.Info); severity-- {
		if n := v.Count(severity); n > 0 {
			counts = append(counts, escape.Count(n, severity.String()))
		}
	}
	if len(counts) == 0 {
		return ""
	}
	return "validation failed with " + strings.Join(counts, ", ")
}

// noteUnmatched names the assignments that no cluster of --cluster asks for, which usually means a misspelt name.
func noteUnmatched(env *Env, clusterFile string, resources []validate.Resource) {
	for i := range resources {
		if r := &resources[i]; clusterFile != "" && r.Cluster == nil && !r.Absent {
			fmt.Fprintf(env.Stderr, "edsctl: --cluster: no cluster in %s asks for %q: it is checked without one\n", clusterFile, r.Name)
		}
	}
}
