package deployment

import (
	"sync"

	"github.com/edsctl/edsctl/pkg/eds"
	"github.com/edsctl/edsctl/pkg/internal/route"
)

// routing is derived from a deployment on first use.
type routing struct {
	once   sync.Once
	table  *route.Table
	usages map[string]route.Usage
}

// Routes returns the deployment's listeners, linked with their route configurations.
func (d *Deployment) Routes() *route.Table {
	d.routing.once.Do(func() {
		d.routing.table = route.NewTable(d.listeners, d.routes, d.RouteConfig)
		usages := d.routing.table.Usages()
		for _, aggregate := range d.aggregates {
			members := eds.AggregateMembers(aggregate.Message)
			for i, name := range members {
				usages[name] = usages[name].Union(usages[aggregate.Message.GetName()]).Union(route.Usage{FailsOver: i < len(members)-1})
			}
		}
		d.routing.usages = usages
	})
	return d.routing.table
}

// Usage says how the routes use a cluster, directly or through an aggregate cluster. d may be nil.
func (d *Deployment) Usage(cluster string) route.Usage {
	if d == nil {
		return route.Usage{}
	}
	d.Routes()
	return d.routing.usages[cluster]
}
