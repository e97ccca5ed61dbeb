package skim

// MayLendRoutes reports whether a text may say how requests reach the clusters of other files. A bootstrap without CDS uses only its own.
func MayLendRoutes(text []byte) bool {
	switch {
	case HasCDS(text):
		return true
	case ContainsAny(text, "static_resources", "staticResources"):
		return false
	}
	return ContainsAny(text, "virtual_hosts", "virtualHosts", "filter_chain", "ilterChain", "api_listener", "apiListener", "clusters.aggregate")
}

// HasCDS reports whether a text has a source of dynamic clusters.
func HasCDS(text []byte) bool { return ContainsAny(text, "cds_config", "cdsConfig") }
