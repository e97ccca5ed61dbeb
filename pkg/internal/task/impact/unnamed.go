package impact

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/load/workspace"
)

// namedPart returns the clusters, listeners and routes of a file to which the compared paths lead.
func (s *side) namedPart(f *workspace.File) *workspace.File {
	isOtherCluster := func(r *eds.Resource) bool { return r.Cluster != nil && s.Unnamed[r.Cluster.File] }
	isOtherConfig := func(c *eds.Config) bool { return s.Unnamed[c.Entry.File] }
	return &workspace.File{File: &eds.File{
		Resources: slices.DeleteFunc(slices.Clone(f.Resources), isOtherCluster),
		Configs:   slices.DeleteFunc(slices.Clone(f.Configs), isOtherConfig),
	}}
}

// simulateDespiteCluster judges an assignment without an error that its cluster has outside the compared paths.
func (c *clusterComparer) simulateDespiteCluster(r *Result, u *update, cause *diag.Finding) error {
	c.report.Notes.Add(diag.Notef("cluster-context", "the cluster in %s has errors, which are set aside; validate that file to see them", cause.File))
	u.before.AssumeAccepted = true
	u.after.AssumeAccepted = true
	if err := setTraffic(r, u, u.clients()); err != nil {
		return err
	}
	return c.judgeUpdate(r, u)
}

// dropUnnamed removes the unchanged assignments and old errors outside the compared paths from the report.
func (c *comparison) dropUnnamed() {
	c.report.Results = slices.DeleteFunc(c.report.Results, func(r *Result) bool { return r.Same() && c.now.Unnamed[r.NewFile] })
	c.report.setAside = slices.DeleteFunc(c.report.setAside, func(e SharedError) bool { return c.now.Unnamed[e.File] })
	c.report.Notes = slices.DeleteFunc(c.report.Notes, func(n diag.Note) bool { return c.was.Unnamed[n.File] || c.now.Unnamed[n.File] })
}
