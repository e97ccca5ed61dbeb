package diagnose

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/edsctl/edsctl/internal/admin/admindump"
	"github.com/edsctl/edsctl/internal/base/grouping"
)

// meshService returns the scope in which Istio counts the requests to a cluster, or "".
func meshService(cluster string) string {
	parts := strings.Split(cluster, "|")
	switch {
	case len(parts) != 4:
		return ""
	case parts[0] == admindump.MeshInbound:
		return admindump.MeshInbound
	}
	return parts[3]
}

// hasSubset reports whether the name of one of Istio's clusters has a subset.
func hasSubset(cluster string) bool { return !strings.Contains(cluster, "||") }

// addService accounts for the requests that istio_requests_total counts for a service, which has the given clusters.
func (a *accounts) addService(service string, clusters []string) {
	l := a.openCluster(append(clusters, service)...)
	l.clusters = clusters
	l.inMesh = true
	if len(clusters) != 1 {
		l.subject = service
		l.target = fmt.Sprintf("service %q", service)
		if service == admindump.MeshInbound {
			l.target = "the proxy's own workload"
		}
	}

	c := a.scope(admindump.MeshScope, service)
	var givenUp entry
	for _, name := range slices.Sorted(maps.Keys(c[0].to)) {
		series, n := admindump.ParseMeshSeries(name), c.of(name)
		l.total += n
		fate, r := outcome{status: series.Status, grpc: series.GRPC, flags: series.Flags}.judge()
		evidence := Evidence{File: a.proxy.fileOf("/stats"), Name: series.String(), Value: a.rise(n)}
		switch {
		case fate == wasAnswered || n == 0:
		case fate == wasCancelled:
			givenUp.n += n
			givenUp.evidence = append(givenUp.evidence, evidence)
		case r != unknownSender:
			l.record(r, n, evidence)
		case grouping.SumOf(l.hosts, hostCounts.errors) > 0:
			l.record(hostAnswered, n, evidence)
		default:
			l.record(serviceAnswered, n, evidence)
		}
	}

	l.recordGivenUp(givenUp.n, givenUp.evidence...)
	if l.failed() == 0 {
		l.hidden = grouping.SumOf(l.hosts, hostCounts.errors) + grouping.SumOf(l.hosts, hostCounts.unconnected)
	}
}
