package impact

import (
	"testing"

	"github.com/edsctl/edsctl/internal/task/diff/gate"
	"github.com/edsctl/edsctl/internal/task/diff/result"
)

func regexRoute(expression string) string {
	return "\n            {match: {safe_regex: {regex: '" + expression + "'}}, route: {cluster: web}}, "
}

func TestProblemsThatTheOldVersionHad(t *testing.T) {
	t.Parallel()
	with := func(routes, more string) fileSet {
		f := proxyWith(routes+to("/", "cluster: web, timeout: 1s"), cluster("web", "", group("", "1")))
		f["e.yaml"] += more
		return f
	}
	large := with(regexRoute("/x{100}"), "")
	misspelt := with("", "nodes: {}\n")
	for _, c := range []struct {
		name          string
		before, after fileSet
		want          result.Level
	}{
		{"large expression stays", large, large.edited("1s", "2s"), result.Pass},
		{"second large expression", large, with(regexRoute("/x{100}")+regexRoute("/y{100}"), ""), result.Review},
		{"rejected file gets a comment", misspelt, with("", "nodes: {} # unused\n"), result.Pass},
		{"rejected file is edited", misspelt, misspelt.edited("1s", "2s"), result.Pass},
		{"its hosts get another port", misspelt, misspelt.edited("192.0.2.1, port_value: 80", "192.0.2.1, port_value: 81"), result.Fail},
		{"the unknown field is edited", misspelt, with("", "nodes: {id: a}\n"), result.Review},
		{"second unknown field", misspelt, misspelt.edited("timeout", "timeuot"), result.Fail},
		{"second invalid expression", with(regexRoute("/x(?!y)"), ""), with(regexRoute("/x(?!y)")+regexRoute("/a(?!b)"), ""), result.Fail},
		{"error behind the first", misspelt, with(regexRoute("/x(?!y)"), "nodes: {}\n"), result.Fail},
		{"one rejection replaces another", with(regexRoute("/x(?!y)"), ""), misspelt, result.Fail},
	} {
		v := gate.Judge(compareFiles(t, c.before, c.after), gate.Policy{Mode: gate.Harm})
		if v.Level != c.want {
			t.Errorf("%s: got %s, want %s: %+v", c.name, v.Level, c.want, v.Reasons)
		}
	}
}

func TestOnlyNewUnknownFieldsAreNoted(t *testing.T) {
	t.Parallel()
	const typo = " health_staus: DRAINING"
	web := func(hosts ...string) fileSet { return edsFile(assignmentOf("web", group(zoneA, hosts...))) }
	const note = "Envoy ignores this field"
	checkNote(t, "same field", compareFiles(t, web("1"+typo), web("1"+typo, "2")), note, false)
	checkNote(t, "copied field", compareFiles(t, web("1"+typo), web("1"+typo, "2"+typo)), note, true)
}

func TestRejectionIsAtItsCause(t *testing.T) {
	t.Parallel()
	before := rdsFile("east", "west")
	after := before.edited(`west, virtual_hosts: [{name: all, domains: ["*"], routes: [`,
		`west, virtual_hosts: [{name: all, domains: ["*"], routes: [`+regexRoute("/x(?!y)"))
	checkLine(t, "invalid expression", reasonOf(t, compareFiles(t, before, after), result.ReasonRejected), "(?!y)")
}
