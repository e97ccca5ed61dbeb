package cli

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/impact"
	"github.com/edsctl/edsctl/pkg/internal/workspace"
	"github.com/edsctl/edsctl/pkg/render"
	"github.com/edsctl/edsctl/pkg/simulate"
)

type diffOptions struct {
	sourceOptions
	callerOptions
	name    string
	policy  string
	outputs []target
}

func newDiffCmd(env *Env) *cobra.Command {
	var o diffOptions
	cmd := &cobra.Command{
		Use:   "diff OLD NEW",
		Short: "Compare two versions of assignments and show the effect on traffic",
		Long: `Compare assignments, ignoring order: added, removed and moved endpoints,
weights, health, metadata, localities and policy. Then show the traffic before
and after, the fraction of hash keys that move, and any part of the update that
Envoy will not apply. If both sides have routes, their order, domains, match
conditions, clusters, weights and hash policies are compared too.

Assignments are matched by name, unless each side has only one. A side can be a
file, a directory, "-", a recording from fetch or watch, a management server
(xds://HOST:PORT/NAME), a running Envoy (admin://HOST:PORT/NAME) or a gRPC
client (csds://HOST:PORT/NAME).

Exits 0 if the sides are the same and 1 if they differ.`,
		Example: `  edsctl diff old.yaml new.yaml
  git show main:eds.yaml | edsctl diff - eds.yaml
  edsctl diff --client all --output markdown old.yaml new.yaml
  edsctl diff --plaintext admin://127.0.0.1:9901/web xds://127.0.0.1:18000/web`,
		GroupID: groupCheck,
		Args: usage(func(_ *cobra.Command, args []string) error {
			if len(args) != 2 {
				return errors.New("needs two sides, OLD and NEW")
			}
			if args[0] == "-" && args[1] == "-" {
				return errors.New("only one side can be standard input")
			}
			return nil
		}),
		RunE: func(cmd *cobra.Command, args []string) error {
			run, err := o.resolveRun(cmd, env, args)
			if err != nil {
				return err
			}
			return runDiff(cmd.Context(), env, run)
		},
	}
	o.inputOptions.bind(cmd)
	o.profile.bind(cmd, "input-format", "input-shape", "api-version", "client", "source", "cluster-origin", "envoy-version", "expect-name", "custom-type")
	cmd.Flags().Lookup("client").Usage = "client to simulate"
	o.callerOptions.bind(cmd)
	noProject(cmd.Flags(), "node-locality")
	o.bindVerbose(cmd)
	o.live.bind(cmd)
	cmd.Flags().StringVar(&o.clusterFile, "cluster", "", "file with the clusters that use the assignments")
	cmd.Flags().StringVar(&o.name, "name", "", "compare only the assignment or cluster with this name")
	enumVar(cmd, &o.policy, "lb-policy", "", simulate.Policies(), "compare the traffic of assignments under this load balancing policy")
	completeFlag(cmd, "name", completeNames(env))
	targetsVar(cmd, &o.outputs, render.DiffFormats(), "output format, optionally with a file to write (repeatable)")
	cmd.Flags().Bool("show-all", false, "list every row instead of folding long tables")
	return cmd
}

// diffRun is a diff whose flags have been resolved.
type diffRun struct {
	*diffOptions
	args   []string
	config workspace.Config
	shared *simulate.Options
	render func(target) render.Options
}

func (o *diffOptions) resolveRun(cmd *cobra.Command, env *Env, args []string) (*diffRun, error) {
	r := &diffRun{diffOptions: o, args: withoutQueries(args), render: renderOptions(cmd, env)}
	o.readLive(cmd, env, r.args)
	var err error
	if r.config, err = o.projectConfig(cmd, env); err != nil {
		return nil, err
	}
	r.shared, err = o.simulation(cmd, env)
	return r, err
}

func runDiff(ctx context.Context, env *Env, r *diffRun) error {
	before, after, err := r.loadSides(ctx, env)
	if err != nil {
		return err
	}
	all := slices.Concat(before.Assignments, after.Assignments)
	if err := overInput(r.outputs, slices.Concat(simulatedFiles(all), r.args, []string{r.clusterFile, r.localCluster})); err != nil {
		return err
	}
	if err := r.checkName(all); err != nil {
		return err
	}
	if err := r.unknownHosts(all); err != nil {
		_, _ = fmt.Fprintf(env.Stderr, "warning: %v\n", err)
	}
	progress := newProgress(env, "comparing")
	report, err := impact.Compare(before, after, impact.Options{
		Name: r.name, Profile: r.profile.resolve(env.clientGetenv()), Progress: progress.set, Routing: r.routeOptions(*r.shared, all),
		Simulation: func(a *workspace.Assignment) *simulate.Options { return r.optionsFor(a, r.shared) },
	})
	progress.finish()
	if err != nil {
		return err
	}
	out := diffOutput(r.args[0], r.args[1], report)
	if err := writeTargets(ctx, env, r.outputs, out.Write, r.render); err != nil {
		return err
	}
	if !out.Same() {
		return errFindings()
	}
	for _, note := range out.Notes() { // text output stays empty when nothing differs
		_, _ = fmt.Fprintf(env.Stderr, "note: %s\n", note)
	}
	return nil
}

// checkName fails if neither side has what --name asks for.
func (o *diffOptions) checkName(all []workspace.Assignment) error {
	if o.name == "" || slices.ContainsFunc(all, func(a workspace.Assignment) bool { return a.HasName(o.name) }) {
		return nil
	}
	names := make([]string, len(all))
	for i, a := range all {
		names[i] = a.Name
	}
	return noSuchName(o.name, names)
}

func diffOutput(oldName, newName string, report *impact.Report) *render.Diff {
	out := &render.Diff{Old: oldName, New: newName, InputNotes: report.Notes}
	for _, r := range report.Results {
		a := render.DiffAssignment{Result: r.Result}
		for _, f := range r.Findings {
			a.Findings = append(a.Findings, render.DiffFinding{Rule: f.Rule, Severity: f.Severity, Path: f.Path.String(), Message: f.Message})
		}
		out.Assignments = append(out.Assignments, a)
	}
	return out
}

// routeOptions adapts the options to routes, which --lb-policy does not apply to.
func (o *diffOptions) routeOptions(shared simulate.Options, in []workspace.Assignment) *simulate.Options {
	shared.Policy, shared.MetadataMatch = "", o.matchForAll(in)
	return &shared
}

// simulation returns the options for both sides, and warns about values that cannot apply to them.
func (o *diffOptions) simulation(cmd *cobra.Command, env *Env) (*simulate.Options, error) {
	for _, r := range o.runtime {
		if !slices.Contains(simulate.RuntimeKeys(), r.key) {
			fmt.Fprintf(env.Stderr, "warning: --runtime %q has no effect unless a cluster or route names it as a runtime_key\n", r.key)
		}
	}
	shared := &simulate.Options{Policy: o.policy, Advice: adviceFor(cmd)}
	return shared, o.describeCaller(cmd.Context(), o.flagConfig(env), shared)
}
