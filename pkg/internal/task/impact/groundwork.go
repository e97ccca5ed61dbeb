package impact

import (
	"sync"

	"github.com/edsctl/edsctl/pkg/diag"
	"github.com/edsctl/edsctl/pkg/diff"
)

// groundwork is the part of an update's comparison that only reads its resources. Each function does its work once, in the
// goroutine that calls it first. Verdicts are not part of it, because those of one response depend on which is asked for first.
type groundwork struct {
	// changes returns a result that only listChanges may use, because it goes on to change it.
	changes     func() (result *diff.Result, differs bool)
	newObstacle func() *diag.Finding
}

func groundworkFor(u *assignmentPair) groundwork {
	return groundwork{
		changes: sync.OnceValues(func() (*diff.Result, bool) {
			result := diff.Compare(u.sent)
			return result, !result.Same()
		}),
		newObstacle: sync.OnceValue(u.now.Obstacle),
	}
}

// workAhead computes what the comparison of the updates is going to ask for. It can run beside that comparison.
func (c *comparison) workAhead() {
	for _, u := range c.updates {
		u.rest()
		_, differs := u.changes()
		if differs && u.Old != nil && u.New != nil {
			u.newObstacle()
		}
	}
}
