package workspace

import (
	"bytes"
	"context"
	"path"
	"slices"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/engine/hostload"
	"github.com/edsctl/edsctl/internal/engine/route"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/policy"
	"github.com/edsctl/edsctl/internal/read/input"
	"github.com/edsctl/edsctl/internal/read/placeholder"
	"github.com/edsctl/edsctl/internal/read/skim"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/simulate"
	"github.com/edsctl/edsctl/pkg/validate"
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

		was, now := s.readUnpaired(c.Old, names...), s.readUnpaired(c.New, names...)
		if slices.ContainsFunc(slices.Concat(was, now), (*File).Unevaluated) { // a placeholder would match no route's subset
			continue
		}

		s.seekClusters(slices.Concat(was, now), nil)
		s.routing = slices.Clip(routing)
		s.seen = c.seen
		s.isPartner = s.mayAskByName
		found := s.withoutTestProxies(s.parseRelated(s.related(ctx, names, withClusters[home])))
		found = slices.DeleteFunc(found, func(f *File) bool { return s.servedFolder(f) == nil })
		found = s.withRoutes(s.withoutContested(found))
		c.notes = append(c.notes, s.explainUnusable()...)
		if len(found) == 0 {
			continue
		}

		if reason := c.doubtAbout(ctx, s, found, was, now, outside); reason != (doubt{}) {
			c.seen.doubts[home] = reason
			continue
		}
		partners = append(partners, found...)
	}
	return partners
}

// doubtAbout says why the partners in one folder could mislead, or returns the zero value. was and now have its changed assignments.
func (c *Change) doubtAbout(ctx context.Context, s *search, partners, was, now []*File, outside []candidate) doubt {
	home := s.folders[s.folderOf(s.names[0])]
	lost := namesOnlyIn(was, now)

	// The old hosts never ran under the new clusters and routes.
	changed := slices.DeleteFunc(withFollowed(partners), func(name string) bool { return c.InScope(name) || c.isSame(name) })
	changed = append(changed, c.findHeirs(s.Workspace, home.path, lost, outside)...)
	if len(changed) > 0 {
		return doubt{"the change extends to " + phrase.Names(changed), `compare "." instead`}
	}

	rivals := home.rivalClusters(partners)
	files := slices.Concat(partners, now)
	if len(rivals) > 0 {
		files = append(files, s.readNamesakes(ctx, home, partners)...)
	}
	linked := inputsAmong(files).Link(grouping.Map(files, func(f *File) *eds.File { return f.File })...)

	// If only one proxy gets the hosts, its routes can show that a loss is harmful, but not that an edit is safe.
	for _, pair := range rivals {
		if len(lost) == 0 && !linked.HaveSameAssignment(pair[0], pair[1]) {
			return doubt{"several bootstraps have the cluster", "add the right one to the paths"}
		}
	}

	if len(lost) == 0 && dependsOnUnknownClient(slices.Concat(was, now), partners) {
		return doubt{"gRPC would use locality weights that Envoy ignores, and no listener shows the client", "pass --client"}
	}
	return doubt{cause: s.doubtAboutSubsets(home, partners, linked, lost)}
}

// dependsOnUnknownClient reports whether some files may be for gRPC, and have locality weights that Envoy ignores under their clusters.
func dependsOnUnknownClient(files, partners []*File) bool {
	if signs := findClientSigns(partners); signs.hasProxy || signs.apiListener != "" {
		return false
	}

	hasWeights := map[string]bool{}
	for _, f := range files {
		for _, r := range f.Resources {
			if f.Profile.HasDefaultClient && simulate.HasLocalityWeights(r.Assignment) {
				hasWeights[r.Name] = true
			}
		}
	}
	return slices.ContainsFunc(ResourcesOf(partners), func(r *eds.Resource) bool {
		if !awaitsServer(r) || !hasWeights[r.Name] || r.HasSubsets() { // only Envoy has subsets
			return false
		}
		balancing := policy.ForEnvoy(r.Cluster.Message, envoyapi.NewestEnvoy)
		return !balancing.LocalityWeights()
	})
}

