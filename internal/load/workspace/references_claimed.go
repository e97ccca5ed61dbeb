package workspace

import (
	"io/fs"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/eds"
)

// isClaimed reports whether a place for a path such as ./eds.yaml belongs to another deployment, so that an example whose own file
// is missing does not make that one fail. Such a place is outside the directory of the referencing file, has only assignments which
// that file does not mention, and is mentioned by a cluster beside it.
func (w *Workspace) isClaimed(from, name, place string, data []byte) bool {
	_, isMapped := w.mapPath(name)
	isBareName := !isMapped && path.Clean(name) == path.Base(name)
	if !isBareName || w.isBelow(path.Dir(from), place) || !holdsOnlyAssignments(data) {
		return false
	}

	referrer, err := w.readRegular(from)
	isMentioned := func(r *eds.Resource) bool { return skim.ContainsWord(referrer, r.Name) }
	if err != nil || slices.ContainsFunc(w.loader(Profile{}).Load(place, data, false).Resources, isMentioned) {
		return false
	}

	entries, _ := w.config.Input.Tree.ReadDir(path.Dir(place)) // a directory that cannot be listed claims nothing
	return slices.ContainsFunc(entries, func(entry fs.DirEntry) bool {
		text, _ := readRegular(w.config.Input.Tree, path.Join(path.Dir(place), entry.Name()), maxNeighbourBytes)
		return hasConfigExtension(entry.Name()) && skim.HasEDSClusters(text) && skim.ContainsAny(text, path.Base(place))
	})
}
