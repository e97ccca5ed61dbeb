package re2

import (
	"errors"
	"regexp/syntax"
	"testing"
)

func TestProgramSize(t *testing.T) {
	t.Parallel()
	// The sizes are those that Envoy 1.38 and 1.40 report.
	for _, c := range []struct {
		pattern      string
		utf8, latin1 int
	}{
		{`a`, 5, 5},
		{`.*`, 12, 6},
		{`[^/]+`, 13, 7},
		{`\w+`, 8, 8},
		{`(?i)abc`, 7, 7},
		{`(?i)/users`, 14, 10},
		{`^/api/.*$`, 12, 6},
		{`^[ab]c$`, 4, 4},
		{`(^a)`, 5, 5},
		{`é`, 6, 6},
		{`\C`, 5, 5},
		{`(a|bc)?d`, 11, 11},
		{`/v[12]/users/[^/]+/orders(/.*)?`, 42, 30},
		{`^/static/.+\.(css|js|png)$`, 24, 18},
		{`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}`, 78, 78},
		{`/a{2,5}\b`, 14, 14},
		{`(GET|POST|PUT|DELETE)`, 21, 21},
		{`[@-Z]`, 5, 5},
		{`[A-Za-y]`, 6, 6},
		{`[a-zA-Z]`, 5, 5},
	} {
		for encoding, want := range map[Encoding]int{UTF8: c.utf8, Latin1: c.latin1} {
			if got, err := ProgramSize(c.pattern, encoding); got != want || err != nil {
				t.Errorf("%s in encoding %d: got %d and error %v, want %d", c.pattern, encoding, got, err, want)
			}
		}
	}
}

func FuzzProgramSize(f *testing.F) {
	for _, seed := range []string{"", "^", "^a", "^$", "(^)*", `\\C\C`, `[^\x00-\x{10FFFF}]`, "(?i)k|\xff", "(?=a)", "a{1001}"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, pattern string) {
		for _, encoding := range []Encoding{UTF8, Latin1} {
			size, err := ProgramSize(pattern, encoding)
			if _, invalid := errors.AsType[*syntax.Error](err); invalid == (size > 0) {
				t.Errorf("got size %d and error %v", size, err)
			}
		}
	})
}
