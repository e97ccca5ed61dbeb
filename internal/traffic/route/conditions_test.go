package route

import (
	"testing"

	routev3 "github.com/envoyproxy/go-control-plane/envoy/config/route/v3"
	"google.golang.org/protobuf/proto"
)

func TestConditionsIgnoreSpelling(t *testing.T) {
	t.Parallel()
	header := func(fields string) string { return "prefix: /, headers: [{name: a, " + fields + "}]" }
	query := func(fields string) string {
		return "prefix: /, query_parameters: [{name: a, string_match: {safe_regex: {" + fields + "}}}]"
	}
	for _, c := range []struct {
		a, b string
		same bool
	}{
		{"prefix: /", "prefix: /, case_sensitive: true, runtime_fraction: {}", true},
		{"prefix: /", "prefix: /, case_sensitive: false", false},
		{"safe_regex: {regex: a}", "safe_regex: {regex: a, google_re2: {}}", true},
		{"safe_regex: {regex: a}", "safe_regex: {regex: a, google_re2: {max_program_size: 1}}", false},
		{header("exact_match: b"), header("string_match: {exact: b}"), true},
		{header("exact_match: b"), header("string_match: {exact: b, ignore_case: true}"), false},
		{header(`exact_match: ""`), header(`string_match: {exact: ""}`), false},
		{header("safe_regex_match: {regex: b, google_re2: {}}"), header("string_match: {safe_regex: {regex: b}}"), true},
		{header("present_match: true"), header("present_match: false"), false},
		{"prefix: /, headers: [{name: A}]", header("present_match: true"), true},
		{query("regex: b"), query("regex: b, google_re2: {}"), true},
	} {
		a, b := decode(t, "{match: {"+c.a+"}}", &routev3.Route{}), decode(t, "{match: {"+c.b+"}}", &routev3.Route{})
		if got := proto.Equal(conditions(a), conditions(b)); got != c.same {
			t.Errorf("%s and %s: got %t", c.a, c.b, got)
		}
	}
}
