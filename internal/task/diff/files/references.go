package files

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/k8s"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// compareReferences compares the files that a configuration names and the loader does not follow, such as scripts,
// certificates and SDS resources. It adds the names of those that differ to reported.
func (c *Comparer) compareReferences(p result.FilePair, reported map[string]bool) {
	for _, name := range c.unfollowedPaths(p) {
		oldName, before, oldErr := readReferenced(c.Old, p.Old, name)
		oldKeys, newKeys := c.Old.Workspace.KeysBeside(p.Old, name), c.New.Workspace.KeysBeside(p.New, name)
		wasKey := oldName == p.Old.Name || len(oldKeys) > 0
		wasFollowed := !wasKey && slices.Contains(p.Old.Followed, oldName)
		if oldErr != nil || wasFollowed || reported[oldName+name] {
			continue
		}

		newName, after, err := readReferenced(c.New, p.New, name)
		if err == nil && textDigest(oldName, before) == textDigest(newName, after) {
			continue
		}
		comparedOnItsOwn := !wasKey && hasRead(c.Old, oldName) && hasRead(c.New, newName)
		onlyMoved := c.Old.Workspace.IsAmbiguous(p.Old, name) && c.Unlinked.Census.KeepsTexts(path.Base(name), oldName)
		if err == nil && (comparedOnItsOwn || onlyMoved) {
			continue
		}

		reported[oldName+name], reported[oldName], reported[newName] = true, true, true
		if errors.Is(err, fs.ErrNotExist) && c.Unlinked.Census.KeepsAll(grouping.Map(oldKeys, mountOf)) {
			c.reviewUnlinked(match.PathUse{File: p.New, Path: name}, diag.Finding{File: p.New.Name})
			continue
		}

		change := result.Uncompared{Field: result.ReasonReferencedFile, Text: "changed, and " + p.New.Name + " refers to it", File: newName}.AsChange()
		r := result.New(newName, oldName, newName)
		if errors.Is(err, fs.ErrNotExist) {
			change.Text, change.Effect, change.File, change.InOld = "removed, but "+p.New.Name+" refers to it", diff.Computed, oldName, true
			if oldName == p.Old.Name {
				change.Text = "missing the key " + path.Base(name) + ", to which the configuration refers"
			} else if wasKey { // the manifest may also be gone, or in another namespace
				change.Text = "no longer supplying the key " + path.Base(name) + " to " + p.New.Name
			}
			r.Name, r.NewFile = oldName, ""
			r.Fail(result.ReasonMissingFile, change, "%s is %s", oldName, change.Text)
		} else if newName == p.New.Name || len(newKeys) > 0 {
			change.Text = "the key " + path.Base(name) + " changed, and the configuration refers to it"
		} else {
			change.Line = firstDifferentLine(before, after)
		}
		inSecret := slices.ContainsFunc(slices.Concat(oldKeys, newKeys), func(k k8s.StoredKey) bool { return k.Object.Kind == "Secret" })
		if err == nil && path.Ext(name) == ".lua" && !inSecret { // other files may be keys
			change.Summary = summarizeScript(change.Text, string(before), string(after))
		}
		r.Changes = []diff.Change{change}
		c.Add(r)
	}
}

// mountOf leaves the lines unset.
func mountOf(k k8s.StoredKey) side.Mount { return side.Mount{ID: k.Object, Key: k.Name, File: k.File} }

// unfollowedPaths returns the paths that both versions of a file have, and whose content no other step compares.
func (c *Comparer) unfollowedPaths(p result.FilePair) []string {
	isLoaded := loadedEDSPaths(p.Old)
	names := slices.DeleteFunc(referencesOf(c.New, p.New), func(name string) bool { return isLoaded[name] })
	if len(names) == 0 {
		return nil
	}
	borrowed := borrowedPaths(p.New)
	names = slices.DeleteFunc(names, func(name string) bool { return slices.Contains(borrowed, name) })
	if !side.SameText(p.Old, p.New) {
		before := referencesOf(c.Old, p.Old)
		names = slices.DeleteFunc(names, func(name string) bool { return !slices.Contains(before, name) })
	}

	wasRead, hasKey := side.DecodedKeys(p.Old), keysWithText(p.New)
	return slices.DeleteFunc(names, func(name string) bool {
		key := path.Base(name)
		isStillFollowed := len(wasRead[key]) > 0 && hasKey[key]
		isInOtherInputs := c.New.Workspace.IsAmbiguous(p.New, name) && len(keyTexts(p.Old.File, name)) == 0
		return isStillFollowed || c.New.Workspace.FollowsKey(name) || isInOtherInputs || c.Unlinked.Paths[match.PathUse{File: p.New, Path: name}]
	})
}

// borrowedPaths returns the paths in the cluster of a lone assignment that need not exist beside it: that of the assignment
// itself, which may be a copy, and all those of a cluster from another directory.
func borrowedPaths(f *workspace.File) (paths []string) {
	for _, r := range f.Resources {
		switch c := r.Cluster; {
		case c == nil || !c.FromFlag:
		case !isLone(r, f):
		case filepath.Dir(workspace.AbsPath(c.File)) == filepath.Dir(workspace.AbsPath(f.Name)):
			paths = append(paths, envoyapi.SourceFile(c.Message.GetEdsClusterConfig().GetEdsConfig()))
		default:
			paths = append(paths, pathsIn(c.Message)...)
		}
	}
	return paths
}

