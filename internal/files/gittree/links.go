package gittree

import (
	"cmp"
	"context"
	"path/filepath"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/input"
)

// Find is input.Find without the links that git ignores, such as bazel-out, and those to a directory above the project.
func Find(ctx context.Context, args []string, o input.Options) ([]*input.File, error) {
	links := strayLinks{tree: cmp.Or(o.Tree, input.Disk(nil)), ignored: map[string]map[string]bool{}}
	o.SkipsLink = func(start, link string) bool {
		return links.leadsAbove(start, link) || links.isIgnored(ctx, start, link)
	}
	return input.Find(ctx, args, o)
}

// strayLinks judges the links that a scan finds below its start.
type strayLinks struct {
	tree    input.Tree
	scope   checkout.Scope
	ignored map[string]map[string]bool // the absolute paths of the ignored files and directories, by work tree
}

// leadsAbove takes the work tree for the project. Outside git, it takes the working directory, or the start if that lies elsewhere.
func (s *strayLinks) leadsAbove(start, link string) bool {
	project := s.scope.RealPath(start)
	if cwd := s.scope.Abs("."); checkout.Contains(cwd, project) {
		project = cwd
	}
	project = cmp.Or(s.scope.WorkTree(link), project)

	target, err := s.tree.RealPath(link)
	return err == nil && target != project && checkout.Contains(target, project)
}

// isIgnored is false for the links in an ignored directory that the user has named.
func (s *strayLinks) isIgnored(ctx context.Context, start, link string) bool {
	top := s.scope.WorkTree(link)
	if _, isRevision := s.tree.(*Tree); isRevision || top == "" {
		return false
	}
	if s.ignored[top] == nil {
		t := &Tree{runner: runner{root: top}}
		listing, _ := t.listIgnored(ctx) // git may be missing, or refuse the owner
		s.ignored[top] = grouping.Set(strings.FieldsFunc(listing, isNUL), t.inCheckout)
	}

	named := s.scope.RealPath(start)
	path := filepath.Join(s.scope.RealPath(filepath.Dir(link)), filepath.Base(link))
	for ; checkout.Contains(top, path) && !checkout.Contains(path, named); path = filepath.Dir(path) {
		if s.ignored[top][path] {
			return true
		}
	}
	return false
}
