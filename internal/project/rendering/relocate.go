package rendering

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/files/checkout"
)

// A command that runs in a copy must not find its way back to the checkout, or both sides of a comparison would render the
// same files. Absolute paths reach it through its arguments, its environment, its script and links.

// delimiters end a path in an argument or a script, unless they are in the path of the checkout.
const delimiters = "<=,\"' \t\r\n"

// relocate makes the paths in arguments lead into the copy if they would lead to the checkout, however they are spelled.
func (s Site) relocate(words []string) []string {
	if s.Copy == "" {
		return words
	}
	moved := make([]string, len(words))
	for i, word := range words {
		var text strings.Builder
		for word != "" {
			head, rest := s.relocateStart(word)
			tail, delimiter, next := cutAtDelimiter(rest)
			text.WriteString(head + tail + delimiter)
			word = next
		}
		moved[i] = text.String()
	}
	return moved
}

// relocateStart cuts a text after the shortest path that leads into the checkout for good, and returns the place of that path in the
// copy. The rest stays as it is written, because it may have a shell's variables. Without such a path, the place is empty.
func (s Site) relocateStart(text string) (place, rest string) {
	origin := ""
	if first, _, _ := cutAtDelimiter(text); !filepath.IsAbs(first) {
		below, err := filepath.Rel(s.Copy, s.Dir)
		if err != nil || !strings.Contains(first, "..") || filepath.IsLocal(filepath.Join(below, first)) {
			return "", text
		}
		origin = filepath.Join(s.Roots[0], below) + string(filepath.Separator) // it leaves the checkout, and may come back
	}
	for end := 1; end <= len(text); end++ {
		if end < len(text) && !strings.ContainsRune(delimiters+`/\`, rune(text[end])) {
			continue
		}
		path := origin + text[:end]
		tail, _, _ := cutAtDelimiter(text[end:])
		if moved := s.relocatePath(path); moved != path && filepath.IsLocal("."+tail) {
			return moved, text[end:]
		}
		isInRoot := func(root string) bool { return strings.HasPrefix(root, filepath.Clean(path)) }
		if tail == "" && !slices.ContainsFunc(s.Roots, isInRoot) {
			break
		}
	}
	return "", text
}

func cutAtDelimiter(text string) (before, delimiter, after string) {
	if i := strings.IndexAny(text, delimiters); i >= 0 {
		return text[:i], text[i : i+1], text[i+1:]
	}
	return text, "", ""
}

// relocatePath returns the place of a path in the copy. It returns the path itself if that lies outside the checkout, or names
// something that is not copied, such as an ignored directory of tools.
func (s Site) relocatePath(path string) string {
	if !filepath.IsAbs(path) {
		return path
	}
	spellings := []string{path}
	if !strings.HasPrefix(path, "/dev/") && !strings.HasPrefix(path, "/proc/") { // /dev/stdout is another file for each process
		spellings = append(spellings, checkout.RealPath(path))
	}
	for _, spelling := range spellings {
		for _, root := range s.Roots {
			below, err := filepath.Rel(root, spelling)
			if err != nil || !filepath.IsLocal(below) {
				continue
			}
			if exists(path) && !exists(filepath.Join(cmp.Or(s.CheckoutCopy, s.Copy), below)) {
				return path
			}
			if strings.HasSuffix(path, "/") { // a script may append a name
				return filepath.Join(s.Copy, below) + "/"
			}
			return filepath.Join(s.Copy, below)
		}
	}
	return path
}

// relocateList relocates the value of a variable: a path, a list of paths, or arguments.
func (s Site) relocateList(value string, keepOriginals bool) string {
	if !filepath.IsAbs(value) && !keepOriginals {
		return s.relocate([]string{value})[0]
	}
	var paths []string
	for _, path := range filepath.SplitList(value) {
		moved := s.relocatePath(path)
		if !exists(path) { // it may be several paths with spaces or commas between them
			moved = s.relocate([]string{path})[0]
		}
		paths = append(paths, moved)
		if keepOriginals && moved != path {
			paths = append(paths, path)
		}
	}
	return strings.Join(paths, string(filepath.ListSeparator))
}

// relocateEnvironment returns the variables for the commands.
func (s Site) relocateEnvironment() (variables []string) {
	root := checkout.RealPath(s.Roots[0])
	for _, variable := range os.Environ() {
		name, value, _ := strings.Cut(variable, "=")
		isWorkspace := strings.HasSuffix(name, "WORKSPACE") || name == "CI_BUILDS_DIR"
		if isWorkspace && filepath.IsAbs(value) && isWithin(checkout.RealPath(value), root) {
			var err error
			if value, err = s.linkWorkspace(checkout.RealPath(value)); err != nil {
				continue // Windows may not allow links. Without the variable, only a script that needs it fails.
			}
		} else {
			// The base revision lacks the tools that a job has downloaded into its checkout.
			value = s.relocateList(value, strings.EqualFold(name, "PATH"))
		}
		variables = append(variables, name+"="+value)
	}
	return append(variables, "PWD="+s.Dir)
}

// linkWorkspace is for a job that checks out into a subdirectory of its workspace. It returns a directory of links that looks
// like the workspace, with the copy in place of the checkout.
func (s Site) linkWorkspace(workspace string) (string, error) {
	inner := s.Copy
	for path := checkout.RealPath(s.Roots[0]); path != workspace; path = filepath.Dir(path) {
		outer, err := os.MkdirTemp(filepath.Dir(s.Copy), ".workspace-")
		if err != nil {
			return "", err
		}
		entries, err := os.ReadDir(filepath.Dir(path))
		if err != nil {
			return "", err
		}
		for _, entry := range entries {
			target := filepath.Join(filepath.Dir(path), entry.Name())
			if target == path {
				target = inner
			}
			if err := os.Symlink(target, filepath.Join(outer, entry.Name())); err != nil {
				return "", err
			}
		}
		inner = outer
	}
	return inner, nil
}

// RelocateFiles makes the absolute paths in the links of the copy, and in the scripts that the commands name, lead into the copy.
// Call it before any command runs.
func (s Site) RelocateFiles(commands []Command) error {
	root, err := os.OpenRoot(s.Copy) // so that no link leads a write out of the copy
	if err != nil {
		return err
	}
	defer func() { _ = root.Close() }() // each file is closed when it is written

	for _, name := range s.namesInCopy(commands) {
		text, err := root.ReadFile(name)
		if err != nil {
			continue
		}
		isScript := bytes.HasPrefix(text, []byte("#!")) || filepath.Ext(name) == ".sh"
		if !isScript {
			continue
		}

		if moved := s.relocate([]string{string(text)})[0]; moved != string(text) {
			if err := errors.Join(root.Remove(name), root.WriteFile(name, []byte(moved), 0o700)); err != nil {
				return err
			}
		}
	}
	return s.relocateLinks()
}

// namesInCopy returns the distinct paths that the commands name, relative to the copy.
func (s Site) namesInCopy(commands []Command) []string {
	var names []string
	for _, c := range commands {
		for _, path := range s.relocate(c.Paths()) {
			if !filepath.IsAbs(path) {
				path = filepath.Join(s.Dir, path)
			}
			if name, err := filepath.Rel(s.Copy, path); err == nil && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// withOriginalPaths names the checkout in place of the copy, whose path differs on each side and in each run.
func (s Site) withOriginalPaths(output []byte) []byte {
	if s.Copy == "" {
		return output
	}
	return bytes.ReplaceAll(output, []byte(s.Copy), []byte(s.Roots[0]))
}

func (s Site) relocateLinks() error {
	return filepath.WalkDir(s.Copy, func(link string, entry fs.DirEntry, err error) error {
		if err != nil || entry.Type()&fs.ModeSymlink == 0 {
			return err
		}
		target, err := os.Readlink(link)
		if err != nil {
			return err
		}
		moved := s.relocatePath(target)
		standsForOriginal := moved == link // a mirror links what it does not copy
		if moved == target || standsForOriginal {
			return nil
		}
		return errors.Join(os.Remove(link), os.Symlink(moved, link))
	})
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
