package envoy

import (
	"fmt"
	"strings"
)

// whyPriority says in one line where a level's load comes from.
func (b *balancer) whyPriority(level int) string {
	c, l := b.counts[level], &b.loads
	var parts []string
	switch {
	case c.Hosts == 0:
		parts = append(parts, "no endpoints")
	case c.eligible() == 0:
		parts = append(parts, fmt.Sprintf("all %d endpoints are excluded", c.Hosts))
	default:
		parts = append(parts, fmt.Sprintf("%d of %d healthy", c.Healthy, c.eligible()))
		if c.Degraded > 0 {
			parts = append(parts, fmt.Sprintf("%d degraded", c.Degraded))
		}
		if c.Excluded > 0 {
			parts = append(parts, fmt.Sprintf("%d excluded", c.Excluded))
		}
	}
	switch {
	case l.TotalPanic:
		parts = append(parts, "all priorities in panic: load is divided by endpoint count and ignores health")
	case l.Panic[level] && b.load(level, ClassHealthy)+b.load(level, ClassDegraded) > 0:
		parts = append(parts, "panic: load goes to all endpoints")
	}
	if l.Rest > 0 && level == 0 {
		parts = append(parts, "keeps all load because every priority has an availability of 0 but not all are in panic")
	}
	return strings.Join(parts, ", ")
}
