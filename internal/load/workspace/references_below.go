package workspace

import (
	"context"
	"io/fs"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/read/k8s"
	"github.com/edsctl/edsctl/internal/read/skim"
)

// readBelow is the last resort for an absolute path in a bootstrap: the only file of that name below the bootstrap. A directory
// of xDS files is often mounted under another name.
func (w *Workspace) readBelow(from, reference string) (string, []byte, error) {
	_, isMapped := w.mapPath(reference)
	if isMapped || !path.IsAbs(reference) || w.keys != nil || !w.isFileInput(from) {
		return reference, nil, fs.ErrNotExist
	}

	namesakes := grouping.Where(w.filesBelowBootstrap(from)[path.Base(reference)], w.mayBeInEnvironment)
	if len(namesakes) != 1 || w.wasFoundNear(from, reference) {
		return reference, nil, fs.ErrNotExist
	}
	return w.readFirst(from, reference, slices.Values(namesakes))
}

// filesBelowBootstrap returns the project's files below a file by their base names, and none if that file is no plain bootstrap.
func (w *Workspace) filesBelowBootstrap(from string) map[string][]string {
	return w.below.get(from, func() map[string][]string {
		text, _ := w.readRegular(from) // loading reports the error
		if !skim.HasBootstrap(text) || k8s.IsManifest(text) {
			return nil
		}

		byName := map[string][]string{}
		for _, name := range w.projects.Below(context.Background(), from) {
			byName[path.Base(name)] = append(byName[path.Base(name)], name)
		}
		return byName
	})
}

// mayBeInEnvironment is false for an excluded file, and for one that only other environments than the workspace's list.
func (w *Workspace) mayBeInEnvironment(name string) bool {
	isOwn := w.environment == nil || w.layerIndex(w.environment, name) >= 0
	return !w.isInExcluded(name) && w.exists(name) && (isOwn || len(w.EnvironmentsListing(name)) == 0)
}

// wasFoundNear reports whether the revision of a Change had a file for a reference without the last resort. The change has then
// moved it to where the proxy may not find it.
func (w *Workspace) wasFoundNear(from, reference string) bool {
	c := w.config.Change
	if c == nil || w.config.Input.Tree == c.Old {
		return false
	}

	existed := func(name string) bool {
		_, err := c.Old.Stat(name)
		return err == nil && name != from
	}
	return slices.ContainsFunc(slices.Collect(w.placesNear(from, path.Clean(reference))), existed)
}