// doubtAboutSubsets is doubtAbout for clusters with subsets. Their hosts are judged only through the routes, whereas an assignment
// without a cluster is judged as a whole. linked has the partners together with those hosts.
func (s *search) doubtAboutSubsets(home *folder, partners []*File, linked *deployment.Set, lost []string) string {
	Link(partners)
	divided := slices.DeleteFunc(ResourcesOf(partners), func(r *eds.Resource) bool {
		isKept := home.names[r.Name] && !slices.Contains(lost, r.Name)
		return !isKept || !awaitsServer(r) || !r.HasSubsets()
	})
	if len(divided) == 0 {
		return ""
	}

	for _, r := range divided {
		proxy := linked.Of(r)
		selected := route.SelectedSubsets(proxy, r.ClusterName(), &simulate.Options{})
		lacksRoutes := len(selected.Routes) == 0 || proxy.LacksRoutesTo(r.ClusterName())
		if lacksRoutes || slices.ContainsFunc(selected.Routes, route.Selection.FilterMayChooseSubset) {
			return "the routes do not show which subsets of " + r.ClusterName() + " get requests"
		}
		if marks := hostload.OpenLabels(r, selected.Matches...); len(marks) > 0 {
			return "the subsets of " + r.ClusterName() + " depend on " + marks[0].Text
		}
	}
	if i := slices.IndexFunc(partners, s.hasUnreliableRoutes); i >= 0 {
		return partners[i].Name + " has errors or placeholders"
	}
	return ""
}

// hasUnreliableRoutes reports whether a linked neighbour has placeholders, or errors other than the clusters that were not read.
func (s *search) hasUnreliableRoutes(f *File) bool {
	if len(f.Configs) == 0 {
		return false
	}

	hasPlaceholders := func(name string) bool {
		filled := s.substitute(name, textIn(s.config.Input.Tree, name), false)
		return !s.canFill(filled.Text, placeholder.Find(filled.Text))
	}
	if hasPlaceholders(f.Name) || slices.ContainsFunc(f.Followed, hasPlaceholders) {
		return true
	}
	return slices.ContainsFunc(validate.RunFile(f.File, s.optionsFor(f)).Findings, func(found diag.Finding) bool {
		return found.Clients[diag.Envoy].Effect >= diag.Reject && found.MissingCluster == ""
	})
}

// rivalClusters returns pairs of clusters with one name, which ask for one of the folder's assignments in different bootstraps.
func (d *folder) rivalClusters(files []*File) (pairs [][2]*eds.Resource) {
	previous := map[string]*eds.Resource{}
	for _, r := range ResourcesOf(files) {
		if !awaitsServer(r) || !d.names[r.Name] || r.Bootstrap == nil {
			continue
		}
		if other := previous[r.ClusterName()]; other != nil && other.Bootstrap != r.Bootstrap {
			pairs = append(pairs, [2]*eds.Resource{other, r})
		}
		previous[r.ClusterName()] = r
	}
	return pairs
}

// readNamesakes returns the further files in and below a folder that may have an assignment with one of its names.
func (s *search) readNamesakes(ctx context.Context, home *folder, partners []*File) (files []*File) {
	tree := s.config.Input.Tree
	isRead := grouping.Set(withFollowed(partners), s.scope.Abs)
	for _, name := range s.listCandidates(ctx, nil).paths {
		if isRead[s.scope.Abs(name)] || !isWithin(s.folderOf(name), home.path) {
			continue
		}
		if home.hasNameIn(textIn(tree, name)) && !s.isLeftOut(name) {
			files = append(files, s.readUnpaired(tree, name)...)
		}
	}
	return files
}

// includesClusters reports whether the paths have EDS clusters, or a bootstrap that leads to some, in the folder of a directory.
func (c *Change) includesClusters(s *search, dir string) bool {
	return slices.ContainsFunc(s.listDirectory(s.homeOf(dir)), func(name string) bool {
		if !c.InScope(name) {
			return false
		}
		text := textIn(c.New, name)
		return skim.HasEDSClusters(text) || skim.HasCDS(text)
	})
}

// readUnpaired returns one version of those files that have an assignment without a cluster, or are templates with labels.
func (w *Workspace) readUnpaired(tree input.Tree, names ...string) (files []*File) {
	for _, name := range names {
		if !hasConfigExtension(name) && !placeholder.MatchesSourceGlobs(name) {
			continue
		}
		text := textIn(tree, name)
		f := w.Parse(name, text, false)
		isTemplate := f.Unevaluated() && skim.ContainsAny(text, "envoy.lb")
		isUnpaired := f.isPartial() && slices.ContainsFunc(f.Resources, lacksCluster)
		if isUnpaired || isTemplate {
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
		gained := namesOnlyIn(w.readUnpaired(c.New, text.Name), w.readUnpaired(c.Old, text.Name))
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
