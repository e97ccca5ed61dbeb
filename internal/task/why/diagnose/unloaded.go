package diagnose

import (
	"maps"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/task/status/drift"
	"github.com/edsctl/edsctl/pkg/eds"
)

// deferUnloadedFailures makes a failure that files predict a warning, if no running proxy has loaded what brings it about.
func (d *diagnosis) deferUnloadedFailures() {
	proxies := slices.Collect(maps.Values(d.proxies))
	if len(proxies) == 0 {
		return
	}

	for _, c := range d.Causes {
		isPrediction := c.proxy == "" && c.Effect == Failing && c.Measured == nil
		if isPrediction && grouping.Every(proxies, func(p *proxy) bool { return d.isSpared(p, p.withOwnSubject(*c)) }) {
			c.Effect = Warning
			c.Message = "requests would fail if the proxy loaded the files: " + c.Message
			c.Fix = "check the files before the proxy loads them: " + c.Fix
		}
	}
}

// withOwnSubject returns a cause about a bare assignment as one about the proxy's cluster for that assignment.
func (p *proxy) withOwnSubject(c Cause) *Cause {
	if c.kind != admindump.OfCluster || c.Code == clusterMissing || p.resource(c.Subject) != nil {
		return &c
	}
	if i := slices.IndexFunc(p.Resources, func(r *eds.Resource) bool { return r.Name == c.Subject }); i >= 0 {
		c.Subject = p.Resources[i].ClusterName()
	}
	return &c
}

// isSpared reports whether a proxy differs from the files where they have a cause, and its pages show that it is free of the cause.
func (d *diagnosis) isSpared(p *proxy, c *Cause) bool {
	isShared := func(own *Cause) bool {
		isCounted := own.counts != nil && slices.Contains(own.counts.explained, c.Code) && own.Effect != Warning
		return own.proxy == p.Name && own.Subject == c.Subject && (own.Code == c.Code || isCounted)
	}
	keepsCluster := c.Code == clusterMissing && p.resource(c.Subject) != nil // an emptied CDS file is not compared
	hasDifference := func(with *comparison) bool {
		isWithFiles := with.isUsable() && !with.isServer && !with.isSlices
		return isWithFiles && (keepsCluster || slices.ContainsFunc(with.reasons(), c.mayFollowFrom))
	}
	return p.couldShow(c) && !slices.ContainsFunc(d.Causes, isShared) && slices.ContainsFunc(d.comparisons[p.Name], hasDifference)
}

// mayFollowFrom reports whether a reason is a difference in the cluster of a cause, or in the file of its route.
func (c *Cause) mayFollowFrom(r *drift.Reason) bool {
	switch {
	case r.Code != drift.CodeDiffers:
		return false
	case r.Kind == admindump.OfCluster:
		return c.isAbout(r.Kind, r.Subject)
	}
	return slices.ContainsFunc(c.Evidence, func(e Evidence) bool { return e.File == r.File })
}

// couldShow reports whether the proxy's pages would show a cause if the proxy had it.
func (p *proxy) couldShow(c *Cause) bool {
	switch {
	case c.Code == noHosts:
		return true
	case c.stage == atRoute, c.Code == clusterMissing, c.Code == outsideSubset:
		return len(p.chains) > 0
	}
	return p.knowsSettings(c.Subject) && p.resource(c.Subject).Shows().Has(eds.ShowsPolicy)
}
