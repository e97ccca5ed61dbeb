package monitor

import (
	"cmp"
	"slices"

	"github.com/edsctl/edsctl/internal/model/coverage"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// CheckEnd brings the reports up to the end of a recording, whose clusters may have changed after their assignments. names are
// the subscribed ones, or empty for all.
func (c *Checker) CheckEnd(names []string) {
	for _, name := range c.order {
		c.recheck(name)
	}

	s, reported := &c.clusters, c.Report()
	for _, fault := range s.affecting(names, s.affecting(c.Only, s.standing)) {
		finding := clusterFinding(fault)
		if hasFinding(&reported, finding) {
			continue
		}
		all := []checked{{resource: fault.Resource}}
		c.validate(all, c.group(all))
		c.rejectedClusters = append(c.rejectedClusters, validate.Report{Resources: all[0].Resources, Findings: []diag.Finding{finding}})
	}
}

// recheck validates the latest version of an assignment with the clusters that use it now.
func (c *Checker) recheck(name string) {
	r := c.pair(c.resources[name])
	if r.Assignment == nil || r.Cluster == nil {
		return
	}

	if r != c.resources[name] {
		all := []checked{{resource: r}}
		c.validate(all, c.group(all))
		c.reports[name] = all[0].Report
	}
	for _, user := range c.clusters.held.users[name] {
		if user.message != r.Cluster.Message {
			shared := *r
			shared.Cluster = &eds.Cluster{Message: user.message}
			c.addReport(name, &shared)
		}
	}
}

// Coverage counts the parts of Report if some of them are clusters.
func (c *Checker) Coverage() coverage.Summary {
	if len(c.rejectedClusters) == 0 {
		return coverage.Summary{}
	}
	return coverage.Summary{Checked: coverage.Counts{coverage.Cluster: len(c.rejectedClusters), coverage.Assignment: len(c.order)}}
}

// hasFinding reports whether a report has a finding about the same assignment or cluster. Without a message, any of the rule counts.
func hasFinding(r *validate.Report, wanted diag.Finding) bool {
	return slices.ContainsFunc(r.Findings, func(f diag.Finding) bool {
		if f.Rule != wanted.Rule || f.Message != cmp.Or(wanted.Message, f.Message) {
			return false
		}
		cluster := r.Resources[f.ResourceIndex].Cluster
		return f.Resource == wanted.Resource || cluster != nil && cluster.Name == wanted.Resource
	})
}
