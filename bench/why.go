package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

const (
	whyRow      = "why on a config dump of 30 MB, against validate"
	whyClusters = 18000
	failingRow  = "why on the statistics of 5,000 failing clusters, against 500"
)

func whyRows(o options, p programs) (rows []row, err error) {
	if o.wants(whyRow) {
		path := filepath.Join(o.dir, "proxy.dump.json")
		dump := strings.ReplaceAll(adminPages(whyClusters, 0)["/config_dump"], "#", "1")
		err = os.WriteFile(path, []byte(dump), 0o600)
		rows = append(rows, row{name: whyRow, edsctl: command{p.edsctl, "why", path}, baseline: command{p.edsctl, "validate", path}, bar: 1.5})
	}
	if o.wants(failingRow) {
		failing := func(clusters int) command {
			path := filepath.Join(o.dir, fmt.Sprintf("failing-%d.stats.txt", clusters))
			err = errors.Join(err, os.WriteFile(path, []byte(failingStats(clusters)), 0o600))
			return command{"sh", "-c", `"$0" why "$1"; test $? = 1`, p.edsctl, path}
		}
		rows = append(rows, row{name: failingRow, edsctl: failing(5000), baseline: failing(500), bar: 12})
	}
	return rows, err
}

// failingStats returns the /stats page of a proxy on which 60% of the requests to each cluster fail, in four ways.
func failingStats(clusters int) string {
	counters := []string{
		"membership_healthy: 2", "membership_total: 2", "upstream_cx_http1_total: 40", "upstream_cx_none_healthy: 15",
		"upstream_rq_500: 15", "upstream_rq_503: 30", "upstream_rq_504: 15", "upstream_rq_5xx: 60", "upstream_rq_completed: 100",
		"upstream_rq_pending_failure_eject: 15", "upstream_rq_timeout: 15", "upstream_rq_total: 70",
	}
	var page strings.Builder
	for i := range clusters {
		for _, counter := range counters {
			fmt.Fprintf(&page, "cluster.service-%d.%s\n", i, counter)
		}
	}
	fmt.Fprintf(&page, "http.in.downstream_rq_5xx: %d\n", 60*clusters)
	fmt.Fprintf(&page, "http.in.downstream_rq_completed: %[1]d\nhttp.in.downstream_rq_total: %[1]d\n", 100*clusters)
	return page.String()
}
