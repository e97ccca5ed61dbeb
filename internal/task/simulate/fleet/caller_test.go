package fleet

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestResolve(t *testing.T) {
	t.Parallel()
	known := Localities{{Region: "eu", Zone: "a"}: true, {Region: "us", Zone: "a"}: true, {Region: "eu", Zone: "b"}: true, {Region: "asia"}: true}
	for text, want := range map[string]simulate.LocalityID{
		"b": {Region: "eu", Zone: "b"}, "us/a": {Region: "us", Zone: "a"}, "asia": {Region: "asia"}, "/b": {Zone: "b"},
	} {
		if got, err := known.Resolve(ParseLocality(text)); err != nil || got != want {
			t.Errorf("Resolve(%q) = %v, %v; want %v", text, got, err, want)
		}
	}
	const want = `zone "a" is ambiguous; use one of eu/a, us/a`
	if _, err := known.Resolve(ParseLocality("a")); err == nil || err.Error() != want {
		t.Errorf("got error %v, want %q", err, want)
	}
}

func FuzzParseCaller(f *testing.F) {
	for _, seed := range []string{"eu/a/1=2", "a=0.5", "a=NaN", "a=Inf", "a=5e-324", "a=1e15", "zone=a=1", "=1"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseCaller(text)
		if err != nil {
			return
		}
		if hosts := len(proportionalCluster([]member{{Caller: c}}).Endpoints[0].LbEndpoints); hosts < 1 || hosts > 10_000 {
			t.Errorf("%q gives a local cluster of %d hosts", text, hosts)
		}
	})
}
