package hostload

import (
	"testing"

	"github.com/edsctl/edsctl/pkg/simulate"
)

func TestReplacesAll(t *testing.T) {
	t.Parallel()
	type hosts = []simulate.Endpoint
	serving := simulate.Endpoint{Address: "old", Share: 0.5}
	drained := simulate.Endpoint{Address: "old", Health: "DRAINING", Share: 0.5}
	standby := simulate.Endpoint{Address: "standby"}
	added := simulate.Endpoint{Address: "new", Share: 0.5}
	for _, c := range []struct {
		name          string
		before, after hosts
		want          bool
	}{
		{"drained", hosts{serving}, hosts{drained, added}, true},
		{"removed at once", hosts{serving}, hosts{added}, true},
		{"only a standby stays", hosts{serving, standby}, hosts{drained, standby, added}, true},
		{"added first", hosts{serving}, hosts{serving, added}, false},
		{"no host was up", hosts{drained}, hosts{drained, added}, false},
		{"the new host is a standby", hosts{serving}, hosts{drained, {Address: "new"}}, false},
	} {
		after := &simulate.Result{Endpoints: c.after}
		if got := replacesAll(&simulate.Result{Endpoints: c.before}, after, after, map[string]bool{"new": true}); got != c.want {
			t.Errorf("%s: got %t, want %t", c.name, got, c.want)
		}
	}
}
