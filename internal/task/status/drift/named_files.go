package drift

import (
	"cmp"
	"maps"
	"path"
	"path/filepath"
	"slices"

	"github.com/edsctl/edsctl/internal/model/xdsfile"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/pkg/eds"
)

// namedFile is a file that a config source of the reference names.
type namedFile struct {
	*xdsfile.Reference
	bootstrap *eds.Bootstrap // that leads to it; may be nil
}

func namedFilesOf(f *workspace.File) (all []namedFile) {
	add := func(entry *eds.Resource) {
		for i := range entry.References {
			all = append(all, namedFile{&entry.References[i], entry.Bootstrap})
		}
	}
	for _, r := range f.Used() {
		add(cmp.Or(r.NamedBy, r))
	}
	for _, c := range f.Configs {
		add(c.Entry)
	}
	return all
}

// subject returns the subscription that the file is for.
func (f namedFile) subject() subject {
	switch f.Kind {
	case xdsfile.CDS:
		return allCDS
	case xdsfile.LDS:
		return allLDS
	case xdsfile.RDS:
		return routesNamed(f.For)
	}
	return clusterNamed(f.For)
}

func (f namedFile) isReadBy(s *snapshot) bool {
	return path.Clean(s.watchedFile(f.subject())) == path.Clean(f.Path)
}

// isDeployed reports whether the file lies at Envoy's own path. Anywhere else, it may be a placeholder that a sidecar replaces.
func (f namedFile) isDeployed() bool {
	return !f.IsMissing() && workspace.LiesAt(f.File, f.Path)
}

// heldNames returns the names of the resources that a proxy has from the file's subscription.
func (f namedFile) heldNames(s *snapshot) []string {
	switch f.Kind {
	case xdsfile.CDS:
		names := slices.AppendSeq(slices.Collect(maps.Keys(s.clusters)), maps.Keys(s.warming))
		return slices.DeleteFunc(names, func(name string) bool { return !s.config(name).viaCDS })
	case xdsfile.LDS:
		return slices.Collect(maps.Keys(s.listeners))
	case xdsfile.RDS:
		return []string{f.For}
	}
	return []string{s.config(f.For).service}
}

// isComparable reports whether the file says all that a proxy should have from its subscription.
func (f namedFile) isComparable(s *snapshot) bool {
	switch {
	case f.Problem != nil, f.IsTemplate:
		return false
	case f.Kind == xdsfile.RDS: // the loader gives an empty file no routes
		return true
	case f.Kind != xdsfile.EDS && f.isDeployed(): // an empty EDS file leaves the endpoints as they are
		return true
	}
	return slices.ContainsFunc(f.heldNames(s), func(name string) bool { return slices.Contains(f.Names, name) })
}

// comparedName returns the name of a comparable file, or "" for any other and for the zero value.
func (f namedFile) comparedName(s *snapshot) string {
	if f.Reference == nil || !f.isComparable(s) {
		return ""
	}
	return f.File
}

// nodeFit says how well the node of a bootstrap fits that of a proxy.
type nodeFit int

const (
	otherCluster nodeFit = iota
	unknownNode
	sameCluster
	sameID
)

func (f namedFile) fit(s *snapshot) nodeFit {
	switch b := f.bootstrap; {
	case b == nil:
		return unknownNode
	case s.isInOtherCluster(b) && !eds.HasPlaceholder(b.NodeCluster):
		return otherCluster
	case b.NodeID != "" && b.NodeID == s.node.GetId():
		return sameID
	case b.NodeCluster != "" && b.NodeCluster == s.node.GetCluster():
		return sameCluster
	}
	return unknownNode
}

// namedBy leaves out the files of other bootstraps than a proxy's own, which is nil if it is not known.
func (d *definitions) namedBy(own *bootstrapFile) []namedFile {
	return slices.DeleteFunc(slices.Clone(d.named), func(f namedFile) bool {
		return own != nil && f.bootstrap != nil && f.bootstrap != own.Bootstrap
	})
}

// filesReadBy returns the file for each subscription of a proxy, where its node and its path single one out.
func (d *definitions) filesReadBy(s *snapshot, named []namedFile) map[subject]namedFile {
	candidates := map[subject][]namedFile{}
	for _, f := range named {
		if f.isReadBy(s) && f.fit(s) != otherCluster {
			candidates[f.subject()] = append(candidates[f.subject()], f)
		}
	}

	chosen := map[subject]namedFile{}
	for of, files := range candidates {
		best := slices.MaxFunc(files, func(a, b namedFile) int { return cmp.Compare(a.fit(s), b.fit(s)) })
		fitsAsWell := func(f namedFile) bool { return f.File != best.File && f.fit(s) == best.fit(s) }
		if best.IsMissing() || slices.ContainsFunc(files, fitsAsWell) {
			continue
		}
		if best.isDeployed() || !d.hasNamesake(s, best) {
			chosen[of] = best
		}
	}
	return chosen
}

// hasNamesake reports whether a file in another directory, which no bootstrap names, may be what the proxy got in place of f.
func (d *definitions) hasNamesake(s *snapshot, f namedFile) bool {
	mayReplace := func(file string) bool {
		if file == f.File || d.hasBootstrap[file] {
			return false
		}
		return workspace.AbsPath(filepath.Dir(file)) != workspace.AbsPath(filepath.Dir(f.File))
	}
	return slices.ContainsFunc(f.heldNames(s), func(name string) bool {
		return slices.ContainsFunc(d.definedIn[resourceName{f.Kind, name}], mayReplace)
	})
}
