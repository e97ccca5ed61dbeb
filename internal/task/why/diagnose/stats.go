package diagnose

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/project/workspace"
)

// adoptStats makes each /stats page a proxy of its own if the input has no other page, and removes the errors about them from
// inputErr. Beside other pages, statistics that belong to none are probably misnamed.
func (d *diagnosis) adoptStats(inputErr error) error {
	if slices.ContainsFunc(d.inv.Files, func(f *workspace.File) bool { return f.Pages != nil || d.Live[f.Name] != nil }) {
		return inputErr
	}
	for _, f := range d.inv.Files {
		if stats := f.LoneStats(); len(bytes.TrimSpace(stats)) > 0 { // a failed download leaves an empty file
			inputErr = without(inputErr, f.Err)
			f.Err, f.Pages = nil, &workspace.Pages{Stats: workspace.Page{Name: f.Name, Data: stats}}
		}
	}
	return inputErr
}

// without removes an error from those that errors.Join has joined.
func without(err, unwanted error) error {
	joined, ok := err.(interface{ Unwrap() []error })
	if !ok {
		if errors.Is(err, unwanted) {
			return nil
		}
		return err
	}
	var rest []error
	for _, e := range joined.Unwrap() {
		rest = append(rest, without(e, unwanted))
	}
	return errors.Join(rest...)
}

// addClusterStats adds what the gauges show of the clusters whose hosts no other page shows.
func (d *diagnosis) addClusterStats(p *proxy) {
	if p.live {
		return
	}

	for _, name := range p.clusterNames(p.period.to) {
		c, r := p.clusterCounts(name), p.resource(name)
		scope := c[0].to
		if r == nil && scope != nil {
			d.addCountedMaintenance(p, name, scope[admindump.MaintenanceRefused], nil, Failing)
		}

		healthy, total := c.now(healthyHosts), c.now(totalHosts)
		hasUnhealthy := c.shows(healthyHosts) && healthy < total
		showsHosts := r != nil && len(r.Hosts) > 0
		isReported := d.find(p.Name, admindump.OfCluster, name, healthStatus, noUsableHost, panicMode) != nil
		if !hasUnhealthy || showsHosts || isReported {
			continue
		}

		cause := Cause{
			Code: healthStatus, Effect: Warning, Subject: name, kind: admindump.OfCluster, stage: atHost, proxy: p.Name,
			Message: fmt.Sprintf("cluster %q has %d of %d hosts healthy", name, healthy, total),
			Fix:     "pass /clusters too, whose health flags say why",
		}
		for _, stat := range []admindump.Stat{scope[healthyHosts], scope[totalHosts]} {
			cause.Evidence = append(cause.Evidence, Evidence{File: p.fileOf("/stats"), Name: stat.Name, Value: stat.Value})
		}
		d.add(cause)
	}
}

// examineCountedClusters records that the question leads to the clusters of which only statistics are known.
func (d *diagnosis) examineCountedClusters(p *proxy) {
	if p.live {
		return
	}

	asksAboutAll := d.Name == "" && d.Request == nil
	asked := p.period.to.stats.ScopeName(ofCluster, d.Name)
	for _, name := range p.clusterNames(p.period.to) {
		if p.resource(name) == nil && (asksAboutAll || name == asked) {
			d.examined[name] = true
			d.examined[d.Name] = true
			d.Checked.Clusters++
		}
	}
}
