package match

import (
	"slices"

	"github.com/edsctl/edsctl/internal/base/grouping"
	"github.com/edsctl/edsctl/internal/model/deployment"
	"github.com/edsctl/edsctl/internal/task/impact/side"
)

// EnvironmentsLeftWithout returns the declared environments that still have a need, and no longer meet it.
func (c *Comparison) EnvironmentsLeftWithout(need deployment.Need) []string {
	environments := func(s *side.Index, isMet bool) (names []string) {
		for _, d := range s.Deployments {
			for _, supply := range d.SuppliesOf(need) {
				if supply.IsMet == isMet {
					names = append(names, supply.Environment)
				}
			}
		}
		return grouping.Distinct(names)
	}

	supplied := environments(c.Old, true)
	return grouping.Where(environments(c.New, false), func(name string) bool { return slices.Contains(supplied, name) })
}
