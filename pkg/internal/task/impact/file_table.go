package impact

import (
	"cmp"
	"fmt"
	"path"

	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/pairing"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

type filePair = pairing.Pair[workspace.File]

// fileTable says which file of the old side became which of the new side. Proxies, clusters and assignments of the same name
// are paired by it too.
type fileTable struct {
	roots   []filePair // the files that no other file references
	changed []filePair // the roots, except for configuration that has kept its text
	// newNames and oldNames also have the referenced files.
	newNames, oldNames map[string]string
}

// pairFiles pairs files by the moves that the checkout shows, by their text, and then by their paths. origins has old names by
// new names.
func pairFiles(before, after Side, origins map[string]string) fileTable {
	was, now := before.roots(), after.roots()
	moves := findRenames(was, now)
	for to, from := range origins {
		moves[from] = to
	}

	oldKey := func(f *workspace.File) pairing.Key { return fileKey(f, cmp.Or(moves[f.Name], f.Name)) }
	newKey := func(f *workspace.File) pairing.Key { return fileKey(f, f.Name) }
	t := fileTable{newNames: map[string]string{}, oldNames: map[string]string{}}
	t.roots = matchSides(was, now, oldKey, newKey)
	for _, p := range t.roots {
		hasBoth := p.Old != nil && p.New != nil
		if hasBoth {
			t.add(p.Old.Name, p.New.Name)
		}
		if !hasBoth || !isConfiguration(p.New) || !sameText(p.Old, p.New) {
			t.changed = append(t.changed, p)
		}
	}

	for _, p := range t.roots {
		if p.Old != nil && p.New != nil {
			t.addReferenced(p.Old.Followed, p.New.Followed)
		}
	}
	return t
}

func (t *fileTable) add(oldName, newName string) {
	if t.newNames[oldName] == "" && t.oldNames[newName] == "" {
		t.newNames[oldName], t.oldNames[newName] = newName, oldName
	}
}

func (t *fileTable) addReferenced(before, after []string) {
	pointer := func(name string) *string { return &name }
	keyOf := func(name *string) pairing.Key { return pairing.Key{Name: path.Base(*name), File: *name} }
	for _, p := range pairing.Match(grouping.Map(before, pointer), grouping.Map(after, pointer), keyOf) {
		if p.Old != nil && p.New != nil {
			t.add(*p.Old, *p.New)
		}
	}
}

// fileKey keeps the files for Envoy apart from the others. Among several in a directory, the node decides.
func fileKey(f *workspace.File, name string) pairing.Key {
	key := pairing.Key{Name: fmt.Sprint(isConfiguration(f) || f.Unevaluated()), File: name}
	if bootstraps := f.Bootstraps(); len(bootstraps) > 0 {
		key.Owner = bootstraps[0].NodeCluster + "/" + bootstraps[0].NodeID
	} else if len(f.Resources) > 0 {
		key.Owner = f.Resources[0].Name
	}
	return key
}

// findRenames returns the new names of the files that got another name and kept their text, so that several of them in one
// directory are not paired by their order.
func findRenames(was, now []*workspace.File) map[string]string {
	oldNames, names := grouping.Set(was, nameOf), grouping.Set(now, nameOf)
	byText := map[string][]string{}
	for _, f := range now {
		if isConfiguration(f) && len(f.Data) > 0 && !oldNames[f.Name] {
			byText[string(f.Data)] = append(byText[string(f.Data)], f.Name)
		}
	}

	beside := func(name, other string) string { return path.Join(path.Dir(name), path.Base(other)) }
	renamed := map[string]string{}
	for _, f := range was {
		copies := byText[string(f.Data)]
		if names[f.Name] || len(copies) != 1 {
			continue
		}

		hasNamesake := oldNames[beside(f.Name, copies[0])] || names[beside(copies[0], f.Name)]
		if !hasNamesake {
			renamed[f.Name] = copies[0]
		}
	}
	return renamed
}

// pairedName returns the name that a file has on the new side, or its own if it has none there.
func (s *side) pairedName(file string) string { return cmp.Or(s.newNames[file], file) }
