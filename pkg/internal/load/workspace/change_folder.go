package workspace

import (
	"bytes"
	"context"
	"path"
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/input"
	"github.com/edsctl/edsctl/pkg/internal/base/grouping"
	"github.com/edsctl/edsctl/pkg/internal/base/phrase"
)

// findPartners returns the files outside the paths whose clusters ask a server for a changed assignment, and those with their routes.
func (c *Change) findPartners(ctx context.Context, w *Workspace, changed []string, outside []candidate) (partners []*File) {
	withClusters := map[string][]string{}
	var routing []string
	for _, text := range outside {
		if text.hasEDSClusters {
			home := w.folderOf(text.Name)
			withClusters[home] = append(withClusters[home], text.Name)
		}
		if text.mayLendRoutes {
			routing = append(routing, text.Name)
		}
	}

	inPaths := slices.DeleteFunc(slices.Clone(changed), func(name string) bool { return !c.InScope(name) })
	for _, names := range grouping.By(inPaths, w.folderOf) {
		home := w.folderOf(names[0])
		s := w.newSearch(names...)
		if len(withClusters[home]) == 0 || c.includesClusters(s, path.Dir(names[0])) {
			continue
		}

		was, now := s.readUnpaired(c.Old, names), s.readUnpaired(c.New, names)
		s.seekClusters(slices.Concat(was, now), nil)
		s.routing = slices.Clip(routing)
		s.isPartner = s.mayAskByName
		found := s.parseRelated(s.related(ctx, names, withClusters[home]))
		found = s.withRoutes(slices.DeleteFunc(found, func(f *File) bool { return s.servedFolder(f) == nil }))
		if len(found) == 0 {
			continue
		}

		if doubt := c.doubtAbout(s, found, namesOnlyIn(was, now), outside); doubt != "" {
			c.notes.Add(diag.Notef(codeContext, "the clusters outside the paths are not used, because %s", doubt))
			continue
		}
		partners = append(partners, found...)
	}
	return partners
}

// doubtAbout says why the partners in one folder could mislead, or returns "". lost names the assignments that leave the paths.
func (c *Change) doubtAbout(s *search, partners []*File, lost []string, outside []candidate) string {
	home := s.folders[s.folderOf(s.names[0])]

	// The old hosts never ran under the new clusters and routes.
	changed := slices.DeleteFunc(withFollowed(partners), func(name string) bool { return c.InScope(name) || c.isSame(name) })
	changed = append(changed, c.findHeirs(s.Workspace, home.path, lost, outside)...)
	if len(changed) > 0 {
		return "the change extends to " + phrase.Names(changed) + `; compare "." to include them`
	}

	// Only the first of equal clusters gets the hosts. Its routes can show that a loss is harmful, but not that an edit is safe.
	if rivals := home.rivalBootstraps(partners); len(rivals) > 0 && len(lost) == 0 {
		return "several bootstraps have them; add one of " + phrase.Names(rivals) + " to the paths"
	}
	return ""
}

// rivalBootstraps returns two bootstraps that have the same cluster for one of the folder's assignments, or nil.
func (d *folder) rivalBootstraps(files []*File) []string {
	owners := map[string]*eds.Bootstrap{}
	for _, r := range ResourcesOf(files) {
		if !awaitsServer(r) || !d.names[r.Name] || r.Bootstrap == nil {
			continue
		}
		if first := owners[r.ClusterName()]; first != nil && first != r.Bootstrap {
			return []string{first.File, r.Bootstrap.File}
		}
		owners[r.ClusterName()] = r.Bootstrap
	}
	return nil
}

// includesClusters reports whether the paths have EDS clusters, or a bootstrap that leads to some, in the folder of a directory.
func (c *Change) includesClusters(s *search, dir string) bool {
	return slices.ContainsFunc(s.listDirectory(s.homeOf(dir)), func(name string) bool {
		if !c.InScope(name) {
			return false
		}
		text := textIn(c.New, name)
		return hasEDSClusters(text) || hasCDS(text)
	})
}

// readUnpaired returns one version of those files that have an assignment without a cluster.
func (s *search) readUnpaired(tree input.Tree, names []string) (files []*File) {
	for _, name := range names {
		if !hasConfigExtension(name) {
			continue
		}
		if f := s.Parse(name, textIn(tree, name), false); f.isPartial() && slices.ContainsFunc(f.Resources, lacksCluster) {
			files = append(files, f)
		}
	}
	return files
}

// namesOnlyIn returns the names of the assignments that some files have and the others lack.
func namesOnlyIn(files, others []*File) []string {
	isShared := grouping.Set(slices.Concat(grouping.Map(others, unpairedNames)...), func(name string) string { return name })
	return slices.DeleteFunc(slices.Concat(grouping.Map(files, unpairedNames)...), func(name string) bool { return isShared[name] })
}

// findHeirs returns the files in and below a folder to which the change has moved one of some assignments.
func (c *Change) findHeirs(w *Workspace, home string, lost []string, outside []candidate) (heirs []string) {
	if len(lost) == 0 {
		return nil
	}
	for _, text := range outside {
		if !isWithin(w.folderOf(text.Name), home) || w.isExcluded(text.Name) || c.isSame(text.Name) {
			continue
		}
		s := w.newSearch(text.Name)
		gained := namesOnlyIn(s.readUnpaired(c.New, s.names), s.readUnpaired(c.Old, s.names))
		if slices.ContainsFunc(gained, func(name string) bool { return slices.Contains(lost, name) }) {
			heirs = append(heirs, text.Name)
		}
	}
	return heirs
}

// isSame compares the bytes of a file, because IsUnchanged can be false for one that was only written again.
func (c *Change) isSame(name string) bool {
	return c.IsUnchanged(name) || bytes.Equal(textIn(c.Old, name), textIn(c.New, name))
}

// textIn returns nil if one side of a Change lacks a file.
func textIn(tree input.Tree, name string) []byte {
	text, _ := readRegular(tree, name, input.DefaultMaxBytes)
	return text
}
