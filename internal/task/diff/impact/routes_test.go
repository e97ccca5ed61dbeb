package impact

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func TestChangesOfRoutesAreDescribed(t *testing.T) {
	t.Parallel()
	web := cluster("web", "", group("", "1"))
	next := cluster("next", "", group("", "2"))
	with := func(routes ...string) fileSet { return proxyWith(strings.Join(routes, ""), web, next) }
	a := to("/a", "cluster: web")
	b := to("/b", "cluster: next")
	c := to("/c", "cluster: web")
	d := to("/d", "cluster: next")
	rest := to("/", "cluster: web, timeout: 9s")
	for _, c := range []verdictCase{
		{"order", with(a, b, c, d), with(b, a, c, d), "(prefix /b)"},
		{"setting of a narrower route", with(rest), with(to("/a", "cluster: web, timeout: 1s"), rest), ": 9s -> 1s"},
		{"cluster of several routes", with(a, c, rest), proxyWith(a+c+rest, next), "the same applies to 2 more"},
	} {
		var got string
		for _, change := range changesOf(compareFiles(t, c.before, c.after).Results) {
			got += change.Text + change.New + "\n"
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: %q does not contain %q", c.name, got, c.want)
		}
	}
}

func TestVerdictsOnDestinations(t *testing.T) {
	t.Parallel()
	web := cluster("web", "", group("", "1"))
	forwarding := proxyWith(to("/", "cluster: web"), web)
	const refusal = "direct_response: {status: 400}"
	refusing := forwarding.edited("route: {cluster: web}", refusal)
	for _, c := range []struct {
		name          string
		before, after fileSet
		kind          string
		want          result.Level
	}{
		{"bad request", forwarding, refusing, result.ReasonFailures, result.Fail},
		{"domain that was served is gone", forwarding, forwarding.edited(`["*"]`, "[a.example]"), result.ReasonFailures, result.Fail},
	} {
		if got := reasonOf(t, compareFiles(t, c.before, c.after), c.kind); got.Level != c.want {
			t.Errorf("%s: got %+v, want %s", c.name, got, c.want)
		}
	}
	checkVerdict(t, "domain that was refused is gone", compareFiles(t, refusing, refusing.edited(`["*"]`, "[a.example]")), "pass")
}
