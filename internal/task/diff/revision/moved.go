package revision

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file finds the earlier names of files in a checkout. Git's own detection of renames misses files that were also
// edited or that are not staged.

// fileMoves describes two versions of a checkout. All names use slashes.
type fileMoves struct {
	Old, New    input.Tree
	Files       []string          // that may differ
	RenamedFrom map[string]string // according to git, by new name
}

// Origins returns the old name of each moved file that is wanted, by its new name. A file that was deleted while its directory
// moved is listed under the name that it would have had.
func (c fileMoves) Origins(ctx context.Context, wanted func(name string) bool) map[string]string {
	added := slices.DeleteFunc(slices.Clone(c.Files), func(name string) bool { return exists(c.Old, name) })
	deleted := slices.DeleteFunc(slices.Clone(c.Files), func(name string) bool { return exists(c.New, name) })
	if len(deleted) == 0 || !slices.ContainsFunc(added, wanted) {
		return nil
	}
	from, to := map[string]string{}, map[string]string{}
	for _, m := range c.candidates(ctx, added, deleted) {
		if from[m.to] != "" || to[m.from] != "" {
			continue
		}
		from[m.to], to[m.from] = m.from, m.to
		// A directory has moved if it is gone, and one of its files was renamed into another.
		if dir := path.Dir(m.from); to[dir] == "" && !exists(c.New, dir) {
			to[dir] = path.Dir(m.to)
		}
	}
	origins := map[string]string{}
	for _, old := range deleted {
		for part := old; part != path.Dir(part); part = path.Dir(part) {
			if to[part] == "" {
				continue
			}
			if name := path.Join(to[part], old[len(part):]); wanted(name) && !exists(c.Old, name) {
				origins[name] = cmp.Or(from[name], old)
			}
			break
		}
	}
	return origins
}

func exists(tree input.Tree, name string) bool {
	_, err := tree.Stat(name)
	return err == nil
}

type move struct {
	from, to   string
	similarity float64
}

// candidates pairs the files that have a key in common, the most similar first.
func (c fileMoves) candidates(ctx context.Context, added, deleted []string) (moves []move) {
	byKey := map[string][]*file{}
	for _, name := range deleted {
		f := read(ctx, c.Old, name)
		for _, key := range append(f.keys, "path "+name) {
			byKey[key] = append(byKey[key], f)
		}
	}
	for _, name := range added {
		f := read(ctx, c.New, name)
		seen := map[*file]bool{}
		for _, key := range append(f.keys, "path "+c.RenamedFrom[name]) {
			for _, old := range byKey[key] {
				if !seen[old] {
					moves = append(moves, move{old.name, name, similarity(old, f)})
				}
				seen[old] = true
			}
		}
	}
	slices.SortStableFunc(moves, func(a, b move) int { return cmp.Compare(b.similarity, a.similarity) })
	return moves
}

type file struct {
	name  string
	keys  []string // the names of its resources or, if it has none, its base name
	lines map[string]bool
}

func read(ctx context.Context, tree input.Tree, name string) *file {
	f := &file{name: name, lines: map[string]bool{}}
	var data []byte
	if info, err := tree.Stat(name); err == nil && info.Mode().IsRegular() {
		data, _ = tree.ReadFile(ctx, name, input.DefaultMaxBytes) // the comparison reports the files that it cannot read
	}
	for line := range strings.Lines(string(data)) {
		f.lines[strings.TrimSpace(line)] = true
	}
	loaded := eds.NewLoader(eds.Options{}).Load(name, data, false)
	entries := loaded.Resources
	for _, c := range loaded.Configs {
		entries = append(entries, c.Entry)
	}
	for _, r := range entries {
		if r.Name != "" {
			f.keys = append(f.keys, "resource "+r.Name)
		}
	}
	if len(f.keys) == 0 {
		f.keys = []string{"base " + path.Base(name)}
	}
	return f
}

// similarity counts the equal elements at the ends of two paths. The fraction of shared lines breaks ties.
func similarity(a, b *file) (score float64) {
	for x, y := a.name, b.name; x != path.Dir(x) && path.Base(x) == path.Base(y); x, y = path.Dir(x), path.Dir(y) {
		score++
	}
	shared := 0
	for line := range a.lines {
		if b.lines[line] {
			shared++
		}
	}
	return score + float64(shared)/float64(len(a.lines)+len(b.lines)-shared+1)
}
