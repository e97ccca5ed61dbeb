// Package edsfile tells the file that a cluster reads from copies of it.
package edsfile

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/eds"
)

// ReadsOther reports whether the cluster of r plainly gets its hosts from another file than the named one. A namesake may be
// an overlay or a template of the cluster's file, so it does not count as another.
func ReadsOther(r *eds.Resource, name string) bool {
	if r.Cluster == nil {
		return false
	}
	source := envoyapi.SourceFile(r.Cluster.Message.GetEdsClusterConfig().GetEdsConfig())
	if source == "" || strings.HasPrefix(filepath.Base(name), filepath.Base(source)) {
		return false
	}
	if !filepath.IsAbs(source) {
		source = filepath.Join(filepath.Dir(r.Cluster.File), source)
	}

	read, err := os.Stat(source)
	if err != nil {
		return false
	}
	named, err := os.Stat(name)
	return err == nil && !os.SameFile(read, named)
}
