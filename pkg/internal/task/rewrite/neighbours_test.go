package rewrite

import (
	"strings"
	"testing"
)

func TestOddities(t *testing.T) {
	for _, tt := range []struct{ name, before, added, want string }{
		{"own locality", "zone=a,weight=10 zone=b", "zone=a", "10"},
		{"own priority", "zone=a,weight=10 zone=b,priority=1", "zone=c", "10"},
		{"no neighbours", "zone=a", "priority=1,weight=10", ""},
		{"exactly half", "weight=10", "weight=5", ""},
		{"exactly double", "weight=10", "weight=20", ""},
	} {
		odd := oddities("a", build(t, tt.before), build(t, tt.before+" "+tt.added))
		if got := strings.Join(mapped(odd, func(o Oddity) string { return o.Neighbours }), ","); got != tt.want {
			t.Errorf("%s: got %v, want neighbours with weight %q", tt.name, odd, tt.want)
		}
	}
}
