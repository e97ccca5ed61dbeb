package simulate

import (
	"errors"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/canonical"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/simulate/fleet"
	"github.com/edsctl/edsctl/internal/task/simulate/scenario"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// fleetOptions are the flags that describe the callers.
type fleetOptions struct {
	fleet       bool
	callers     []fleet.Caller
	callerFiles []callerFile
}

// callerFile is the input of the callers in one locality.
type callerFile struct {
	locality simulate.LocalityID
	paths    []string
	arg      string // the source of --caller-file, with the query that its name lacks
}

func (o *fleetOptions) bind(cmd *cobra.Command) {
	flags := cmd.Flags()
	flags.BoolVar(&o.fleet, "fleet", false, "sum over all callers, by default the endpoints of the local cluster")
	flagset.ListVar(flags, &o.callers, "caller", "LOCALITY=WEIGHT", "relative request rate of the callers in a locality; implies --fleet (repeatable)", fleet.ParseCaller)
	flagset.ListVar(flags, &o.callerFiles, "caller-file", "LOCALITY=PATH", "input of the callers in a locality; implies --fleet (repeatable)", func(s string) (callerFile, error) {
		locality, path, ok := canonical.CutLocality(s)
		if !ok {
			return callerFile{}, errors.New("must have the form LOCALITY=PATH")
		}
		return callerFile{locality: fleet.ParseLocality(locality), paths: []string{source.WithoutQuery(path)}, arg: path}, nil
	})
	flagset.NoEnv(flags, "caller-file") // it takes the place of the arguments
}

func (o *fleetOptions) wantsFleet() bool {
	return o.fleet || len(o.callers) > 0 || len(o.callerFiles) > 0
}

func (o *fleetOptions) callerPaths() []string {
	var paths []string
	for _, f := range o.callerFiles {
		paths = append(paths, f.arg)
	}
	return paths
}

// loadFleets is like loadSubjects, but each subject sums over all callers.
func (l *subjectLoader) loadFleets(paths []string) ([]scenario.Subject, []workspace.Assignment, error) {
	if l.inputs.Istio != nil {
		return l.loadSidecarFleets(paths)
	}
	files := l.callerFiles
	if len(files) == 0 {
		files = l.proxyFiles(paths)
	}
	if len(files) > 0 {
		return l.loadViews(files)
	}
	subjects, in, err := l.loadSubjects(paths)
	if err != nil {
		return nil, nil, err
	}
	callers, err := l.resolvedCallers(knownLocalities(in, subjects))
	if err != nil {
		return nil, nil, err
	}
	subjects, err = fleet.Shared(subjects, callers)
	if errors.Is(err, fleet.ErrNoCallers) {
		err = hint.With(exit.Usagef("--fleet: %w", err), "pass --local-cluster FILE, --caller LOCALITY=WEIGHT or --caller-file LOCALITY=PATH")
	}
	return subjects, in, err
}

// proxyFiles treats the inputs as callers if they are running proxies, dumps or bootstraps in at least two localities.
func (l *subjectLoader) proxyFiles(paths []string) []callerFile {
	config, err := l.inputs.ProjectConfig()
	if err != nil { // like the errors below, reported when the paths are loaded together
		return nil
	}
	config.Input.Include = slices.Concat(config.Input.Include, admindump.PageGlobs())
	inputs, err := config.Find(l.cmd.Context(), paths)
	if err != nil || len(inputs) < 2 {
		return nil
	}

	var names []string
	for _, input := range inputs {
		path := input.Name
		if info, err := os.Stat(path); l.inputs.Live[path] == nil && (err != nil || !info.Mode().IsRegular()) { // a pipe can be read only once
			return nil
		}
		names = append(names, path)
	}

	var files []callerFile
	for _, group := range admindump.Group(names) {
		var pages []string
		for _, page := range group {
			pages = append(pages, names[page.Index])
		}
		in, err := l.inputs.LoadAssignments("", pages)
		if err != nil {
			return nil
		}
		locality, ok := fleet.NodeLocality(in[0].Resource)
		if !ok {
			return nil
		}
		files = append(files, callerFile{locality: locality, paths: pages})
	}

	if !slices.ContainsFunc(files, func(f callerFile) bool { return f.locality != files[0].locality }) {
		return nil
	}
	return files
}

// loadViews builds fleets whose callers each have their own input.
func (l *subjectLoader) loadViews(files []callerFile) ([]scenario.Subject, []workspace.Assignment, error) {
	if err := l.checkOwnPriorities(); err != nil {
		return nil, nil, err
	}
	var all []workspace.Assignment
	views := make([]fleet.View, len(files))
	for i, f := range files {
		subjects, in, err := l.loadSubjects(f.paths)
		if err != nil {
			return nil, nil, err
		}
		views[i].Subjects, all = subjects, append(all, in...)
	}
	known := knownLocalities(all, views[0].Subjects)
	callers, err := l.resolvedCallers(known)
	if err != nil {
		return nil, nil, err
	}
	for i, f := range files {
		if views[i].Locality, err = known.Resolve(f.locality); err != nil {
			return nil, nil, exit.Usagef("--caller-file: %w", err)
		}
	}
	subjects, err := fleet.FromViews(views, callers)
	if err != nil {
		return nil, nil, hint.With(exit.Usagef("--fleet: %w", err), "pass one --caller LOCALITY=WEIGHT for each input")
	}
	return subjects, all, nil
}

// checkOwnPriorities refuses what has no meaning if each caller has its own priorities.
func (o *simulateOptions) checkOwnPriorities() error {
	if scenario.Domain(o.failures) == scenario.Priority {
		return hint.With(exit.Usagef("--failures priority: each caller has its own priorities"), "use --failures zone or --failures region")
	}
	return nil
}

func knownLocalities(in []workspace.Assignment, subjects []scenario.Subject) fleet.Localities {
	known := fleet.Localities{}
	for _, a := range in {
		known.Add(a.Resource)
	}
	for _, s := range subjects {
		known.AddRelated(s)
	}
	return known
}

func (o *fleetOptions) resolvedCallers(known fleet.Localities) ([]fleet.Caller, error) {
	var callers []fleet.Caller
	for _, c := range o.callers {
		var err error
		if c.Locality, err = known.Resolve(c.Locality); err != nil {
			return nil, exit.Usagef("--caller: %w", err)
		}
		if slices.ContainsFunc(callers, func(other fleet.Caller) bool { return other.Locality == c.Locality }) {
			return nil, exit.Usagef("--caller: locality %s is given twice", phrase.Place(c.Locality))
		}
		callers = append(callers, c)
	}
	return callers, nil
}
