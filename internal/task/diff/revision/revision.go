// Package revision decides which files are read when a git revision is compared with the working tree.
package revision

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/project/rendering"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/placeholder"
)

// Options describe a comparison.
type Options struct {
	Base     *gittree.Tree
	BaseName string // as the user wrote it
	// Paths are the files, directories and globs to compare. The default is the whole checkout.
	Paths []string
	// IsWhole is set if they cover the project.
	IsWhole bool
	// Known is for the settings of the working tree.
	Known func() settings.Known
	// Config reads the working tree. Its variables come from EnvFiles and Overrides.
	Config    workspace.Config
	EnvFiles  []placeholder.EnvFile
	Overrides []map[string]string

	// Commands are run in a temporary copy of each side.
	Commands []rendering.Command
	// DelayExit keeps an interrupted process alive until the copies are removed. It is required with Commands.
	DelayExit func(context.Context) (done func())

	movedInBase map[string]string // the old names of the files that the base has moved, by their new names
}

// Side says how to load one version.
type Side struct {
	Paths  []string
	Config workspace.Config
}

// Sides are the base revision, and the result of merging the working tree into it.
type Sides struct {
	Old, New Side
	Checkout Checkout
	// Submodules are those in the paths that were updated.
	Submodules []string
	// DeletedPaths is set if an environment still lists a path that the change deletes. The harm of that is the more useful answer.
	DeletedPaths error
}

// NotFileError is returned for a path that names a live source or standard input.
type NotFileError struct{ Path string }

func (e NotFileError) Error() string {
	return "--base compares files of the checkout, not " + source.RedactURL(e.Path)
}

// StalePathsError is returned if an environment lists a path that is misspelt or has moved.
type StalePathsError struct{ error }

func (e StalePathsError) Unwrap() error { return e.error }

// Resolve returns both sides of a comparison.
func Resolve(ctx context.Context, o Options) (*Sides, error) {
	o.Paths = o.spelledPaths()
	if err := o.omitSparse(ctx); err != nil {
		return nil, err
	}

	unmerged, err := o.mergeIntoBase(ctx)
	if err != nil {
		return nil, err
	}
	if err := o.fetchMissing(ctx); err != nil {
		return nil, err
	}

	hasNewPath := slices.ContainsFunc(slices.Concat(o.Paths, o.envFileNames()), o.isNew)
	changes, err := o.Base.Changes(ctx, hasNewPath)
	if err != nil {
		return nil, err
	}

	o.followBase(ctx, changes)
	o.followExcluded(ctx, changes)

	s := &Sides{Checkout: o.describeCheckout(ctx, changes), Submodules: o.updatedSubmodules(changes)}
	s.Checkout.Unmerged = unmerged
	s.Old.Config, s.New.Config, err = o.configs(ctx, changes)
	if err != nil {
		return nil, err
	}

	hidden := o.hiddenDirectories(changes.Files, s.New.Config.Input.Exclude)
	for _, name := range slices.Concat(o.Paths, hidden) {
		if err := o.addPath(ctx, s, name); err != nil {
			return nil, err
		}
	}
	o.addOrigins(&s.Old, s.Checkout.Origins)

	if len(o.Commands) > 0 {
		if err := o.renderCopies(ctx, s); err != nil {
			return nil, err
		}
		o.markRenamedInputs(ctx, s, changes)
	}

	return s, o.checkEnvironments(ctx, s)
}

// configs returns the settings with which each side is read.
func (o *Options) configs(ctx context.Context, changes gittree.Changes) (was, now workspace.Config, err error) {
	isUnchanged := o.Base.Unchanged(changes)
	isTracked := func(name string) bool { return isUnchanged(name) || o.Base.Tracks(name) } // the first test needs no system call

	now = o.Config
	now.ClusterFile = o.Base.Spelling(now.ClusterFile)
	now.Input.Exclude = func(name string) bool { return o.Config.Input.Exclude(name) || !isTracked(name) }
	now.Change = &workspace.Change{Old: o.Base, IsUnchanged: isUnchanged, IsWhole: o.IsWhole}
	if now.Change.Settings, err = o.newSettings(ctx); err != nil {
		return was, now, err
	}

	was = now
	was.Input.Tree = o.Base
	was.Variables, err = o.oldVariables(ctx, changes)
	if err != nil {
		return was, now, err
	}
	if was.ClusterFile != "" && o.isNew(was.ClusterFile) { // a new file, or a glob
		was.MayLackClusters = true
		if !usesOwnClusters(ctx, was, now) {
			was.ClusterFile = ""
		}
	}

	if maps.Equal(was.Variables, now.Variables) {
		was.ParsedOnce = &workspace.ParsedOnce{IsUnchanged: isUnchanged}
		now.ParsedOnce = was.ParsedOnce
	}
	return was, now, nil
}

// isNew reports whether the base revision lacks a path.
func (o *Options) isNew(name string) bool {
	_, err := o.Base.Stat(name)
	return errors.Is(err, fs.ErrNotExist)
}

// usesOwnClusters reports whether a glob finds clusters in the base revision, and each has a successor. Otherwise an assignment
// that loses one of two clusters would seem to be removed, and one that loses its only cluster could be rejected by another.
func usesOwnClusters(ctx context.Context, was, now workspace.Config) bool {
	before, err := workspace.Open(ctx, was)
	if err != nil {
		return false
	}
	after, err := workspace.Open(ctx, now)
	return err == nil && after.ContinuesClustersOf(before)
}
