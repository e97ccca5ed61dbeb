package diagnose_test

import "testing"

func TestFailedPollsInALog(t *testing.T) {
	const (
		ofAssignments = "REST update for /v3/discovery:endpoints failed"
		ofClusters    = "REST update for /v3/discovery:clusters failed"
		accepted      = "cds: added/updated 0 cluster(s), skipped 1 unmodified cluster(s)"
	)
	scenarios := []scenario{
		{
			name: "failing", files: logOf(entry(0, ofAssignments), entry(4, ofAssignments)),
			causes: []string{"possible disconnected EDS | request_timeout | a.log:2"}, gaps: []string{"admin://ADMIN"},
		},
		{
			name: "another type is accepted", files: logOf(entry(0, ofAssignments), entry(4, accepted)),
			causes: []string{"possible disconnected EDS"}, gaps: []string{"admin://ADMIN"},
		},
		{name: "over", files: logOf(entry(0, ofClusters), entry(4, accepted)), causes: []string{"warning disconnected CDS"}},
		{name: "old", files: logOf(entry(0, ofAssignments), entry(600, accepted)), causes: []string{"warning disconnected EDS"}},
		{
			name: "rejected", files: logOf(entry(0, "REST config for /v3/discovery:routes rejected: bad")),
			causes: []string{"not_applied rejected RDS"},
		},
	}
	runScenarios(t, scenarios)
}

func TestPollsThatTimeOut(t *testing.T) {
	polling := object("name: polling", "type: EDS", "eds_cluster_config: {eds_config: "+restSource("other")+"}")
	r := rig{clusters: []string{clusterOf("other", host(9)), polling}}
	polls := timingOut.plus(local5xx.times(-1)).ofOther().plus(count("cluster.polling: update_failure=1"))
	s := r.observed("REST", polls.times(5), polls.times(3).plus(good.times(20)), "warning host-errors other | request_timeout | !per_try_timeout")
	runScenarios(t, []scenario{s.withGaps("ADMIN/config_dump", "envoy.log")})
}
