package hostlist

import (
	"slices"
	"strings"
	"sync"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/lazy"
)

// vendorStates has the documented states of each kind of inventory, by rank.
var vendorStates = map[string]map[int]string{
	"Envoy": {unknown: "UNKNOWN", healthy: "HEALTHY", degraded: "DEGRADED", draining: "DRAINING", timedOut: "TIMEOUT", unhealthy: "UNHEALTHY"},
	"EC2 instances and status checks": {
		onlyRunning: "running ok passed checks-passed insufficient-data not-applicable", unhealthy: "impaired initializing",
		notRunning: "pending shutting-down terminated stopping stopped",
	},
	"Auto Scaling": {
		onlyRunning: "InService", draining: "Terminating",
		notRunning: "Pending Quarantined Terminated Detaching Detached EnteringStandby Standby Warmed: ReplacingRootVolume RootVolumeReplaced",
	},
	"AWS load balancers": {draining: "unhealthy.draining", unhealthy: "initial unavailable OutOfService", notRunning: "unused"},
	"GCE instances and instance groups": {
		onlyRunning: "RUNNING", unhealthy: "VERIFYING",
		notRunning: "PENDING PROVISIONING STAGING PENDING_STOP STOPPING STOPPED SUSPENDING SUSPENDED REPAIRING DEPROVISIONING TERMINATED " +
			"ABANDONING CREATING CREATING_WITHOUT_RETRIES DELETING RECREATING RESTARTING RESUMING STARTING",
	},
	"Azure": {
		onlyRunning: "running", unhealthy: "failed",
		notRunning: "creating starting stopping stopped deallocating deallocated hibernated deleting",
	},
	"kubectl": {
		onlyRunning: "Running Ready", draining: "Terminating",
		unhealthy: "NotReady Failed Error CrashLoopBackOff OOMKilled ExitCode: Signal: StartError ContainerCannotRun RunContainerError " +
			"CreateContainerError CreateContainerConfigError PreCreateHookError PreStartHookError PostStartHookError ErrImagePull " +
			"ErrImageNeverPull ImagePullBackOff ImageInspectError InvalidImageName RegistryUnavailable SignatureValidationFailed",
		notRunning: "Pending SchedulingGated ContainerCreating Init: PodInitializing Succeeded Completed Evicted Preempting DeadlineExceeded " +
			"ContainerStatusUnknown NodeLost NodeShutdown NodeAffinity NodePorts UnexpectedAdmissionError " +
			"OutOfcpu OutOfmemory OutOfpods OutOfephemeral-storage NodeName TaintToleration AppArmor SysctlForbidden " +
			"TopologyAffinityError VolumeAttachmentLimitExceeded PodOSNotSupported PodOSSelectorNodeLabelDoesNotMatch " +
			"PodFeatureUnsupported PodLevelResourcesNotSupported SupplementalGroupsPolicyNotSupported " +
			"InitContainerRestartPolicyForbidden InvalidNodeInfo UnknownReason UnexpectedPredicateFailureType",
	},
	"Consul checks and members": {
		onlyRunning: "alive", healthy: "passing", degraded: "warning", unhealthy: "critical maintenance failed", notRunning: "leaving left",
	},
	"others": {
		onlyRunning: "active online enabled on powered-on power-on started", healthy: "up", draining: "drain drained",
		unhealthy: "down inactive offline disabled", notRunning: "shutdown shutoff deleted off powered-off power-off halted exited paused",
	},
}

// changesDrains reports whether a state may end or replace a drain. Only the health of a service may: Envoy's states, Consul's
// checks, "up" and "down". The others are about its machine.
func changesDrains(word string) bool {
	_, isEnvoys := corev3.HealthStatus_value[strings.ToUpper(strings.TrimSpace(word))]
	return isEnvoys || slices.Contains([]string{"up", "down", "passing", "warning", "critical"}, fold(word))
}

// neutralStates say nothing about a host in columns whose names end in these, whatever they mean in others. All names are folded.
var neutralStates = map[string][]string{
	"provisioningstate":  {"succeeded", "updating", "migrating", "canceled", "failed"}, // Azure's last operation on the machine
	"action":             {"none", "refreshing"},                                       // of a GCE instance group
	"targethealth.state": {"unavailable"},                                              // AWS does not check the target
}

var stateRanks = sync.OnceValue(func() map[string]int {
	ranks := map[string]int{}
	for _, states := range vendorStates {
		for rank, words := range states {
			for word := range strings.FieldsSeq(words) {
				ranks[fold(word)] = rank
			}
		}
	}
	return ranks
})

var (
	// stateAffix matches what vendors put around a state, as in "PowerState/running", "VM running" and "Pending:Wait".
	stateAffix = lazy.Regexp(`^(powerstate/|provisioningstate/|vm)|(:wait|:proceed|:retained|,schedulingdisabled|\(deallocated\))$`)
	// passedOfAll matches kubectl's "1/2" ready containers and EC2's "1/2 checks passed".
	passedOfAll = lazy.Regexp(`^(\d+)/(\d+)(checkspassed)?$`)
)

// healthRank returns the rank of a state, or -1. A known state that ends in a colon stands for all that begin with it.
func healthRank(word string) int {
	word = stateAffix().ReplaceAllString(fold(word), "")
	if rank, ok := stateRanks()[strings.SplitAfter(word, ":")[0]]; ok {
		return rank
	}
	switch counts := passedOfAll().FindStringSubmatch(word); {
	case counts == nil:
		return -1
	case counts[1] == counts[2]:
		return onlyRunning
	}
	return unhealthy
}
