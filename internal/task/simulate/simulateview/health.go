package simulateview

import (
	"fmt"

	"github.com/edsctl/edsctl/internal/report/layout"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// healthCount keeps draining endpoints apart, because Envoy leaves them out of a priority's health.
type healthCount struct {
	healthy, counted int
	draining         int // not among the counted ones
}

func countHealth(endpoints []*simulate.Endpoint) (c healthCount) {
	for _, e := range endpoints {
		switch {
		case isRemoved(e):
		case e.Class == simulate.ClassExcluded && e.Health == "DRAINING":
			c.draining++
		case isHealthy(e):
			c.healthy++
			c.counted++
		default:
			c.counted++
		}
	}
	return c
}

func healthOfPriority(r *simulate.Result, p *simulate.Priority) healthCount {
	draining := 0
	if p.Excluded > 0 { // they include endpoints that wait for a health check
		own, _ := layout.Partition(layout.PointersTo(r.Endpoints), func(e *simulate.Endpoint) bool { return levelOf(e) == level{p.Cluster, p.Priority} })
		draining = min(countHealth(own).draining, p.Excluded)
	}
	return healthCount{healthy: p.Healthy, counted: p.Hosts - draining, draining: draining}
}

// text returns "10 of 10 healthy, 6 draining" for the state "healthy". The state may be empty.
func (c healthCount) text(state string) string {
	ratio := layout.JoinNonEmpty(" ", fmt.Sprintf("%d of %d", c.healthy, c.counted), state)
	switch {
	case c.draining == 0:
		return ratio
	case c.counted == 0:
		return fmt.Sprintf("all %d draining", c.draining)
	}
	return fmt.Sprintf("%s, %d draining", ratio, c.draining)
}
