package match

import (
	"bytes"
	"cmp"
	"slices"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/model/xdsfile"
	"github.com/edsctl/edsctl/internal/project/plan"
	"github.com/edsctl/edsctl/internal/project/workspace"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/internal/text/skim"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file finds the routes, clusters and hosts that a proxy got, still asks for, and no longer gets. It does not matter whether
// they were deleted, misspelt or moved away.

// Template is a file of the new side that was not evaluated.
type Template struct {
	*workspace.File
	OldText func() []byte // nil if it is new
}

// Ref names a resource of the old side, with the kind of change that removes it.
type Ref struct {
	Removal    diff.Kind
	Name, File string
}

// RefOfHosts returns that of an assignment.
func RefOfHosts(r *eds.Resource) Ref { return Ref{diff.AssignmentRemoved, r.Name, r.File} }

// RefOfCluster returns that of the cluster of a resource.
func RefOfCluster(r *eds.Resource) Ref {
	return Ref{result.KindClusterRemoved, r.ClusterName(), side.ClusterPlace(r).File}
}

// RefOfRoutes returns that of a route configuration in a file.
func RefOfRoutes(config *routev3.RouteConfiguration, file string) Ref {
	return Ref{diff.RouteRemoved, config.GetName(), file}
}

// unmet is such a resource. It has a departure instead of a proxy if the files cannot show whether any proxy lacks it.
type unmet struct {
	Ref
	at side.Place

	proxy   *side.Proxy // of the new side
	cluster string      // whose requests are lost; "" for routes
	asked   string      // the name that the proxy now asks for

	departure   *plan.Departure
	isSeparated bool // see Options.Separated
	isReported  bool
}

// unmetTable has each resource once.
type unmetTable struct {
	all   []*unmet
	byRef map[Ref]*unmet
	// mayBeMet has those that a template or an unlinked key may still supply.
	mayBeMet map[Ref]bool
}

func (t *unmetTable) add(u unmet) {
	if t.byRef[u.Ref] == nil {
		t.all, t.byRef[u.Ref] = append(t.all, &u), &u
	}
}

// ShowsUnmet reports whether each side has all that its proxies get from files. In a mesh, a loss is reported for its Service.
func (c *Comparison) ShowsUnmet() bool { return c.BothWhole() && c.ComparesAll() && !c.IsGenerated() }

func (c *Comparison) findUnmet() unmetTable {
	t := unmetTable{byRef: map[Ref]*unmet{}, mayBeMet: map[Ref]bool{}}
	if !c.ShowsUnmet() {
		return t
	}

	for _, p := range c.Proxies {
		if p.Old == nil || p.New == nil {
			continue
		}
		for _, u := range slices.Concat(c.unmetRoutes(p), unmetClusters(p)) {
			u.isSeparated = slices.Contains(c.Separated, u.File)
			if c.mayStillBeMet(u) {
				t.mayBeMet[u.Ref] = true
			} else {
				t.add(u)
			}
		}
	}

	for _, d := range c.Departures {
		if u := c.unmetOf(d); u.at.Resource != nil && c.Old.Contents[u.File] != nil && !c.mayStillBeMet(u) {
			t.add(u)
		}
	}
	return t
}

// mayStillBeMet reports whether a resource may come from a key that edsctl can no longer follow, or from a template that newly
// has its name. Those have reviews of their own.
func (c *Comparison) mayStillBeMet(u unmet) bool {
	if c.Unlinked.LedTo(u.File, c.SpanOf(u.at).Start.Line) {
		return true
	}
	return slices.ContainsFunc(c.Templates, func(t Template) bool {
		name := cmp.Or(u.asked, u.Name)
		switch isRenamed := name != u.Name; {
		case t.Name == c.SamePath(u.File):
			return isRenamed || !bytes.Equal(t.Data, t.OldText())
		case skim.ContainsWord(t.Data, name):
			return isRenamed || !skim.ContainsWord(t.OldText(), name)
		}
		return false
	})
}

// unmetRoutes leaves out a chain that asks another source, or whose RDS file is now missing. Those changes have their own reasons.
func (c *Comparison) unmetRoutes(p ProxyPair) (lost []unmet) {
	for _, now := range p.New.Chains() {
		rds := now.HTTP.GetRds()
		if rds == nil || now.Config != nil {
			continue
		}

		was := chainBefore(p.Old, now)
		if was == nil || !side.AskSameSource(was.HTTP.GetRds(), rds) {
			continue
		}
		at := c.Old.Places[was.Config]
		if old := c.Old.Contents[at.File]; old == nil || old.IsReferenced() && c.lacksRDSFile(now) {
			continue
		}
		lost = append(lost, unmet{Ref: RefOfRoutes(was.Config, at.File), at: at, proxy: p.New, asked: rds.GetRouteConfigName()})
	}
	return lost
}

// chainBefore returns an old chain that got routes by RDS: one that asked for the same name as a new chain, or else one with its name.
func chainBefore(was *side.Proxy, now *deployment.Chain) *deployment.Chain {
	var namesake *deployment.Chain
	for _, ch := range was.Chains() {
		switch {
		case ch.HTTP.GetRds() == nil || ch.Config == nil:
		case ch.Config.GetName() == now.HTTP.GetRds().GetRouteConfigName():
			return ch
		case ch.Name == now.Name:
			namesake = ch
		}
	}
	return namesake
}

func (c *Comparison) lacksRDSFile(ch *deployment.Chain) bool {
	entry := c.New.Places[ch.Listener].Resource
	return entry != nil && slices.ContainsFunc(entry.References, func(ref xdsfile.Reference) bool {
		return ref.Kind == xdsfile.RDS && ref.For == ch.HTTP.GetRds().GetRouteConfigName() && ref.IsMissing()
	})
}

// unmetClusters returns the clusters and the served hosts that requests need. The hosts of an EDS file are judged with that file.
func unmetClusters(p ProxyPair) (lost []unmet) {
	for _, name := range p.Old.ClusterNames() {
		was, now := p.Old.Assignment(name), p.New.Assignment(name)
		switch {
		case was == nil:
		case !p.New.FindsCluster(name):
			if p.New.SendsTo(name) {
				lost = append(lost, unmet{Ref: RefOfCluster(was), at: side.ClusterPlace(was), proxy: p.New, cluster: name, asked: name})
			}
		case now != nil && deployment.NeedsAssignment(now) && len(p.New.HostsOf(now)) == 0:
			for _, hosts := range grouping.Where(p.Old.HostsOf(was), side.IsPairedByName) {
				if p.New.SendsTo(name) {
					lost = append(lost, unmet{Ref: RefOfHosts(hosts), at: side.AssignmentPlace(hosts), proxy: p.New, cluster: name, asked: now.Name})
				}
			}
		}
	}
	return lost
}

func (c *Comparison) unmetOf(d plan.Departure) unmet {
	u := unmet{departure: &d}
	switch config, isRoutes := d.Message.(*routev3.RouteConfiguration); {
	case isRoutes:
		u.at = c.Old.Places[config]
		u.Ref = RefOfRoutes(config, u.at.File)
	case d.Resource.Cluster != nil && d.Resource.Cluster.Message == d.Message:
		u.Ref, u.at = RefOfCluster(d.Resource), side.ClusterPlace(d.Resource)
	default:
		u.Ref, u.at = RefOfHosts(d.Resource), side.AssignmentPlace(d.Resource)
	}
	return u
}
