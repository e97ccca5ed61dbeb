package eds

import (
	"github.com/edsctl/edsctl/internal/base/envoyapi"
)

// fileKind is the discovery service whose resources a referenced file must hold, such as "CDS". The empty kind reads as EDS.
type fileKind string

const (
	edsFile fileKind = "EDS"
	cdsFile fileKind = "CDS"
)

// noun returns the kind as it appears in a message, such as "a CDS file".
func (k fileKind) noun() string {
	switch k {
	case "":
		return edsFile.noun()
	case cdsFile:
		return "a CDS file"
	}
	return "an " + string(k) + " file"
}

// resourceType names the type that the loader looks for in the file. Listeners and routes are read separately.
func (k fileKind) resourceType() string {
	if k == cdsFile {
		return "Cluster"
	}
	return "ClusterLoadAssignment"
}

// typeURL returns the type of the resources in the file.
func (k fileKind) typeURL() string {
	switch k {
	case cdsFile:
		return envoyapi.ClusterURL(envoyapi.V3)
	case "LDS":
		return "type.googleapis.com/" + listenerMessage
	case "RDS":
		return "type.googleapis.com/" + routeConfigMessage
	}
	return envoyapi.AssignmentURL(envoyapi.V3)
}

// shapeHint says how to turn a bare resource into the response that the file must hold.
func (k fileKind) shapeHint() string {
	return `put the resource under "resources" with "@type": ` + k.typeURL() + ", as 'edsctl validate --fix' does"
}
