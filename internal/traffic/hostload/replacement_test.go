package hostload

import (
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestUnderusedReplacement(t *testing.T) {
	t.Parallel()
	type hosts = []simulate.Endpoint
	host := func(address string, share float64) simulate.Endpoint {
		return simulate.Endpoint{Address: address, Share: share}
	}
	old := hosts{host("a", 0.5), host("idle", 0)}
	var small hosts
	for address := range strings.SplitSeq("stuvwxyz", "") {
		small = append(small, host(address, 1.0/32))
	}
	for _, c := range []struct {
		name          string
		before, after hosts
		want          string
	}{
		{"a tenth", old, hosts{host("x", 0.05)}, ""},
		{"less", old, hosts{host("x", 0.04)}, "x gets 4% of the requests, but a leaves with 50%"},
		{"nothing", old, hosts{host("x", 0)}, "x gets 0%"},
		{"another subset", old, hosts{host("canary", 0)}, ""},
		{"a subset too", old, hosts{host("canary", 0.01)}, "canary gets 1%"},
		{"none leaves", old, hosts{host("a", 0.5), host("x", 0.01)}, ""},
		{"drained", old, hosts{{Address: "a", Health: "DRAINING"}, host("x", 0.01)}, "a leaves"},
		{"degraded", old, hosts{{Address: "x", Health: "DEGRADED"}}, ""},
		{"like for like", hosts{host("a", 0.01), host("b", 0.99)}, hosts{host("x", 0.99), host("y", 0.01)}, ""},
		{"many small hosts", old, small, ""},
		{"too few small hosts", old, small[1:], "a leaves"},
	} {
		found := UnderusedReplacement(&simulate.Result{Endpoints: c.before}, &simulate.Result{Endpoints: c.after},
			func(address string) bool { return address == "canary" })
		got := ""
		if found != nil {
			got = found.Describe()
		}
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}
