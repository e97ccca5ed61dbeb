package cli

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/load/rendering"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
	"github.com/edsctl/edsctl/pkg/internal/read/gittree"
	"github.com/edsctl/edsctl/pkg/internal/read/plaintext"
	"github.com/edsctl/edsctl/pkg/internal/task/impact"
)

// describeCheckout returns what the comparison needs to know about the changed files.
func (r *diffRun) describeCheckout(c workspace.Config, paths []string, changes gittree.Changes) *impact.Checkout {
	excluded := func(path string) bool {
		for root := r.revision.Abs(r.revision.Root()); contains(root, path) && path != root; path = filepath.Dir(path) {
			if c.Input.Exclude(r.revision.Rel(path)) {
				return true
			}
		}
		return false
	}
	checkout := &impact.Checkout{Gated: r.gated(), KeepTemplates: r.gateMode() == impact.LimitOnly}
	checkout.InScope = func(name string) bool {
		path := r.revision.Abs(name)
		return !excluded(path) && slices.ContainsFunc(paths, func(arg string) bool { return r.overlaps(arg, path) })
	}
	settings := slices.Concat(r.variables.fileNames(), changes.Submodules, []string{r.clusterFile})
	changed := slices.Compact(slices.Sorted(slices.Values(slices.Concat(changes.Files, changes.Untracked))))
	for _, path := range changed {
		if !excluded(path) && !slices.ContainsFunc(settings, func(name string) bool { return r.revision.Abs(name) == path }) {
			checkout.Changed = append(checkout.Changed, r.revision.Rel(path))
		}
	}
	names := func() []string { return append(r.revision.Names(), changed...) }
	checkout.Catalogs[0] = rendering.NewCatalog(r.revision, "", names)
	checkout.Catalogs[1] = rendering.NewCatalog(c.Input.Tree, "", names)
	return checkout
}

// overlaps reports whether an argument, which may be a glob, names a path, something inside it or a directory around it.
func (r *diffRun) overlaps(arg, path string) bool {
	arg = r.revision.Abs(arg)
	glob := filepath.ToSlash(arg)
	return contains(arg, path) || contains(path, arg) || input.Match([]string{glob, glob + "/**"}, filepath.ToSlash(path))
}

// contains reports whether one absolute path is the other, or a directory around it.
func contains(dir, path string) bool {
	separator := string(filepath.Separator)
	return strings.HasPrefix(path+separator, strings.TrimSuffix(dir, separator)+separator)
}

// oldVariables returns the variables of the base revision. An env file that git does not track is the same for both sides.
func (r *diffRun) oldVariables(ctx context.Context, changes gittree.Changes) (map[string]string, error) {
	old := variableOptions{vars: r.variables.vars}
	for _, file := range r.variables.envFiles {
		path := r.revision.Abs(file.name)
		if from, renamed := changes.RenamedFrom[path]; renamed {
			path = from
		}
		if !r.revision.Tracks(file.name) || r.isNew(path) && !slices.Contains(changes.Files, path) {
			old.envFiles = append(old.envFiles, file)
			continue
		}
		data, err := r.revision.ReadFile(ctx, path, maxEnvFileBytes)
		if err == nil || errors.Is(err, fs.ErrNotExist) {
			file.values, err = plaintext.Variables(data)
		}
		if err != nil {
			return nil, fmt.Errorf("--env-file: %s in %s: %w", file.name, r.base, err)
		}
		old.envFiles = append(old.envFiles, file)
	}
	return old.values(), nil
}
