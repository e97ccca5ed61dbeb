package workspace

import (
	"slices"
	"sync"

	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/project/routing"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/eds"
)

// This file describes the proxies of an inventory.

// addConfigs remembers the input through which each listener and route configuration was loaded.
func (inv *Inventory) addConfigs(f *File) {
	for _, c := range f.Configs {
		if inv.configs == nil {
			inv.configs = map[string]*File{}
		}
		inv.configs[c.Entry.File] = f
	}
}

// Proxies returns the deployments that have routing.
func (inv *Inventory) Proxies() []*routing.Proxy {
	var proxies []*routing.Proxy
	for _, d := range inv.Deployments {
		var first *File
		if listeners := d.Listeners(); len(listeners) > 0 {
			first = inv.configs[listeners[0].File]
		} else if routes := d.RouteConfigs(); len(routes) > 0 {
			first = inv.configs[routes[0].File]
		}
		if first != nil {
			proxies = append(proxies, routing.New(d, first.simulationOptions(), func() *diag.Finding { return inv.obstacleOf(d) }, inv.routingFile))
		}
	}
	return proxies
}

func (inv *Inventory) routingFile(name string) *routing.File { return inv.configs[name].forRouting() }

// forRouting returns nil for a nil file.
func (f *File) forRouting() *routing.File {
	if f == nil {
		return nil
	}
	return &routing.File{Configs: f.Configs, Report: f.Report, Sidecar: f.sidecar, Absence: AbsentError}
}

func (inv *Inventory) obstacleOf(d *deployment.Deployment) *diag.Finding {
	if d.Bootstrap != nil && inv.configs[d.Bootstrap.File] != nil {
		if found := inv.routingFile(d.Bootstrap.File).ObstacleOf(d.Bootstrap); found != nil {
			return found
		}
	}
	for _, a := range inv.Assignments { // an error such as a missing node shows only in the clusters that it affects
		if a.Deployment != d {
			continue
		}
		if found := a.Obstacle(); found != nil {
			return found
		}
	}
	return nil
}

// BootstrapRejections returns, for each proxy, the first error for which Envoy rejects its bootstrap, or the
// listeners or routes that this loads. Unlike an obstacle, that error may be in any listener or static cluster.
func (inv *Inventory) BootstrapRejections(asDocumented bool) map[*deployment.Deployment]*diag.Finding {
	rejections := map[*deployment.Deployment]*diag.Finding{}
	for _, d := range inv.Deployments {
		if d.Bootstrap == nil {
			continue
		}
		f := inv.configs[d.Bootstrap.File]
		if f == nil {
			rejections[d] = inv.selection().rejectionOf(d.Bootstrap, asDocumented)
			continue
		}
		if f.Unevaluated() {
			continue
		}

		if asDocumented && !f.Profile.Validation.AsDocumented {
			f = new(*f)
			f.Profile.Validation.AsDocumented = true
			f.report = sync.OnceValue(f.validate)
		}
		rejections[d] = f.forRouting().RejectionOf(d.Bootstrap)
	}
	return rejections
}

// WithoutEDSFile returns the clusters whose EDS file was not found, and for which no input has another assignment.
func (inv *Inventory) WithoutEDSFile() (clusters []*eds.Resource) {
	isMissingFile := func(p diag.Problem) bool { return p.Rule == "eds-path-not-found" }
	for _, f := range inv.Files {
		if f.Referenced {
			continue
		}
		for _, r := range f.Used() {
			if r.Cluster != nil && !canBeSimulated(r) && slices.ContainsFunc(r.Problems, isMissingFile) {
				clusters = append(clusters, r)
			}
			isUnnamed := f.selection != nil && f.selection.outside[r.File]
			if isUnnamed && r.NamedBy != nil && slices.ContainsFunc(r.NamedBy.Problems, isMissingFile) {
				clusters = append(clusters, r.NamedBy)
			}
		}
	}
	return clusters
}
