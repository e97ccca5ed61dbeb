// Package checkout decides which files belong to the repository that a command works on. A repository may come from a
// stranger, so its paths and symbolic links must not lead edsctl to the user's other files.
package checkout

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/bmatcuk/doublestar/v4"
)

// ErrLeaves is the error for a path that leads out of its checkout.
var ErrLeaves = errors.New("a symbolic link leads out of the checkout")

// Scope finds the checkout of a file. That is the git work tree around it. Without git it is the directory in which the
// user told edsctl to look, or else the file's own directory.
//
// The zero value is ready to use. A Scope is safe for concurrent use.
type Scope struct {
	mu    sync.Mutex
	cwd   string
	named map[string]bool   // the directories of the arguments, absolute
	git   map[string]string // results of gitRoot
	dirs  sync.Map          // results of RealPath for directories
}

// Add records files, directories and globs that the user named.
func (s *Scope) Add(args ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.prepare()
	s.dirs.Clear() // a server lists its files anew after a change
	for _, arg := range args {
		switch info, err := os.Stat(arg); {
		case err != nil:
			base, _ := doublestar.SplitPattern(filepath.ToSlash(arg))
			s.named[s.abs(base)] = true
		case info.IsDir():
			s.named[s.abs(arg)] = true
		default:
			s.named[filepath.Dir(s.abs(arg))] = true
		}
	}
}

// Project returns the relative path, with slashes, of the git work tree around the working directory. Without one it is ".".
func (s *Scope) Project() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.prepare()
	rel, err := filepath.Rel(s.cwd, s.project())
	if err != nil {
		return "."
	}
	return filepath.ToSlash(rel)
}

func (s *Scope) project() string { return cmp.Or(s.gitRoot(s.cwd), s.cwd) }

func (s *Scope) prepare() {
	if s.named == nil {
		cwd, _ := os.Getwd() // without one, relative paths cannot be opened either
		s.cwd, s.named, s.git = RealPath(cwd), map[string]bool{}, map[string]string{}
	}
}

func (s *Scope) abs(name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(s.cwd, name)
}

// Abs returns the absolute path of a file, without the links that lead to the working directory.
func (s *Scope) Abs(name string) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.prepare()
	return s.abs(name)
}

// RealPath is the function of that name for any name. It remembers directories until the next Add, because a walk asks about each
// of their files.
func (s *Scope) RealPath(name string) string { return s.realPath(s.Abs(name)) }

func (s *Scope) realPath(path string) string {
	if known, isKnown := s.dirs.Load(path); isKnown {
		return known.(string)
	}

	info, err := os.Lstat(path)
	isFileOrDirectory := err == nil && (info.IsDir() || info.Mode().IsRegular())
	isRoot := path == filepath.Dir(path)
	if !isFileOrDirectory || isRoot {
		return RealPath(path)
	}

	resolved := filepath.Join(s.realPath(filepath.Dir(path)), filepath.Base(path))
	if info.IsDir() {
		s.dirs.Store(path, resolved)
	}
	return resolved
}

// Of returns the real path of the checkout in which a file was found. If the file is a link, it may lead elsewhere.
func (s *Scope) Of(name string) string {
	dir := filepath.Dir(s.Abs(name))
	s.mu.Lock()
	defer s.mu.Unlock()
	root := dir
	for up := dir; ; up = filepath.Dir(up) {
		if s.named[up] {
			root = up
		}
		if s.named[up] || up == filepath.Dir(up) {
			break
		}
	}
	outer := s.realPath(root)
	if git := s.gitRoot(dir); git != "" && within(outer, git) { // not one to which a link leads
		return git
	}
	return cmp.Or(s.gitRoot(root), outer)
}

// InRepository reports whether a file was found in a git work tree.
func (s *Scope) InRepository(name string) bool { return s.WorkTree(name) != "" }

// WorkTree returns the real path of the git work tree in which a file was found, or "".
func (s *Scope) WorkTree(name string) string {
	dir := filepath.Dir(s.Abs(name))
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.gitRoot(dir)
}

