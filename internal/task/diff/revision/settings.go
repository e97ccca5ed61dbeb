package revision

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/files/settings"
	"github.com/edsctl/edsctl/internal/project"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/text/placeholder"
	"github.com/edsctl/edsctl/internal/text/plaintext"
)

// Project reads the project file that applies to the working directory in a revision. It returns nil if there is none.
func Project(ctx context.Context, base input.Tree, baseName string, known func() settings.Known) (*settings.File, error) {
	name, err := findProjectFile(ctx, base)
	if err != nil {
		return nil, fmt.Errorf("%s in %s: %w", name, baseName, err)
	}
	if name == "" {
		return nil, nil
	}

	data, err := base.ReadFile(ctx, name, input.DefaultMaxBytes)
	if err != nil {
		return nil, fmt.Errorf("%s in %s: %w", name, baseName, err)
	}
	file, err := settings.Parse(name, data, known())
	if err != nil {
		return nil, fmt.Errorf("in %s: %w", baseName, err)
	}

	file.Dir = filepath.ToSlash(workspace.AbsPath(path.Dir(name)))
	return file, nil
}

// findProjectFile returns "" if there is none.
func findProjectFile(ctx context.Context, tree input.Tree) (string, error) {
	for dir := "."; ; dir = path.Join(dir, "..") {
		for _, base := range settings.ProjectFiles() {
			name := path.Join(dir, base)
			if revision, isRevision := tree.(*gittree.Tree); isRevision {
				if err := revision.CheckOwn(ctx, name); err != nil {
					return name, err
				}
			}
			if info, err := tree.Stat(name); err == nil && info.Mode().IsRegular() {
				return name, nil
			}
		}
		if abs := workspace.AbsPath(dir); abs == filepath.Dir(abs) {
			return "", nil
		}
	}
}

// newSettings returns those of the new side, or the revision's if they link the same files.
func (o *Options) newSettings(ctx context.Context) (*settings.File, error) {
	now, err := Project(ctx, o.Config.Input.Tree, "the working tree", o.Known)
	if err != nil || now.LinksLike(o.Config.Settings) {
		return o.Config.Settings, err
	}
	return now, nil
}

// checkEnvironments fails if the new side lacks a path that its settings list. A path whose files are deleted goes to s.DeletedPaths.
func (o *Options) checkEnvironments(ctx context.Context, s *Sides) error {
	origins := sync.OnceValue(func() []string {
		change := fileMoves{Old: o.Base, New: s.New.Config.Input.Tree, Files: s.Checkout.Changed}
		return slices.Collect(maps.Values(change.Origins(ctx, func(string) bool { return true })))
	})
	isDeleted := func(name string) bool {
		liesInIt := func(origin string) bool { return checkout.Contains(o.Base.Abs(name), o.Base.Abs(origin)) }
		return !o.isNew(name) && !slices.ContainsFunc(origins(), liesInIt)
	}

	now := s.New.Config
	projects := project.New(&checkout.Scope{}, project.Options{Input: now.Input, Settings: now.Change.Settings})
	if err := projects.CheckPaths(ctx, func(name string) bool { return o.Base.Omits(name) || isDeleted(name) }); err != nil {
		return StalePathsError{err}
	}
	s.DeletedPaths = projects.CheckPaths(ctx, o.Base.Omits)
	return nil
}

func (o *Options) envFileNames() []string {
	return grouping.Map(o.EnvFiles, func(file placeholder.EnvFile) string { return file.Name })
}

// rereadVariables takes the values of the env files that git tracks from the new side, instead of the disk.
func (o *Options) rereadVariables(ctx context.Context) error {
	o.EnvFiles = slices.Clone(o.EnvFiles)
	for i, file := range o.EnvFiles {
		if !o.Base.Tracks(file.Name) {
			continue
		}
		values, err := readValues(ctx, o.Config.Input.Tree, file.Name)
		if err != nil {
			return fmt.Errorf("--env-file: %s, merged with %s: %w", file.Name, o.BaseName, err)
		}
		o.EnvFiles[i].Values = values
	}

	o.Config.Variables = placeholder.MergeVariables(o.EnvFiles, o.Overrides)
	return nil
}

// oldVariables returns the variables of the base revision.
func (o *Options) oldVariables(ctx context.Context, changes gittree.Changes) (map[string]string, error) {
	files := slices.Clone(o.EnvFiles)
	for i, file := range files {
		values, err := o.oldValues(ctx, file, changes)
		if err != nil {
			return nil, fmt.Errorf("--env-file: %s in %s: %w", file.Name, o.BaseName, err)
		}
		files[i].Values = values
	}
	return placeholder.MergeVariables(files, o.Overrides), nil
}

// oldValues reads an env file in the base revision. One that git does not track is the same for both sides.
func (o *Options) oldValues(ctx context.Context, file placeholder.EnvFile, changes gittree.Changes) (map[string]string, error) {
	oldPath := o.Base.Abs(file.Name)
	if from, renamed := changes.RenamedFrom[oldPath]; renamed {
		oldPath = from
	}

	wasNeverAdded := o.isNew(oldPath) && !slices.Contains(changes.Files, oldPath)
	if wasNeverAdded || !o.Base.Tracks(file.Name) {
		return file.Values, nil
	}
	return readValues(ctx, o.Base, oldPath)
}

// readValues reads an env file. A missing one has no values.
func readValues(ctx context.Context, tree input.Tree, name string) (map[string]string, error) {
	data, err := tree.ReadFile(ctx, name, placeholder.MaxEnvFileBytes)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return plaintext.Variables(data)
}
