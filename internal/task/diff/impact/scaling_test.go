package impact

import (
	"fmt"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
)

func TestScalingDNSNames(t *testing.T) {
	t.Parallel()
	named := func(action, settings string, groups ...string) fileSet {
		return proxyWith(to("/", "cluster: web"+action), cluster("web", "type: STRICT_DNS, "+settings, groups...))
	}
	names := func(n int) (hosts []string) {
		for i := range n {
			hosts = append(hosts, fmt.Sprintf("h%d.example", i))
		}
		return hosts
	}
	three, lone := group("", names(3)...), group("", "new.example")
	standbys := group("priority: 1", names(3)...)

	checkLoadVerdicts(t, []verdictCase{
		{"added to a ring", named(hashKey, ringHash, group("", names(20)...)), named(hashKey, ringHash, group("", names(21)...)), "pass"},
		{"demoted for one new name", named("", "", three), named("", "", lone, standbys), "review load"},
		{"back from the standbys", named("", "", group("", "new.example"+drained), standbys), named("", "", lone, standbys), "pass"},
	})
}

func TestScalingSubsetsThatNoRouteSelects(t *testing.T) {
	t.Parallel()
	a, b := version("a"), version("b")
	site := func(hosts ...string) fileSet {
		return fileSet{"web.yaml": cluster("web", bySubset, group("", hosts...))}
	}
	before := site("1"+a, "2"+b, "3"+b, "4"+b)
	replaced, emptied := site("1"+a, "2"+b, "3"+b, "5"+b), site("2"+b, "3"+b, "4"+b)
	noFallback := func(f fileSet) fileSet { return f.edited("ANY_ENDPOINT", "NO_FALLBACK") }
	perHost := func(f fileSet) fileSet { return f.edited("keys: [v]", "keys: [v], single_host_per_subset: true") }

	checkLoadVerdicts(t, []verdictCase{
		{"added", before, site("1"+a, "2"+b, "3"+b, "4"+b, "5"+b), "pass"},
		{"replaced", before, replaced, "pass"},
		{"removed", before, site("1"+a, "2"+b, "3"+b), "pass"},
		{"overloaded", before, site("1"+a, "2"+b), "review load"},
		{"emptied, with a fallback", before, emptied, "review shift"},
		{"emptied, without one", noFallback(before), noFallback(emptied), "review failures"},
		{"a subset for each host", perHost(site("1"+a, "2"+b)), perHost(site("1" + a)), "review removed"},
	})
	if got := summarized(gate.Judge(compareFiles(t, before, replaced), limitedTo(0.3))); got != "review shift 25%" {
		t.Errorf("replaced, with a limit that only the subset exceeds: got %q", got)
	}
}
