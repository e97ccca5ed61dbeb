package workspace

// One side of a comparison may be a copy of an EDS file, which then takes its cluster from the other side.

// HasOwnCluster reports whether the inputs themselves give the assignment a cluster, and not only a neighbour or --cluster.
func (a Assignment) HasOwnCluster() bool {
	if a.hasContext || !ShowsCluster(a.Resource) {
		return false
	}
	return a.Reported() || a.NamedBy != nil || !a.Cluster.FromFlag
}

// WithoutCluster returns a copy of the assignment as it is if no cluster uses its file.
func (a Assignment) WithoutCluster() Assignment {
	r := *a.Resource
	r.Cluster, r.NamedBy, r.Bootstrap = nil, nil, nil
	return Assignment{Resource: &r, Validation: a.Validation}
}

// CopyFor returns a copy of the assignment to compare with a use of its other version. If both have a cluster, it gets that of the use.
func (a Assignment) CopyFor(use *Assignment, p Profile) *Assignment {
	a.Resource = new(*a.Resource)
	if a.Cluster != nil && use.Cluster != nil {
		a.replaceCluster(use, p)
	}
	return &a
}

// ShareContext gives two versions of an assignment the same cluster if the user did not name the file of one, so that
// only what was named is compared. Either may be nil.
func ShareContext(was, now *Assignment, p Profile) {
	switch {
	case was == nil || was.Cluster == nil:
	case now == nil || now.Cluster == nil:
	case was.hasContext:
		was.replaceCluster(now, p)
	case now.hasContext:
		now.replaceCluster(was, p)
	}
}

func (a *Assignment) replaceCluster(owner *Assignment, p Profile) {
	if a.ClusterName() != owner.ClusterName() {
		a.Deployment = nil // its routes do not name that cluster, which would look idle
	}
	AttachCluster(a.Resource, owner.Resource, p)
}
