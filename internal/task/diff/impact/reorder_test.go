package impact

import (
	"slices"
	"strings"
	"testing"
)

// Only the first of the handovers that are alike is simulated, so any that differs must be told apart beforehand.
func TestRouteThatOvertakesSeveralOthers(t *testing.T) {
	t.Parallel()
	web := cluster("web", "", group("", "1"))
	next := cluster("next", "", group("", "2"))
	overtaken := to("/a", "cluster: web") + to("/b", "cluster: web") +
		to("/c", "cluster: next") + to("/d", "cluster: next") +
		to("/e", "cluster: web, timeout: 9s") + to("/f", "cluster: web, timeout: 9s")
	rest := to("/", "cluster: web")

	report := compareFiles(t, proxyWith(overtaken+rest, web, next), proxyWith(rest+overtaken, web, next))
	var got []string
	for _, r := range report.Results {
		if r.Rerouted {
			got = append(got, strings.Repeat("+", len(r.TakesFrom))+r.Changes[0].Text)
		}
	}

	want := []string{
		"++takes requests from route (prefix /c)",
		"++route.timeout differs for the requests that it takes from route (prefix /e): 9s -> (unset)",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
