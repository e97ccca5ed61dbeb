package diagnose

import (
	"fmt"
	"slices"

	clusterv3 "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"

	"github.com/edsctl/edsctl/internal/base/escape"
	"github.com/edsctl/edsctl/internal/model/failover"
	"github.com/edsctl/edsctl/internal/model/remedy"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	lbenvoy "github.com/edsctl/edsctl/internal/traffic/lb/envoy"
	"github.com/edsctl/edsctl/pkg/eds"
)

const (
	checksUneject = "each health check that passes ends an ejection"
	fixUneject    = "set successful_active_health_check_uneject_host: false"
)

// explainShortEjections reports whether some failing hosts are ejected again and again because they pass their health
// checks, and adds that to a cause. A reading may find such a host in or out of service.
func (a *auditor) explainShortEjections(c *Cause, r *reason, blamed []hostCounts) bool {
	if len(blamed) == 0 || blamed[0].status.GetHealthStatus().GetFailedActiveHealthCheck() {
		return false
	}

	worst, failing := blamed[0], len(blamed)
	q := &inquiry{assignment: a.assignments[worst.cluster], stats: a.proxy.clusterCounts(worst.cluster)}
	// A window is often shorter than the time between two ejections.
	failedMostlyEarlier := !a.rule.convinces(worst.attempts(r)) && a.rule.convinces(worst.sinceStart().attempts(r))
	if a.kind == history || failedMostlyEarlier {
		q.stats = q.stats.totals()
	}

	ejections := q.stats.now(ejectionsEnforced)
	isRepeated := q.stats.of(ejectionsEnforced) > 0 && ejections > int64(failing)
	if !isRepeated || !checksEndEjections(q.settings()) {
		return false
	}
	if panicsWithout(q.assignment.Resource, failing, countHosts(q.assignment.Assignment)) || q.stats.of(ejectionsRefused) > 0 {
		return false
	}

	c.Message += "; ejections do not last, because " + checksUneject + "; the cluster has had " + escape.Count(int(ejections), "ejection")
	c.Fix += "; to keep failing hosts out of service, " + fixUneject
	c.toEject = fixUneject
	c.Evidence = append(c.Evidence, a.totals(q.stats, ejectionsEnforced)...)
	return true
}

// explainNoEjection adds to a cause why outlier detection leaves a number of failing hosts in service, and how to change that.
func (q *inquiry) explainNoEjection(c *Cause, failing int) {
	because, steps := q.countedObstacle()
	if q.settings() != nil {
		because, steps = q.configuredObstacle(failing)
	}
	if because == "" {
		return
	}
	subject, object := "it is", "it"
	if failing > 1 {
		subject, object = "they are", "them"
	}
	c.Message += "; " + subject + " not ejected, because " + because
	c.Fix += "; to take " + object + " out of service, " + remedy.Join(steps)
	c.toEject = remedy.Join(steps)
	if q.stats != nil {
		c.Evidence = append(c.Evidence, q.evidence(ejectionsRefused, ejectionsDetected, ejectionsEnforced, gatewayDetections, percentageDetections)...)
	}
}

// countedObstacle is configuredObstacle for a cluster whose settings are not in the input.
func (q *inquiry) countedObstacle() (because string, steps []string) {
	neverEjected := q.stats.now(ejectionsEnforced) == 0
	listsZeroCounters := q.stats.shows(chosenInPanic) && q.stats.now(chosenInPanic) == 0
	switch {
	case q.stats.now(ejectionsRefused) > 0:
		return "outlier detection has reached max_ejection_percent", []string{"raise max_ejection_percent"}
	case q.stats.now(ejectionsDetected) > 0 && neverEjected:
		return "outlier detection finds the errors, but is not enforced", []string{"set enforcing_consecutive_5xx: 100"}
	case q.stats.now(gatewayDetections) > 0 && neverEjected:
		return "outlier detection finds the gateway failures, but is not enforced", []string{"set enforcing_consecutive_gateway_failure: 100"}
	case q.stats.now(percentageDetections) > 0 && neverEjected:
		return "outlier detection finds the failure percentage, but is not enforced", []string{"set enforcing_failure_percentage: 100"}
	case len(q.hosts) > 0 && listsZeroCounters && !q.stats.shows(ejectionsActive):
		return "the cluster has no outlier_detection", []string{"add outlier_detection with a max_ejection_percent that allows it"}
	}
	return "", nil
}

