package admindump

// DropsNeedEndpointChange is why the drop rate that a proxy shows may not be the one in effect.
const DropsNeedEndpointChange = "Envoy applies a new drop rate only once an endpoint changes too"

// DropRateUnconfirmed is the caveat for a proxy that shows a drop rate.
const DropRateUnconfirmed = DropsNeedEndpointChange + ", so the rate that it shows may not be in effect"

const (
	requestsSent = "upstream_rq_total"
	authzDenials = "ext_authz.denied"
)

// Outcomes returns the statistics of a cluster that count what became of each try of a request. Each try ends in a status or a
// retry, unless it is open or was given up.
func Outcomes() []string {
	return []string{
		requestsSent, "upstream_rq_pending_failure_eject", "upstream_rq_cancelled", "ratelimit.over_limit", authzDenials,
		"upstream_cx_none_healthy", MaintenanceRefused, "upstream_rq_pending_overflow", "upstream_rq_active_overflow",
	}
}

// HasDropped reports whether a cluster has answered requests without trying a host, which no statistic counts. An aggregate
// cluster does that too, because its members count the tries.
func (s Scope) HasDropped() bool {
	const slack = 10 // the counters are not read at the same instant

	var tries uint64
	for _, name := range Outcomes() {
		tries += s[name].Count()
	}
	return s[requestsSent].Name != "" && s[answered].Count() > tries+slack
}
