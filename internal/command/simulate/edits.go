package simulate

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/editing"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// parseEdits checks each --edit, before any source is read or any program runs.
func (o *simulateOptions) parseEdits(cmd *cobra.Command, env *console.Process, paths []string) (edits []*editing.Preview, _ error) {
	if len(o.edits) == 0 {
		return nil, nil
	}
	if len(o.Commands)+len(o.Workloads)+len(o.callerFiles) > 0 {
		return nil, exit.Usagef("--edit: cannot be combined with --render, --workload or --caller-file")
	}

	for _, text := range o.edits {
		edit, err := editing.ParsePreview(cmd.Context(), env, text, o.name, paths)
		if err != nil {
			return nil, exit.Usagef("--edit: %w", exit.Leaves(err)[0])
		}
		if cluster, changesRoute := edit.RoutedCluster(); changesRoute && !o.UsesRoutes() {
			return nil, hint.With(exit.Usagef("--edit: cluster=%s changes a route, and none is simulated", cluster), "add --route HOST/PATH or --routes")
		}
		edits = append(edits, edit)
	}

	if slices.ContainsFunc(paths, isLive) {
		fetch := "edsctl fetch --with-clusters"
		if o.UsesRoutes() {
			fetch = "edsctl fetch --with-listeners"
		}
		return nil, hint.With(exit.Usagef("--edit: needs files, not a live source"), "pipe the output of '"+fetch+"' into 'edsctl simulate - --edit ...'")
	}
	return edits, nil
}

func isLive(arg string) bool {
	_, hasScheme := source.Parse(arg)
	bare, isBare := source.ParseBare(arg)
	return hasScheme || isBare && source.IsBareAddress(bare.Address)
}

// editEffects is what the report says about the edits, besides the shares.
type editEffects struct {
	changed []string   // see editing.Previewed
	notes   diag.Notes // one of each kind, and then the new warnings
}

// loadEdited is load for the files as the edits would leave them. Each subject has its counterpart in the files as they are.
func (r *simulateRun) loadEdited(set *inputs.Set) (loadedSubjects, error) {
	if len(r.previews) == 0 {
		return r.load(set)
	}
	edited, effects, err := r.applyEdits(set)
	if err != nil {
		return loadedSubjects{result: set.NewOutcome()}, err
	}

	after, err := r.load(edited)
	if err != nil {
		return after, err
	}
	before, err := r.load(set)
	if err != nil {
		return before, fmt.Errorf("before the edit: %w", err)
	}
	if len(before.subjects) != len(after.subjects) || len(before.all) != len(after.all) {
		return after, errors.New("--edit: the edit changes which clusters or routes can be read, so they cannot be compared")
	}

	for i := range after.subjects { // no verb adds or reorders clusters or routes
		after.subjects[i].Unedited = &before.subjects[i]
	}
	after.involved = slices.Concat(after.involved, before.involved)
	after.unedited = before.all
	after.edits = effects
	return after, nil
}

// applyEdits gives each edit the result of the previous one.
func (r *simulateRun) applyEdits(set *inputs.Set) (_ *inputs.Set, effects editEffects, _ error) {
	warnings := editing.Warnings{}
	for i := range r.previews {
		result, err := r.applyEdit(set, i, warnings)
		if err != nil {
			return nil, effects, err
		}
		set = set.WithUnsaved(result.Contents)
		maps.Copy(warnings, result.Warnings)

		effects.changed = append(effects.changed, result.Changed...)
		isRepeated := slices.Contains(r.edits[i+1:], r.edits[i])
		for _, note := range result.Notes {
			if note.Code == "next-run" && isRepeated { // that run is previewed too
				continue
			}
			if !slices.ContainsFunc(effects.notes, func(known diag.Note) bool { return known.Code == note.Code }) {
				effects.notes.Add(note)
			}
		}
		if len(result.Contents) == 0 {
			effects.notes.Add(diag.Notef("edit-empty", "%s changes nothing", editAsTyped(r.edits[i])))
		}
	}

	effects.notes = append(effects.notes, warnings.Notes()...)
	return set, effects, nil
}

func (r *simulateRun) applyEdit(set *inputs.Set, position int, earlier editing.Warnings) (*editing.Previewed, error) {
	ctx := r.cmd.Context()
	ws, err := r.openForEdit(set)
	if err != nil {
		return nil, err
	}

	// A verb that computes shares knows the client, but none of the what-ifs.
	client := &simulate.Options{LocalityWeighted: r.settings.LocalityWeighted, Getenv: r.settings.Getenv, Advice: r.settings.Advice, Cache: &simulate.Cache{}}
	if err := r.DescribeCaller(ctx, set.FlagConfig(), client); err != nil {
		return nil, err
	}

	rerun := flagset.Rerun(r.cmd, set.Names...)
	for _, text := range r.edits[:position] {
		rerun = rerun.With("edit", flagset.PrintableValue("edit", text))
	}
	request := editing.Request{Env: r.env, Caller: &r.CallerFlags, Simulation: client, MaxBytes: r.MaxBytes, Verbose: r.Verbose > 0, Previewer: rerun}
	return r.previews[position].Apply(ctx, request, ws, set.Names, earlier)
}

// openForEdit returns a workspace in which --as-documented also decides what is valid, as it does in edit.
func (r *simulateRun) openForEdit(set *inputs.Set) (*workspace.Workspace, error) {
	config, err := set.WorkspaceConfig()
	if err != nil {
		return nil, err
	}

	if profileFor := config.ProfileFor; r.settings.AsDocumented {
		config.ProfileFor = func(name string) workspace.Profile {
			profile := profileFor(name)
			profile.Validation.AsDocumented = true
			return profile
		}
	}
	return workspace.Open(r.cmd.Context(), config)
}

func editAsTyped(text string) string { return "--edit " + cmdline.Quote(text) }

// shownNames returns the clusters and assignments that the results have.
func (l loadedSubjects) shownNames(results []*simulate.Result) map[string]bool {
	isShown := map[string]bool{}
	for _, r := range results {
		isShown[r.Name] = true
		for _, c := range r.Clusters {
			isShown[c.Name] = true
		}
	}
	for _, a := range l.all {
		if a.Cluster != nil && isShown[a.Cluster.Message.GetName()] {
			isShown[a.Name] = true
		}
	}
	return isShown
}

// editNotes returns the notes of the edits, and one that names the changed clusters that no result has.
func (l loadedSubjects) editNotes(results []*simulate.Result) diag.Notes {
	isShown := l.shownNames(results)
	hidden := slices.Compact(slices.Sorted(slices.Values(l.edits.changed)))
	hidden = slices.DeleteFunc(hidden, func(name string) bool { return isShown[name] })
	if len(hidden) == 0 {
		return l.edits.notes
	}
	return append(slices.Clip(l.edits.notes), diag.Notef("edit-not-shown", "the edit of %s is not shown, because other clusters are simulated", phrase.Names(hidden)))
}
