package eds

import (
	endpointv3 "github.com/envoyproxy/go-control-plane/envoy/config/endpoint/v3"

	"github.com/edsctl/edsctl/internal/base/envoyapi"
	"github.com/edsctl/edsctl/pkg/diag"
)

// AbsentResource returns an entry without an assignment, which carries problems of a file through validation.
func AbsentResource(file string, problems ...diag.Problem) *Resource {
	empty := &endpointv3.ClusterLoadAssignment{}
	return &Resource{File: file, Absent: true, Assignment: empty, Original: empty, Problems: problems}
}

// ReportedConfig returns an entry for a problem that a running Envoy reports about configuration that it does not use.
func ReportedConfig(file, name string, p diag.Problem) *Config {
	r := AbsentResource(file, p)
	r.Name = name
	r.APIVersion = envoyapi.V3
	r.Shape = ShapeConfigDump
	r.Source = FromSotW
	r.Origin = OriginCDS
	return &Config{Inactive: true, Entry: r}
}
