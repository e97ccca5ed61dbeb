// Package rendering runs the programs that produce configuration, such as helm and kustomize, and finds out which files
// they use. It evaluates no template itself.
package rendering

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/cmdline"
	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/settings"
)

const scheme = settings.RenderingScheme

// IsName reports whether the name of an input is that of a rendering.
func IsName(name string) bool { return strings.HasPrefix(name, scheme) }

// Command is a program with its arguments.
type Command struct {
	Name  string // empty until AssignNames, if the user gave none
	Words []string
	// Environment is the name that the user gave. Several commands may share it.
	Environment string
	// Dir leads from the directory of a Site to the one in which the command runs. It is "" for the same.
	Dir string
	// IsRetired is set if the new side of a comparison has changed or dropped the command, which may then fail there.
	IsRetired bool
}

var namePrefix = lazy.Regexp(`^\s*(\w[\w.-]*)=`)

// Parse reads [NAME=]COMMAND. Quotes work as in a shell, but nothing is expanded.
func Parse(text string) (Command, error) {
	var c Command
	if match := namePrefix().FindStringSubmatch(text); match != nil {
		c.Name = match[1]
		c.Environment = match[1]
		text = text[len(match[0]):]
	}
	words, err := cmdline.Split(text, runtime.GOOS)
	if err != nil {
		return c, err
	}
	if len(words) == 0 || words[0] == "" {
		return c, errors.New("must have the form [NAME=]COMMAND")
	}
	c.Words = words
	return c, nil
}

// ParseNamed reads the command of an environment.
func ParseNamed(name, command string) (Command, error) {
	if strings.TrimSpace(command) == "" {
		return Command{}, errors.New("must be a command")
	}
	c, err := Parse(name + "=" + command)
	if err == nil && c.Name != name {
		return c, fmt.Errorf("the name %q must consist of letters, digits, dots, hyphens and underscores, because it names a rendering", name)
	}
	return c, err
}

// AssignNames makes the names of the commands distinct. A command without a name gets that of its program, and a name that is
// taken gets a number: helm, helm-2 and so on.
func AssignNames(commands []Command) {
	taken := map[string]bool{}
	var rest []*Command
	for i, c := range commands {
		if c.Name == "" || taken[c.Name] {
			rest = append(rest, &commands[i])
		}
		taken[c.Name] = true
	}
	for _, c := range rest {
		base := cmp.Or(c.Name, strings.TrimSuffix(filepath.Base(c.Words[0]), filepath.Ext(c.Words[0])))
		c.Name = base
		for n := 2; taken[c.Name]; n++ {
			c.Name = fmt.Sprintf("%s-%d", base, n)
		}
		taken[c.Name] = true
	}
}

// namespace returns the value of helm's --namespace, or "".
func (c Command) namespace() (namespace string) {
	if strings.TrimSuffix(filepath.Base(c.Words[0]), ".exe") != "helm" {
		return ""
	}
	for i, word := range c.Words {
		flag, value, hasValue := strings.Cut(word, "=")
		if flag != "-n" && flag != "--namespace" {
			continue
		}
		namespace = value
		if !hasValue && i+1 < len(c.Words) {
			namespace = c.Words[i+1]
		}
	}
	return namespace
}

// Paths returns the words that may be paths, and their parts, as in --values=a.yaml,b.yaml and the script of sh -c. Relative ones
// start at the directory of the Site.
func (c Command) Paths() []string {
	words := c.Words
	if !strings.ContainsAny(words[0], `/\`) { // the program comes from PATH
		words = words[1:]
	}
	paths := slices.Clone(words)
	for _, word := range words {
		paths = append(paths, strings.FieldsFunc(word, func(r rune) bool { return strings.ContainsRune(`=, "'<;|`, r) })...)
	}
	paths = slices.DeleteFunc(paths, func(path string) bool { return path == "" })

	for i, path := range paths {
		if c.Dir != "" && !filepath.IsAbs(path) {
			paths[i] = filepath.Join(c.Dir, path)
		}
	}
	return paths
}