// isLone reports whether a file holds an assignment by itself, and not through a cluster or in a ConfigMap.
func isLone(r *eds.Resource, f *workspace.File) bool {
	isInCluster := slices.Contains([]eds.Shape{eds.ShapeBootstrap, eds.ShapeCDS, eds.ShapeCluster}, r.Shape)
	return r.File == f.Name && !r.Embedded && !isInCluster
}

// loadedEDSPaths returns the paths, as the clusters write them, of the EDS files that the loader has read. A site has hundreds,
// which need not be read again.
func loadedEDSPaths(f *workspace.File) map[string]bool {
	paths := map[string]bool{}
	for _, r := range f.Resources {
		if r.NamedBy != nil && r.Followed && !r.Embedded {
			paths[envoyapi.SourceFile(r.NamedBy.Cluster.Message.GetEdsClusterConfig().GetEdsConfig())] = true
		}
	}
	return paths
}

// readReferenced also finds a file among the keys of the ConfigMaps in the file that refers to it, or beside that.
func readReferenced(s *side.Index, from *workspace.File, name string) (found string, data []byte, err error) {
	if s.Workspace.IsBuild() {
		return s.Workspace.ReadReferenced(from.Name, name)
	}

	switch texts := keyTexts(from.File, name); {
	case len(texts) > 1 && s.Workspace.IsUnlinked(from, name): // any of them may be the one that is mounted
		slices.Sort(texts)
		return from.Name, []byte(strings.Join(texts, "\n---\n")), nil
	case len(texts) > 0:
		return from.Name, []byte(texts[0]), nil
	}

	keys := s.Workspace.KeysBeside(from, name)
	if len(keys) == 0 {
		found, data, err = s.Workspace.ReadReferenced(from.Name, name)
		if len(from.Embedded) > 0 && k8s.IsManifest(data) { // it is only named after the key
			return name, nil, fs.ErrNotExist
		}
		return found, data, err
	}
	for _, key := range keys { // any of them may be the one that is mounted
		data = append(data, key.Value...)
	}
	return keys[0].File, data, nil
}

// hasRead reports whether a side has decoded listeners, routes, clusters or assignments from a file.
func hasRead(s *side.Index, name string) bool {
	return slices.ContainsFunc(s.Files, func(f *workspace.File) bool {
		decoded := len(f.Configs) > 0 || slices.ContainsFunc(f.Resources, func(r *eds.Resource) bool { return !r.Absent || r.Cluster != nil })
		return f.Name == name && f.IsConfiguration() && decoded
	})
}

// keyTexts returns the values of the keys that can be mounted under a name, among the ConfigMaps and Secrets of a file.
func keyTexts(f *eds.File, name string) (texts []string) {
	for _, o := range k8s.Objects(f.Docs...) {
		if text := k8s.Text(o.Node, "data", path.Base(name)); text != "" {
			texts = append(texts, text)
		}
	}
	return texts
}

// keysWithText returns the names under which a file, or a manifest that it loads, has a text.
func keysWithText(f *workspace.File) map[string]bool {
	names := map[string]bool{}
	for _, m := range side.WithManifests(f) {
		for _, o := range k8s.Objects(m.Docs...) {
			for _, entry := range k8s.Fields(k8s.Child(o.Node, "data")) {
				if entry.Value.Text() != "" {
					names[entry.Key.Text()] = true
				}
			}
		}
	}
	return names
}

// referencesOf returns the paths of the files that a configuration makes Envoy read.
func referencesOf(s *side.Index, f *workspace.File) []string {
	texts := append([]eds.FollowedFile{{Source: f.Data}}, f.FollowedDocs...)
	if !slices.ContainsFunc(texts, mayHaveReferences) { // most do not, and looking inside every Any is slow
		return nil
	}
	return pathsIn(side.SettingsOf(namedPart(s, f))...)
}

func pathsIn(settings ...proto.Message) []string {
	names := map[string]bool{}
	collect := func(m proto.Message) {
		switch m := m.(type) {
		case *corev3.DataSource:
			names[m.GetFilename()] = true
		case *corev3.ConfigSource:
			names[m.GetPath()] = true //nolint:staticcheck // deprecated, and in use
		case *corev3.PathConfigSource:
			names[m.GetPath()] = true
		case interface{ GetProtoDescriptor() string }:
			names[m.GetProtoDescriptor()] = true
		}
	}
	for _, m := range settings {
		side.WalkSettings(m, collect)
	}
	delete(names, "")
	return slices.Sorted(maps.Keys(names))
}

// mayHaveReferences reports whether a file has a word that comes with a path, or is binary.
func mayHaveReferences(f eds.FollowedFile) bool {
	marks := []string{"filename", "path:", `"path"`, "escriptor", "\x12"}
	return slices.ContainsFunc(marks, func(mark string) bool { return bytes.Contains(f.Source, []byte(mark)) })
}

func firstDifferentLine(before, after []byte) int {
	n := 0
	for n < min(len(before), len(after)) && before[n] == after[n] {
		n++
	}
	return 1 + bytes.Count(after[:n], []byte("\n"))
}

// namedPart returns the clusters, listeners and routes of a file to which the compared paths lead.
func namedPart(s *side.Index, f *workspace.File) *workspace.File {
	isOtherCluster := func(r *eds.Resource) bool { return r.Cluster != nil && s.Unnamed[r.Cluster.File] }
	isOtherConfig := func(c *eds.Config) bool { return s.Unnamed[c.Entry.File] }
	return &workspace.File{File: &eds.File{
		Resources: slices.DeleteFunc(slices.Clone(f.Resources), isOtherCluster),
		Configs:   slices.DeleteFunc(slices.Clone(f.Configs), isOtherConfig),
	}}
}
