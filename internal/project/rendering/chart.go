package rendering

import (
	"bytes"
	"cmp"
	"path/filepath"
	"strings"

	"github.com/edsctl/edsctl/internal/base/lazy"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

const (
	chartFile     = "Chart.yaml"
	defaultValues = "values.yaml"
)

var proxyChart = lazy.Regexp(`envoy|istio`)

// readChart fills in a bundle, and reports whether its directory holds a chart.
func (c *Catalog) readChart(b *bundle) bool {
	if !c.isFile(resolve(b.dir, chartFile)) {
		return false
	}
	b.name = cmp.Or(k8s.Text(root(c.read(resolve(b.dir, chartFile))), "name"), filepath.Base(b.dir))
	b.aliases = map[string][]string{}
	for _, name := range []string{chartFile, "requirements.yaml"} {
		for _, dependency := range k8s.Items(k8s.Child(root(c.read(resolve(b.dir, name))), "dependencies")) {
			if alias, chart := k8s.Text(dependency, "alias"), k8s.Text(dependency, "name"); alias != "" {
				b.aliases[chart] = append(b.aliases[chart], alias)
			}

			repository := k8s.Text(dependency, "repository")
			if repository != "" {
				b.flag = "--dependency-update"
			}
			if dir, isLocal := strings.CutPrefix(repository, "file://"); isLocal {
				c.include(b, dir, kustomize.Instruction)
			} else if proxyChart().MatchString(k8s.Text(dependency, "name") + repository) {
				b.remoteProxy = true
			}
		}
	}
	c.includeAll(b, resolve(b.dir, "templates"), 0)
	c.include(b, defaultValues, kustomize.Instruction)
	c.includeNamedFiles(b)
	for _, name := range []string{chartFile, "Chart.lock", "requirements.yaml", "requirements.lock", "values.schema.json", ".helmignore"} {
		c.include(b, name, kustomize.Instruction)
	}
	c.includeAll(b, resolve(b.dir, "charts"), 0)
	return true
}

// includeNamedFiles adds the files and directories of a chart that its templates may read with .Files.
func (c *Catalog) includeNamedFiles(b *bundle) {
	var text []byte
	for path := range b.files {
		text = append(text, c.read(path)...)
	}
	mentions := func(s string) bool { return bytes.Contains(text, []byte(s)) }
	if !mentions(".Files") {
		return
	}

	entries, _ := c.tree.ReadDir(b.dir) // Chart.yaml was found in it
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, ".") || isValuesFile(name) {
			continue
		}

		named := mentions(name + "/")
		if !entry.IsDir() {
			named = mentions(name) || mentions(`Glob "*`)
		}
		if named {
			c.includeAll(b, resolve(b.dir, name), 0)
		}
	}
}

// maxDepth ends a loop of links to directories.
const maxDepth = 8

// includeAll adds a file, a subchart, or everything in another directory.
func (c *Catalog) includeAll(b *bundle, path string, depth int) {
	if c.isFile(path) || c.isFile(filepath.Join(path, chartFile)) {
		c.include(b, path, kustomize.Instruction)
		return
	}
	entries, _ := c.tree.ReadDir(path) // most charts lack some of the directories
	for _, entry := range entries {
		if depth < maxDepth {
			c.includeAll(b, filepath.Join(path, entry.Name()), depth+1)
		}
	}
}

func isValuesFile(path string) bool {
	return input.Match([]string{"*values*.{yaml,yml}", "**/values/*.{yaml,yml}"}, strings.TrimPrefix(filepath.ToSlash(path), "/"))
}
