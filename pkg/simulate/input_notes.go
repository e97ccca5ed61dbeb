package simulate

import "github.com/edsctl/edsctl/pkg/eds"

// inputNotes names what the form of the input cannot tell, where that could change the shares.
func inputNotes(r *eds.Resource) []string {
	const remedy = "; use /config_dump?include_eds for the full assignment"
	switch {
	case r.Shape.ListsHosts() && len(r.Assignment.GetEndpoints()) == 0:
		return []string{"/clusters lists no hosts for this cluster; that is normal for aggregate and ORIGINAL_DST clusters, which still serve requests"}
	case r.Shape == eds.ShapeHostHealth:
		return []string{"the host list lacks weights, localities, priorities, metadata and policy, and istioctl's table also omits active health checks" + remedy}
	case r.Shape == eds.ShapeHostStatus:
		return []string{"/clusters lacks the load balancing policy (--cluster, --lb-policy), locality weights, metadata, drop_overloads and the overprovisioning factor" + remedy}
	}
	return nil
}
