package revision

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/read/gittree"
	"github.com/edsctl/edsctl/internal/read/input"
)

const hostsHeader = "cluster_name: %s\nendpoints:\n- lb_endpoints:\n"

// randomHost returns lines of which most are the same for every host, so that algorithms differ in how they align them.
func randomHost(r *rand.Rand) string {
	const format = "  - endpoint:\n      address:\n        socket_address:\n          address: 10.%d.%d.1\n          port_value: 80\n    load_balancing_weight: 1\n"
	return fmt.Sprintf(format, r.IntN(250), r.IntN(250))
}

// changeAtRandom edits, renames and deletes some files of the checkout.
func changeAtRandom(t *testing.T, r *rand.Rand, side string) {
	t.Helper()
	names, err := filepath.Glob("eds/*.yaml")
	must(t, err)
	for _, name := range names {
		data, err := os.ReadFile(name)
		must(t, err)
		lineEnd := "\n"
		if strings.Contains(string(data), "\r") {
			lineEnd = "\r\n"
		}
		parts := strings.SplitAfter(string(data), "weight: 1"+lineEnd)
		at := 1 + r.IntN(len(parts)-2)

		switch r.IntN(4) {
		case 0:
			parts = slices.Insert(parts, at, strings.ReplaceAll(randomHost(r), "\n", lineEnd))
		case 1:
			parts = slices.Delete(parts, at, at+1)
		case 2:
			parts[at] = strings.Replace(parts[at], "weight: 1", fmt.Sprint("weight: ", 2+r.IntN(7)), 1)
		}

		must(t, os.Remove(name))
		switch r.IntN(12) {
		case 0:
		case 1, 2:
			files{path.Join("eds", side+"-"+path.Base(name)): strings.Join(parts, "")}.write(t)
		default:
			files{name: strings.Join(parts, "")}.write(t)
		}
	}
}

// contents returns the files in the directory eds, except for some.
func contents(t *testing.T, tree input.Tree, except []string) files {
	t.Helper()
	entries, err := tree.ReadDir("eds")
	must(t, err)
	all := files{}
	for _, e := range entries {
		if name := "eds/" + e.Name(); !slices.Contains(except, name) {
			data, err := tree.ReadFile(t.Context(), name, input.DefaultMaxBytes)
			must(t, err)
			all[name] = strings.ReplaceAll(string(data), "\r", "")
		}
	}
	return all
}

func TestTheNewSideIsWhatGitMergeGives(t *testing.T) {
	var merged, conflicting int
	for seed := range uint64(testsample.Count(6, 150)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			original := files{}
			for i := range 12 {
				name := fmt.Sprint("web", i)
				original["eds/"+name+".yaml"] = fmt.Sprintf(hostsHeader, name)
				for range 8 {
					original["eds/"+name+".yaml"] += randomHost(r)
				}
			}
			commitAll := func() {
				git(t, "add", "--all")
				git(t, "commit", "--allow-empty", "--message", "change")
			}

			enterChange(t, original, original)
			git(t, "switch", "--create", "base")
			changeAtRandom(t, r, "base")
			commitAll()
			git(t, "config", "core.autocrlf", fmt.Sprint(seed%3 == 2))
			git(t, "switch", "--create", "topic", "HEAD~")
			changeAtRandom(t, r, "topic")
			if seed%2 == 0 {
				commitAll()
			}

			sides := resolve(t, against(t, "base"))
			if sides.Checkout.Unmerged.HasOldGit {
				t.Skip(gittree.ErrOldGit)
			}
			conflicts := sides.Checkout.Unmerged.Conflicts
			got := contents(t, sides.New.Config.Input.Tree, conflicts)

			commitAll()
			git(t, "switch", "base")
			merge := exec.CommandContext(t.Context(), "git", "-c", "user.name=Test", "-c", "user.email=test@example.com", "merge", "--no-edit", "topic")
			equal(t, "git merge fails", merge.Run() != nil, len(conflicts) > 0)
			unmerged, err := exec.CommandContext(t.Context(), "git", "diff", "--name-only", "--diff-filter=U").Output()
			must(t, err)
			equal(t, "conflicts", strings.Join(conflicts, "\n"), strings.TrimSpace(string(unmerged)))
			if diff := cmp.Diff(contents(t, input.Disk(nil), conflicts), got); diff != "" {
				t.Errorf("(-git +edsctl):\n%s", diff)
			}
			merged, conflicting = merged+len(got), conflicting+len(conflicts)
		})
	}

	t.Logf("%d files were merged, and %d conflict", merged, conflicting)
	if merged > 0 && (conflicting == 0 || merged < conflicting) {
		t.Error("the cases should have some conflicts, and more files that merge")
	}
}
