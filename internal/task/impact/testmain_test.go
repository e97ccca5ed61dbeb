package impact

import (
	"github.com/edsctl/edsctl/internal/dev/testcache"
	"testing"
)

func TestMain(m *testing.M) { testcache.RunOutsideCheckout(m) }
