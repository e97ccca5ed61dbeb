package hostload

import (
	"strconv"
	"strings"
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
)

// result reads endpoints of the form ADDRESS=SHARE[=ZONE[=HEALTH]]. An address that is a number is in 192.0.2.0/24.
func result(t *testing.T, endpoints string) *simulate.Result {
	t.Helper()
	r := &simulate.Result{Unavailable: 1}
	for text := range strings.FieldsSeq(endpoints) {
		parts := append(strings.Split(text, "="), "", "")
		share, err := strconv.ParseFloat(parts[1], 64)
		if err != nil {
			t.Fatal(err)
		}
		address := parts[0]
		if _, err := strconv.Atoi(address); err == nil {
			address = "192.0.2." + address + ":80"
		}
		r.Unavailable -= share
		r.Endpoints = append(r.Endpoints, simulate.Endpoint{
			Address: address, Share: share, Locality: simulate.LocalityID{Zone: parts[2]}, Health: parts[3],
		})
	}
	return r
}

func TestHighest(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, before, after, want string }{
		{"one of two drained", "1=.5 2=.5", "1=1 2=0", "192.0.2.1 gets 2.0 times its load (50% -> 100%)"},
		{"heavy new host", "1=.5 2=.5", "1=.03 2=.03 3=.94", "192.0.2.3 gets 1.9 times the former average load in its locality (94% against 50%)"},
		{"canary promoted", "1=.49 2=.49 3=.02", "1=.3 2=.3 3=.4", "192.0.2.3 gets 1.2 times the former average load in its locality (40% against 33.33%)"},
		{"own locality counts", "1=.8=a 2=.1=b 3=.1=b", "1=.5=a 4=.5=b", "192.0.2.4 gets 5.0 times the former average load in its locality (50% against 10%)"},
		{"idle locality", "1=.7=a 2=.3=b 3=0=c", "3=1=c", "192.0.2.3 gets 2.0 times the former average load (100% against 50%)"},
		{"end of drops", "1=.1 2=.1", "1=.5 2=.5", "192.0.2.1 gets 1.0 times its load (50% -> 50%)"},
		{"copies", "1=.25 2=.25 3=.25 4=.25", "1=.4 1=.4 2=.2", "192.0.2.1 gets 3.2 times its load (25% -> 80%)"},
		{"just above", "1=.25 2=.25 3=.25 4=.25", "1=.501 2=.499", "192.0.2.1 gets 2.004 times its load (25% -> 50.1%)"},
		{"nearly all", "1=.5 2=.5", "1=.999 2=.001", "192.0.2.1 gets 2.0 times its load (50% -> 99.9%)"},
		{"two ports", "[::1]:1=.5 [::1]:2=.5", "[::1]:1=.75 [::1]:2=.25", "[::1]:1 gets 1.5 times its load (50% -> 75%)"},
		{"pipes", "/a:1=.5 /b=.5", "/a:1=1", "/a:1 gets 2.0 times its load (50% -> 100%)"},
		{"served nothing", "1=0", "1=1", ""},
		{"serves nothing", "1=1", "1=0", ""},
		{"DNS name", "1=.5 api.example:80=.5", "1=1", ""},
	} {
		got := ""
		if l, ok := Highest(result(t, c.before), result(t, c.after)); ok {
			got = l.Describe(DefaultLimit)
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestAllowance(t *testing.T) {
	t.Parallel()
	for factor, want := range map[float64]float64{2: 2, 2.0001: 2.1, 2.3: 2.3, 5.6604: 5.7} {
		l := Load{Factor: factor}
		if got := l.Allowance(); got != want || l.Exceeds(got) || !l.Exceeds(got-0.1) {
			t.Errorf("factor %v: got %v, want %v", factor, got, want)
		}
	}
}
