package gittree

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
)

// ErrOldGit says that git merge-tree lacks --write-tree.
var ErrOldGit = errors.New("merging needs git 2.38 or later")

// IsAhead reports whether the revision has commits that HEAD lacks.
func (t *Tree) IsAhead() bool { return t.mergeBase != t.id }

// Ancestor returns the tree of a merge base of the revision and HEAD. It is closed with t.
func (t *Tree) Ancestor(ctx context.Context) (*Tree, error) {
	return t.sibling(ctx, t.mergeBase, t.runner, t.blobs)
}

// Merge is a revision before and after the checkout is merged into it.
type Merge struct {
	Before, After *Tree
	// Conflicts are the absolute paths of the files that cannot be merged. Before has the merge base's version of them, and After
	// the checkout's, so that the two differ only by what the checkout has changed.
	Conflicts []string
}

// Merge has git merge the checkout into the revision, with the untracked files that isWanted selects by their absolute paths. After
// reads the others from disk. Call it once; its trees are closed with t.
func (t *Tree) Merge(ctx context.Context, isWanted func(path string) bool) (m Merge, err error) {
	if usage, _ := t.command(ctx, "merge-tree", "-h").CombinedOutput(); !strings.Contains(string(usage), "write-tree") {
		return m, ErrOldGit
	}
	if err := t.openScratch(ctx); err != nil {
		return m, err
	}
	added, leftOnDisk, err := t.splitUntracked(ctx, isWanted)
	if err != nil {
		return m, err
	}
	branch, err := t.commitCheckout(ctx, added)
	if err != nil {
		return m, err
	}
	merged, stages, err := t.mergeTree(ctx, branch)
	if err != nil {
		return m, err
	}

	s := t.scratch
	if s.blobs, err = startBlobReader(s.objects.command(ctx, "cat-file", "--batch")); err != nil {
		return m, err
	}
	m.Conflicts = grouping.Distinct(grouping.Map(stages, func(s stage) string { return t.inCheckout(s.name) }))
	if m.After, err = t.withStage(ctx, merged, stages, inBranch); err != nil {
		return m, err
	}
	if m.Before, err = t.withStage(ctx, t.id, t.underOldNames(stages, m.After), inMergeBase); err != nil {
		return m, err
	}

	m.Before.after = m.After
	for _, path := range leftOnDisk {
		m.After.notInGit = append(m.After.notInGit, t.gitName(path))
		if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() {
			m.After.addFromDisk(path, 0)
		}
	}
	return m, nil
}

// splitUntracked returns git's names of the untracked files that take part in a merge, and the paths of the others.
func (t *Tree) splitUntracked(ctx context.Context, isWanted func(path string) bool) (added, others []string, err error) {
	paths, err := t.listFiles(ctx)
	for _, path := range paths {
		info, statErr := os.Lstat(path)
		switch {
		case statErr != nil, info.IsDir(): // a nested repository
			others = append(others, path)
		case !info.Mode().IsRegular(), t.entries[path] != nil, isWanted(path) && isReadable(path):
			added = append(added, t.gitName(path))
		default:
			others = append(others, path)
		}
	}
	return added, others, err
}

func isReadable(path string) bool {
	file, err := os.Open(path)
	return err == nil && file.Close() == nil
}

// stage is one version of a file that conflicts.
type stage struct {
	mode, id, name string
	number         int
}

// The numbers of the stages.
const (
	inMergeBase = 1 + iota
	inRevision
	inBranch
)

// mergeTree returns the tree that merging a commit into the revision gives, and its conflicts.
func (t *Tree) mergeTree(ctx context.Context, branch string) (tree string, stages []stage, err error) {
	// Without a work tree and an index, the attributes of the branch cannot choose how it is merged.
	empty := filepath.Join(t.scratch.dir, "empty")
	bare := t.scratch.objects.withIndex(filepath.Join(empty, "index")).with("GIT_DIR="+t.scratch.gitDir, "GIT_WORK_TREE="+empty)
	bare.root = empty
	out, err := bare.git(ctx, "merge-tree", "--write-tree", "-z", "--no-messages", t.id, branch)
	if hasConflicts := exitCode(err) == 1 && out != ""; err != nil && !hasConflicts {
		return "", nil, err
	}

	tree, rest, _ := strings.Cut(out, "\x00")
	for record := range strings.FieldsFuncSeq(rest, isNUL) {
		head, name, _ := strings.Cut(record, "\t")
		s := stage{name: name}
		if _, err := fmt.Sscan(head, &s.mode, &s.id, &s.number); err != nil {
			return "", nil, fmt.Errorf("git merge-tree: unexpected entry %q", record)
		}
		stages = append(stages, s)
	}
	return tree, stages, nil
}

// underOldNames returns the stages with the names that the revision has for the files which the branch has moved.
func (t *Tree) underOldNames(stages []stage, after *Tree) []stage {
	goneByID := map[string]string{}
	for _, path := range t.Names() {
		if after.entries[path] == nil {
			goneByID[t.entries[path].id] = t.gitName(path)
		}
	}

	oldNames := map[string]string{}
	for _, s := range stages {
		if s.number == inRevision && t.entries[t.inCheckout(s.name)] == nil {
			oldNames[s.name] = goneByID[s.id]
		}
	}
	stages = slices.Clone(stages)
	for i, s := range stages {
		stages[i].name = cmp.Or(oldNames[s.name], s.name)
	}
	return stages
}

// withStage returns a tree in which the conflicting files have one of their versions, or are missing if they lack it.
func (t *Tree) withStage(ctx context.Context, id string, stages []stage, number int) (_ *Tree, err error) {
	var all, kept []string
	for _, s := range stages {
		all = append(all, s.name)
		if s.number == number {
			kept = append(kept, s.mode+" "+s.id+"\t"+s.name)
		}
	}

	if len(stages) > 0 {
		id, err = t.scratch.writeTree(ctx, id, indexEdit{all, "--force-remove --stdin"}, indexEdit{kept, "--replace --index-info"})
		if err != nil {
			return nil, err
		}
	}
	return t.sibling(ctx, id, t.scratch.objects, t.scratch.blobs)
}
