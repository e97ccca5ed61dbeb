package validate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/outcome"
	"github.com/edsctl/edsctl/internal/base/suggest"
	"github.com/edsctl/edsctl/internal/check/assertion"
	"github.com/edsctl/edsctl/internal/check/baseline"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report/findings"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/edit/rewrite"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/validate"
)

type validateOptions struct {
	inputs.Options
	outputs    []output.Target
	name       string
	allowEmpty bool
	failOn     string
	fix, diff  bool
	stdinName  string
	baseline   baselineOptions

	showAll, quiet bool
}

// validateRun is a validation whose inputs are open.
type validateRun struct {
	*validateOptions
	inputs    *inputs.Set
	workspace *workspace.Workspace
	outcome   *output.Outcome

	color  bool // of standard output
	advice diag.Advice
	canFix bool // no other flag excludes --fix
}

func NewCommand(env *console.Process) *cobra.Command {
	var o validateOptions
	cmd := &cobra.Command{
		Use:     "validate [PATH...]",
		Aliases: []string{"lint", "check"},
		Short:   "Report what Envoy or gRPC would reject, and likely mistakes",
		Long: `Check bootstraps, xDS resources, config dumps and Kubernetes objects that embed them, in YAML, JSON or protobuf. A PATH is
a file, a directory, a glob or "-" for standard input. The default is the current directory, even in a pipe. Referenced files are followed, and
assignments are paired with their clusters.

Each finding has a line and column and says what the client will do. Exits 1 if there are findings at or above --fail-on.`,
		Example: `  edsctl validate deploy/ --fail-on warning
  edsctl validate deploy/ --rule duplicate-endpoint=off
  edsctl validate deploy/ -o text -o junit=report.xml
  edsctl validate --write-baseline baseline.json deploy/
  edsctl validate xds://127.0.0.1:18000 --plaintext
  kubectl get configmap envoy -o yaml | edsctl validate -
  edsctl validate --client grpc --source sotw 'clusters/**/*.json'`,
		GroupID: flagset.GroupCheck,
		RunE: func(cmd *cobra.Command, args []string) error {
			run, err := o.resolveRun(cmd, env, args)
			if err != nil {
				return err
			}
			return run.outcome.Exit(runValidate(cmd.Context(), env, run))
		},
	}
	o.Files.Bind(cmd)
	o.BindRender(cmd)
	o.Profile.Bind(cmd)
	inputs.BindNodeFlags(cmd.Flags())
	cmd.Flags().StringVar(&o.ClusterFile, "cluster", "", "file or glob with the clusters and their routes")
	output.TargetsVar(cmd, &o.outputs, findings.Formats())
	flagset.EnumVar(cmd, &o.failOn, "fail-on", diag.Error.String(), []string{"error", "warning", "info", output.FailNever}, "exit 1 for findings of this severity or higher")
	o.MaxFindings = cmd.Flags().Uint("max-findings", fileflags.DefaultMaxFindings, "maximum findings to list per input and rule; 0 lists all")
	flagset.ListVar(cmd.Flags(), &o.RuleLevels, "rule", "ID=off|info|warning|error", "severity of a rule (repeatable)", parseRuleLevel)
	cmd.Flags().BoolVar(&o.allowEmpty, "allow-empty", false, "exit 0 if the directories contain no Envoy configuration")
	cmd.Flags().StringVar(&o.name, "name", "", "check only the assignment or cluster with this name")
	flagset.NoEnv(cmd.Flags(), "name") // a name configured for simulate must not narrow a CI check
	flagset.CompleteFlag(cmd, "name", flagset.AssignmentNames)
	flagset.CompleteFlag(cmd, "rule", flagset.RuleLevels)
	cmd.Flags().BoolVar(&o.fix, "fix", false, "apply safe fixes, then report the remaining findings")
	cmd.Flags().BoolVar(&o.diff, "diff", false, "with --fix: preview the fixes; exit 1 if there are any")
	cmd.Flags().BoolVar(&o.diff, "dry-run", false, "same as --diff")
	cmd.Flags().StringVar(&o.stdinName, "stdin-filename", "", "check standard input as if it were the file at this `PATH`")
	o.baseline.bind(cmd)
	cmd.Flags().BoolVar(&o.showAll, "show-all", false, "show repeated findings and those for other clients")
	cmd.Flags().BoolVarP(&o.quiet, "quiet", "q", false, "print only findings that fail the run")
	o.BindVerbose(cmd)
	cmd.Flags().Lookup("verbose").Usage = "list skipped files, Envoy's whole messages, and the findings that are only counted or left out"
	flagset.NoEnv(cmd.Flags(), "fix", "diff", "dry-run", "stdin-filename")
	flagset.CompleteFlag(cmd, "expect-name", flagset.AssignmentNames)
	o.BindWorkload(cmd)
	o.Live.BindOnce(cmd)
	return cmd
}

