package rendering

import "github.com/edsctl/edsctl/internal/project/kustomize"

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
