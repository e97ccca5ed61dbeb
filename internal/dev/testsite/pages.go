package testsite

import (
	"fmt"
	"slices"
)

// The files of WriteAdminPages.
const (
	ClustersPage = "edge.clusters.txt"
	StatsPage    = "edge.stats.txt"
)

const hostPageFormat = `%[1]s::cx_active::0
%[1]s::cx_connect_fail::%[2]d
%[1]s::cx_total::%[4]d
%[1]s::rq_active::0
%[1]s::rq_error::%[2]d
%[1]s::rq_success::%[3]d
%[1]s::rq_timeout::0
%[1]s::rq_total::%[3]d
%[1]s::hostname::
%[1]s::health_flags::healthy
%[1]s::weight::%[5]d
%[1]s::region::%[6]s
%[1]s::zone::%[7]s
%[1]s::sub_zone::
%[1]s::canary::false
%[1]s::priority::0
`

const clusterStatsFormat = `cluster.%[1]s.membership_healthy: %[5]d
cluster.%[1]s.membership_total: %[5]d
cluster.%[1]s.upstream_cx_connect_fail: %[2]d
cluster.%[1]s.upstream_cx_total: %[4]d
cluster.%[1]s.upstream_rq_200: %[3]d
cluster.%[1]s.upstream_rq_2xx: %[3]d
cluster.%[1]s.upstream_rq_503: %[2]d
cluster.%[1]s.upstream_rq_5xx: %[2]d
cluster.%[1]s.upstream_rq_completed: %[4]d
cluster.%[1]s.upstream_rq_pending_failure_eject: %[2]d
cluster.%[1]s.upstream_rq_total: %[3]d
`

// WriteAdminPages writes the /clusters and /stats of a proxy that has tried each host 20 times. dead names the regions,
// zones, clusters and IP addresses whose hosts refused every connection, such as "us-west-2b".
func (s Site) WriteAdminPages(dir string, dead ...string) error {
	const attempts = 20
	var clusters, stats []byte
	for i, hosts := range s.hosts() {
		name := ClusterName(i)
		clusters = fmt.Appendf(clusters, "%[1]s::observability_name::%[1]s\n%[1]s::added_via_api::true\n", name)
		allFailed := 0
		for _, h := range hosts {
			failed := 0
			if slices.ContainsFunc(dead, func(d string) bool { return d == h.region() || d == h.zone || d == name || d == h.ip }) {
				failed = attempts
			}
			allFailed += failed
			clusters = fmt.Appendf(clusters, hostPageFormat, name+"::"+h.ip+":8080", failed, attempts-failed, attempts, h.weight, h.region(), h.zone)
		}
		total := attempts * len(hosts)
		stats = fmt.Appendf(stats, clusterStatsFormat, name, allFailed, total-allFailed, total, len(hosts))
	}
	stats = append(stats, "server.live: 1\nserver.uptime: 600\n"...)
	return writeFiles(dir, map[string][]byte{ClustersPage: clusters, StatsPage: stats})
}
