package workspace

import (
	"bytes"
	"cmp"
	"context"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/model/deployment"
)

// maxNeighbourBytes keeps the search from reading dumps and other large files that happen to lie nearby.
const maxNeighbourBytes = 8 << 20

// Neighbours loads the files that mention the name of a file, in its directory and the one above, and those that mention
// these in turn: the CDS file that references an EDS file, and its bootstrap. Unreadable files are left out, and so are the
// assignments that do not affect those of the file.
func (w *Workspace) Neighbours(ctx context.Context, name string) []*File {
	if name == input.Stdin || w.config.ClusterFile != "" {
		return nil
	}
	return w.neighbours(ctx, []string{name}, map[string]bool{AbsPath(name): true})
}

// neighbours is Neighbours for several files. It skips the absolute paths in seen, and adds to them.
func (w *Workspace) neighbours(ctx context.Context, names []string, seen map[string]bool) []*File {
	var dirs, paths []string
	for _, name := range names {
		for _, dir := range []string{path.Dir(name), path.Join(path.Dir(name), "..")} {
			if abs := AbsPath(dir); !seen[abs] {
				seen[abs] = true
				dirs = append(dirs, dir)
			}
		}
	}
	for _, dir := range dirs {
		entries, _ := w.config.Input.Tree.ReadDir(dir)
		for _, entry := range entries {
			p := path.Join(dir, entry.Name())
			if input.Match([]string{"[^.]*.{yaml,yml,json,pb,pb_text,textproto,conf}"}, p) && !seen[AbsPath(p)] && !w.Uses(p) &&
				(w.config.Input.Exclude == nil || !w.config.Input.Exclude(p)) {
				paths = append(paths, p)
			}
		}
	}
	focused := w.focusedOn(names)
	files := focused.parseReferrers(focused.mentioning(ctx, names, paths))
	Link(files)
	return files
}

// mentioning reads the paths, and returns those that mention one of the names, then those that mention these, and so on.
func (w *Workspace) mentioning(ctx context.Context, names, paths []string) (texts []eds.FollowedFile) {
	for mentioned := names; len(mentioned) > 0; {
		var found []string
		paths = slices.DeleteFunc(paths, func(p string) bool {
			data, err := readRegular(w.config.Input.Tree, p, min(w.config.Input.MaxBytes, maxNeighbourBytes))
			w.focus.classify(p, data)
			if err != nil || !mayReference(p, data) {
				return true
			}
			mentions := func(name string) bool { return bytes.Contains(data, []byte(filepath.Base(name))) }
			if ctx.Err() != nil || !slices.ContainsFunc(mentioned, mentions) {
				return false
			}
			texts = append(texts, eds.FollowedFile{Name: p, Source: data})
			found = append(found, p)
			return true
		})
		mentioned = found
	}
	return texts
}

// parseReferrers returns the texts that reference other files. It starts with the last, so that a CDS file is parsed only
// through its bootstrap.
func (w *Workspace) parseReferrers(texts []eds.FollowedFile) (files []*File) {
	followed := map[string]bool{}
	for _, text := range slices.Backward(texts) {
		if followed[AbsPath(text.Name)] {
			continue
		}
		f := w.parseNeighbour(text.Name, text.Source)
		if len(f.Followed) == 0 || w.confine(text.Name, text.Name, text.Source) != nil {
			continue
		}
		files = append(files, f)
		for _, name := range f.Followed {
			followed[AbsPath(name)] = true
		}
	}
	slices.Reverse(files)
	return files
}

// mayReference reports whether a file may have a config source that names another file.
func mayReference(name string, data []byte) bool {
	return bytes.Contains(data, []byte("path")) || path.Ext(name) == ".pb"
}

// WithClustersFor returns a workspace that gives the assignments of a file the clusters and bootstraps that use them in
// other files, as Config.ClusterFile would. It returns w if there are none, or if a ClusterFile is set.
func (w *Workspace) WithClustersFor(ctx context.Context, name string, others []*File) (*Workspace, error) {
	if w.config.ClusterFile != "" {
		return w, nil
	}
	clusters := clustersByFile(others)[AbsPath(name)]
	if len(clusters) == 0 {
		return w, nil
	}
	with, err := Open(ctx, w.config)
	if err != nil {
		return nil, err
	}
	with.scope, with.clusters = w.scope, clusters
	with.clusterDeployments = func() (all []*deployment.Deployment) {
		for _, f := range others {
			for _, r := range f.Used() {
				if d := f.Deployments.Of(r); AbsPath(r.File) == AbsPath(name) && !slices.Contains(all, d) {
					all = append(all, d)
				}
			}
		}
		return all
	}
	return with, nil
}

// clustersByFile returns the clusters that linked files supply to other files, by the absolute path of those.
func clustersByFile(files []*File) map[string]clusterOwners {
	byFile := map[string]clusterOwners{}
	for _, f := range files {
		for _, r := range f.Used() {
			if f.Referenced || r.Cluster == nil || r.Cluster.Unreadable {
				continue
			}
			target, source := AbsPath(r.File), r.Cluster.File
			if AbsPath(source) == target && r.Bootstrap != nil {
				source = r.Bootstrap.File
			}
			if AbsPath(source) == target {
				continue
			}
			if byFile[target] == nil {
				byFile[target] = clusterOwners{}
			}
			byFile[target].add(cmp.Or(r.NamedBy, r))
		}
	}
	return byFile
}
