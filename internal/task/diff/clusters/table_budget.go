package clusters

import (
	"google.golang.org/protobuf/proto"

	"github.com/edsctl/edsctl/internal/task/diff/match"
	"github.com/edsctl/edsctl/internal/task/diff/measure"
	"github.com/edsctl/edsctl/internal/task/diff/side"
	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/simulate"
)

// checkTables refuses changed clusters whose hash tables exceed the budget, before the first is built.
func (c *Comparer) checkTables() error {
	var entries int64
	for _, u := range c.updates {
		if u.Old == nil || u.New == nil || !match.IncludesEnvoy(u.Clients()) || !measure.UsesHashes(side.ClusterOf(u.New)) {
			continue
		}
		if proto.Equal(u.Old.Assignment, u.New.Assignment) && proto.Equal(side.ClusterOf(u.Old), side.ClusterOf(u.New)) {
			continue
		}

		before, after := c.Simulation(u.OldUse), c.Simulation(u.NewUse)
		entries += simulate.TableCost(u.Old, diag.Envoy, before) + simulate.TableCost(u.New, diag.Envoy, after)
		if err := after.Budget.Check(entries); err != nil {
			return err
		}
	}
	return nil
}
