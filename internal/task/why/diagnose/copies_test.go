package diagnose_test

import "testing"

// The first host with the address is new, and has failed since the first reading. The second had errors only before that.
func TestCountersOfHostsWithOneAddress(t *testing.T) {
	host := func(flags, total, successes, errors string) string {
		const prefix = "web::192.0.2.1:80::"
		return prefix + "health_flags::" + flags + "\n" + prefix + "rq_total::" + total + "\n" +
			prefix + "rq_success::" + successes + "\n" + prefix + "rq_error::" + errors + "\n"
	}
	const cluster = "web::added_via_api::true\n"
	pages := rig{}.pages(counters{})
	pages["clusters.txt"] = cluster + host("healthy", "30", "0", "30") + host("/pending_dynamic_removal", "130", "90", "40")
	before := files{"clusters.txt": cluster + host("healthy", "100", "60", "40")}
	runScenarios(t, []scenario{{
		name: "observed", files: pages, before: before,
		causes: []string{"requests_fail host-failing web | 30 of 60", "not_applied pending-removal web | failed 30 of 30"},
	}})
}
