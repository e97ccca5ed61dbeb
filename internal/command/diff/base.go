package diff

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/edsctl/edsctl/internal/cmdutil/console"
	"github.com/edsctl/edsctl/internal/cmdutil/exit"
	"github.com/edsctl/edsctl/internal/cmdutil/fileflags"
	"github.com/edsctl/edsctl/internal/cmdutil/inputs"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/revision"
)

// revisionSides compares the base revision with the working tree.
func (o *diffOptions) revisionSides(ctx context.Context, set *inputs.Set, base *gittree.Tree, paths []string) (*comparison, error) {
	c, err := set.ProjectConfig()
	if err != nil {
		return nil, err
	}

	selected := paths
	if len(paths) == 0 {
		selected = []string{base.Root()}
	}
	commands, err := o.CommandsFor(c.Settings, selected)
	if err != nil {
		return nil, err
	}

	// The gate runs only the commands of the base.
	changed, mistake := revision.Project(ctx, c.Input.Tree, "the working tree", o.known)
	for i := len(o.Commands); i < len(commands); i++ {
		commands[i].IsRetired = changed.CommandOf(commands[i].Environment) != c.Settings.CommandOf(commands[i].Environment)
	}

	isWhole := fileflags.CoversProject(c.Settings, selected)
	sides, err := revision.Resolve(ctx, revision.Options{
		Base: base, BaseName: o.base, Paths: paths, IsWhole: isWhole, Known: o.known,
		Config: c, EnvFiles: o.Variables.EnvFiles, Overrides: o.Variables.Vars,
		Commands: commands, DelayExit: console.DelayExit,
	})
	if errors.As(err, new(revision.NotFileError)) || errors.As(err, new(revision.StalePathsError)) {
		return nil, exit.UsageError(err)
	}
	if err != nil && mistake != nil {
		return nil, exit.UsageError(mistake)
	}
	if err != nil {
		return nil, err
	}

	return &comparison{
		inputs: set,
		sides: [2]diffSide{
			{Side: sides.Old, name: o.base, whole: true},
			{Side: sides.New, name: "working tree", whole: true},
		},
		revision:     base,
		isWhole:      isWhole,
		submodules:   sides.Submodules,
		deletedPaths: sides.DeletedPaths,
		checkout:     &match.Checkout{Checkout: sides.Checkout, Gated: o.gated(), LentClusters: lentClusters(sides)},
	}, nil
}

// lentClusters returns --cluster if it is a glob that only the working tree uses. A plain file that the base lacks is just new.
func lentClusters(sides *revision.Sides) string {
	pattern := sides.New.Config.ClusterFile
	if sides.Old.Config.ClusterFile != "" || !strings.ContainsAny(pattern, "*?[{") {
		return ""
	}
	return pattern
}

// openRevision opens --base. The project's settings then come from that revision, so that a change cannot approve itself or
// exclude its own files.
func (o *diffOptions) openRevision(cmd *cobra.Command, env *console.Process) (*gittree.Tree, error) {
	base, err := fileflags.OpenRevision(cmd.Context(), o.base, input.Disk(env.Stdin))
	if err != nil {
		return nil, fmt.Errorf("--base: %w", err)
	}

	env.ProjectConfig = sync.OnceValues(func() (*settings.File, error) {
		return revision.Project(cmd.Context(), base, o.base, o.known)
	})
	return base, nil
}
