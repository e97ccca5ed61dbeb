package cli

import (
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/pkg/internal/impact"
	"github.com/edsctl/edsctl/pkg/internal/routediff"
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

	proxies []*workspace.Proxy // of the side that was loaded with this copy of the options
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
		RunE: func(cmd *cobra.Command, args []string) error { return runDiff(cmd, env, &o, args) },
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

func runDiff(cmd *cobra.Command, env *Env, o *diffOptions, args []string) error {
	args = withoutQueries(args)
	o.readLive(cmd, env, args)
	var sides [2][]workspace.Assignment
	var errs [2]error
	var err error
	var wg sync.WaitGroup
	var skipped [2][]*workspace.File
	var notes [2][]string
	var proxies [2][]*workspace.Proxy
	for i, arg := range args {
		wg.Go(func() {
			side := *o
			sides[i], errs[i] = side.loadSide(cmd, env, arg)
			proxies[i], skipped[i] = side.proxies, side.gaps.skipped
			// Unlike simulate, diff cannot skip an unreadable file: its assignments would appear as added or removed.
			notes[i], errs[i] = side.gaps.notes, errors.Join(errs[i], side.gaps.unreadable)
		})
	}
	wg.Wait()
	o.listSkipped(env, slices.Concat(skipped[:]...))
	if errs[0] != nil && errs[1] != nil && errs[0].Error() == errs[1].Error() {
		errs[1] = nil // of a flag, which both sides read
	}
	if err = errors.Join(errs[:]...); err != nil {
		return err
	}
	sides[1], sides[0] = narrowToNames(args[0], sides[0], sides[1]), narrowToNames(args[1], sides[1], sides[0])
	if sides, err = o.named(cmd, sides, args); err != nil {
		return err
	}
	for i := range sides {
		kept, dropped := impact.DropStatic(sides[i], sides[1-i])
		sides[i], notes[i] = kept, append(notes[i], dropped...)
	}
	shared, err := o.simulation(cmd, env, slices.Concat(sides[:]...))
	if err != nil {
		return err
	}
	out := &render.Diff{Old: args[0], New: args[1], InputNotes: slices.Concat(notes[:]...)}
	progress := newProgress(env, "comparing")
	defer progress.finish()
	compared, err := impact.Compare(sides[0], sides[1], impact.Options{
		Profile: o.profile.resolve(env.clientGetenv()), Progress: progress.set,
		Simulation: func(a *workspace.Assignment) *simulate.Options { return o.optionsFor(a, shared) },
	})
	if err != nil {
		return err
	}
	for _, c := range compared {
		a := render.DiffAssignment{Result: c.Result}
		for _, f := range c.Findings {
			a.Findings = append(a.Findings, render.DiffFinding{Rule: f.Rule, Severity: f.Severity, Path: f.Path.String(), Message: f.Message})
		}
		out.Assignments = append(out.Assignments, a)
	}
	if o.name == "" {
		routes, notes, err := routediff.Routes(proxies[0], proxies[1], o.profile.clients(), o.routeOptions(*shared, slices.Concat(sides[:]...)))
		if err != nil {
			return err
		}
		out.InputNotes = append(out.InputNotes, notes...)
		for _, r := range routes {
			out.Assignments = append(out.Assignments, render.DiffAssignment{Result: r})
		}
	}
	progress.finish()
	if err := overInput(o.outputs, slices.Concat(simulatedFiles(sides[0]), simulatedFiles(sides[1]), args, []string{o.clusterFile, o.localCluster})); err != nil {
		return err
	}
	if err := writeTargets(cmd.Context(), env, o.outputs, out.Write, renderOptions(cmd, env)); err != nil {
		return err
	}
	if !out.Same() {
		return errFindings()
	}
	for _, note := range out.Notes() { // text output stays empty when nothing differs
		fmt.Fprintf(env.Stderr, "note: %s\n", note)
	}
	return nil
}

// named keeps the assignments that --name asks for. One side may lack them: that is a difference.
func (o *diffOptions) named(cmd *cobra.Command, sides [2][]workspace.Assignment, args []string) ([2][]workspace.Assignment, error) {
	if o.name == "" {
		return sides, nil
	}
	if _, err := named(cmd, slices.Concat(sides[0], sides[1]), o.name, args); err != nil {
		return sides, err
	}
	for i := range sides {
		sides[i] = slices.DeleteFunc(sides[i], func(r workspace.Assignment) bool { return !r.HasName(o.name) })
	}
	return sides, nil
}

// routeOptions adapts the options to routes, which --lb-policy does not apply to.
func (o *diffOptions) routeOptions(shared simulate.Options, in []workspace.Assignment) *simulate.Options {
	shared.Policy, shared.MetadataMatch = "", o.matchForAll(in)
	return &shared
}

// simulation returns the options for both sides, and warns about values that cannot apply to them.
func (o *diffOptions) simulation(cmd *cobra.Command, env *Env, in []workspace.Assignment) (*simulate.Options, error) {
	if err := o.unknownHosts(in); err != nil {
		fmt.Fprintf(env.Stderr, "warning: %v\n", err)
	}
	for _, r := range o.runtime {
		if !slices.Contains(simulate.RuntimeKeys(), r.key) {
			fmt.Fprintf(env.Stderr, "warning: --runtime %q has no effect unless a cluster or route names it as a runtime_key\n", r.key)
		}
	}
	shared := &simulate.Options{Policy: o.policy, Advice: adviceFor(cmd)}
	return shared, o.describeCaller(cmd.Context(), o.flagConfig(env), shared)
}
