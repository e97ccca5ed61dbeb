package match

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/pairing"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// FileTable says which file of the old side became which of the new side. Proxies, clusters and assignments of the same name
// are paired by it too.
type FileTable struct {
	Roots   []result.FilePair // the files that no other file references
	Changed []result.FilePair // the roots, except for configuration that has kept its text
	// NewNames and OldNames give the name of a file on the other side. They also have the referenced files.
	NewNames, OldNames map[string]string
}

// PairFiles pairs files by the moves that the checkout shows, by their text, and then by their paths. origins has old names by
// new names.
func PairFiles(before, after side.Side, origins map[string]string) FileTable {
	was, now := before.Roots(), after.Roots()
	moves := findRenames(was, now)
	for to, from := range origins {
		moves[from] = to
	}

	oldKey := func(f *workspace.File) pairing.Key { return fileKey(f, cmp.Or(moves[f.Name], f.Name)) }
	newKey := func(f *workspace.File) pairing.Key { return fileKey(f, f.Name) }
	t := FileTable{NewNames: map[string]string{}, OldNames: map[string]string{}}
	t.Roots = ByKeys(was, now, oldKey, newKey)
	for _, p := range t.Roots {
		hasBoth := p.Old != nil && p.New != nil
		if hasBoth {
			t.add(p.Old.Name, p.New.Name)
		}
		if !hasBoth || !p.New.IsConfiguration() || !side.SameText(p.Old, p.New) {
			t.Changed = append(t.Changed, p)
		}
	}

	for _, p := range t.Roots {
		if p.Old != nil && p.New != nil {
			t.addReferenced(p.Old.Followed, p.New.Followed)
		}
	}
	return t
}

func (t *FileTable) add(oldName, newName string) {
	if t.NewNames[oldName] == "" && t.OldNames[newName] == "" {
		t.NewNames[oldName], t.OldNames[newName] = newName, oldName
	}
}

func (t *FileTable) addReferenced(before, after []string) {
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
	key := pairing.Key{Name: fmt.Sprint(f.IsConfiguration() || f.Unevaluated()), File: name}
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
	oldNames, names := grouping.Set(was, side.FileName), grouping.Set(now, side.FileName)
	byText := map[string][]string{}
	for _, f := range now {
		if f.IsConfiguration() && len(f.Data) > 0 && !oldNames[f.Name] {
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

// ByKeys is pairing.Match for keys that depend on the side of an item.
func ByKeys[T any](before, after []*T, oldKey, newKey func(*T) pairing.Key) []pairing.Pair[T] {
	keys := map[*T]pairing.Key{}
	for _, item := range before {
		keys[item] = oldKey(item)
	}
	for _, item := range after {
		keys[item] = newKey(item)
	}
	return pairing.Match(before, after, func(item *T) pairing.Key { return keys[item] })
}

// FilesToValidate returns those that can have a new problem. When plain files become a build, its mounts may lack what the same
// text refers to.
func (c *Comparison) FilesToValidate() []result.FilePair {
	if c.New.Workspace.IsBuild() && !c.Old.Workspace.IsBuild() {
		return grouping.Where(c.Files.Roots, CanValidate)
	}
	return grouping.Where(c.Files.Changed, CanValidate)
}

// newName returns the name of an old file's new version, or else that of its place.
func (c *Comparison) newName(oldName string) string {
	if paired := c.Files.NewNames[oldName]; paired != "" || !c.BothWhole() {
		return paired
	}
	return c.SamePath(oldName)
}

// SamePath returns the new side's name for the place of an old file, whatever is there now. It may be empty.
func (c *Comparison) SamePath(oldName string) string {
	switch {
	case c.Checkout != nil:
		return oldName
	case c.New.Path == os.DevNull:
		return ""
	case !c.New.Whole:
		return c.Files.NewNames[oldName]
	}

	relative, err := filepath.Rel(c.Old.Path, oldName)
	if err != nil {
		return ""
	}
	return filepath.ToSlash(filepath.Join(c.New.Path, relative))
}

// WithOrigin gives a new file the old one that had its ConfigMap, so that splitting a manifest makes no problem a new one.
// A file of a new scope gets its version in Options.Former.
func (c *Comparison) WithOrigin(p result.FilePair) result.FilePair {
	p.Old = cmp.Or(p.Old, c.Former[p.New])
	if p.Old != nil || p.New == nil || len(c.New.Mounts[p.New.Name]) == 0 {
		return p
	}

	mounts := c.New.Mounts[p.New.Name]
	for _, f := range c.Old.Roots() {
		lost := side.MountsNotIn(c.Old.Mounts[f.Name], c.New.Mounts[c.Files.NewNames[f.Name]])
		if len(side.MountsNotIn(mounts, lost)) == 0 {
			return result.FilePair{Old: f, New: p.New}
		}
	}
	return p
}

// MovedFindings returns the old findings about those resources of a new file that were in other files than its old version. There
// are none unless files are only positions.
func (c *Comparison) MovedFindings(p result.FilePair, findingsOf func(*workspace.File) []diag.Finding) (findings []diag.Finding) {
	if !c.FilesArePositions {
		return nil
	}

	has := resourceNamesOf(p.New)
	for _, other := range c.Files.Changed {
		if other.Old == nil || other.Old == p.Old || !other.Old.IsConfiguration() {
			continue
		}
		stays := resourceNamesOf(other.New)
		findings = append(findings, grouping.Where(findingsOf(other.Old), func(f diag.Finding) bool { return has[f.Resource] && !stays[f.Resource] })...)
	}
	return findings
}

// resourceNamesOf returns the names under which findings know the resources of a file, which may be nil.
func resourceNamesOf(f *workspace.File) map[string]bool {
	if f == nil {
		return nil
	}
	entries := slices.Concat(f.Resources, grouping.Map(f.Configs, func(c *eds.Config) *eds.Resource { return c.Entry }))
	return grouping.Set(entries, func(r *eds.Resource) string { return r.Name })
}

// SettlesKey reports whether a key that was ambiguous for a file is now followed.
func (c *Comparison) SettlesKey(p result.FilePair, key string) bool {
	if p.Old == nil || p.New == nil {
		return false
	}
	return c.Old.Workspace.IsAmbiguous(p.Old, key) && !c.New.Workspace.IsUnlinked(p.New, key) && len(side.DecodedKeys(p.New)[key]) > 0
}
