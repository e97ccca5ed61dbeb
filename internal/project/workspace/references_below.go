package workspace

import (
	"bytes"
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/text/skim"
)

// readBelow is the last resort for an absolute path in a bootstrap: the only file of that name in a subdirectory beside it. A directory
// of xDS files is often mounted under another name.
func (w *Workspace) readBelow(from, reference string) (string, []byte, error) {
	_, isMapped := w.mapPath(reference)
	if isMapped || !path.IsAbs(reference) || w.keys != nil || !w.isFileInput(from) {
		return reference, nil, fs.ErrNotExist
	}

	namesakes := grouping.Where(w.filesBelowBootstrap(from)[path.Base(reference)], w.mayBeInEnvironment)
	if older := slices.DeleteFunc(slices.Clone(namesakes), w.isNewFile); len(older) > 0 { // a new copy takes nothing away
		namesakes = older
	}
	if len(namesakes) != 1 || !w.isOnlyFor(from, path.Dir(namesakes[0])) || w.newlyNeedsLastResort(from, reference, namesakes[0]) {
		return reference, nil, fs.ErrNotExist
	}

	found, text, err := w.readFirst(from, reference, slices.Values(namesakes))
	if err == nil && isText(found, text) && !skim.MentionsEnvoy(text) && !emptyResponse().Match(text) {
		return reference, nil, fs.ErrNotExist
	}
	return found, text, err
}

// isOnlyFor reports whether a bootstrap or a file in a directory names each file of configuration there. Otherwise the directory
// has variants or belongs to another proxy, and its files must be paired by name. What a change adds or stops naming does not count.
func (w *Workspace) isOnlyFor(bootstrap, dir string) bool {
	return w.ownDirectories.get(bootstrap+"\x00"+dir, func() bool {
		referrers, _ := w.readRegular(bootstrap) // loading reports the error
		if w.config.readOld != nil {
			referrers = slices.Concat(referrers, w.oldReferrersBelow(bootstrap))
		}

		var names []string
		for _, name := range w.projects.Below(context.Background(), bootstrap) {
			if path.Dir(name) != dir || !hasConfigExtension(name) || !w.mayBeInEnvironment(name) {
				continue
			}
			text, _ := w.readRegular(name) // an unreadable file is no configuration
			if skim.MayReference(name, text) {
				referrers = slices.Concat(referrers, text)
			}
			if skim.MentionsEnvoy(text) && !w.isNewFile(name) {
				names = append(names, path.Base(name))
			}
		}

		isNamed := grouping.Set(strings.FieldsFunc(string(referrers), skim.IsSeparator), path.Base)
		return grouping.Every(names, func(name string) bool { return isNamed[name] })
	})
}

// isNewFile reports whether the workspace is the new side of a comparison whose old side lacks a file.
func (w *Workspace) isNewFile(name string) bool {
	if w.config.readOld == nil {
		return false
	}
	_, err := w.config.readOld(name)
	return err != nil
}

// filesBelowBootstrap returns the project's files one directory below a file by their base names, and none if that file is no plain bootstrap.
func (w *Workspace) filesBelowBootstrap(from string) map[string][]string {
	return w.below.get(from, func() map[string][]string {
		text, _ := w.readRegular(from) // loading reports the error
		if !skim.HasBootstrap(text) || k8s.IsManifest(text) {
			return nil
		}

		byName := map[string][]string{}
		for _, name := range w.projects.Below(context.Background(), from) {
			if path.Dir(path.Dir(name)) == path.Dir(from) {
				byName[path.Base(name)] = append(byName[path.Base(name)], name)
			}
		}
		return byName
	})
}

// mayBeInEnvironment is false for an excluded file, and for one that only other environments than the workspace's list.
func (w *Workspace) mayBeInEnvironment(name string) bool {
	isOwn := w.environment == nil || w.layerIndex(w.environment, name) >= 0
	return !w.isInExcluded(name) && w.exists(name) && (isOwn || len(w.EnvironmentsListing(name)) == 0)
}

// newlyNeedsLastResort reports whether a change has moved a referenced file, or has changed the reference to one that stays. The
// proxy may then not find it.
func (w *Workspace) newlyNeedsLastResort(from, reference, found string) bool {
	if w.config.readOld == nil {
		return false
	}

	existed := func(name string) bool { return name != from && !w.isNewFile(name) }
	if slices.ContainsFunc(slices.Collect(w.placesNear(from, path.Clean(reference))), existed) {
		return true
	}

	return !w.isNewFile(from) && existed(found) && !bytes.Contains(w.oldReferrersBelow(from), []byte(reference))
}

// oldReferrersBelow joins the old texts of a bootstrap and of the files below it, if they may have references.
func (w *Workspace) oldReferrersBelow(from string) []byte {
	return w.oldReferrers.get(from, func() (texts []byte) {
		for _, name := range append(w.projects.Below(context.Background(), from), from) {
			if !hasConfigExtension(name) {
				continue
			}
			if text, _ := w.config.readOld(name); skim.MayReference(name, text) { // a new file has none
				texts = append(texts, text...)
			}
		}
		return texts
	})
}
