package gittree

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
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
	// HasOtherConflict is set if git refuses the merge without naming a file, as when a directory was split.
	HasOtherConflict bool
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
	branch, written, err := t.commitCheckout(ctx, added)
	if err != nil {
		return m, err
	}
	out, err := t.mergeTree(ctx, branch)
	hasConflicts := exitCode(err) == 1 && out != ""
	if err != nil && !hasConflicts {
		return m, err
	}

	merged, stages, _ := strings.Cut(out, "\x00")
	v, err := t.listVersions(ctx, branch, merged)
	if err != nil {
		return m, err
	}
	conflicts := v.conflicts(stages, t.id, branch)
	m.HasOtherConflict = hasConflicts && len(conflicts) == 0
	for _, name := range conflicts {
		if v.mergeBase[name] != "" || v.branch[name] != "" {
			m.Conflicts = append(m.Conflicts, t.inCheckout(name))
		}
	}

	s := t.scratch
	if s.blobs, err = startBlobReader(s.objects.command(ctx, "cat-file", "--batch")); err != nil {
		return m, err
	}
	if m.Before, err = t.withVersions(ctx, t.id, conflicts, v.mergeBase); err != nil {
		return m, err
	}
	if m.After, err = t.withVersions(ctx, merged, conflicts, v.branch); err != nil {
		return m, err
	}

	m.Before.after = m.After
	for _, name := range written { // no filter has cleaned these, so none may smudge them
		if e := m.After.entries[t.inCheckout(name)]; e != nil && e.id == idIn(v.branch[name]) {
			m.After.notInGit = append(m.After.notInGit, name)
		}
	}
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

// mergeTree returns what git merge-tree says about merging a commit into the revision.
func (t *Tree) mergeTree(ctx context.Context, branch string) (string, error) {
	// Without a work tree and an index, the attributes of the branch cannot choose how it is merged.
	empty := filepath.Join(t.scratch.dir, "empty")
	bare := t.scratch.objects.withIndex(filepath.Join(empty, "index")).with("GIT_DIR="+t.scratch.gitDir, "GIT_WORK_TREE="+empty, "GIT_ATTR_NOSYSTEM=1")
	bare.root = empty
	bare.settings = append(bare.settings, [2]string{"merge.default", "text"}, [2]string{"core.attributesFile", os.DevNull})
	return bare.git(ctx, "merge-tree", "--write-tree", "-z", "--no-messages", t.id, branch)
}

// Renames returns the old names of the files that the revision has moved since the merge base, by their new names. Call Merge first.
func (t *Tree) Renames(ctx context.Context) (map[string]string, error) {
	changes, err := (&Tree{runner: t.scratch.objects, id: t.mergeBase, after: t}).Changes(ctx, true)
	return changes.RenamedFrom, err
}
