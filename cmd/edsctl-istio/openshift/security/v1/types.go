// Package v1 declares the names with which Istio's injector chooses a proxy's user on OpenShift.
package v1

// The annotations of a Namespace that hold its user and group IDs.
const (
	UIDRangeAnnotation           = "openshift.io/sa.scc.uid-range"
	SupplementalGroupsAnnotation = "openshift.io/sa.scc.supplemental-groups"
)

// IDRange is an inclusive range of IDs.
type IDRange struct{ Min, Max int64 }
