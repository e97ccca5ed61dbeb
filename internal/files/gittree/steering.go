package gittree

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/files/checkout"
)

// This file keeps a change from choosing the repository, the directory or the settings with which it is checked.

// RedirectedError says that the working directory may not be the one that a job has in the revision.
type RedirectedError struct {
	Directory string // as git names it
	Revision  string
}

func (e RedirectedError) Error() string {
	return fmt.Sprintf("%s leads to the working directory, but to another place in %s, because a link or a submodule has changed", e.Directory, e.Revision)
}

// workTreesAround returns the directories at or above an absolute path that have a .git, innermost first. It returns none if a
// variable chooses the repository.
func workTreesAround(dir string) (tops []string) {
	if os.Getenv("GIT_DIR") != "" {
		return nil
	}
	for ; ; dir = filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			tops = append(tops, checkout.RealPath(dir))
		}
		if dir == filepath.Dir(dir) {
			return tops
		}
	}
}

// checkWorkingDirectory fails if a directory of the revision has become a way to the working directory, which lies elsewhere. A
// process is not always told how its directory was entered, so every way counts.
func (t *Tree) checkWorkingDirectory(ctx context.Context, revision string) error {
	if err := t.refuseDetour(revision, t.cwd); err != nil {
		return err
	}

	tops := slices.Concat(workTreesAround(t.cwd), workTreesAround(checkout.AbsPath(".")))
	for _, top := range grouping.Distinct(tops) {
		if sameFile(top, t.root) {
			continue
		}
		outer := &Tree{runner: runner{root: top}, cwd: top, disk: t.disk}
		if err := outer.checkAsOuter(ctx, revision); err != nil {
			return err
		}
	}
	return nil
}

// checkAsOuter fails if a repository around that of the working directory had this directory itself, in its revision of that name.
func (t *Tree) checkAsOuter(ctx context.Context, revision string) (err error) {
	t.id, _ = t.parseCommit(ctx, revision) // without it, the job cannot be meant for this repository
	if t.id == "" {
		return nil
	}
	if err := t.listCommit(ctx); err != nil {
		return err
	}

	if t.blobs, err = startBlobReader(t.command(ctx, "cat-file", "--batch")); err != nil {
		return err
	}
	defer func() { _ = t.Close() }() // it only reads
	return t.refuseDetour(revision, "")
}

// refuseDetour fails if a directory of the revision other than the expected one leads to the working directory.
func (t *Tree) refuseDetour(revision, expected string) error {
	here, err := os.Stat(".")
	if err != nil {
		return err
	}
	detour := t.findDetour(t.root, t.root, func(dir string, now fs.FileInfo) bool { return dir != expected && os.SameFile(now, here) })
	if detour == "" {
		return nil
	}
	return hint.With(RedirectedError{t.gitName(detour), revision},
		"merge "+revision+" if it has made that change; otherwise run edsctl in a directory to which no changed link or submodule leads")
}

// findDetour returns the first path at or below spelling for which isDetour holds, or "". dir is where that leads in the revision.
func (t *Tree) findDetour(spelling, dir string, isDetour func(dir string, now fs.FileInfo) bool) string {
	now, err := os.Stat(spelling)
	if err != nil {
		return ""
	}
	if isDetour(dir, now) {
		return spelling
	}

	for _, child := range t.entries[dir].children {
		var target string
		switch {
		case child.IsDir():
			target = filepath.Join(dir, child.Name())
		case child.Type() == fs.ModeSymlink && spelling == dir: // links behind a link could loop
			target = t.formerTarget(filepath.Join(dir, child.Name()))
		}
		if target == "" {
			continue
		}
		if found := t.findDetour(filepath.Join(spelling, child.Name()), target, isDetour); found != "" {
			return found
		}
	}
	return ""
}

// formerTarget returns the directory to which a link of the revision leads, if its name now leads to another one. Otherwise it returns "".
func (t *Tree) formerTarget(link string) string {
	if now, err := os.Stat(link); err != nil || !now.IsDir() {
		return ""
	}
	target, err := t.resolve(link)
	if e := t.entries[target]; err != nil || e == nil || !e.IsDir() || target == t.onDisk.RealPath(link) {
		return ""
	}
	return target
}

// CheckOwn fails if the checkout could choose what the tree has under a name. Submodules and ignored files are read from disk, so a
// change can replace them, or leave a link to them dangling.
func (t *Tree) CheckOwn(ctx context.Context, name string) error {
	path, err := t.resolve(name)
	if err != nil || t.entries[path] != nil {
		return err
	}

	for _, module := range t.notInGit {
		if !checkout.Contains(t.inCheckout(module), path) {
			continue
		}
		if _, err := t.git(ctx, "diff-index", "--quiet", "--ignore-submodules=dirty", t.id, "--", ":(literal)"+module); err != nil {
			return hint.With(fmt.Errorf("it is in the submodule %s, which differs in the working tree", module),
				"keep the settings in the repository itself, or check out the base's commit of the submodule for this run")
		}
	}
	if _, err := t.Stat(name); err != nil && t.entries[t.Abs(name)] != nil {
		return fmt.Errorf("it is a link to %s, which is missing or no longer ignored", t.Rel(path))
	}
	return nil
}
