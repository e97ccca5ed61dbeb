package diagnose_test

import "testing"

func TestAdviceToEjectFollowsThePanicThreshold(t *testing.T) {
	withThreshold := func(percent string) rig {
		return rig{settings: "common_lb_config: {healthy_panic_threshold: {value: " + percent + "}}"}
	}
	const advice = "requests_fail host-failing web | add outlier_detection | "
	runScenarios(t, []scenario{
		withThreshold("60").lifetime("one of two hosts is too few", among(30, erring), advice+"healthy_panic_threshold"),
		withThreshold("50").lifetime("it is enough", among(30, erring), advice+"!healthy_panic_threshold"),
	})
}