func parseRuleLevel(s string) (inputs.RuleLevel, error) {
	id, text, err := flagset.SplitPair(s, "ID=LEVEL")
	if err != nil {
		return inputs.RuleLevel{}, err
	}
	if _, err := flagset.LookupRule(id); err != nil {
		return inputs.RuleLevel{}, err
	}
	if _, err := flagset.OneOf(text, flagset.SeverityNames()); err != nil {
		return inputs.RuleLevel{}, fmt.Errorf("level %q: %w", text, err)
	}
	level, err := diag.ParseSeverity(strings.ToLower(text))
	return inputs.RuleLevel{ID: id, Level: level}, err
}

// checkArgs checks the flags against each other and the arguments, and returns the sources to read.
func (o *validateOptions) checkArgs(env *console.Process, args []string) ([]string, error) {
	args = o.Live.WithServer(args)
	switch {
	case o.diff && !o.fix:
		return nil, exit.Usagef("--diff and --dry-run require --fix")
	case o.name != "" && o.fix:
		return nil, exit.Usagef("--name: cannot be combined with --fix")
	case len(o.Commands) > 0 && o.fix:
		return nil, exit.Usagef("--render: cannot be combined with --fix")
	case o.stdinName != "" && o.fix && !o.diff:
		return nil, errFixStdin()
	case o.stdinName != "" && len(args) == 0:
		args = []string{"-"}
	case o.stdinName != "" && !slices.Contains(args, "-"):
		return nil, exit.Usagef(`--stdin-filename: standard input is not read; add "-" to the arguments`)
	case len(args) == 0:
		args = env.AssumeDirectory()
	}
	return args, nil
}

// resolveRun opens the inputs and their workspace.
func (o *validateOptions) resolveRun(cmd *cobra.Command, env *console.Process, args []string) (*validateRun, error) {
	args, err := o.checkArgs(env, args)
	if err != nil {
		return nil, err
	}
	mesh, err := o.ResolveWorkload(cmd, istio.PossibleReplicas)
	if err != nil {
		return nil, err
	}

	hasBaseline := o.baseline.readFrom != "" || o.baseline.writeTo != ""
	request := inputs.Request{Args: args, StdinName: o.stdinName, Istio: mesh, Focus: o.name, AllFindings: hasBaseline}
	request.ReportsNoCluster, request.ReportsUnread = o.printsSummary(), o.printsSummary()
	request.OmitsEnvironments = o.fix
	if o.name != "" { // comments about the other resources would look unused
		request.RulesOff = []string{"unused-ignore"}
	}
	set := o.Open(cmd, env, request)
	if o.fix && len(set.Live) > 0 {
		return nil, exit.Usagef("--fix: cannot change a live source or a recording")
	}
	if hasBaseline && *o.MaxFindings > 0 && cmd.Flags().Changed("max-findings") {
		fmt.Fprintln(env.Stderr, "note: --max-findings has no effect with a baseline, which needs every finding")
	}

	set, err = set.WithRenderings()
	if err != nil {
		return nil, err
	}
	c, err := set.WorkspaceConfig()
	if err != nil {
		return nil, err
	}
	c.AssertionScope = o.assertionScope(cmd, env, c.Settings, args)
	ws, err := workspace.Open(cmd.Context(), c)
	if err != nil {
		return nil, err
	}
	if err := ws.CheckEnvironments(cmd.Context()); err != nil {
		return nil, exit.UsageError(err)
	}
	return &validateRun{
		validateOptions: o, inputs: set, workspace: ws, outcome: set.NewOutcome(),
		color: console.UseColor(cmd, env, env.Stdout), advice: flagset.AdviceFor(cmd), canFix: flagset.CanAdd(cmd, "fix"),
	}, nil
}

func (o *validateOptions) printsSummary() bool {
	return !o.quiet && slices.ContainsFunc(o.outputs, func(t output.Target) bool { return t.File == "" && t.Format == "text" })
}

