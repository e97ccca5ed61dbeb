package files

import (
	"testing"

	"github.com/edsctl/edsctl/internal/check/lint"
)

func TestUnreviewedRulesExist(t *testing.T) {
	t.Parallel()
	for _, id := range unreviewedRules {
		if lint.Lookup(id) == nil {
			t.Errorf("there is no rule %s", id)
		}
	}
}
