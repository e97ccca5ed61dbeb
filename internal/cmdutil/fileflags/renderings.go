package fileflags

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/bmatcuk/doublestar/v4"
	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/flagset"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/revision"
)

// renderingOptions are the commands whose outputs are inputs.
type renderingOptions struct {
	Commands []rendering.Command // of --render

	consent consent
	cmd     *cobra.Command
}

// consent is the value of --allow-render: a boolean, or the revision whose commands may run.
type consent struct {
	isGiven  bool
	revision string
}

func (c *consent) String() string { return cmp.Or(c.revision, strconv.FormatBool(c.isGiven)) }

func (c *consent) Type() string { return "bool" }

func (c *consent) Set(text string) error {
	*c = consent{isGiven: text != "", revision: text}
	if isGiven, err := strconv.ParseBool(text); err == nil {
		*c = consent{isGiven: isGiven}
	}
	return nil
}

func (o *renderingOptions) BindRender(cmd *cobra.Command) {
	const help = "read the output of a program such as helm, instead of the files that it uses (repeatable)"
	flagset.ListVar(cmd.Flags(), &o.Commands, "render", "[NAME=]COMMAND", help, rendering.Parse)
	flagset.NoEnv(cmd.Flags(), "render") // a repository must not choose a program to run

	o.cmd = cmd
	cmd.Flags().VarPF(&o.consent, settings.ConsentFlag, "", "trust the checkout, and run its render commands").NoOptDefVal = "true"
	flagset.NoProject(cmd.Flags(), settings.ConsentFlag)
}

// CommandsFor returns those of --render, and those of the environments that some paths select. It fails if there are any of the
// latter, and they are not allowed. project may be nil.
func (o *renderingOptions) CommandsFor(project *settings.File, paths []string) ([]rendering.Command, error) {
	commands := slices.Clone(o.Commands)
	var selected []settings.Environment
	for _, e := range project.Declared() {
		isTyped := slices.ContainsFunc(o.Commands, func(c rendering.Command) bool { return c.Environment == e.Name })
		if e.Render == "" || isTyped {
			continue
		}

		c, err := rendering.ParseNamed(e.Name, e.Render)
		if err != nil {
			return nil, exit.Usagef("%s: %w", e.RenderWhere, err)
		}
		c.Dir = pathTo(project.Dir)
		if CoversProject(project, paths) || overlap(paths, c.Paths()) {
			commands = append(commands, c)
			selected = append(selected, e)
		}
	}
	return commands, o.checkConsent(project, selected)
}

// checkConsent fails unless the commands of some environments may run.
func (o *renderingOptions) checkConsent(project *settings.File, selected []settings.Environment) error {
	if len(selected) == 0 || o.consent == (consent{isGiven: true}) {
		return nil
	}

	advice := "if you trust this checkout to run programs, add --allow-render; otherwise name only other paths"
	var trusted *settings.File
	if name := o.consent.revision; name != "" {
		var err error
		if trusted, err = o.settingsIn(name); err != nil {
			return fmt.Errorf("--allow-render: %w", err)
		}
		advice = "--allow-render=" + name + " runs only the commands that this revision has too"
	}

	var refused []error
	for _, e := range selected {
		if trusted.CommandOf(e.Name) != e.Render || workspace.AbsPath(trusted.Dir) != workspace.AbsPath(project.Dir) {
			refused = append(refused, fmt.Errorf("%s: environment %q is rendered by the command %q", e.RenderWhere, e.Name, e.Render))
		}
	}
	if len(refused) == 0 {
		return nil
	}
	refused[len(refused)-1] = hint.With(refused[len(refused)-1], advice)
	return exit.UsageError(errors.Join(refused...))
}

// settingsIn returns those of a git revision, or nil if it has none.
func (o *renderingOptions) settingsIn(name string) (*settings.File, error) {
	tree, err := OpenRevision(o.cmd.Context(), name, input.Disk(nil))
	if err != nil {
		return nil, err
	}
	defer func() { _ = tree.Close() }() // it only reads
	return revision.Project(o.cmd.Context(), tree, name, func() settings.Known { return ProjectSettings(o.cmd.Root()) })
}

// OpenRevision is gittree.Open with the exit code of its error.
func OpenRevision(ctx context.Context, name string, disk input.Tree) (*gittree.Tree, error) {
	tree, err := gittree.Open(ctx, name, disk)
	if errors.As(err, new(gittree.RedirectedError)) {
		return nil, exit.UsageError(err)
	}
	return tree, err
}

// pathTo returns the way from the working directory to the one with the settings, or "" if that is the same.
func pathTo(dir string) string {
	relative, err := filepath.Rel(workspace.AbsPath("."), workspace.AbsPath(dir))
	if err != nil || relative == "." {
		return ""
	}
	return relative
}

// CoversProject reports whether one of some paths is the directory of the settings, or one above it. settings may be nil.
func CoversProject(settings *settings.File, paths []string) bool {
	var scope checkout.Scope
	return settings != nil && slices.ContainsFunc(paths, func(name string) bool {
		return checkout.Contains(scope.RealPath(name), scope.RealPath(filepath.FromSlash(settings.Dir)))
	})
}

// overlap reports whether a path or glob among the arguments of edsctl has, or lies in, one of some others.
func overlap(arguments, others []string) bool {
	var scope checkout.Scope
	for _, argument := range arguments {
		selected := scope.RealPath(argument)
		for _, other := range grouping.Map(others, scope.RealPath) {
			matches, _ := doublestar.PathMatch(filepath.Join(selected, "**"), other) // a name need not be a valid glob
			if matches || checkout.Contains(selected, other) || checkout.Contains(other, selected) {
				return true
			}
		}
	}
	return false
}

// RunRenderings runs some commands in a copy of the checkout.
func (o *Files) RunRenderings(ctx context.Context, commands []rendering.Command) (rendering.Outputs, error) {
	if len(commands) == 0 {
		return nil, nil
	}
	rendering.AssignNames(commands)

	defer console.DelayExit(ctx)()
	root := new(checkout.Scope).Of("any file") // of the working directory
	rendered, err := o.SiteIn("").RunInCopy(ctx, commands, root)
	if err != nil {
		return nil, fmt.Errorf("--render: %w", err)
	}
	return rendered, rendered.Err()
}

func (o *Files) SiteIn(dir string) rendering.Site {
	return rendering.Site{Catalog: rendering.NewCatalog(input.Disk(nil), dir, nil), Dir: dir, MaxBytes: o.MaxBytes}
}
