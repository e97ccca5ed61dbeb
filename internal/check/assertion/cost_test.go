package assertion

import (
	"errors"
	"strings"
	"testing"
)

// zeros returns a list literal.
func zeros(n int) string { return "[0" + strings.Repeat(",0", n-1) + "]" }

// inLoops evaluates a condition 10,000 times.
func inLoops(condition string) string {
	return zeros(100) + ".all(a, " + zeros(100) + ".all(b, " + condition + "))"
}

func TestStandingAssertionsThatGrowAreRefused(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"doubled lists":   "size(['a']" + strings.Repeat(".map(x, [x, x])", 30) + ") > 0",
		"doubled types":   "size([1]" + strings.Repeat(".map(x, {x: x})", 30) + ") > 0",
		"doubled strings": "size(['a']" + strings.Repeat(".map(x, x + x)", 30) + ") > 0",
		"deep loops":      strings.Repeat("[1, 2].all(x, ", 10) + "true" + strings.Repeat(")", 10),
		"a long selector": "count('all" + strings.Repeat(",all", 3000) + "') > 0",
		"a long list":     "1 in " + zeros(1001),
	} {
		if err := CheckStanding(text); err == nil || !strings.Contains(err.Error(), "too large") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestCostOfStandingAssertions(t *testing.T) {
	t.Parallel()
	shared := "[endpoints]" + strings.Repeat(".map(x, "+zeros(100)+".map(y, x))", 4)
	result := simulateZones(t, nil, zoneOf("a", "192.0.2.1", 1, 100))
	for name, c := range map[string]struct {
		text string
		want error
	}{
		"equality":       {shared + ".all(v, v == v)", ErrTooCostly},
		"maps":           {shared + ".all(v, {1: v} in [{1: v}])", ErrTooCostly},
		"a long pattern": {inLoops("!endpoints[0].address.matches('x{1000}y{1000}')"), ErrTooCostly},
		"new patterns":   {"endpoints.all(e, !'a'.matches(e.address + '" + strings.Repeat("x{1000}", 20) + "'))", ErrTooCostly},
		"selectors":      {"endpoints.all(a, endpoints.all(b, count(a.address + ',' + b.address) > 0))", ErrTooCostly},
		"constants":      {inLoops(strings.Repeat("false || ", 100) + "true"), ErrTooCostly},
		"literals":       {inLoops("size(" + zeros(200) + ") > 0"), ErrTooCostly},
		"time zones":     {inLoops("timestamp(0).getHours('UTC') == 0"), ErrTooCostly},
		"long strings":   {"size(['" + strings.Repeat("x", 1000) + "']" + strings.Repeat(".map(x, x + x)", 8) + ") > 0", ErrTooCostly},

		"a repeated selector": {inLoops("count('all') == 100 && healthy('zone=b') == 0"), nil},
		"sound patterns":      {`endpoints.all(e, e.address.matches('^192\\.0\\.2\\.') && !matches(e.address, ':0$'))`, nil},
		"sound loops":         {"endpoints.all(e, size(endpoints.filter(o, o.address == e.address)) == 1)", nil},
		"sound nesting":       {"priorities.all(p, p.localities.all(l, endpoints.filter(e, e.share > 0).map(e, e.share).all(s, s <= l.share)))", nil},
	} {
		t.Run(name, func(t *testing.T) {
			if err := CheckStanding(c.text); err != nil {
				t.Fatal(err)
			}
			compiled, err := Compile([]string{c.text})
			if err != nil {
				t.Fatal(err)
			}

			var run Standing
			run.cost.Store(MaxCost - 1_000_000) // the whole limit would take seconds
			outcome, err := run.Evaluate(compiled[0], NewInput(result))
			if !errors.Is(err, c.want) || err == nil && !outcome.Holds {
				t.Errorf("got %v and the error %v, want %v", outcome.Holds, err, c.want)
			}
		})
	}
}
