package admindump

import (
	"strings"
	"testing"
)

func TestReason(t *testing.T) {
	t.Parallel()
	const key = "private_key {\n  inline_string: \"SECRET\"\n}\n"
	const constraint = "Proto constraint validation failed (TlsError.Version: value must be defined)"
	for details, want := range map[string]string{
		"route: unknown cluster 'v2'":                     "route: unknown cluster 'v2'",
		"duplicate listener\n":                            "duplicate listener",
		"goo.gle/debugstr   \n" + key + ": " + constraint: constraint,
		constraint + ": " + key:                           constraint,
		"Unable to unpack as Tls: " + key:                 "Unable to unpack as Tls: ...",
		`Unable to parse JSON as proto: {"key":"SECRET"}`: "Unable to parse JSON as ...",
		`bad value inline_string: "SECRET"`:               "bad value ...",
		"":                                                "no reason is given",
		strings.Repeat("x", maxReason):                    strings.Repeat("x", maxReason),
		constraint:                                        constraint,
		strings.Repeat("x", maxReason+1):                  strings.Repeat("x", maxReason) + "...",
	} {
		if got := Reason(details); got != want {
			t.Errorf("%q: got %q, want %q", details, got, want)
		}
	}
}
