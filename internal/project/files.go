package project

import (
	"context"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/pkg/diag"
)

// MaxEntries limits the files and directories of a project that git does not list, which may be a home directory.
const MaxEntries = 20_000

// Files are those that can be linked with some others, and may include these.
type Files struct {
	Names []string
	// Beside has the names that count as arguments, because they lie beside a named file that is in no project.
	Beside map[string]bool
	// Aloof has the names that are hidden or that git ignores. They count only for the files that they load.
	Aloof map[string]bool
	// Above has the names that are in no project, and lie above an argument. They too count only for the files that they load.
	Above map[string]bool
	Notes diag.Notes
}

// Argument is a file that the user's paths lead to. It need not exist.
type Argument struct {
	Name    string
	IsNamed bool // as opposed to found in a directory
}

// Around lists the wanted files around some arguments. walked are the directories in which these were found.
func (p *Projects) Around(ctx context.Context, arguments []Argument, walked []string, isWanted func(name string) bool) Files {
	files := Files{Beside: map[string]bool{}, Aloof: map[string]bool{}, Above: map[string]bool{}}
	isWalked := grouping.Set(walked, p.scope.Abs)
	isListed := map[string]bool{"": true}
	byDirectory := grouping.By(arguments, func(a Argument) string { return path.Dir(a.Name) })
	for _, same := range byDirectory {
		root := p.Root(same[0].Name)
		hasMember := slices.ContainsFunc(same, func(a Argument) bool { return !p.isExcluded(a.Name) })
		if hasMember && !isListed[root] {
			isListed[root] = true
			p.addProject(ctx, &files, root, isWalked[root])
		}
	}

	isArgument := grouping.Set(arguments, func(a Argument) string { return path.Base(a.Name) })
	files.Names = grouping.Where(files.Names, func(name string) bool { return isWanted(name) || isArgument[path.Base(name)] })
	members := grouping.Set(files.Names, func(name string) string { return name })
	for _, same := range byDirectory {
		isNamedApart := func(a Argument) bool { return a.IsNamed && (p.isApart(a.Name) || p.isIgnored(a.Name, members)) }
		if slices.ContainsFunc(same, isNamedApart) {
			p.addBeside(&files, path.Dir(same[0].Name))
		}
		dirs := p.DirectoriesAbove(same[0].Name)
		if !slices.ContainsFunc(same, func(a Argument) bool { return a.IsNamed }) { // the caller has the files that were walked
			dirs = dirs[slices.IndexFunc(dirs, func(dir string) bool { return isWalked[p.scope.Abs(dir)] })+1:]
		}
		p.addAbove(&files, dirs, isListed, members)
	}

	files.Names = grouping.Distinct(grouping.Where(files.Names, isWanted))
	isOpened := grouping.Set(byDirectory, func(same []Argument) string { return hiddenDirectoryOf(p.spell(p.scope.Abs(same[0].Name))) })
	for _, name := range files.Names {
		dir := hiddenDirectoryOf(name)
		files.Aloof[name] = dir != "" && !isOpened[dir] || !files.Beside[name] && p.isIgnored(name, members)
		if files.Beside[name] {
			delete(files.Above, name)
		}
	}
	return files
}

// isIgnored reports whether a file of a work tree is not among those that git has listed.
func (p *Projects) isIgnored(name string, listed map[string]bool) bool {
	return !listed[name] && !listed[p.spell(p.scope.Abs(name))] && p.scope.WorkTree(name) != ""
}

// hiddenDirectoryOf returns the outermost one in a relative path, or "".
func hiddenDirectoryOf(name string) string {
	for end, c := range name {
		if c != '/' {
			continue
		}
		if base := path.Base(name[:end]); strings.HasPrefix(base, ".") && strings.Trim(base, ".") != "" {
			return name[:end]
		}
	}
	return ""
}

func (p *Projects) addProject(ctx context.Context, files *Files, root string, isWalked bool) {
	if root == p.scope.WorkTree(filepath.Join(root, "file")) {
		if names, err := p.listWorkTree(ctx, root); err == nil { // git may be missing, or refuse the owner
			files.Names = append(files.Names, names...)
			return
		}
	}
	if isWalked {
		return
	}

	if names, isComplete := p.walkProject(root); isComplete {
		files.Names = append(files.Names, names...)
		return
	}

	p.hasTooManyFiles.Store(root, true)
	const format = "%s has more than %d files, so only the given paths are linked; run edsctl in a smaller directory, or in a git work tree"
	files.Notes.Add(diag.Notef("search-incomplete", format, root, MaxEntries))
}

