package diagnose_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/dev/testsample"
	"github.com/edsctl/edsctl/internal/task/why/diagnose"
)

// randomProxy returns the three pages of a proxy that has had a random mix of requests.
func randomProxy(random *rand.Rand) files {
	kinds := []counters{
		good, notFound, refused, erring, dropped, hostless, overflowing, timingOut, closed, givenUp, retried, local5xx,
		local4xx.plus(count("in: no_route=1")), local4xx.plus(count("in: rbac.denied=1")), local5xx.plus(count("in: no_cluster=1")),
	}
	requests := quiet.plus(good.times(random.IntN(2) * 100))
	for range 1 + random.IntN(3) {
		requests = requests.plus(kinds[random.IntN(len(kinds))].times([]int{1, 20, 60}[random.IntN(3)]))
	}
	r := rig{flags: map[int]string{}, settings: []string{"", noPanic}[random.IntN(2)]}
	for n := 1; n <= 2; n++ {
		if random.IntN(4) == 0 {
			r.flags[n] = []string{"/failed_active_hc", "/failed_outlier_check"}[random.IntN(2)]
			requests["cluster.web.membership_healthy"]--
		}
	}
	return r.pages(requests)
}

// topic groups the codes by which more evidence can name one cause more exactly.
func topic(code diagnose.Code) string {
	switch code {
	case "host-failing", "host-errors":
		return "errors"
	case "health-status", "health-check-failed", "ejected", "panic", "no-usable-host":
		return "health"
	}
	return string(code)
}

// survives reports whether a cause is still there, alone or within one that explains it.
func survives(c *diagnose.Cause, in *diagnose.Report) bool {
	return slices.ContainsFunc(in.Causes, func(other *diagnose.Cause) bool {
		explains := topic(other.Code) == "health" && other.Measured != nil && c.Measured != nil
		isContext := topic(c.Code) == "health" && slices.Contains(other.Because, "panic")
		return other.Subject == c.Subject && (topic(other.Code) == topic(c.Code) || explains || isContext)
	})
}

func TestAddingAPageRemovesNoCause(t *testing.T) {
	names := []string{"stats.txt", "clusters.txt", "config_dump.json"}
	const stats, hosts = 1, 2 // their bits in a subset of the names
	seen := 0
	for seed := range uint64(testsample.Count(20, 80)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			all := randomProxy(rand.New(rand.NewPCG(seed, 0)))
			reports := map[int]*diagnose.Report{}
			for subset := 1; subset < 1<<len(names); subset++ {
				s := scenario{files: maps.Clone(all)}
				maps.DeleteFunc(s.files, func(name, _ string) bool { return subset&(1<<slices.Index(names, name)) == 0 })
				report, err := s.ask(t)
				must(t, err)
				reports[subset] = report
			}
			for fewer, before := range reports {
				for more, after := range reports {
					if fewer&more != fewer || fewer == more {
						continue
					}
					for _, c := range before.Causes {
						seen++
						if !survives(c, after) {
							t.Errorf("pages %03b lose a cause of %03b: %s", more, fewer, c.Message)
						}
					}
					// Only statistics can show that the errors of a host do not reach clients, or are a smaller share.
					// Only /clusters can show that the hosts which failed are out of service.
					added := more &^ fewer
					refutes := added&stats != 0 || added&hosts != 0 && strings.Contains(all["clusters.txt"], "/failed")
					if before.Failed() && !after.Failed() && !refutes {
						t.Errorf("requests fail by pages %03b, but not by %03b: %s", fewer, more, before.Causes[0].Message)
					}
				}
			}
		})
	}
	if seen < testsample.Count(125, 500) {
		t.Errorf("only %d causes were compared", seen)
	}
}
