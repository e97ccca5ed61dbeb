package rewrite

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/validate"
)

func TestShiftRoutes(t *testing.T) {
	const route = "name: r\nvirtual_hosts: [{name: v, domains: ['*'], routes: [{match: {prefix: /}, route: {weighted_clusters: {%s}}}]}]\n"
	const one, two = "clusters: [{name: a, weight: 5}", ", {name: b, weight: 0}, {name: c, weight: 0}"
	for _, tt := range []struct {
		name, before string
		share        float64
		after        string
		messages     []string
	}{
		{"only cluster", one + "]", 1, one + "]", nil},
		{"only cluster with a weight", one + two + "]", 1, one + two + "]", nil},
		{"runtime keys", one + "], runtime_key_prefix: k", 1, one + "], runtime_key_prefix: k", []string{`runtime keys under "k" override these weights`}},
		{"new total", "total_weight: 0, clusters: [{name: a, weight: 0}]", 1, "total_weight: 100, clusters: [{name: a, weight: 100}]",
			[]string{"cluster a: weight 0 -> 100, share of the route 0% -> 100%"}},
	} {
		f := open(t, fmt.Sprintf(route, tt.before), validate.Options{})
		e, err := f.ShiftRoutes("a", tt.share, func(RouteSplit) bool { return true })
		if err != nil {
			t.Fatalf("%s: %v", tt.name, err)
		}
		if string(e.Data) != fmt.Sprintf(route, tt.after) || !slices.Equal(e.Changes[0].Notes.Format(nil), tt.messages) {
			t.Errorf("%s: got %v and\n%s", tt.name, e.Changes, e.Data)
		}
	}
	f := open(t, fmt.Sprintf(route, one+", {name: b, weight: many}]"), validate.Options{})
	if _, err := f.ShiftRoutes("a", 0.5, func(RouteSplit) bool { return true }); !strings.Contains(fmt.Sprint(err), "not a whole number") {
		t.Errorf("invalid weight: got %v", err)
	}
}
