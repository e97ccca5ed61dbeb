package subscription

import (
	"slices"

	"github.com/edsctl/edsctl/pkg/diag"
)

// trafficSources are the fields that hold ADS and the sources of clusters, endpoints, listeners and routes.
var trafficSources = []string{"ads_config", "cds_config", "odcds", "eds_config", "leds_config", "lds_config", "rds", "scoped_routes", "vhds"}

// IsCutOff reports whether a finding says that a config source cannot reach its server. Validation reports no unknown
// cluster that CDS could supply.
func IsCutOff(f diag.Finding) bool {
	if f.Rule == "cluster-needs-http2" || f.Rule == "cluster-unknown" {
		return slices.ContainsFunc(f.Path, func(s diag.Step) bool { return slices.Contains(trafficSources, s.Name) })
	}
	return LacksADS(f)
}

// LacksADS reports whether a finding is the warning about an ads source in a bootstrap without ads_config. Envoy then
// starts only if an override adds one.
func LacksADS(f diag.Finding) bool {
	return f.Rule == "config-source-invalid" && len(f.Path) > 0 && f.Path[len(f.Path)-1].Name == "ads"
}
