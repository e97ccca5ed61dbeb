package workspace

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/eds"
)

// One side of a comparison may be a copy of an EDS file, which no bootstrap loads. Each assignment is therefore paired once, and then
// compared under each cluster that a neighbour has for either version.

// setOtherUsesAside leaves a file one use of each assignment, preferably by a cluster that asks for its name.
func (f *File) setOtherUsesAside() {
	paired := map[definition]*eds.Resource{}
	for _, r := range f.Resources {
		key := definitionOf(r)
		first := paired[key]
		isBetter := f.hasContext(first) && !isAskedFor(first) && isAskedFor(r)
		if first == nil || isBetter {
			paired[key] = r
		}
	}

	var resources []*eds.Resource
	f.otherUses = map[*eds.Resource][]*eds.Resource{}
	for _, r := range f.Resources {
		if first := paired[definitionOf(r)]; first != r && f.hasContext(r) && r.Cluster != nil {
			f.otherUses[first] = append(f.otherUses[first], r)
		} else {
			resources = append(resources, r)
		}
	}
	f.Resources = resources
}

// withOtherUses returns the content of a file with the uses that were set aside.
func (f *File) withOtherUses() *eds.File {
	content := new(*f.File)
	content.Resources = slices.Clip(f.Resources)
	for _, r := range f.Resources {
		content.Resources = append(content.Resources, f.otherUses[r]...)
	}
	return content
}

// OtherUses returns copies of two versions of an assignment for each further cluster that loads its file. Those of the newer
// version count, unless it has no cluster.
func OtherUses(was, now *Assignment, p Profile) (uses [][2]*Assignment) {
	if was == nil || now == nil {
		return nil
	}
	owners := now.otherClusters
	if now.Cluster == nil {
		owners = was.otherClusters
	}
	for _, owner := range owners {
		use := [2]*Assignment{new(*was), new(*now)}
		for _, a := range use {
			a.Resource = new(*a.Resource)
			AttachCluster(a.Resource, owner, p)
		}
		uses = append(uses, use)
	}
	return uses
}

// ShareContext gives two versions of an assignment the same cluster if the user did not name the file of one, so that
// only what was named is compared. Either may be nil.
func ShareContext(was, now *Assignment, p Profile) {
	switch {
	case was == nil || was.Cluster == nil:
	case now == nil || now.Cluster == nil:
	case was.hasContext:
		AttachCluster(was.Resource, now.Resource, p)
	case now.hasContext:
		AttachCluster(now.Resource, was.Resource, p)
	}
}
