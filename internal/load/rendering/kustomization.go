package rendering

import (
	"path/filepath"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/load/kustomize"
	"github.com/edsctl/edsctl/internal/read/input"
)

// readKustomization fills in a bundle, and reports whether its directory holds a kustomization.
func (c *Catalog) readKustomization(b *bundle) bool {
	k := c.kustomizations.At(b.dir)
	if k == nil {
		return false
	}

	b.kustomization = k
	for _, entry := range k.Listed {
		if entry.Kustomization != nil || !entry.IsDir || c.isFile(resolve(entry.Path, chartFile)) {
			c.include(b, entry.Written, entry.Role)
		}
	}
	c.include(b, k.File, kustomize.Settings)

	for _, chart := range k.Charts {
		b.flag = "--enable-helm"
		b.remoteProxy = b.remoteProxy || proxyChart().MatchString(chart.Name+chart.Repository)
	}
	return true
}

// GeneratorFiles returns the files of each configMapGenerator, if a directory has a kustomization. They are named from dir.
func GeneratorFiles(tree input.Tree, dir string) (groups [][]string) {
	k := NewCatalog(tree, "", nil).kustomizations.At(dir)
	if k == nil {
		return nil
	}

	for _, paths := range k.ConfigMapFiles() {
		groups = append(groups, grouping.Map(paths, func(path string) string {
			inside, _ := filepath.Rel(k.Dir, path) // both are absolute
			return filepath.Join(dir, inside)
		}))
	}
	return groups
}
