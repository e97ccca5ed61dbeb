package drift

import "testing"

func TestMetadataIsCompared(t *testing.T) {
	t.Parallel()
	tagged := func(tag string) fakeEnvoy { return web(fakeHost{n: 1, tag: tag}) }
	report := run(t, startFleet(t, tagged("v1"), tagged("v1"), tagged("CANARY")), Options{})
	checkReport(t, report, "in_sync in_sync stale | web [c] 0% changed .1 metadata")
}

func TestPolicyWithoutEndpointsIsNotDrift(t *testing.T) {
	t.Parallel()
	checkReport(t, comparePages(t, healthyPages, webAssignment(`"overprovisioning_factor": 200`)), "in_sync")
}

// The API does not allow a locality weight of 0.
func TestLocalityWithoutWeightStaysValid(t *testing.T) {
	t.Parallel()
	s := dumpWith("", webAssignment("", zoneWith("a", "", lbEndpoint(1, "")))).snapshot(t)
	if err := s.clusters["web"].resource().Assignment.Validate(); err != nil {
		t.Error(err)
	}
}
