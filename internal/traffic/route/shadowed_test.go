package route

import (
	"fmt"
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
)

func TestRoutesThatAreNeverChosen(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		matches []string
		want    string // the index of each hidden route, and of the route that hides it
	}{
		{[]string{"prefix: /", "path: /a"}, "1<0 "},
		{[]string{"path: /a", "prefix: /"}, ""},
		{[]string{"prefix: /b", "prefix: /a", "prefix: /a/x", "path: /b"}, "2<1 3<0 "},
		{[]string{"prefix: /, runtime_fraction: {}", "path: /a"}, ""},
		{[]string{"prefix: /, headers: [{name: x}]", "path: /a"}, ""},
		{[]string{"prefix: /, headers: [{name: x}]", "path: /a, headers: [{name: z}, {name: x}]"}, "1<0 "},
		{[]string{"prefix: /", "connect_matcher: {}"}, ""},
		{[]string{"", ""}, ""},
		// The first of several is named, whatever its start and its conditions are.
		{[]string{"prefix: /a/b", "prefix: /a", "prefix: /", "path: /a/b/c", "path: /a/c", "path: /c"}, "3<0 4<1 5<2 "},
		{[]string{"prefix: /a, headers: [{name: z}]", "prefix: /, headers: [{name: x}]", "path: /a, headers: [{name: x}, {name: z}]"}, "2<0 "},
		{[]string{"prefix: /, headers: [{name: x}, {name: z}]", "prefix: /, headers: [{name: x}]", "path: /a, headers: [{name: x}]"}, "2<1 "},
		{[]string{"prefix: /A, case_sensitive: false", "safe_regex: {regex: '.*b'}", "path: /a/c", "path: /b"}, "2<0 3<1 "},
	} {
		var routes []*routev3.Route
		for _, match := range c.matches {
			routes = append(routes, decode(t, "{match: {"+match+"}}", &routev3.Route{}))
		}
		got := ""
		for _, s := range Shadowed(routes) {
			got += fmt.Sprintf("%d<%d ", s.Index, s.By)
		}
		if got != c.want {
			t.Errorf("%q: got %q, want %q", c.matches, got, c.want)
		}
	}
}
