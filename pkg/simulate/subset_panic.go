package simulate

import (
	"fmt"
	"strings"

	"github.com/edsctl/edsctl/internal/traffic/lb/envoy"
)

// noteSubsetPanic explains a panic that the counts of a Priority do not, because those are of the whole cluster.
func (r *Result) noteSubsetPanic(e *envoy.Result) {
	hosts := 0
	for i := range e.Priorities {
		hosts += e.Priorities[i].Hosts
	}
	if !e.Subset.Used || e.Subset.Hosts == 0 || e.Subset.Hosts == hosts {
		return
	}
	for i := range e.Priorities {
		p := &e.Priorities[i]
		if !p.Panic || p.Share+p.Unavailable == 0 || p.Healthy+p.Degraded == p.Hosts {
			continue
		}
		health, _, _ := strings.Cut(p.Why, ",") // the rest is about the load
		if len(e.Priorities) > 1 {
			health += fmt.Sprintf(" in priority %d", p.Priority)
		}
		effect := "ignores health"
		if p.Share == 0 {
			effect = "fails the requests"
		}
		r.note(codeSubsetPanic, "only the endpoints of the subset count (%s), so Envoy panics and %s", health, effect)
	}
}
