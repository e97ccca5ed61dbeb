package source

// ClusterRequest says what became of the request for a server's clusters.
type ClusterRequest int

// The outcomes. ClustersNotRequested also stands for a source that is not a server.
const (
	ClustersNotRequested ClusterRequest = iota
	ClustersAnswered
	ClustersRefused
	ClustersTimedOut
)

// ClusterLookup says what has become of the request for the clusters of named assignments, once one of those has arrived.
func (s *Server) ClusterLookup(hasClusters bool) ClusterRequest {
	switch {
	case hasClusters:
		return ClustersAnswered
	case s.ClusterWait == 0, len(s.Names) == 0:
		return ClustersNotRequested
	case s.contact.RefusesClusters.Load():
		return ClustersRefused
	}
	return ClustersTimedOut
}

// outcome is what a request for all clusters amounts to if it ends in this state.
func (state cdsState) outcome() ClusterRequest {
	switch state {
	case cdsSilent:
		return ClustersTimedOut
	case cdsRefused:
		return ClustersRefused
	}
	return ClustersAnswered
}
