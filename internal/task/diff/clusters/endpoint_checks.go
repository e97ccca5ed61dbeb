package clusters

import (
	"fmt"
	"slices"

	corev3 "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"

	"github.com/edsctl/edsctl/internal/base/phrase"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/result"
	"github.com/edsctl/edsctl/internal/traffic/diff"
	"github.com/edsctl/edsctl/internal/traffic/hostload"
	"github.com/edsctl/edsctl/internal/traffic/outage"
	"github.com/edsctl/edsctl/pkg/eds"
)

// checkPorts fails the gate if an assignment keeps hosts but none of its ports. That is not a replacement of hosts, and
// nothing shows that they listen on the new port.
func checkPorts(r *result.Result, p diff.Pair) {
	oldHosts, oldPorts := measure.SocketsOf(p.Old)
	hosts, ports := measure.SocketsOf(p.New)
	added := slices.IndexFunc(r.Changes, func(c diff.Change) bool { return c.Kind == diff.Added })
	if added >= 0 && measure.Overlap(oldHosts, hosts) && !measure.Overlap(oldPorts, ports) {
		message := fmt.Sprintf("every endpoint of %s gets another port", result.TheSubject)
		r.AddReason(result.NewReason(result.ReasonPort, r.Name, r.Changes[added], message).CausedBy(r.HostsEdit()))
	}
}

// checkLabels asks for a review if a label for subsets is gone from an assignment whose cluster is not in the input. The
// shares are then those of a cluster without subsets, and do not show that one is empty.
func checkLabels(r *result.Result, p diff.Pair) {
	if p.New.Cluster != nil {
		return
	}
	var keys []string
	remains := labelsOf(p.New)
	for label := range labelsOf(p.Old) {
		if key := label[0]; !remains[label] && key != "hash_key" {
			keys = append(keys, key)
		}
	}
	if len(keys) > 0 {
		message := fmt.Sprintf("a value of the label %s is gone from %s, and the input does not show whether a route selects it",
			slices.Min(keys), result.TheSubject)
		r.AddReason(result.NewReason(result.ReasonRemoved, r.Name, r.Changes[0], message).ForReview("no route selects that subset"))
	}
}

// labelsOf returns the keys and values that can select a subset.
func labelsOf(r *eds.Resource) map[[2]string]bool {
	labels := map[[2]string]bool{}
	for _, h := range hostload.HostsOf(r) {
		for key, value := range h.GetMetadata().GetFilterMetadata()["envoy.lb"].GetFields() {
			labels[[2]string{key, value.String()}] = true
		}
	}
	return labels
}

// reviewUnmarked reports the hosts that lose the mark UNHEALTHY. The mark is often lost by accident, and its loss lowers the
// load of all other hosts. A host that is marked HEALTHY has been restored on purpose.
func reviewUnmarked(r *result.Result, p diff.Pair) {
	var addresses []string
	var first diff.Change
	for _, change := range r.Changes {
		if change.Kind != diff.Health {
			continue
		}
		was, now := hostload.HostAt(p.Old, change.OldPath).GetHealthStatus(), hostload.HostAt(p.New, change.NewPath).GetHealthStatus()
		if was == corev3.HealthStatus_DRAINING || !outage.IsDown(was.String()) || now != corev3.HealthStatus_UNKNOWN {
			continue
		}
		if len(addresses) == 0 {
			first = change
		}
		addresses = append(addresses, change.Address)
	}
	if len(addresses) > 0 {
		message := fmt.Sprintf("%s no longer marks %s as unhealthy", result.TheSubject, phrase.List(addresses, phrase.Few))
		r.AskReview(result.ReasonUnhealthyMark, first, message, "each of these hosts has recovered; to show that, mark it HEALTHY")
	}
}
