package diff

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/parallel"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/load/rendering"
	"github.com/edsctl/edsctl/internal/load/revision"
	"github.com/edsctl/edsctl/internal/load/workspace"
	"github.com/edsctl/edsctl/internal/read/gittree"
	"github.com/edsctl/edsctl/internal/task/impact"
	"github.com/edsctl/edsctl/internal/task/impact/files"
	"github.com/edsctl/edsctl/internal/task/impact/match"
	"github.com/edsctl/edsctl/internal/task/impact/side"
)

// diffSide says how to load one side.
type diffSide struct {
	revision.Side
	name  string
	whole bool // see side.Side
}

// comparison says what a run compares.
type comparison struct {
	inputs *inputs.Set
	sides  [2]diffSide

	// The rest is empty without --base.
	revision   *gittree.Tree
	submodules []string
	checkout   *match.Checkout
}

// checkSides checks the number of sides of a diff without --base. Renderings stand for those that no argument names.
func (o *diffOptions) checkSides(args []string) error {
	sides := len(args)
	if sides < 2 {
		sides += len(o.Commands)
	}

	switch {
	case sides != 2:
		return exit.WithUsage(errors.New("needs two sides, OLD and NEW, or --base REV"))
	case len(args) == 2 && args[0] == "-" && args[1] == "-":
		return errors.New("only one side can be standard input")
	}
	return nil
}

// argumentSides returns the sides of a diff without --base. For two directories, the commands run in each.
func (o *diffOptions) argumentSides(ctx context.Context, set *inputs.Set, args []string) (*comparison, error) {
	c, err := set.ProjectConfig()
	if err != nil {
		return nil, err
	}
	if len(args) < 2 {
		return renderedSides(set, c, args)
	}

	sides := pathSides(c, args)
	if len(o.Commands) == 0 {
		return &comparison{inputs: set, sides: sides}, nil
	}
	if !sides[0].whole || !sides[1].whole {
		return nil, exit.Usagef("--render: needs --base, two directories to run in, or fewer than two other sides")
	}

	sites := [2]rendering.Site{o.SiteIn(args[0]), o.SiteIn(args[1])}
	if err := revision.Render(ctx, slices.Clone(o.Commands), sites, &sides[0].Side, &sides[1].Side); err != nil {
		return nil, err
	}
	return &comparison{inputs: set, sides: sides}, nil
}

// renderedSides returns the sides for fewer than two arguments. The outputs of the commands stand for the missing ones.
func renderedSides(set *inputs.Set, c workspace.Config, args []string) (*comparison, error) {
	set, err := set.WithRenderings()
	if err != nil {
		return nil, err
	}

	sides := pathSides(c, slices.Concat(args, set.Rendered.Names()))
	for i := range sides {
		if out := set.Rendered.Named(sides[i].name); out != nil {
			sides[i].Config.Renderings = rendering.Outputs{out}
			sides[i].whole = true
		}
	}
	return &comparison{inputs: set, sides: sides}, nil
}

// pathSides returns the sides for two arguments. Each looks for referenced files in its own directory first.
func pathSides(c workspace.Config, args []string) (sides [2]diffSide) {
	var dirs [2]string
	for i, arg := range args {
		sides[i] = diffSide{name: arg, Side: revision.Side{Paths: []string{arg}, Config: c}}
		if info, err := os.Stat(arg); err == nil && info.IsDir() {
			sides[i].whole, dirs[i] = true, arg
		} else if err == nil && info.Mode().IsRegular() {
			dirs[i] = filepath.Dir(arg)
		}
	}
	if dirs[0] == "" || dirs[1] == "" {
		return sides
	}
	// The root of a side is where the two paths stop being alike: base and work for base/deploy and work/deploy.
	for last := func(i int) string { return filepath.Base(workspace.AbsPath(dirs[i])) }; workspace.AbsPath(dirs[0]) != workspace.AbsPath(dirs[1]); {
		if last(0) != last(1) {
			sides[0].Config.Root, sides[1].Config.Root = dirs[0], dirs[1]
			break
		}
		dirs = [2]string{filepath.Join(dirs[0], ".."), filepath.Join(dirs[1], "..")}
	}
	return sides
}