// gitRoot returns the real path of the innermost git work tree around a directory, or "". It ignores a work tree to which
// a link in another one leads.
func (s *Scope) gitRoot(dir string) string {
	root, ok := s.git[dir]
	if ok {
		return root
	}
	if parent := filepath.Dir(dir); parent != dir {
		root = s.gitRoot(parent)
	}
	if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil && (root == "" || within(root, RealPath(dir))) {
		root = RealPath(dir)
	}
	s.git[dir] = root
	return root
}

// Relative returns the path of a file in its git work tree, or else relative to the working directory, with slashes. The
// name of a file outside both is returned unchanged.
func (s *Scope) Relative(name string) string {
	abs := s.Abs(name)
	s.mu.Lock()
	defer s.mu.Unlock()
	path := abs
	if filepath.IsAbs(name) { // such as $CI_PROJECT_DIR, which may be a link
		path = filepath.Join(RealPath(filepath.Dir(abs)), filepath.Base(abs))
	}
	for _, root := range []string{s.gitRoot(s.cwd), s.gitRoot(filepath.Dir(abs)), s.cwd} {
		if rel, err := filepath.Rel(root, path); err == nil && filepath.IsLocal(rel) {
			return filepath.ToSlash(rel)
		}
	}
	return name
}

// Contains reports whether a real path is one of the files of a checkout. Those of git itself are not: they can hold the
// token with which the checkout was made.
func Contains(root, path string) bool {
	rel, err := filepath.Rel(root, path)
	return err == nil && filepath.IsLocal(rel) &&
		!slices.ContainsFunc(strings.Split(rel, string(filepath.Separator)), func(part string) bool { return strings.EqualFold(part, ".git") })
}

func within(dir, path string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// AbsPath makes a path absolute without resolving any link. It returns the path itself if the working directory is unknown.
func AbsPath(name string) string {
	if abs, err := filepath.Abs(name); err == nil {
		return abs
	}
	return name
}

// AbsPaths returns AbsPath for many names. It asks for the working directory, which takes two system calls, only once.
func AbsPaths() func(name string) string {
	dir := AbsPath(".")
	return func(name string) string {
		if !filepath.IsLocal(name) {
			return AbsPath(name)
		}
		return filepath.Join(dir, name)
	}
}

// maxLinks ends a loop of symbolic links.
const maxLinks = 40

// RealPath resolves the symbolic links in an absolute path. The file need not exist.
func RealPath(path string) string {
	links := 0
	var resolve func(string) string
	resolve = func(path string) string {
		if resolved, err := filepath.EvalSymlinks(path); err == nil {
			return resolved
		}
		if path == filepath.Dir(path) {
			return path
		}
		dir := resolve(filepath.Dir(path))
		path = filepath.Join(dir, filepath.Base(path))
		target, err := os.Readlink(path)
		if err != nil || links == maxLinks {
			return path
		}
		links++
		if !filepath.IsAbs(target) {
			target = filepath.Join(dir, target)
		}
		return resolve(target)
	}
	return resolve(path)
}

// Destination is the place of a file that may be written.
type Destination struct {
	root string // the directory that writing must not leave
	Path string // absolute, without links
}

// Destination returns the place of a file that is to be written, or ErrLeaves.
func (s *Scope) Destination(name string) (Destination, error) {
	abs, d := s.Abs(name), s.Anywhere(name)
	switch root := s.Of(name); {
	case Contains(root, d.Path):
		d.root = root
	case d.Path != abs && !strings.HasPrefix(abs, "/dev/") && !strings.HasPrefix(abs, "/proc/"): // such as /dev/stdout
		return Destination{}, fmt.Errorf("%w, to %s", ErrLeaves, d.Path)
	}
	return d, nil
}

// Anywhere returns the place of a file, wherever its links lead.
func (s *Scope) Anywhere(name string) Destination {
	path := RealPath(s.Abs(name))
	return Destination{filepath.Dir(path), path}
}

// OpenDir opens the directory of the file, and returns the file's name in it. It stays inside the checkout even if a
// link has appeared since the destination was checked.
func (d Destination) OpenDir() (dir *os.Root, name string, err error) {
	rel, err := filepath.Rel(d.root, filepath.Dir(d.Path))
	if err != nil {
		return nil, "", err
	}
	root, err := os.OpenRoot(d.root)
	if err != nil {
		return nil, "", err
	}
	defer func() { _ = root.Close() }()
	dir, err = root.OpenRoot(rel)
	return dir, filepath.Base(d.Path), err
}
