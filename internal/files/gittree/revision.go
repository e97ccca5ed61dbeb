package gittree

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/hint"
	"github.com/edsctl/edsctl/internal/base/lazy"
)

// commitOf returns the commit that a revision names.
func (t *Tree) commitOf(ctx context.Context, revision string) (string, error) {
	commit, err := t.parseCommit(ctx, revision)
	switch {
	case err != nil && t.isShallow(ctx):
		return "", hint.With(fmt.Errorf("unknown revision %q in this shallow clone", revision), t.howToDeepen(ctx, revision))
	case err != nil:
		return "", hint.With(fmt.Errorf("unknown revision %q", revision),
			"check the name with 'git branch --all'; a remote branch may need 'git fetch"+t.fetchArguments(ctx, revision)+"'")
	}
	return commit, t.checkUnambiguous(ctx, revision, commit)
}

func (t *Tree) parseCommit(ctx context.Context, revision string) (string, error) {
	return t.git(ctx, "rev-parse", "--verify", "--quiet", "--end-of-options", revision+"^{commit}")
}

// checkUnambiguous refuses a revision that could also mean another commit. Git would only warn, and prefer a tag to a branch, so
// a tag named origin/main could choose what a change is compared with.
func (t *Tree) checkUnambiguous(ctx context.Context, revision, commit string) error {
	if strings.HasPrefix(revision, "refs/") {
		return nil
	}

	for _, prefix := range []string{"refs/remotes/", "refs/heads/"} {
		other, err := t.parseCommit(ctx, prefix+revision)
		if err == nil && other != commit {
			return hint.With(fmt.Errorf("the revision %q is ambiguous, because several tags or branches have that name", revision),
				"give its full name, such as "+prefix+revision)
		}
	}
	return nil
}

func (t *Tree) findMergeBase(ctx context.Context, revision string) (string, error) {
	base, err := t.git(ctx, "merge-base", t.id, "HEAD")
	switch {
	case err != nil && t.isShallow(ctx):
		return "", hint.With(fmt.Errorf("this shallow clone lacks the common ancestor of %q and HEAD", revision), t.howToDeepen(ctx, revision))
	case err != nil:
		return "", fmt.Errorf("%q and HEAD have no common ancestor", revision)
	}
	return base, nil
}

func (t *Tree) isShallow(ctx context.Context) bool {
	answer, _ := t.git(ctx, "rev-parse", "--is-shallow-repository") // it only selects the hint
	return answer == "true"
}

func (t *Tree) howToDeepen(ctx context.Context, revision string) string {
	return "run 'git fetch --unshallow" + t.fetchArguments(ctx, revision) + "', or check out with fetch-depth: 0 on GitHub or GIT_DEPTH: 0 on GitLab"
}

var (
	refName  = lazy.Regexp(`^\w[\w./+-]*`) // without a suffix such as ~1
	objectID = lazy.Regexp(`^[[:xdigit:]]{7,}$`)
)

// fetchArguments returns the remote and the refspec that fetch a revision, each after a space. Without them, a single-branch
// clone fetches only its own branch.
func (t *Tree) fetchArguments(ctx context.Context, revision string) string {
	name := strings.TrimPrefix(refName().FindString(revision), "refs/remotes/")
	list, _ := t.git(ctx, "remote") // it only selects the hint
	remotes := strings.Fields(list)
	remote, branch, _ := strings.Cut(name, "/")
	switch {
	case slices.Contains(remotes, remote) && branch != "":
		return fmt.Sprintf(" %s %s:refs/remotes/%s", remote, branch, name)
	case name == "" || name == "HEAD" || !slices.Contains(remotes, "origin"):
		return ""
	case objectID().MatchString(name):
		return ` origin "+refs/heads/*:refs/remotes/origin/*"`
	}
	return fmt.Sprintf(" origin %s:%[1]s", name)
}
