package monitor

import (
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/live/source"
	"github.com/edsctl/edsctl/internal/live/xds"
	"github.com/edsctl/edsctl/internal/model/subscription"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/validate"
)

// FetchEvent is Event for a fetch. If the names that it asks for have changed, the event belongs to a new attempt.
func (c *Checker) FetchEvent(server *source.Server, ev *xds.Event) error {
	if !slices.Equal(c.fetchedNames, server.Names) {
		c.fetchedNames, c.named = server.Names, server.Named
		c.clusters, c.fetched = checkedClusters{}, nil
	}

	if len(c.fetchedNames) > 0 && ev.Kind == xds.Received && !ev.IsCDS() {
		c.fetched = append(c.fetched, ev)
	}
	return c.Event(ev)
}

// CheckRemainingClusters completes the reports of a fetch with the EDS clusters that no response has covered: those that came
// after their assignment, those that share one with another, and the rejected ones that got none.
func (c *Checker) CheckRemainingClusters(server *source.Server, f *source.Fetched) {
	if c.Off {
		return
	}

	users := c.clustersByAssignment(server, f)
	hasLateCluster := func(name string) bool { return len(users[name]) > 0 && c.lacksCluster(name) }
	if slices.ContainsFunc(c.order, hasLateCluster) {
		for _, ev := range c.fetched { // whole responses, because one assignment can decide the verdict on another
			_ = c.Event(ev) // it has been answered
		}
	}

	for _, held := range f.Assignments {
		if held.Assignment == nil || held.Inline || len(users[held.Name]) < 2 {
			continue
		}
		for _, message := range users[held.Name] {
			if c.named.Excludes(message) {
				continue
			}
			r := *held.Assignment
			r.Cluster = &eds.Cluster{Message: message}
			c.addReport(held.Name, &r)
		}
	}

	for _, fault := range c.clusters.faults {
		e, usesEDS := subscription.OfCluster(fault.Resource.Cluster.Message)
		isNamed := slices.Contains(server.Names, e.Name) && !c.named.Excludes(e.Cluster)
		isWanted := len(server.Names) == 0 || isNamed
		isShadowed := slices.Contains(c.StaticClusters, e.Cluster.GetName())
		if usesEDS && isWanted && !isShadowed && !fault.Early && c.lacksCluster(e.Name) {
			c.addReport(e.Name, fault.Resource)
		}
	}
}

// lacksCluster reports whether no report has judged an assignment together with a cluster.
func (c *Checker) lacksCluster(name string) bool {
	report := c.latest(name)
	return report == nil || report.Resources[0].Cluster == nil
}

func (c *Checker) clustersByAssignment(server *source.Server, f *source.Fetched) map[string][]*clusterv3.Cluster {
	users := map[string][]*clusterv3.Cluster{}
	for _, e := range server.Proxy.Subscriptions.Assignments {
		if slices.Contains(c.StaticClusters, e.Cluster.GetName()) {
			users[e.Name] = append(users[e.Name], e.Cluster)
		}
	}
	for _, served := range f.Tracker.Clusters() {
		if served.IsEDS() && !slices.Contains(c.StaticClusters, served.Name) {
			users[served.Service] = append(users[served.Service], served.Message)
		}
	}
	return users
}

// addReport validates a resource, and adds its new findings and its rejection to the report of a name.
func (c *Checker) addReport(name string, r *eds.Resource) {
	all := []checked{{resource: r}}
	c.validate(all, c.group(all))

	report, isKnown := c.reports[name]
	if !isKnown {
		c.order = append(c.order, name)
	}
	if !isKnown || !c.rejects(name) && isRejection(all[0].Resources[0].Verdicts[c.Client]) {
		report.Resources = all[0].Resources
	}
	for _, f := range all[0].Findings {
		isSame := func(old diag.Finding) bool {
			return old.Rule == f.Rule && old.Message == f.Message && old.Path.String() == f.Path.String()
		}
		switch i := slices.IndexFunc(report.Findings, isSame); {
		case i < 0:
			report.Findings = append(report.Findings, f)
		case f.Severity > report.Findings[i].Severity:
			report.Findings[i] = f
		}
	}

	if c.reports == nil {
		c.reports = map[string]validate.Report{}
	}
	c.reports[name] = report
}
