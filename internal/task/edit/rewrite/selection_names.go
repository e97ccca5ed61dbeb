package rewrite

import (
	"maps"

	"github.com/edsctl/edsctl/internal/text/document"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/selector"
)

// Members returns the selectors with their lists taken apart.
func (all Selectors) Members() (members Selectors) {
	for _, s := range all {
		members = append(members, selector.Members(s)...)
	}
	return members
}

// Spell returns a selector in which cluster= names the file's assignments, because verbs do not see their clusters.
func (f *File) Spell(s selector.Selector) selector.Selector {
	return selector.ForAssignments(s, assignmentNamesByFile(f.Resources)[f.Name])
}

// assignmentNamesByFile returns assignmentNames for each file.
func assignmentNamesByFile(resources []*eds.Resource) map[string]map[string]string {
	byFile := map[string][]*eds.Resource{}
	for _, r := range resources {
		byFile[r.File] = append(byFile[r.File], r)
	}

	names := map[string]map[string]string{}
	for file, own := range byFile {
		names[file] = assignmentNames(own)
	}
	return names
}

// assignmentNames maps the names of clusters to those of their assignments. It leaves out a name that an assignment has
// itself, and an assignment whose name would select another one too.
func assignmentNames(resources []*eds.Resource) map[string]string {
	names := map[string]string{}
	nodes := map[string]map[document.Node]bool{}
	for _, r := range resources {
		name := r.Assignment.GetClusterName()
		if nodes[name] == nil {
			nodes[name] = map[document.Node]bool{}
		}
		if !r.Followed { // otherwise it is a cluster's copy
			nodes[name][r.Node] = true
		}
		if r.Cluster != nil && r.HasName(r.Cluster.Message.GetName()) {
			names[r.Cluster.Message.GetName()] = name
		}
	}

	maps.DeleteFunc(names, func(cluster, name string) bool { return nodes[cluster] != nil || len(nodes[name]) > 1 })
	return names
}
