package diff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/cmdutil/output"
	"github.com/edsctl/edsctl/internal/cmdutil/whatif"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/istio"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/report"
	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/internal/task/diff/diffview"
	"github.com/edsctl/edsctl/internal/task/diff/impact"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/redact"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// The values of --scope.
const (
	scopeAll         = "all"
	scopeAssignments = "assignments"
)

type diffOptions struct {
	inputs.Options
	whatif.CallerFlags
	gateOptions
	name, policy, scope string
	outputs             []output.Target
	localityWeighted    bool
	base                string
	known               func() settings.Known // what settings may have
}

func NewCommand(env *console.Process) *cobra.Command {
	var o diffOptions
	var base *gittree.Tree // nil without --base
	cmd := &cobra.Command{
		Use:   "diff {OLD NEW | --base REV [PATH...]}",
		Short: "Compare two versions of a configuration, and their traffic",
		Long: `Report every difference in meaning between two versions of a configuration, in
three groups: changes whose effect on traffic is shown, changes that can affect
requests but whose effect is not computed, and changes to logs, statistics and
tracing. For the first group, show the traffic before and after, the fraction of
hash keys that move, and any part of the update that Envoy will not apply.

With --base, REV is compared with what merging the working tree into it gives.
Otherwise a version can be a file, a directory, "-", a recording from fetch or
watch, a management server (xds://HOST:PORT/NAME), a running Envoy
(admin://HOST:PORT/NAME) or a gRPC client (csds://HOST:PORT/NAME).

Exits 1 if there is a change of the first two groups. With --max-load,
--max-shift or --gate it gives a verdict instead: FAIL for known harm, REVIEW
for a change that a person should look at, and otherwise PASS. FAIL and REVIEW
exit 1. Once the change has been reviewed, add --gate harm, and only FAIL does.

Use --max-load 2 for pull requests. Drains, rolling updates, scaling, a canary's
steps of up to 10% and its rollback then pass, unless they lose requests or more
than double a host's usual share. Other moves between clusters or subsets need
review, unless --max-shift allows them.`,
		Example: `  edsctl diff --base origin/main --max-load 2
  edsctl diff old.yaml new.yaml --max-shift 10%
  edsctl diff eds.yaml xds://127.0.0.1:18000/web --plaintext
  edsctl diff --base HEAD --output markdown deploy
  edsctl diff admin://127.0.0.1:9901/web xds://127.0.0.1:18000/web --plaintext`,
		GroupID: flagset.GroupCheck,
		Args: flagset.CheckArgs(func(cmd *cobra.Command, args []string) error {
			switch {
			case cmd.Flags().Changed("base") && o.base == "":
				return errors.New("--base needs a revision")
			case o.base != "":
				return nil
			}
			return o.checkSides(args)
		}),
		PreRunE: func(cmd *cobra.Command, _ []string) (err error) { // before the settings are read
			if o.base == "" {
				return nil
			}
			base, err = o.openRevision(cmd, env)
			return err
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if base != nil {
				defer console.SurviveClosedPipes()() // a merge has temporary files
				defer func() { _ = base.Close() }()  // it only reads
			}
			run, err := o.resolveRun(cmd, env, base, args)
			if err != nil {
				return err
			}
			return run.outcome.Exit(runDiff(cmd.Context(), env, run))
		},
	}
	o.known = func() settings.Known { return fileflags.ProjectSettings(cmd.Root()) }
	cmd.Flags().StringVar(&o.base, "base", "", "compare the git revision `REV` with the result of merging the working tree into it")
	flagset.NoEnv(cmd.Flags(), "base")
	flagset.EnumVar(cmd, &o.scope, "scope", scopeAll, []string{scopeAll, scopeAssignments}, "what to compare; assignments includes their clusters and the routes' choice of cluster")
	o.gateOptions.bind(cmd)
	o.Files.Bind(cmd)
	o.BindRender(cmd)
	o.Profile.Bind(cmd, "input-format", "input-shape", "api-version", "client", "source", "cluster-origin", "envoy-version", "expect-name", "custom-type", fileflags.DocumentedFlag)
	flagset.DescribeEnum(cmd, "client", "client to simulate (inferred by default)")
	o.CallerFlags.Bind(cmd)
	flagset.NoProject(cmd.Flags(), "node-locality")
	o.BindWorkload(cmd)
	o.BindVerbose(cmd)
	cmd.Flags().Lookup("verbose").Usage = "print every edit, host and note, what to check, and the files that were used or skipped"
	o.Live.Bind(cmd)
	cmd.Flags().StringVar(&o.ClusterFile, "cluster", "", "file or glob with the clusters and their routes")
	cmd.Flags().StringVar(&o.name, "name", "", "compare only the assignment or cluster with this name, and the routes to it")
	flagset.EnumVar(cmd, &o.policy, "lb-policy", "", simulate.Policies(), "compare the traffic of assignments under this load balancing policy")
	cmd.Flags().BoolVar(&o.localityWeighted, "locality-weighted", false,
		"whether Envoy uses locality weights where the cluster is not in the input (default: compare both ways)")
	flagset.CompleteFlag(cmd, "name", flagset.AssignmentNames)
	output.TargetsVar(cmd, &o.outputs, diffview.Formats())
	cmd.Flags().Bool("show-all", false, "list every row instead of folding long tables")
	return cmd
}

