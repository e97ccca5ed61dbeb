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
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/files"
	"github.com/edsctl/edsctl/internal/task/diff/impact"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/revision"
	"github.com/edsctl/edsctl/internal/task/diff/side"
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
	revision     *gittree.Tree
	isWhole      bool // the paths cover the project
	submodules   []string
	checkout     *match.Checkout
	deletedPaths error // see revision.Sides
}

// checkSides checks the number of sides of a diff without --base. Renderings stand for those that no argument names.
func (o *diffOptions) checkSides(args []string) error {
	sides := len(args)
	if sides < 2 {
		sides += len(o.Commands)
	}

	switch {
	case sides != 2:
		return exit.WithUsage(errors.New("needs two versions, OLD and NEW, or --base REV"))
	case len(args) == 2 && args[0] == "-" && args[1] == "-":
		return errors.New("only one of OLD and NEW can be standard input")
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
	if err := o.placeSides(ctx, &sides); err != nil {
		return nil, err
	}
	commands, err := o.commandsIn(c.Settings, sides)
	if err != nil {
		return nil, err
	}
	if len(commands) == 0 {
		return &comparison{inputs: set, sides: sides}, nil
	}
	if !sides[0].whole || !sides[1].whole {
		return nil, exit.Usagef("--render: needs --base, two directories to run in, or fewer than two other arguments")
	}

	sites := [2]rendering.Site{o.SiteIn(args[0]), o.SiteIn(args[1])}
	if err := revision.Render(ctx, commands, sites, &sides[0].Side, &sides[1].Side); err != nil {
		return nil, err
	}
	return &comparison{inputs: set, sides: sides}, nil
}

// commandsIn returns the commands for two arguments. Those of the environments count if both are directories, and one is the
// project's. Each then runs in both.
func (o *diffOptions) commandsIn(settings *settings.File, sides [2]diffSide) ([]rendering.Command, error) {
	isProject := func(s diffSide) bool {
		return settings != nil && workspace.AbsPath(s.name) == workspace.AbsPath(settings.Dir)
	}
	if !sides[0].whole || !sides[1].whole || !slices.ContainsFunc(sides[:], isProject) {
		return slices.Clone(o.Commands), nil
	}

	commands, err := o.CommandsFor(settings, []string{settings.Dir})
	for i := range commands {
		commands[i].Dir = ""
	}
	return commands, err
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

// placeSides makes each directory a project, with the settings that lie in it, and gives two files the same place.
func (o *diffOptions) placeSides(ctx context.Context, sides *[2]diffSide) error {
	for i, s := range sides {
		if !sides[0].whole || !sides[1].whole {
			break
		}
		own, err := settings.Load(filepath.Join(s.name, settings.ProjectFile), o.known)
		if err != nil {
			return exit.UsageError(err)
		}
		sides[i].Config.Directory, sides[i].Config.Settings = s.name, cmp.Or(own, s.Config.Settings)
	}

	isFile := func(s diffSide) bool {
		info, err := os.Stat(s.name)
		return err == nil && info.Mode().IsRegular() && s.Config.External[s.name] == nil
	}
	if !isFile(sides[0]) || !isFile(sides[1]) {
		return nil
	}
	ws, err := workspace.Open(ctx, sides[0].Config)
	if err != nil {
		return err
	}

	place, areVersions := ws.ChoosePlace(ctx, filepath.ToSlash(filepath.Clean(sides[0].name)), filepath.ToSlash(filepath.Clean(sides[1].name)))
	if !areVersions {
		return nil
	}
	for _, s := range sides {
		if root := s.Config.Root; root != "" && !checkout.Contains(workspace.AbsPath(root), workspace.AbsPath(place.Of)) {
			place.Without = append(place.Without, root)
		}
	}
	sides[0].Config.Place, sides[1].Config.Place = place, place
	return nil
}

// loadSides loads both sides in parallel.
func (r *diffRun) loadSides(ctx context.Context, env *console.Process) (before, after side.Side, err error) {
	sides, errs := r.readSides(ctx, [2][]string{})
	if errs[0] == nil && errs[1] == nil {
		if unfit := impact.UnfitSamples(sides[0], sides[1]); len(unfit[0])+len(unfit[1]) > 0 {
			sides, errs = r.readSides(ctx, unfit)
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

// judgeInOwnPlace adds the errors that the new one of two files has under its own bootstrap, if it was compared under another.
func (r *diffRun) judgeInOwnPlace(ctx context.Context, report *result.Report, before, after side.Side) error {
	c := r.sides[1].Config
	file := c.Place.Displaced
	if file == "" {
		return nil
	}

	c.Place = workspace.Place{}
	ws, err := workspace.Open(ctx, c)
	if err != nil {
		return err
	}
	var names []string
	if r.name != "" {
		names = append(names, r.name)
	}
	checked, err := ws.Validate(ctx, []string{file}, names...)
	if err != nil {
		return err
	}

	files.AddOwnErrors(report, before, after, checked.Findings)
	return nil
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

// readSides gives templates sample values, except for those of each side that are named.
func (r *diffRun) readSides(ctx context.Context, unsampled [2][]string) (sides [2]side.Side, errs [2]error) {
	parallel.For(len(sides), len(sides), func(i int) { sides[i], errs[i] = r.openSide(ctx, r.sides[i], unsampled[i]) })
	if errs[0] != nil || errs[1] != nil {
		return sides, errs
	}

	workspaces := [2]*workspace.Workspace{sides[0].Workspace, sides[1].Workspace}
	inventories, errs := workspace.Inventories(ctx, workspaces, [2][]string{r.sides[0].Paths, r.sides[1].Paths})
	for i, inv := range inventories {
		sides[i].Inventory = inv
		hasOnlyTemplates := !slices.ContainsFunc(inv.Files, func(f *workspace.File) bool { return !f.Unevaluated() })
		if errs[i] == nil || !r.reviews() && (r.scope != scopeAll || !hasOnlyTemplates) {
			continue
		}

		// Text that Envoy would reject is a finding of the comparison. Only what could not be read is an error.
		_, errs[i] = workspaces[i].Find(ctx, r.sides[i].Paths)
		for _, f := range inv.Files {
			errs[i] = errors.Join(errs[i], f.Err)
		}
	}
	return sides, errs
}

// openSide returns a side without its inventory. Templates get no samples beside a live source, which has the real values, and in a
// comparison of less than everything, which could not say that it rests on one.
func (r *diffRun) openSide(ctx context.Context, s diffSide, unsampled []string) (opened side.Side, err error) {
	if len(r.inputs.Live) == 0 && !r.isNarrowed() {
		s.Config.Sample = func(name string) bool { return !slices.Contains(unsampled, name) }
	}
	s.Config.Compared, s.Config.Subject = true, r.name
	s.Config.OmitConfigNotes = r.revision != nil // the comparison adds those of changed files

	opened = side.Side{Path: s.name, Whole: s.whole, Tree: s.Config.Input.Tree}
	if in := r.inputs.Live[s.name]; in != nil {
		opened.Live = in.Ref
		opened.HasLateClusters = in.HasLateClusters()
		opened.HasNoListeners = in.Fetched != nil && !in.GRPC && in.Fetched.HasNoListeners()
	}
	opened.Workspace, err = workspace.Open(ctx, s.Config)
	return opened, err
}

// reviews reports whether the run judges a proposed change, and so has to give an answer for broken or deleted files too.
func (r *diffRun) reviews() bool {
	return r.base != "" || r.gated() && !r.isNarrowed()
}

// subjects returns what limits the comparison, and what limits its report. A revision and the working tree hold the same things,
// so they are always compared in full.
func (o *diffOptions) subjects() (compared, kept match.Subject) {
	asked := match.Subject{Name: o.name, AssignmentsOnly: o.scope == scopeAssignments}
	if o.base != "" {
		return match.Subject{}, asked
	}
	return asked, match.Subject{}
}

func (o *diffOptions) isNarrowed() bool {
	compared, _ := o.subjects()
	return compared != match.Subject{}
}

func (r *diffRun) isEmpty(s side.Side) bool {
	if s.Workspace.HasUnreadEnvironments() || len(s.Assignments) > 0 || slices.ContainsFunc(s.Proxies(), (*routing.Proxy).HasRoutes) {
		return false
	}
	return r.scope != scopeAll || !files.HasConfiguration(s)
}
