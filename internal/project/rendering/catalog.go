package rendering

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/files/checkout"
	"github.com/edsctl/edsctl/internal/files/gittree"
	"github.com/edsctl/edsctl/internal/files/input"
	"github.com/edsctl/edsctl/internal/project/kustomize"
	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/internal/text/k8s"
)

// Catalog knows the charts and kustomizations in one version of the files, and reads each when it is first needed. Its
// paths are absolute. Only Outputs.Use may be called concurrently.
type Catalog struct {
	tree    input.Tree
	cwd     string
	dir     string // against which arguments are resolved
	all     func() []*bundle
	bundles map[string]*bundle // by directory; nil for one that holds none

	kustomizations *kustomize.Reader
}

// NewCatalog returns the catalog for commands that run in dir. list names the files among which to look for charts and
// kustomizations that no argument names. If it is nil, they are those below dir.
func NewCatalog(tree input.Tree, dir string, list func() []string) *Catalog {
	c := &Catalog{tree: tree, bundles: map[string]*bundle{}}
	c.cwd, _ = tree.RealPath(".") // without it, no relative name can be read either
	c.dir = resolve(c.cwd, dir)
	c.kustomizations = kustomize.NewReader(kustomize.Options{Tree: tree, Checkout: workTreeFinder(), Follow: func(k8s.Object) bool { return true }})
	if list == nil {
		list = c.filesBelow
	}
	c.all = sync.OnceValue(func() (all []*bundle) {
		for _, name := range list() {
			if !IsBundleFile(name) {
				continue
			}
			if b := c.load(filepath.Dir(resolve(c.cwd, name))); b != nil {
				all = append(all, b)
			}
		}
		return grouping.Distinct(all)
	})
	return c
}

// workTreeFinder confines a kustomization to its git work tree. Without one, an overlay's base may be anywhere.
func workTreeFinder() func(file string) string {
	var scope checkout.Scope
	return func(file string) string {
		return cmp.Or(scope.WorkTree(file), filepath.VolumeName(file)+string(filepath.Separator))
	}
}

func (c *Catalog) filesBelow() (names []string) {
	files, _ := gittree.Find(context.Background(), []string{c.dir}, input.Options{Tree: c.tree}) // the rest is still of use
	for _, f := range files {
		names = append(names, f.Name)
	}
	return names
}

// bundle is a Helm chart or a kustomization.
type bundle struct {
	dir           string
	name          string                   // of a chart
	kustomization *kustomize.Kustomization // nil for a chart
	files         map[string]kustomize.Role
	includes      []*bundle
	aliases       map[string][]string // of its dependencies, by their names
	settings      map[string]bool     // see settingsOf
	flag          string              // that its program needs in order to render it
	remoteProxy   bool                // it depends on a chart from elsewhere that is named after a proxy or mesh
}

func (b *bundle) isChart() bool { return b.name != "" }

// isComponent reports whether its patches apply to the kustomizations that include it.
func (b *bundle) isComponent() bool { return !b.isChart() && b.kustomization.IsComponent }

func (b *bundle) has(path string) bool {
	_, found := b.files[path]
	return found
}

// withIncluded returns the bundles and all that they include, each once.
func withIncluded(bundles ...*bundle) []*bundle {
	return closure(bundles, func(b *bundle) []*bundle { return b.includes })
}

// closure returns some bundles and all to which next leads from them.
func closure(bundles []*bundle, next func(*bundle) []*bundle) []*bundle {
	all := slices.Clone(bundles)
	isSeen := grouping.Set(all, func(b *bundle) *bundle { return b })
	for i := 0; i < len(all); i++ {
		for _, other := range next(all[i]) {
			if !isSeen[other] {
				isSeen[other] = true
				all = append(all, other)
			}
		}
	}
	return all
}

// at returns the bundle that an argument names, or nil.
func (c *Catalog) at(argument string) *bundle { return c.load(c.argument(argument)) }

func (c *Catalog) argument(name string) string { return resolve(c.dir, name) }

func (c *Catalog) relative(path string) string {
	rel, _ := filepath.Rel(c.cwd, path) // both are absolute
	return filepath.ToSlash(rel)
}

func (c *Catalog) load(dir string) *bundle {
	dir, err := c.tree.RealPath(dir)
	if err != nil {
		return nil
	}
	if b, known := c.bundles[dir]; known {
		return b
	}
	b := &bundle{dir: dir, files: map[string]kustomize.Role{}}
	c.bundles[dir] = b // before it is read, because bundles can include each other
	if !c.readChart(b) && !c.readKustomization(b) {
		c.bundles[dir] = nil
	}
	return c.bundles[dir]
}

// include adds a file to a bundle, or the bundle in a directory.
func (c *Catalog) include(b *bundle, name string, r kustomize.Role) {
	path := resolve(b.dir, name)
	info, err := c.tree.Stat(path)
	switch {
	case err != nil || name == "":
	case !info.IsDir():
		for _, spelling := range c.spellings(path) {
			b.files[spelling] = r
		}
	case c.load(path) != nil:
		b.includes = append(b.includes, c.load(path))
	}
}

// spellings returns the absolute path of a name and, if it is a link, that of its target.
func (c *Catalog) spellings(name string) []string {
	path := resolve(c.cwd, name)
	if target, err := c.tree.RealPath(path); err == nil && target != path {
		return []string{path, target}
	}
	return []string{path}
}

// read returns nothing for what is not a readable, regular file. The renderer reports that.
func (c *Catalog) read(path string) []byte {
	if !c.isFile(path) {
		return nil
	}
	data, _ := c.tree.ReadFile(context.Background(), path, input.DefaultMaxBytes)
	return data
}

func (c *Catalog) isFile(path string) bool {
	info, err := c.tree.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// root returns the first document of a YAML text, which is invalid if there is none.
func root(data []byte) document.Node {
	docs, _ := k8s.Parse(data, document.Limits{})
	if len(docs) == 0 {
		return document.Node{}
	}
	return docs[0].Root
}

func resolve(dir, name string) string {
	if filepath.IsAbs(name) {
		return filepath.Clean(name)
	}
	return filepath.Join(dir, name)
}

// innermost returns the bundle with the deepest directory that contains a path, or nil.
func innermost(bundles []*bundle, path string) *bundle {
	var home *bundle
	for _, b := range bundles {
		if !isWithin(b.dir, path) {
			continue
		}
		if home == nil || isWithin(home.dir, b.dir) {
			home = b
		}
	}
	return home
}

func isWithin(dir, path string) bool {
	separator := string(filepath.Separator)
	return strings.HasPrefix(path, strings.TrimSuffix(dir, separator)+separator)
}