// listWorkTree asks git only once.
func (p *Projects) listWorkTree(ctx context.Context, root string) ([]string, error) {
	list, _ := p.listed.LoadOrStore(root, sync.OnceValues(func() ([]string, error) {
		paths, err := gittree.List(ctx, p.options.Input.Tree, root)
		return grouping.Map(paths, p.spell), err
	}))
	return list.(func() ([]string, error))()
}

// walkProject walks only once.
func (p *Projects) walkProject(root string) (names []string, isComplete bool) {
	walk, _ := p.walked.LoadOrStore(root, sync.OnceValues(func() ([]string, bool) {
		remaining := MaxEntries
		names := p.walk(p.spell(root), &remaining)
		return names, remaining >= 0
	}))
	return walk.(func() ([]string, bool))()
}

// walk returns the visible files below a directory, without those of other work trees. It stops when nothing remains of its budget.
func (p *Projects) walk(dir string, remaining *int) (names []string) {
	entries, _ := p.options.Input.Tree.ReadDir(dir) // one that cannot be listed offers no partners
	for _, entry := range entries {
		name := path.Join(dir, entry.Name())
		if *remaining--; *remaining < 0 {
			return nil
		}

		switch {
		case strings.HasPrefix(entry.Name(), "."):
		case !entry.IsDir():
			names = append(names, name)
		case !p.isExcluded(name) && !isWorkTree(name):
			names = append(names, p.walk(name, remaining)...)
		}
	}
	return names
}

func isWorkTree(dir string) bool {
	_, err := os.Lstat(filepath.Join(dir, ".git"))
	return err == nil
}

func (p *Projects) addBeside(files *Files, dir string) {
	if isShared(p.scope.Abs(dir)) {
		return
	}
	for _, name := range p.filesIn(dir) {
		if p.isExcluded(dir) || !p.isExcluded(name) {
			files.Names = append(files.Names, name)
			files.Beside[name] = true
		}
	}
}

func (p *Projects) addAbove(files *Files, dirs []string, isListed, members map[string]bool) {
	isMember := func(name string) bool { return members[p.spell(p.scope.Abs(name))] }
	for _, dir := range dirs {
		if key := "above " + dir; !isListed[key] {
			isListed[key] = true
			for _, name := range slices.DeleteFunc(p.filesIn(dir), isMember) {
				files.Names = append(files.Names, name)
				files.Above[name] = p.Root(name) == ""
			}
		}
	}
}

func (p *Projects) filesIn(dir string) (names []string) {
	entries, _ := p.options.Input.Tree.ReadDir(dir) // one that cannot be listed offers no partners
	for _, entry := range entries {
		if !entry.IsDir() && !strings.HasPrefix(entry.Name(), ".") {
			names = append(names, path.Join(dir, entry.Name()))
		}
	}
	return names
}

// DirectoriesAbove returns the directory of a file and those above it, nearest first. They end with its work tree, or
// before a directory such as /tmp, in which anybody can have put a file.
func (p *Projects) DirectoriesAbove(name string) []string {
	dirs, top := []string{path.Dir(name)}, p.scope.WorkTree(name)
	for {
		dir := dirs[len(dirs)-1]
		absolute := p.scope.Abs(dir)
		parent := filepath.Dir(absolute)
		switch {
		case parent == absolute:
			return dirs
		case top != "" && (absolute == top || !checkout.Contains(top, parent) && !checkout.Contains(top, p.scope.RealPath(parent))):
			return dirs
		case top == "" && isShared(parent):
			return dirs
		}
		dirs = append(dirs, path.Join(dir, ".."))
	}
}

func isShared(dir string) bool {
	info, err := os.Stat(dir)
	return err != nil || info.Mode()&fs.ModeSticky != 0 && info.Mode()&0o002 != 0
}

// spell returns an absolute path relative to the working directory, with slashes.
func (p *Projects) spell(absolute string) string {
	if relative, err := filepath.Rel(p.scope.Abs("."), absolute); err == nil {
		absolute = relative
	}
	return filepath.ToSlash(absolute)
}

// Below returns the files of the project that lie in the directory of a file or below it, apart from hidden ones. They are spelt like that file.
func (p *Projects) Below(ctx context.Context, file string) (names []string) {
	root := p.Root(file)
	if root == "" {
		return nil
	}

	var all Files
	p.addProject(ctx, &all, root, false)
	dir := path.Dir(file)
	for _, name := range all.Names {
		relative, err := filepath.Rel(p.scope.Abs(dir), p.scope.Abs(name))
		if relative = filepath.ToSlash(relative); err == nil && filepath.IsLocal(relative) && hiddenDirectoryOf(relative) == "" {
			names = append(names, path.Join(dir, relative))
		}
	}
	return names
}
