package workspace

// NoClusterFileError reports that Config.ClusterFile does not exist. It may be the name of a cluster.
type NoClusterFileError struct {
	error
	Path string
}

// BrokenFileError reports the first problem that leaves a file without an assignment. Validation shows the others.
type BrokenFileError struct {
	error
	Path string // as an argument
}
