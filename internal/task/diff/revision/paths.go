package revision

import (
	"cmp"
	"context"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/live/source"
)

// spelledPaths returns the paths, or their default, as the revision spells them.
func (o *Options) spelledPaths() []string {
	if len(o.Paths) == 0 {
		return []string{o.Base.Spelling(o.Base.Root())}
	}
	return grouping.Map(o.Paths, o.Base.Spelling)
}

func (o *Options) isWholeCheckout() bool { return slices.Contains(o.Paths, o.Base.Root()) }

// omitSparse limits the revision and the paths to a sparse checkout. It fails if no path is left.
func (o *Options) omitSparse(ctx context.Context) error {
	if err := o.Base.OmitSparse(ctx); err != nil {
		return err
	}

	first := o.Paths[0]
	o.Paths = slices.DeleteFunc(o.Paths, o.Base.Omits)
	if len(o.Paths) == 0 {
		return hint.With(fmt.Errorf("%s: not compared, because it is outside the sparse checkout", first), "add it with 'git sparse-checkout add'")
	}
	return nil
}

// addPath adds a path to the sides that have it. The old side gets the old name of a moved file.
func (o *Options) addPath(ctx context.Context, s *Sides, name string) error {
	if _, isLive := source.Parse(name); isLive || name == "-" {
		return NotFileError{name}
	}
	if !o.Base.Tracks(name) {
		return hint.With(fmt.Errorf("%s: git has no version of it, because it is ignored, in a submodule or outside the checkout", name),
			"to compare generated files, generate both versions and give their two directories")
	}

	oldName := cmp.Or(s.Checkout.Origins[o.Base.Rel(o.Base.Abs(name))], name)
	inOld := s.Old.has(ctx, oldName)
	inNew := s.New.has(ctx, name)
	if inOld {
		s.Old.Paths = append(s.Old.Paths, oldName)
	}
	if inNew || !inOld { // loading reports a path that neither side has
		s.New.Paths = append(s.New.Paths, name)
	}
	return nil
}

// has reports whether a path or glob names anything.
func (s *Side) has(ctx context.Context, name string) bool {
	if _, err := s.Config.Input.Tree.Stat(name); err == nil {
		return true
	}
	files, _ := s.Config.Find(ctx, []string{name}) // an error only says that there are none
	return len(files) > 0
}

// addOrigins extends the old side by moved files. It finds them through their directories, as the new side does, because a
// file that is named has to be Envoy's.
func (o *Options) addOrigins(was *Side, origins map[string]string) {
	wanted := map[string]bool{}
	var dirs []string
	for _, name := range origins {
		if !o.inScope(name) && !slices.Contains(was.Paths, name) {
			dirs = append(dirs, path.Dir(name))
		}
		wanted[o.Base.Abs(name)] = true
	}
	if len(dirs) == 0 {
		return
	}

	slices.Sort(dirs)
	was.Paths = append(was.Paths, slices.Compact(dirs)...)

	excluded := was.Config.Input.Exclude
	was.Config.Input.Exclude = func(name string) bool {
		if excluded(name) {
			return true
		}
		info, err := o.Base.Stat(name)
		isFile := err == nil && !info.IsDir()
		return isFile && !wanted[o.Base.Abs(name)] && !o.inScope(name)
	}
}

// hiddenDirectories returns the directories such as .docker below the paths that have a changed file. The search for
// files skips them, so their changes would pass unseen.
func (o *Options) hiddenDirectories(changed []string, excluded func(string) bool) (dirs []string) {
	roots := grouping.Set(o.Paths, o.Base.Abs)
	for _, file := range changed {
		var hidden []string
		for dir := filepath.Dir(file); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
			if roots[dir] {
				dirs = append(dirs, hidden...)
				break
			}

			name := o.Base.Rel(dir)
			if excluded(name) {
				break
			}
			if strings.HasPrefix(filepath.Base(dir), ".") {
				hidden = append(hidden, name)
			}
		}
	}

	slices.Sort(dirs)
	return slices.Compact(dirs)
}
