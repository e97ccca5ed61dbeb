package route

import (
	"fmt"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/diag"
)

func TestInvalidNameOfAnAddedHeader(t *testing.T) {
	t.Parallel()
	const bad = `request_headers_to_add: [{header: {key: "x a", value: b}}]`
	onRoute := func(fields string) string {
		return anyHost(`{match: {prefix: /}, route: {cluster: a}, ` + fields + `}`)
	}
	for _, c := range []struct{ manager, want, note string }{
		{onRoute(`request_headers_to_add: [{header: {key: x-a, value: b}}]`), "a=100", ""},
		{onRoute(bad), "unavailable=100", `invalid name "x a", so Envoy responds with 503`},
		{strings.Replace(anyHost(toA), "name: v", "name: v, "+bad, 1), "unavailable=100", "503"},
		{strings.Replace(anyHost(toA), "virtual_hosts", bad+", virtual_hosts", 1), "unavailable=100", "503"},
		{anyHost(`{match: {prefix: /}, route: {weighted_clusters: {clusters: [{name: a, weight: 3}, {name: b, weight: 1, ` + bad + `}]}}}`), "a=75 unavailable=25", "503"},
		{onRoute(`request_headers_to_add: [{header: {key: "x a"}}]`), "a=100", ""},
		{onRoute(`request_headers_to_add: [{header: {key: "x a"}, keep_empty_value: true}]`), "unavailable=100", "503"},
		{onRoute(`request_headers_to_add: [{header: {key: "x a", value: b}, append_action: OVERWRITE_IF_EXISTS}]`), "a=100", ""},
		{onRoute(`request_headers_to_add: [{header: {key: "x a", value: "%REQ(b)%"}}]`), "a=100", "503 unless the value is empty"},
		{onRoute(`response_headers_to_add: [{header: {key: "x a", value: b}}]`), "a=100", "clients may refuse"},
	} {
		s := follow(t, diag.Envoy, c.manager, "h")
		if got := summary(s); got != c.want || !strings.Contains(fmt.Sprint(s.Notes), c.note) || c.note == "" && len(s.Notes) > 0 {
			t.Errorf("%s: got %s and notes %v, want %s and %q", c.manager, got, s.Notes, c.want, c.note)
		}
	}
}

func TestFragmentIsNoted(t *testing.T) {
	t.Parallel()
	s := follow(t, diag.Envoy, anyHost(`{match: {path: /x}, route: {cluster: a}}`), "h/x#y")
	if summary(s) != "a=100" || len(s.Notes) != 1 || s.Notes[0].Code != "fragment" {
		t.Errorf("got %s and notes %v", summary(s), s.Notes)
	}
}
