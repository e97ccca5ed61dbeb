package route

import (
	"fmt"
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/encoding/prototext"

	"github.com/edsctl/edsctl/pkg/simulate"
)

func routesMatching(t *testing.T, matches ...string) (routes []*routev3.Route) {
	t.Helper()
	for _, text := range matches {
		match := &routev3.RouteMatch{}
		if err := prototext.Unmarshal([]byte(text), match); err != nil {
			t.Fatal(err)
		}
		routes = append(routes, &routev3.Route{Match: match})
	}
	return routes
}

func TestShadowed(t *testing.T) {
	t.Parallel()
	const header, anyCase = ` headers {name: "a" present_match: true}`, ` case_sensitive {value: false}`
	for _, c := range []struct {
		first, second string
		hidden        bool
	}{
		{`prefix: "/"`, `prefix: "/"`, true},
		{`prefix: "/a"`, `path: "/a/b"`, true},
		{`prefix: "/"`, `safe_regex {regex: "/[ab]"}`, true},
		{`prefix: "/a"`, `prefix: "/a"` + header, true},
		{`prefix: "/a"` + header, `prefix: "/ab"` + header, true},
		{`safe_regex {regex: "/a.*"}`, `path: "/ab"`, true},
		{`prefix: "/ab"`, `prefix: "/a"`, false},
		{`path: "/a"`, `prefix: "/a"`, false},
		{`path_separated_prefix: "/a"`, `prefix: "/a"`, false},
		{`prefix: "/a"` + header, `prefix: "/a"`, false},
		{`prefix: "/a"`, `prefix: "/ab"` + anyCase, false},
		{`path: "/a"`, `path: "/a"` + anyCase, false},
		{`prefix: "/a"`, `safe_regex {regex: "/a|/b"}`, false},
		{`prefix: "/a"`, `safe_regex {regex: "(?i)/a"}`, false},
		{`prefix: "/" grpc {}`, `prefix: "/"`, false},
		{`prefix: "/" runtime_fraction {default_value {numerator: 100}}`, `prefix: "/"`, false},
		{`prefix: "/"`, `connect_matcher {}`, false},
		{`connect_matcher {}`, `path: "/"`, false},
		{`prefix: "/"`, ``, false},
		{``, `path: "/"`, false},
	} {
		if got := Shadowed(routesMatching(t, c.first, c.second)); (len(got) == 1) != c.hidden {
			t.Errorf("%s before %s: got %v", c.first, c.second, got)
		}
	}
	shadows := Shadowed(routesMatching(t, `path: "/x"`, `prefix: "/a"`, `prefix: "/"`, `prefix: "/ab"`))
	for name, want := range map[string]bool{"routes[1]": true, "routes[2]": false} {
		if shadows[0].Took(&simulate.Route{Matches: []simulate.RouteMatch{{Name: name}}}) != want {
			t.Errorf("Took(%s) is not %t", name, want)
		}
	}
	got := fmt.Sprint(shadows)
	if want := "[route routes[3] (prefix /ab) is never chosen, because the earlier route routes[1] (prefix /a) matches all of its requests]"; got != want {
		t.Errorf("got %s", got)
	}
}

func TestDirectStatus(t *testing.T) {
	t.Parallel()
	for action, want := range map[string]int{"direct response 503": 503, "redirect": 0} {
		if got := DirectStatus(simulate.RouteMatch{Action: action}); got != want {
			t.Errorf("%s: got %d", action, got)
		}
	}
}
