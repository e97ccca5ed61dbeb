package deployment

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// This file decides which files of a base only keep a place for those of its overlays.

// IsStub reports whether a file lies in a directory such as base/, and every overlay replaces it. If they are all for tests, the base
// seems to be production. A file that the user has named is no stub. d may be nil.
func (d *Deployment) IsStub(file string) bool {
	if d == nil || d.set == nil || d.set.inputs.Named[file] {
		return false
	}

	builds := d.set.listingOf(file).Deployed
	keepsFile := func(b *Build) bool { return !b.file(file).IsReplaced }
	isForProduction := func(b *Build) bool { return TestEnvironmentOf(b.file(file).Successor) == "" }
	return !slices.ContainsFunc(builds, keepsFile) && slices.ContainsFunc(builds, isForProduction) && IsInCommonDirectory(file)
}

// StubAmong returns the file of an assignment, or else one of the files of its routes, if that is a stub. It returns "" unless every
// overlay is checked in its place, because a copy often has the mistake of its original. d may be nil.
func (d *Deployment) StubAmong(r *eds.Resource, routes ...string) string {
	files := append([]string{r.File}, routes...)
	stub := slices.IndexFunc(files, d.IsStub)
	if stub < 0 || r.Cluster == nil {
		return ""
	}

	builds := d.set.listingOf(r.File).Deployed
	if len(builds) == 0 || slices.ContainsFunc(builds, func(b *Build) bool { return !d.isChecked(b, r) }) {
		return ""
	}
	return files[stub]
}

// LacksOnlyInBase reports whether a cluster that a file of routes names is undefined only because of a stub: the overlays have
// their own clusters with that name, or their own routes without it. d may be nil.
func (d *Deployment) LacksOnlyInBase(routes, cluster string) bool {
	if d == nil || d.set == nil || d.Bootstrap == nil {
		return false
	}

	_, isDefined := d.set.clusterFiles[cluster]
	if isDefined && (d.IsStub(d.Bootstrap.File) || d.IsStub(d.Bootstrap.CDSFile)) {
		return true
	}

	namesItToo := func(other *Deployment) bool { return other.Bootstrap != d.Bootstrap && len(other.Senders(cluster)) > 0 }
	return d.IsStub(routes) && !slices.ContainsFunc(d.set.Deployments, namesItToo)
}

// isChecked reports whether the routes of a build are linked with its version of an assignment. A reference in an overlay's own
// bootstrap, cluster or listener does not lead to the files that it inherits.
func (d *Deployment) isChecked(b *Build, r *eds.Resource) bool {
	isReplaced := func(file string) bool { return b.file(file).IsReplaced }
	losesListenerOnly := func(c *Chain) bool { return isReplaced(c.Parts[0].File) && !isReplaced(c.Parts[len(c.Parts)-1].File) }
	losesBootstrap := d.Bootstrap != nil && isReplaced(d.Bootstrap.File)
	if losesBootstrap || isReplaced(r.Cluster.File) || slices.ContainsFunc(d.Chains(), losesListenerOnly) {
		return false
	}

	hosts := b.file(r.File)
	return !hosts.IsReplaced || d.set.versions[r.NamedBy].has(hosts.Successor)
}