// diffRun is a diff whose flags have been resolved.
type diffRun struct {
	*diffOptions
	*comparison
	acceptances acceptances
	outcome     *output.Outcome
	shared      *simulate.Options
	render      func(output.Target) layout.Options
	// localityMode is the value of --locality-weighted, or nil.
	localityMode *bool
}

func (o *diffOptions) resolveRun(cmd *cobra.Command, env *console.Process, base *gittree.Tree, args []string) (*diffRun, error) {
	if err := o.resolveLimits(cmd, env); err != nil {
		return nil, err
	}
	accepted, err := o.resolveAcceptances(cmd, env)
	if err != nil {
		return nil, err
	}
	if !o.acceptsSilence() {
		o.Live.RequestClusters()
	}
	compared, err := o.resolveSides(cmd, env, base, args)
	if err != nil {
		return nil, err
	}
	shared, err := o.simulation(cmd, env, compared.inputs)
	if err != nil {
		return nil, err
	}
	compared.inputs.OmitNodeLocality(shared)

	var localityMode *bool
	if cmd.Flags().Changed("locality-weighted") {
		localityMode = &o.localityWeighted
	}
	return &diffRun{
		diffOptions: o, comparison: compared, acceptances: accepted, outcome: compared.inputs.NewOutcome(),
		shared: shared, render: output.RenderOptions(cmd, env), localityMode: localityMode,
	}, nil
}

// resolveSides opens the inputs and divides them into the two sides.
func (o *diffOptions) resolveSides(cmd *cobra.Command, env *console.Process, base *gittree.Tree, args []string) (*comparison, error) {
	mesh, err := o.ResolveWorkload(cmd, istio.AllZones)
	if err != nil {
		return nil, err
	}
	if base != nil {
		set := o.Open(cmd, env, inputs.Request{FilesOnly: true, Istio: mesh})
		return o.revisionSides(cmd.Context(), set, base, args)
	}

	set := o.Open(cmd, env, inputs.Request{Singles: args, Istio: mesh, ReportsNoCluster: true, OmitsEnvironments: true})
	return o.argumentSides(cmd.Context(), set, withoutQueries(args))
}

// assignmentOptions lets a cluster decide its own locality mode, because overriding it would hide a change of the mode.
func (r *diffRun) assignmentOptions(a *workspace.Assignment) *simulate.Options {
	o := r.OptionsFor(a, r.shared)
	if a != nil && a.Cluster == nil {
		o.LocalityWeighted = r.localityMode
	}
	return o
}

