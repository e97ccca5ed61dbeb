package diagnose_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

// drawnRequest is a request to one of the clusters of a drawn proxy.
type drawnRequest struct {
	second        float64
	cluster, host int
	failed        bool
}

const (
	drawnClusters = 60
	drawnHosts    = 2
	// A drawn proxy has run for a minute when it is examined, and goes on for as long as it may be observed.
	examinedAt, drawnUntil = 60, 80
)

// drawRequests returns the requests of a healthy proxy in their order: 5 to 50 a second, with popularity by Zipf's law.
func drawRequests(random *rand.Rand) []drawnRequest {
	rate := 5 * math.Pow(10, random.Float64())
	popularity := rand.NewZipf(random, 1.1+random.Float64(), 1, drawnClusters-1)
	var requests []drawnRequest
	for second := 0.0; second < drawnUntil; second += random.ExpFloat64() / rate {
		requests = append(requests, drawnRequest{second, int(popularity.Uint64()), random.IntN(drawnHosts), random.Float64() < 0.005})
	}
	return requests
}

// withDeadCluster adds a cluster that fails a request every five seconds.
func withDeadCluster(requests []drawnRequest, random *rand.Rand) []drawnRequest {
	requests = slices.Clone(requests)
	for second := 5 * random.Float64(); second < drawnUntil; second += 5 {
		requests = append(requests, drawnRequest{second, drawnClusters, random.IntN(drawnHosts), true})
	}
	return requests
}

func countersAt(requests []drawnRequest, second float64) files {
	var all, failed [drawnClusters + 1][drawnHosts]int
	for _, r := range requests {
		if r.second >= second {
			continue
		}
		all[r.cluster][r.host]++
		if r.failed {
			failed[r.cluster][r.host]++
		}
	}
	var stats, hosts strings.Builder
	var total, errors int
	for c := range all {
		n, bad := all[c][0]+all[c][1], failed[c][0]+failed[c][1]
		total += n
		errors += bad
		if n == 0 { // as with usedonly
			continue
		}
		fmt.Fprintf(&stats, "cluster.c%[1]d.upstream_rq_total: %[2]d\ncluster.c%[1]d.upstream_rq_completed: %[2]d\n"+
			"cluster.c%[1]d.upstream_rq_5xx: %[3]d\n", c, n, bad)
		for h := range drawnHosts {
			fmt.Fprintf(&hosts, "%[1]s::health_flags::healthy\n%[1]s::rq_total::%[2]d\n%[1]s::rq_success::%[3]d\n%[1]s::rq_error::%[4]d\n",
				fmt.Sprintf("c%d::192.0.2.%d:80", c, h+1), all[c][h], all[c][h]-failed[c][h], failed[c][h])
		}
	}
	fmt.Fprintf(&stats, "http.in.downstream_rq_total: %[1]d\nhttp.in.downstream_rq_completed: %[1]d\nhttp.in.downstream_rq_5xx: %[2]d\n", total, errors)
	return files{"stats.txt": "server.state: 0\n" + stats.String(), "clusters.txt": hosts.String()}
}

func accessLogOf(requests []drawnRequest) files {
	const format = `{"start_time":%q,"response_code":%d,"response_flags":"-","upstream_cluster":"c%d","upstream_host":"192.0.2.%d:80"}` + "\n"
	var log strings.Builder
	for _, r := range requests {
		if r.second < examinedAt {
			status := map[bool]int{false: 200, true: 500}[r.failed]
			fmt.Fprintf(&log, format, logTime(int(r.second)).Format(time.RFC3339), status, r.cluster, r.host+1)
		}
	}
	return logOf(log.String())
}

func TestFalseAlarmsAndMisses(t *testing.T) {
	const mostAlarms, mostMisses = 4, 4
	proxies := testsample.Count(40, 200)
	leastFound := proxies - mostMisses
	sources := map[string]func(*testing.T, []drawnRequest) scenario{
		"log": func(_ *testing.T, requests []drawnRequest) scenario { return scenario{files: accessLogOf(requests)} },
		"pages": func(_ *testing.T, requests []drawnRequest) scenario {
			return scenario{files: countersAt(requests, examinedAt)}
		},
		"running": func(t *testing.T, requests []drawnRequest) scenario {
			t.Helper()
			observed, err := diagnose.Replay(func(windows int) map[string]string { return countersAt(requests, float64(examinedAt+2*windows)) })
			must(t, err)
			return scenario{files: files{"stats.txt": "server.state: 0\n"}, observed: observed}
		},
	}
	for name, source := range sources {
		t.Run(name, func(t *testing.T) {
			var alarms, found int
			for seed := range uint64(proxies) {
				random := rand.New(rand.NewPCG(seed, 0))
				requests := drawRequests(random)
				healthy, broken := source(t, requests), source(t, withDeadCluster(requests, random))
				report, err := healthy.ask(t)
				must(t, err)
				if report.Failed() {
					alarms++
				}
				report, err = broken.ask(t)
				must(t, err)
				if report.Failed() && report.Causes[0].Subject == fmt.Sprint("c", drawnClusters) {
					found++
				}
			}
			t.Logf("of %d proxies, %d healthy ones fail, and %d broken ones", proxies, alarms, found)
			if alarms > mostAlarms || found < leastFound {
				t.Errorf("want at most %d and at least %d", mostAlarms, leastFound)
			}
		})
	}
}