// loadSides loads both sides in parallel. It reads unchanged files too, because the gate checks whether a new host belonged to
// another cluster.
func (r *diffRun) loadSides(ctx context.Context, env *console.Process) (before, after side.Side, err error) {
	var sides [2]side.Side
	var errs [2]error
	parallel.For(len(sides), len(sides), func(i int) { sides[i], errs[i] = r.loadSide(ctx, r.sides[i]) })
	if errs[0] == nil && errs[1] == nil {
		for i, unfit := range impact.UnfitSamples(sides[0], sides[1]) {
			if len(unfit) > 0 {
				sides[i], errs[i] = r.loadSide(ctx, r.sides[i], unfit...)
			}
		}
	}
	for _, side := range sides {
		if side.Inventory != nil {
			r.ListSkipped(env, side.Skipped)
		}
	}
	if errs[0] != nil && errs[1] != nil && errs[0].Error() == errs[1].Error() {
		errs[1] = nil // of a flag, which both sides read
	}
	if err := errors.Join(r.suggestBase(errs[0]), errs[1]); err != nil {
		return before, after, err
	}
	if err := cmp.Or(checkReceived(sides[0], true), checkReceived(sides[1], false)); err != nil {
		return before, after, err
	}
	// One side may be empty in a new or abandoned deployment, but a comparison of nothing with nothing proves nothing.
	if empty := [2]bool{r.isEmpty(sides[0]), r.isEmpty(sides[1])}; empty[0] && empty[1] || (empty[0] || empty[1]) && !r.reviews() {
		err = inputs.NoneFound("diff", escape.Count(max(len(r.sides[0].Paths), len(r.sides[1].Paths)), "path"))
	}

	r.checkSilence(sides[0], sides[1])
	r.checkSilence(sides[1], sides[0])
	return sides[0], sides[1], err
}

// suggestBase adds a hint to the error of an old side that does not exist, because git diff takes a revision in that place.
func (r *diffRun) suggestBase(err error) error {
	if r.base != "" || !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if _, statErr := os.Stat(r.sides[0].name); statErr == nil { // another file is missing
		return err
	}

	const advice = "to compare the working tree with a git revision, run 'edsctl diff --base REV [PATH...]'"
	return hint.With(err, append(slices.Clip(hint.Of(err)), advice)...)
}

// checkReceived refuses a gRPC client that holds nothing. As the new side, one that has stopped waiting is compared, and fails.
func checkReceived(s side.Side, isBaseline bool) error {
	f := s.ClientStatus()
	if f == nil || len(f.Listeners())+len(s.Assignments) > 0 {
		return nil
	}

	for _, fact := range f.State().Facts {
		if isBaseline || fact.Awaited {
			return fmt.Errorf("%s: there is nothing to compare: %s", escape.Line(f.Name), fact.WithoutDetail())
		}
	}
	return nil
}

// loadSide gives templates sample values, except for those that are named. A live source has the real ones, and a comparison
// of less than everything could not say that it rests on a sample.
func (r *diffRun) loadSide(ctx context.Context, s diffSide, unsampled ...string) (loaded side.Side, err error) {
	if len(r.inputs.Live) == 0 && !r.isNarrowed() {
		s.Config.Sample = func(name string) bool { return !slices.Contains(unsampled, name) }
	}
	loaded.Path = s.name
	loaded.Whole, loaded.Tree, s.Config.Compared = s.whole, s.Config.Input.Tree, true
	s.Config.Subject = r.name
	s.Config.OmitConfigNotes = r.revision != nil && !r.isNarrowed() // the comparison adds those of changed files
	if loaded.Workspace, err = workspace.Open(ctx, s.Config); err != nil {
		return loaded, err
	}
	if in := r.inputs.Live[s.name]; in != nil {
		loaded.Live = in.Ref
		loaded.HasLateClusters = in.HasLateClusters()
		loaded.HasNoListeners = in.Fetched != nil && !in.GRPC && in.Fetched.HasNoListeners()
	}
	loaded.Inventory, err = loaded.Workspace.Inventory(ctx, s.Paths)
	if err != nil && (r.reviews() || r.scope == scopeAll && !slices.ContainsFunc(loaded.Files, func(f *workspace.File) bool { return !f.Unevaluated() })) {
		// Text that Envoy would reject is a finding of the comparison. Only what could not be read is an error.
		_, err = loaded.Workspace.Find(ctx, s.Paths)
		for _, f := range loaded.Files {
			err = errors.Join(err, f.Err)
		}
	}
	return loaded, err
}

// reviews reports whether the run judges a proposed change, and so has to give an answer for broken or deleted files too.
func (r *diffRun) reviews() bool {
	return (r.base != "" || r.gated()) && !r.isNarrowed()
}

func (o *diffOptions) isNarrowed() bool { return o.scope != scopeAll || o.name != "" }

func (r *diffRun) isEmpty(s side.Side) bool {
	if len(s.Assignments) > 0 || slices.ContainsFunc(s.Proxies(), (*workspace.Proxy).HasRoutes) {
		return false
	}
	return r.scope != scopeAll || !files.HasConfiguration(s)
}