func runValidate(ctx context.Context, env *console.Process, r *validateRun) error {
	ws, paths := r.workspace, r.inputs.Names
	if r.fix {
		if err := fixAll(ctx, env, ws, paths, r.diff); err != nil || r.diff {
			return err
		}
	}
	var names []string
	if r.name != "" {
		names = []string{r.name}
	}
	checked, inputErr := ws.Validate(ctx, paths, names...)
	if errors.Is(inputErr, assertion.ErrTooCostly) {
		return exit.UsageError(inputErr)
	}
	r.outcome.AddGaps(inputErr)
	if !r.fix && len(r.inputs.Live) == 0 {
		rewrite.AttachFixes(ctx, ws.WithMisshapen(checked.Misshapen), slices.DeleteFunc(slices.Clone(paths), rendering.IsName), checked.Findings)
	}
	result := &findings.Validation{
		Report: checked.Report, Files: checked.Files, Read: checked.Read, Skipped: len(checked.Skipped),
		Clients: checked.Clients, Line: checked.Lines.Line, RepositoryPath: env.Scope.Relative, Coverage: checked.Coverage(),
		AssumedDirectory: env.AssumedDirectory && len(r.Commands) == 0, HasBareFile: checked.HasBareFile,
	}
	result.Coverage = coverage.WithUnread(result.Coverage, r.inputs.UnreadTypes())
	files := slices.Concat(result.Read, paths, []string{r.baseline.readFrom, r.baseline.writeTo})
	if r.stdinName != "" {
		files = append(files, input.Stdin)
	}
	if err := output.OverInput(r.outputs, files); err != nil {
		return err
	}
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case result.Files == 0 && result.Skipped == 0 && inputErr != nil:
		return r.reportGaps(ctx, env, result, checked)
	case r.name != "" && len(result.Resources) == 0:
		r.outcome.AddGap(outcome.Empty, r.inputs.ExplainUnknownName(suggest.NoSuchName(r.name, checked.KnownNames)))
		return r.reportGaps(ctx, env, result, checked)
	}
	noteUnmatched(env, r.ClusterFile, result.Resources)
	r.ListSkipped(env, checked.Skipped)
	r.listPairs(env, checked)
	notes := slices.Concat(checked.Notes, checked.Mesh.Unevaluated.Notes(r.WorkloadCommand("validate", paths)))
	for _, note := range r.ShownNotes(notes).Format(r.advice) {
		console.PrintNote(env.Stderr, note)
	}
	if err := foundNone(result); err != nil && !r.allowEmpty {
		r.outcome.AddGap(outcome.Empty, err)
	}
	if err := r.baseline.apply(ctx, env, result, checked.Lines.Source, r.outcome.IsComplete(), r.quiet); err != nil {
		return err
	}

	for i, f := range result.Findings {
		result.Findings[i] = workspace.NamingEnvironments(f)
	}
	r.outcome.Failure = output.ValidationFailure(result.WithoutRepeats(), r.failOn)
	r.outcome.IsQuiet = r.quiet
	if r.outcome.Failure != "" {
		noteIgnoredSetting(env, result.Findings)
	}

	return r.report(ctx, env, r.outputs, result, checked)
}

func (r *validateRun) listPairs(env *console.Process, checked *workspace.Validation) {
	if r.Verbose == 0 {
		return
	}
	for _, p := range checked.Pairs() {
		console.PrintLine(env.Stderr, "linked: %s", findings.DescribePair(p))
	}
}

// reportGaps tells CI systems why a run has no result. Text would only repeat standard error, and a script could take JSON
// without findings for a pass.
func (r *validateRun) reportGaps(ctx context.Context, env *console.Process, result *findings.Validation, checked *workspace.Validation) error {
	targets := slices.DeleteFunc(slices.Clone(r.outputs), func(t output.Target) bool {
		return t.Format == "text" || t.Format == "json"
	})
	return r.report(ctx, env, targets, result, checked)
}

// report writes the result to the targets.
func (r *validateRun) report(
	ctx context.Context, env *console.Process, targets []output.Target, result *findings.Validation, checked *workspace.Validation,
) error {
	if slices.ContainsFunc(targets, func(t output.Target) bool { return t.Format == "gitlab" }) {
		result.Identities = baseline.Identities(result.Findings, checked.Lines.Source)
	}
	checked.NamePlaces(&result.Report) // after the baseline, because the names of generated objects change
	result = redact.HideConfidential(result, env.Confidential)

	err := r.outcome.WriteReports(ctx, env, targets, r.reportWriter(result), func(t output.Target) layout.Options {
		return layout.Options{
			Color: t.File == "" && r.color, Width: t.Width(env), Version: env.Version.Number,
			FailOn: r.failOn, ShowAll: r.showAll, Quiet: r.quiet, Verbose: r.Verbose > 0,
		}
	})
	if err != nil {
		return err
	}
	for _, omitted := range result.Omitted {
		console.PrintFacts(env.Stderr, fmt.Sprintf("note: %q: omitted %s of %s", omitted.File, escape.Count(len(omitted.Lines), "finding"), omitted.Rule),
			"--max-findings 0 lists all")
	}
	return nil
}

// foundNone is the error of a run that found no assignment: it must not look like success. Findings that say why there
// is none are enough.
func foundNone(v *findings.Validation) error {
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
	return inputs.NoneFound("validate", escape.Count(v.Files+v.Skipped, "file"))
}

// noteUnmatched names the assignments that no cluster of --cluster asks for, which usually means a misspelt name.
func noteUnmatched(env *console.Process, clusterFile string, resources []validate.Resource) {
	for i := range resources {
		if r := &resources[i]; clusterFile != "" && r.Cluster == nil && !r.Absent {
			fmt.Fprintf(env.Stderr, "edsctl: --cluster: no cluster in %s asks for %q: it is checked without one\n", clusterFile, r.Name)
		}
	}
}

// noteIgnoredSetting explains why findings advise --as-documented to a user who has set it for all commands.
func noteIgnoredSetting(env *console.Process, findings []diag.Finding) {
	const flag = "--" + fileflags.DocumentedFlag
	isAdvised := slices.ContainsFunc(findings, func(f diag.Finding) bool { return strings.Contains(f.Hint, flag) })
	if where := flagset.IgnoredSetting(env, fileflags.DocumentedFlag); isAdvised && where != "" {
		console.PrintFacts(env.Stderr, "note: "+where+" was ignored, because it applies only to simulate", "pass "+flag+", or set it in an override")
	}
}
