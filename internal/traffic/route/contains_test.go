package route

import (
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/encoding/prototext"
)

func TestContainsPaths(t *testing.T) {
	const anyCase = ` case_sensitive { value: false }`
	regex := func(expr string) string { return `safe_regex { regex: "` + expr + `" }` }
	for _, c := range []struct {
		first, second string
		want          bool
	}{
		{`prefix: ""`, regex(".*x"), true},
		{`prefix: "/"`, regex(".*x"), true},
		{`prefix: "/a"`, `prefix: "/A"`, false},
		{`prefix: "/a"`, `prefix: "/a/b"` + anyCase, false},
		{`prefix: "/a" case_sensitive { value: true }`, `prefix: "/A/b"`, false},
		{`prefix: "/A"` + anyCase, `prefix: "/a/b"`, true},
		{`prefix: "/a"` + anyCase, `path: "/A/b"` + anyCase, true},
		{`prefix: "/a"` + anyCase, regex("/A/[0-9]"), true},
		{`prefix: "/a"` + anyCase, `prefix: "/b"` + anyCase, false},
		{`path_separated_prefix: "/a"`, `path_separated_prefix: "/a/b"`, true},
		{`path_separated_prefix: "/a"`, `prefix: "/a/"`, true},
		{`path_separated_prefix: "/a"`, `path: "/a"`, true},
		{`path_separated_prefix: "/a"`, `prefix: "/a"`, false},
		{`path_separated_prefix: "/a"`, `path_separated_prefix: "/ab"`, false},
		{regex(".*"), `prefix: "/a"`, true},
		{regex("/.*"), `prefix: "/a"` + anyCase, true},
		{regex("^/a/.*$"), `prefix: "/a/b"`, true},
		{regex("/a/.*"), `prefix: "/a"`, false},
		{regex("/a/.*") + anyCase, `prefix: "/a/b"` + anyCase, false},
		{regex("/a/.*x"), `prefix: "/a/b"`, false},
		{regex(`/a\\?.*`), `prefix: "/a?b"`, false},
		{regex(".*"), `connect_matcher {}`, false},
	} {
		var routes []*routev3.Route
		for _, text := range []string{c.first, c.second} {
			r := &routev3.Route{Match: &routev3.RouteMatch{}}
			if err := prototext.Unmarshal([]byte(text), r.Match); err != nil {
				t.Fatal(err)
			}
			routes = append(routes, r)
		}
		if sets := requestSets(routes); sets[0].contains(sets[1]) != c.want {
			t.Errorf("{%s} contains {%s} = %t, want %t", c.first, c.second, !c.want, c.want)
		}
	}
}
