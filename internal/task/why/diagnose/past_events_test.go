package diagnose_test

import "testing"

func TestPastEvents(t *testing.T) {
	served := good.plus(goodAtSecond).times(40)
	events := count("web: lb_healthy_panic=20 assignment_use_cached=1")
	runScenarios(t, []scenario{
		rig{}.lifetime("none", served).withNotes("!since the start"),
		rig{}.lifetime("saved", served.plus(events)).withNotes("lb_healthy_panic is 20", "assignment_use_cached is 1"),
		rig{}.lifetime("a failed update", served.plus(count("web: update_failure=2"))).withNotes("update_failure is 2"),
		rig{}.observed("running", served.plus(events), served).withNotes("lb_healthy_panic is 20"),
		rig{}.lifetime("beside a cause", events.plus(erring.times(40)), "requests_fail host-failing web").withNotes("!lb_healthy_panic"),
		withOther.lifetime("of another cluster", served.plus(events)).about("", "other").withNotes("!lb_healthy_panic"),
	})
}