func runDiff(ctx context.Context, env *console.Process, r *diffRun) error {
	before, after, err := r.loadSides(ctx, env)
	if err != nil {
		return err
	}
	all := slices.Concat(before.Assignments, after.Assignments)
	if err := output.OverInput(r.outputs, r.inputFiles(before, after)); err != nil {
		return err
	}
	if err := match.CheckName(before, after, r.name); err != nil {
		return r.inputs.ExplainUnknownName(err)
	}
	if err := whatif.ResolveNodeLocality(r.shared, all); err != nil {
		return err
	}
	if r.localityMode != nil && !slices.ContainsFunc(all, func(a workspace.Assignment) bool { return a.Cluster == nil }) {
		_, _ = fmt.Fprintln(env.Stderr, "warning: --locality-weighted has no effect, because every assignment has its cluster")
	}
	if err := r.UnknownHosts(all); err != nil {
		_, _ = fmt.Fprintf(env.Stderr, "warning: %v\n", err)
	}
	progress := console.NewProgress(env, "comparing")
	options := match.Options{
		Profile: r.inputs.Profile().Resolve(env.ClientGetenv()), Progress: progress.Set, Routing: r.routeOptions(*r.shared, all),
		Submodules: r.submodules, OnlyRelatedNotes: r.revision != nil,
		Shared:     func(name string) bool { return r.revision == nil || !r.revision.Tracks(name) },
		Simulation: r.assignmentOptions, Checkout: r.checkout, ListsAllHosts: slices.ContainsFunc(r.outputs, drawsIdleHosts),
	}
	options.Subject, options.Kept = r.subjects()
	report, err := impact.CompareAll(before, after, options)
	progress.Finish()
	// Some checks pass over a cluster that they cannot simulate, so a spent budget must end the run.
	if err := cmp.Or(r.shared.Budget.Check(0), err); err != nil {
		return err
	}
	if err := r.judgeInOwnPlace(ctx, report, before, after); err != nil {
		return err
	}
	report.Notes = append(report.Notes, r.meshNotes(before, after, report)...)
	r.noteNewCommands(ctx, env)
	if err := r.applySettings(env, report, before, after); err != nil {
		return err
	}
	policy, skipped := r.policy(report)
	report.Notes = append(report.Notes, skipped...)

	out := diffOutput(r.sides[0].name, r.sides[1].name, report, r.shared.Advice)
	out.Gate, out.RepositoryPath = r.judge(env, report, policy), env.Scope.Relative
	r.outcome.Failure, r.outcome.IsQuiet = diffFailure(out)
	passes := r.outcome.Failure == ""
	if passes && r.deletedPaths != nil {
		return exit.UsageError(r.deletedPaths)
	}
	if passes {
		out.AddInputNotes(impact.UncheckedNotes(report).WithAdvice(r.shared.Advice)...)
	}
	out = redact.HideConfidential(impact.WithPlaceholders(out, before, after), env.Confidential)
	brief := out
	if r.Verbose == 0 {
		brief = new(*out)
		notes := r.ShownNotes(impact.RelevantNotes(report, out.Gate, passes)).WithAdvice(r.shared.Advice)
		brief.InputNotes = redact.HideConfidential(impact.WithPlaceholders(notes, before, after), env.Confidential)
	}
	write := diffWithOrigins(brief, before.Workspace.Renderings(), after.Workspace.Renderings())
	if err := r.outcome.WriteReports(ctx, env, r.outputs, withFullJSON(out, write), r.render); err != nil {
		return err
	}

	isBlank := out.Same() && out.Gate == nil && len(out.Other) == 0 && r.outcome.IsComplete()
	if hasSummary := isBlank || out.Gate != nil; !hasSummary && r.inputs.LeavesRefusalToReport() {
		_, _ = fmt.Fprintln(env.Stderr, "not checked: clusters")
	}
	if out.Same() {
		if isBlank {
			_, _ = fmt.Fprintln(env.Stderr, "no differences found"+diffview.NotChecked(r.inputs.UnreadTypes()))
		}
		for _, note := range brief.ShownNotes(r.render(output.Target{})) { // text output has none when nothing differs
			console.PrintNote(env.Stderr, note)
		}
	}
	return nil
}

