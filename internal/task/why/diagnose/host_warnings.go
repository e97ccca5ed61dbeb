package diagnose

import (
	"slices"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

type hostKey struct{ cluster, address string }

// indexHostWarning records a warning of validate under the hosts whose failures it could explain.
func (x *findingIndex) indexHostWarning(f *diag.Finding) {
	r := x.assignments[resourceKey{f.File, f.Resource}]
	if r == nil || f.Severity != diag.Warning {
		return
	}
	if plays(f.Rule, simulated|ignoresWeights) || admindump.IsStateRule(f.Rule) {
		return
	}

	cluster := r.ClusterName()
	if f.ResourceIndex >= 0 && x.Resources[f.ResourceIndex].Cluster != nil { // several clusters can share the assignment
		cluster = x.Resources[f.ResourceIndex].Cluster.Name
	}
	for _, e := range envoyapi.EndpointsAt(r.Assignment, f.Path) {
		key := hostKey{cluster, simulate.EnvoyAddress(e.GetEndpoint().GetAddress())}
		x.hostWarnings[key] = append(x.hostWarnings[key], Evidence{File: f.File, Line: f.Span.Start.Line, Name: f.Rule, Value: f.Message})
	}
}

// warningsAbout returns the first warning of each rule about some failing hosts. It ignores what other proxies hold.
func (d *diagnosis) warningsAbout(proxy, cluster string, addresses ...string) (out []Evidence) {
	for _, address := range addresses {
		for _, warning := range d.findings.hostWarnings[hostKey{cluster, address}] {
			ofOtherProxy := proxy != "" && warning.File != proxy && d.proxies[warning.File] != nil
			isListed := slices.ContainsFunc(out, func(e Evidence) bool { return e.Name == warning.Name })
			if !ofOtherProxy && !isListed {
				out = append(out, warning)
			}
		}
	}
	return out
}

// warningsAboutBlamed is warningsAbout for the cluster of the host that is most to blame.
func (a *auditor) warningsAboutBlamed(blamed []hostCounts) []Evidence {
	if len(blamed) == 0 {
		return nil
	}

	var addresses []string
	for _, h := range blamed {
		if h.cluster == blamed[0].cluster {
			addresses = append(addresses, h.address)
		}
	}
	return a.warningsAbout(a.proxy.Name, blamed[0].cluster, addresses...)
}
