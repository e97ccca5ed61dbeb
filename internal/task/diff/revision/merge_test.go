package revision

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
)

const hostsHeader = "cluster_name: %s\nendpoints:\n- lb_endpoints:\n"

// randomHost returns lines of which most are the same for every host of a file, so that algorithms differ in how they align them.
// Those of other files differ, or git would take one file for another's new name.
func randomHost(r *rand.Rand, file string) string {
	const format = "  - endpoint:\n      hostname: %s\n      address:\n        socket_address:\n" +
		"          address: 10.%d.%d.1\n          port_value: 80\n    load_balancing_weight: 1\n"
	return fmt.Sprintf(format, strings.Repeat(originalName(file)+".", 30), r.IntN(250), r.IntN(250))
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
			parts = slices.Insert(parts, at, strings.ReplaceAll(randomHost(r, name), "\n", lineEnd))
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

func originalName(name string) string { return name[strings.LastIndex(name, "web"):] }

func originalNames(names []string) map[string]bool { return grouping.Set(names, originalName) }

// contents returns the files in the directory eds.
func contents(t *testing.T, tree input.Tree) files {
	t.Helper()
	entries, err := tree.ReadDir("eds")
	must(t, err)
	all := files{}
	for _, e := range entries {
		data, err := tree.ReadFile(t.Context(), "eds/"+e.Name(), input.DefaultMaxBytes)
		must(t, err)
		all["eds/"+e.Name()] = strings.ReplaceAll(string(data), "\r", "")
	}
	return all
}

func TestTheNewSideIsWhatGitMergeGives(t *testing.T) {
	var total, withConflict int
	for seed := range uint64(testsample.Count(3, 150)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r := rand.New(rand.NewPCG(seed, 0))
			original := files{}
			for i := range 12 {
				name := fmt.Sprint("web", i)
				original["eds/"+name+".yaml"] = fmt.Sprintf(hostsHeader, name)
				for range 8 {
					original["eds/"+name+".yaml"] += randomHost(r, name+".yaml")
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
			got, onBranch := contents(t, sides.New.Config.Input.Tree), contents(t, input.Disk(nil))

			commitAll()
			git(t, "switch", "base")
			merge := exec.CommandContext(t.Context(), "git", "-c", "user.name=Test", "-c", "user.email=test@example.com", "merge", "--no-edit", "topic")
			equal(t, "git merge fails", merge.Run() != nil, len(conflicts) > 0)
			unmerged, err := exec.CommandContext(t.Context(), "git", "diff", "--name-only", "--diff-filter=U").Output()
			must(t, err)
			conflicting := originalNames(strings.Fields(string(unmerged)))
			equal(t, "conflicts", originalNames(conflicts), conflicting)

			want := contents(t, input.Disk(nil))
			maps.DeleteFunc(want, func(name, _ string) bool { return conflicting[originalName(name)] })
			for name, text := range onBranch {
				if conflicting[originalName(name)] {
					want[name] = text
				}
			}
			if diff := cmp.Diff(want, got); diff != "" {
				t.Errorf("(-git +edsctl):\n%s", diff)
			}
			total, withConflict = total+len(original), withConflict+len(conflicting)
		})
	}

	t.Logf("%d of %d files conflict", withConflict, total)
	if total > 0 && (withConflict == 0 || withConflict > total/2) {
		t.Error("the cases should have some conflicts, and more files that merge")
	}
}
