package workspace

import "github.com/edsctl/edsctl/internal/read/skim"

// waitingProxy is a file with a cluster that has no hosts.
type waitingProxy struct {
	file     string
	template *File // set if it is an unfilled template
}

// waitingProxies has them by the name of the assignment that they ask for.
type waitingProxies map[string][]waitingProxy

// add records the clusters of a file that wait for one of the wanted names. A text that cannot be evaluated asks for every name
// that it has, apart from those of its static clusters.
func (all waitingProxies) add(f *File, wanted *folder) {
	switch {
	case f.template != nil && f.template.hasOutput, f.hasStandIn:
	case f.Unevaluated(), f.isNeighbour && f.hasSyntaxError():
		if !skim.HasEDSClusters(f.Data) {
			return
		}
		proxy := waitingProxy{file: f.Name}
		if f.Unevaluated() {
			proxy.template = f
		}
		for _, name := range skim.WithoutStaticClusters(wanted.namesIn(f.Data), f.Data) {
			all[name] = append(all[name], proxy)
		}
	case f.isWrittenConfig():
		for _, r := range f.Resources {
			hasHosts := f.Deployments != nil && f.Deployments.HasHosts(r)
			if wanted.names[r.Name] && awaitsServer(r) && !hasHosts {
				all[r.Name] = append(all[r.Name], waitingProxy{file: r.File})
			}
		}
	}
}