// configuredObstacle returns the first thing that keeps the hosts from being ejected, and all the changes that it takes.
func (q *inquiry) configuredObstacle(failing int) (because string, steps []string) {
	if q.assignment.Deployment.Usage(q.assignment.ClusterName()).OnlyUDP() {
		return failover.UDPNeverEjects, []string{"use a health check that reaches the service"}
	}

	var obstacles []string
	add := func(obstacle, step string) {
		obstacles = append(obstacles, obstacle)
		steps = append(steps, step)
	}

	cluster, runtime := q.settings(), q.assignment.Surroundings().Runtime()
	hosts := max(countHosts(q.assignment.Assignment), len(q.hosts))
	trigger, enforced := failover.OutlierTriggerFor(q.failure, cluster, failing, len(q.hosts), runtime)
	detected := slices.DeleteFunc(failover.UnenforcedThresholds(cluster, runtime), func(u failover.Unenforced) bool { return !q.hasDetected(u) })
	switch {
	case cluster.GetOutlierDetection() == nil && len(cluster.GetHealthChecks()) > 0:
		add("the cluster has no outlier_detection, and its health check has not noticed", "add outlier_detection")
	case cluster.GetOutlierDetection() == nil:
		add("the cluster has no outlier_detection", "add outlier_detection")
	case len(detected) > 0:
		add(detected[0].String(), "set "+detected[0].Enforcing+": 100")
	case !enforced || trigger.Volume > 0:
		add(q.unenforcedRule(failing, trigger))
	}
	if q.reason == clientGaveUp {
		add("outlier detection does not count requests that clients give up", "give the route a timeout below that of the clients")
	}

	needed := min(hosts, q.ejected()+failing)
	if limit := failover.MaxEjections(cluster, hosts, runtime); needed > limit.Limit {
		add(limit.String(), fmt.Sprintf("set %s to at least %d", remedy.MaxEjectionPercent(q.assignment.Resource), (100*needed+hosts-1)/hosts))
	}
	if panicsWithout(q.assignment.Resource, needed, hosts) && len(steps) > 0 {
		steps = append(steps, "set "+remedy.PanicThreshold(q.assignment.Resource)+" to 0, since Envoy uses ejected hosts in panic")
	}

	ejections := q.stats.now(ejectionsEnforced)
	wasEjected := ejections > int64(q.ejected())
	if checksEndEjections(cluster) && (len(obstacles) > 0 || wasEjected) {
		add(checksUneject+"; the cluster has had "+escape.Count(int(ejections), "ejection"), fixUneject)
	}

	switch {
	case len(obstacles) > 0:
	case wasEjected:
		add("each ejection ends after a time; the cluster has had "+escape.Count(int(ejections), "ejection"), lengthenEjections(cluster))
	default:
		add(fmt.Sprintf("outlier detection waits for %.0f errors in a row", trigger.Failures), "lower "+trigger.Name)
	}
	return obstacles[0], steps
}

// panicsWithout reports whether a cluster with known settings is in panic once some of its hosts are ejected.
func panicsWithout(r *eds.Resource, ejected, hosts int) bool {
	threshold, _ := hostload.PanicThreshold(r.Cluster.Message, r.Surroundings().Runtime())
	config := lbenvoy.LoadConfig{PanicThreshold: threshold, OverprovisioningFactor: r.Assignment.GetPolicy().GetOverprovisioningFactor().GetValue()}
	left := lbenvoy.Counts{Hosts: uint64(hosts), Healthy: uint64(max(hosts-ejected, 0))}
	return lbenvoy.PriorityLoads([]lbenvoy.Counts{left}, config).Panic[0]
}

func lengthenEjections(cluster *clusterv3.Cluster) string {
	if cluster.GetOutlierDetection().GetMaxEjectionTime() != nil { // Envoy rejects a maximum below the base
		return "raise base_ejection_time, and max_ejection_time to at least that"
	}
	return "raise base_ejection_time"
}

// checksEndEjections reports whether a host that passes its health check returns to service, whatever base_ejection_time is.
func checksEndEjections(cluster *clusterv3.Cluster) bool {
	unejects := cluster.GetOutlierDetection().GetSuccessfulActiveHealthCheckUnejectHost()
	return len(cluster.GetHealthChecks()) > 0 && (unejects == nil || unejects.GetValue())
}

// hasDetected reports whether a host has reached a threshold.
func (q *inquiry) hasDetected(u failover.Unenforced) bool {
	if u.GatewayErrorsOnly {
		return q.stats.now(gatewayDetections) > 0
	}
	return q.stats.now(percentageDetections) > 0
}

// unenforcedRule names the setting that turns off ejection for consecutive errors. trigger is a statistical rule, or zero.
func (q *inquiry) unenforcedRule(failing int, trigger failover.Trigger) (obstacle, step string) {
	config := q.settings().GetOutlierDetection()
	field, count := "consecutive_5xx", config.GetConsecutive_5Xx()
	if q.failure == failover.LocalOrigin && config.GetSplitExternalLocalOriginErrors() {
		field, count = "consecutive_local_origin_failure", config.GetConsecutiveLocalOriginFailure()
	}
	obstacle, step = "enforcing_"+field+" is 0", "set enforcing_"+field+": 100"
	if count != nil && count.GetValue() == 0 {
		obstacle, step = field+" is 0", "set "+field+": 5 and enforcing_"+field+": 100"
	}
	other, ok := failover.OutlierTriggerFor(failover.GatewayError, q.settings(), failing, len(q.hosts), q.assignment.Surroundings().Runtime())
	switch {
	case ok && other.Volume == 0 && q.failure == failover.LocalOrigin:
		return obstacle + ", and with split_external_local_origin_errors, " + other.Name + " does not count this error", step
	case ok && other.Volume == 0:
		return obstacle + ", and " + other.Name + " counts only 502, 503 and 504", step
	case trigger.Volume > 0:
		return fmt.Sprintf("%s, and %s needs %d requests to each host in an interval", obstacle, trigger.Name, trigger.Volume), step
	}
	return "outlier detection is not enforced: " + obstacle, step
}

// ejected returns the number of the cluster's hosts that are ejected now.
func (q *inquiry) ejected() int {
	n := 0
	for _, h := range q.assignment.Hosts {
		if h.GetHealthStatus().GetFailedOutlierCheck() {
			n++
		}
	}
	return max(n, int(q.stats.now(ejectionsActive)))
}