// meshNotes describe the translation of both sides, and name the objects that were not translated. For --base, those are named only
// if something that was not evaluated has changed.
func (r *diffRun) meshNotes(before, after side.Side, report *result.Report) diag.Notes {
	notes := slices.DeleteFunc(slices.Clone(before.Mesh.Notes), func(n diag.Note) bool { return n.Code == istio.ReplicasNote })
	notes = append(notes, after.Mesh.Notes...)
	if r.base == "" {
		return append(notes, after.Mesh.Unevaluated.Notes(r.WorkloadCommand("diff", []string{r.sides[0].name, r.sides[1].name}))...)
	}
	if slices.ContainsFunc(report.Results, (*result.Result).ChangesMeshObjects) {
		command := r.WorkloadCommand("diff --base", append([]string{r.base}, after.Workspace.Renderings().Names()...))
		return append(notes, after.Mesh.Unevaluated.Notes(command)...)
	}
	return notes
}

// diffFailure says why a comparison fails, or returns "". A mere difference is an ordinary answer, and therefore quiet.
func diffFailure(d *diffview.Diff) (failure string, isQuiet bool) {
	switch {
	case d.Gate != nil && !d.Gate.Passed:
		return "the change failed the gate with the verdict " + strings.ToUpper(string(d.Gate.Level)), false
	case d.Gate != nil || d.Same():
		return "", false
	}

	for _, a := range d.Assignments {
		if rejections := result.Rejections(a.Result); len(rejections) > 0 {
			return a.Name + ": " + rejections[0].Text, false
		}
	}
	return "the two versions differ", true
}

// inputFiles returns the files that a report must not overwrite.
func (r *diffRun) inputFiles(sides ...side.Side) []string {
	names := slices.Concat(r.sides[0].Paths, r.sides[1].Paths, []string{r.ClusterFile, r.LocalCluster})
	for _, s := range sides {
		for _, f := range s.Files {
			if !f.Skipped || len(f.Configs) > 0 {
				names = append(append(names, f.Name), f.Followed...)
			}
		}
	}
	return names
}

func diffOutput(oldName, newName string, compared *result.Report, advice diag.Advice) *diffview.Diff {
	out := &diffview.Diff{Old: oldName, New: newName}
	out.AddInputNotes(compared.Notes.WithAdvice(advice)...)
	for _, r := range compared.Other {
		out.Other = append(out.Other, diffview.Assignment{Result: r.Result})
	}
	for _, r := range compared.Results {
		a := diffview.NewAssignment(r.Result, r.Title())
		for _, f := range r.Findings {
			a.Findings = append(a.Findings, report.UpdateFinding{
				Rule: f.Rule, Severity: f.Severity, Path: f.Path.String(), Message: f.Message, Hint: f.Hint,
			})
		}
		out.Assignments = append(out.Assignments, a)
	}
	return out
}

// routeOptions adapts the options to routes, which --lb-policy does not apply to.
func (o *diffOptions) routeOptions(shared simulate.Options, in []workspace.Assignment) *simulate.Options {
	shared.Policy, shared.MetadataMatch = "", o.MatchForAll(in)
	return &shared
}

// simulation returns the options for both sides, and warns about values that cannot apply to them.
func (o *diffOptions) simulation(cmd *cobra.Command, env *console.Process, set *inputs.Set) (*simulate.Options, error) {
	for _, r := range o.Runtime {
		if !slices.Contains(simulate.RuntimeKeys(), r.Key) {
			fmt.Fprintf(env.Stderr, "warning: --runtime %q has no effect unless a cluster or route names it as a runtime_key\n", r.Key)
		}
	}
	shared := &simulate.Options{Policy: o.policy, Advice: flagset.AdviceFor(cmd), Cache: &simulate.Cache{}, Budget: &simulate.Budget{}}
	return shared, o.DescribeCaller(cmd.Context(), set.FlagConfig(), shared)
}

func withoutQueries(args []string) []string {
	out := make([]string, len(args))
	for i, arg := range args {
		out[i] = source.WithoutQuery(arg)
	}
	return out
}
